// Two whole operators of one class on the fake API server, each with a Lease in its own namespace.

import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { networkObject } from "../../../test/facts-fixture.ts";
import { FakeApiServer } from "../../../test/fake-apiserver/server.ts";
import { Writes } from "../../../test/fake-apiserver/writes.ts";
import { FakeCluster } from "../../../test/fake-cluster.ts";
import { silent } from "../../../test/kube-harness.ts";
import { API_VERSION } from "../../api/network.ts";
import { parseConfig } from "../../config.ts";
import { type Clock, systemClock } from "../../kube/clock.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject } from "../../kube/types.ts";
import { buildOperator } from "../../operator.ts";
import { TAKEOVER_MS } from "./serving.ts";

const PATIENT = { interval: 50, timeout: 60_000 };

let fake: FakeApiServer;
let cluster: FakeCluster;
const running: { end(): Promise<void> }[] = [];

beforeEach(async () => {
  fake = await FakeApiServer.start();
  cluster = new FakeCluster(fake);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all(running.splice(0).map((each) => each.end()));
  await fake.close();
});

function startOperator(namespace: string, ...flags: readonly string[]) {
  let aheadMs = 0;
  const clock: Clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + aheadMs };
  const config = parseConfig(flags, { POD_NAME: `${namespace}-0`, POD_NAMESPACE: namespace });
  const onLost = () => expect.unreachable("lost the Lease");
  const operator = buildOperator({
    config,
    endpoint: fake.endpoint,
    logger: silent,
    onLost,
    probe: cluster,
    clock,
  });
  const stop = new AbortController();
  const done = operator.run(stop.signal);
  const started = {
    namespace,
    metrics: () => operator.metrics.text(),
    /** The resources that it has sent anything but a read for, apart from those of the operator itself. */
    written: async (): Promise<readonly string[]> => {
      const calls = (await operator.metrics.text()).matchAll(
        /_count\{verb="(\w+)",resource="(\w+)",code="2/g,
      );
      const writes = [...calls].filter(([, verb]) => verb !== "get" && verb !== "list");
      const resources = new Set(writes.map(([, , resource = ""]) => resource));
      return [...resources].filter((each) => each !== "selfsubjectaccessreviews");
    },
    skip: (ms: number): void => void (aheadMs += ms),
    async end(): Promise<void> {
      stop.abort();
      await done;
    },
  };
  running.push(started);
  return started;
}

function create(
  kind: "TimeCoinNetwork" | "TimeCoinTask" | "TimeCoinChaos",
  spec: JsonObject,
): void {
  const metadata = {
    ...networkObject().metadata,
    uid: `uid-of-${kind}`,
    creationTimestamp: new Date().toISOString().replace(/\.\d+Z$/, "Z"),
  };
  const object = { apiVersion: API_VERSION, kind, metadata, spec };
  fake.table.put({ kind: KINDS[kind], object, ownership: new Map() });
}

const statusOf = (kind: keyof typeof KINDS) =>
  fake.table.row(KINDS[kind], "chain", "demo")?.object.status;
const servedBy = () =>
  (statusOf("TimeCoinNetwork")?.["operator"] as JsonObject | undefined)?.["namespace"];
/** The operators' namespaces that the members' NetworkPolicy names. */
const admitted = () => {
  const policy = fake.table.row(KINDS.NetworkPolicy, "chain", "demo-node")?.object.spec;
  return ["one", "two"].filter((namespace) => JSON.stringify(policy).includes(`"${namespace}"`));
};
const notesOf = (reason: string) =>
  fake.table
    .all(KINDS.Event)
    .flatMap((each) => (Reflect.get(each, "reason") === reason ? [Reflect.get(each, "note")] : []));

async function bringUp(): Promise<void> {
  create("TimeCoinNetwork", networkObject().spec ?? {});
  const doing = () => {
    cluster.turn();
    return statusOf("TimeCoinNetwork")?.["doing"];
  };
  await expect.poll(doing, PATIENT).toBe("Complete");
}

it("of two that meet a new network at once, one writes everything, and the other reports that", async () => {
  const both = [startOperator("one"), startOperator("two")];
  for (const each of both) await expect.poll(each.metrics, PATIENT).toContain("_leader 1");
  await bringUp();
  const second = both.find(({ namespace }) => namespace !== servedBy()) ?? expect.unreachable();
  await expect.poll(second.written, PATIENT).toEqual(["events"]);
  expect(notesOf("ServedByAnotherOperator")).toEqual([
    expect.stringMatching(
      `namespace ${second.namespace} leaves .* namespace ${String(servedBy())} serves`,
    ),
  ]);
  expect(await second.metrics()).toContain("timecoin_operator_networks_served_elsewhere 1");
  expect(admitted()).toEqual([servedBy()]);
});

it("the second takes over once the first has been gone for long enough, and restarts no member", async () => {
  const first = startOperator("one");
  await bringUp();
  await first.end();
  // Its clock will jump, which would cost it a Lease.
  const second = startOperator("two", "--leader-elect=off");
  create("TimeCoinTask", { networkRef: { name: "demo" }, action: "RotateKey", member: "val-9" });
  create("TimeCoinChaos", { steps: [{ name: "rest", for: "1s" }] });
  for (const controller of ["task", "experiment", "network"]) {
    const reconciled = new RegExp(`controller="${controller}",result="requeue_after"} [1-9]`);
    await expect.poll(second.metrics, PATIENT).toMatch(reconciled);
  }
  await expect.poll(second.written, PATIENT).toEqual(["events"]);
  second.skip(TAKEOVER_MS);
  for (const kind of ["TimeCoinTask", "TimeCoinChaos"] as const)
    await expect.poll(() => statusOf(kind)?.["conditions"], PATIENT).toBeDefined();
  await expect.poll(admitted, PATIENT).toEqual(["two"]);
  await expect.poll(() => notesOf("TakenOver"), PATIENT).toHaveLength(1);
  expect([servedBy(), cluster.evicted]).toEqual(["two", []]);
  const returned = startOperator("one");
  await expect.poll(returned.written, PATIENT).toEqual(["events"]);
});

it("one whose CRD cannot store its name reports that, and acts once it can", async () => {
  const apply: Writes["apply"] = Reflect.get(Writes.prototype, "apply");
  vi.spyOn(Writes.prototype, "apply").mockImplementation(function (this: Writes, route, body) {
    delete (body as { status?: { operator?: object } }).status?.operator;
    return apply.call(this, route, body);
  });
  create("TimeCoinNetwork", networkObject().spec ?? {});
  startOperator("one");
  await expect.poll(() => statusOf("TimeCoinNetwork")?.["doing"], PATIENT).toBe("CrdOutdated");
  expect(fake.table.all(KINDS.Secret)).toEqual([]);
  vi.restoreAllMocks();
  await expect.poll(() => statusOf("TimeCoinNetwork")?.["doing"], PATIENT).toBe("Creating");
  expect(servedBy()).toBe("one");
});
