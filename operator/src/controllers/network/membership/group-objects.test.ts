// Who owns the number of a group of full nodes. The rules of the CRD are tried in e2e/cluster/groups.test.ts.

import { afterEach, beforeEach, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

async function withGroup(more: { readonly replicas?: number }): Promise<void> {
  bench.applyNetwork({ spec: { fullNodes: [{ name: "rpc", ...more }] } });
  await bench.converge();
}

async function patch(change: Parameters<OperatorBench["patchForeign"]>[2]): Promise<void> {
  await bench.patchForeign("TimeCoinGroup", "demo-rpc", change);
  await bench.converge();
}

const count = () => bench.names("StatefulSet").filter((name) => name.includes("-rpc-")).length;
const group = () => bench.object("TimeCoinGroup", "demo-rpc");

it("follows the network's number while there is one, and hands it over as it is", async () => {
  await withGroup({ replicas: 2 });
  await patch({ spec: { replicas: 5, fixedReplicas: null } });
  expect([count(), group()?.spec]).toEqual([2, { replicas: 2, fixedReplicas: 2 }]);
  await withGroup({});
  expect([count(), group()?.spec]).toEqual([2, { replicas: 2 }]);
  await patch({ spec: { replicas: 3 } });
  expect(group()?.status).toEqual({
    replicas: 3,
    readyReplicas: 3,
    selector: "timecoin.dev/network=demo,timecoin.dev/member in (rpc-0,rpc-1,rpc-2)",
  });
  expect(bench.cluster.evicted).toEqual([]);
  await withGroup({ replicas: 0 });
  expect(count()).toBe(0);
  await withGroup({});
  expect([count(), group()?.spec]).toEqual([1, { replicas: 1 }]);
  expect(await bench.reconcile()).toBe(0);
});

it("keeps its members if the object or its labels are lost, and goes with its group", async () => {
  await withGroup({});
  await patch({ spec: { replicas: 3 } });
  bench.remove("TimeCoinGroup", "demo-rpc");
  bench.restart();
  await bench.converge();
  expect([count(), group()?.spec]).toEqual([3, { replicas: 3 }]);
  await patch({
    metadata: { labels: { "app.kubernetes.io/managed-by": null } },
    spec: { replicas: 4 },
  });
  expect(count()).toBe(4);
  expect(bench.cluster.evicted).toEqual([]);
  bench.applyNetwork();
  await bench.converge();
  expect([count(), group()]).toEqual([0, undefined]);
});
