// A spec that cannot work: nothing is made for it, Accepted says why, and it is corrected in place.

import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { isJsonObject } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../../kube/types.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

const MADE = Object.keys(KINDS).filter(
  (kind) => kind !== "TimeCoinNetwork" && kind !== "Event",
) as (keyof typeof KINDS)[];

const made = () => MADE.flatMap((kind) => bench.names(kind).map((name) => `${kind} ${name}`));

const GOOD = encodeAddress(new Uint8Array(20).fill(7), "testnet");
const MISTYPED = GOOD.slice(0, -1) + (GOOD.endsWith("a") ? "b" : "a");

const withCoins = (
  ...allocations: readonly { readonly address: string; readonly amount: string }[]
): Partial<NetworkSpecInput> => ({
  chain: {
    id: "demo-1",
    profile: "Testnet",
    genesis: { create: { allocations: [...allocations] } },
  },
});

const withCpu = (request: string, limit: string): Partial<NetworkSpecInput> => ({
  template: { resources: { requests: { cpu: request }, limits: { cpu: limit } } },
});

/** What the real server says of a container whose request is above its limit. */
function refuseHugeRequests(object: KubeObject): string | undefined {
  const isHuge = object.kind === "StatefulSet" && JSON.stringify(object).includes('"cpu":"9"');
  return isHuge ? "spec.template.spec: Invalid value: 9: must be less than cpu limit" : undefined;
}

/** Watches left out, after the first minute, with a reconcile every half minute. */
async function requestsInTenMinutes(): Promise<string[]> {
  const halfMinutes = async (count: number) => {
    for (let i = 0; i < count; i++) {
      await bench.reconcile();
      await bench.pauses.advance(30_000);
      bench.later(30_000);
    }
  };
  const sent = () => bench.fake.seen.filter(({ url }) => !url.includes("watch="));
  await halfMinutes(2);
  const before = sent().length;
  await halfMinutes(20);
  return sent()
    .slice(before)
    .map(({ url }) => url);
}

describe("a spec that the chain would refuse", () => {
  it("costs two reads of its namespace in ten minutes, and no other request", async () => {
    bench.applyNetwork({ spec: withCoins({ address: GOOD, amount: "0" }) });
    const requests = await requestsInTenMinutes();
    expect(requests).toEqual(["/api/v1/namespaces/chain", "/api/v1/namespaces/chain"]);
  });

  it.each([
    ["a typing error in an address", [{ address: MISTYPED, amount: "1" }], "address"],
    ["more coins than there can be", [{ address: GOOD, amount: "184467440738" }], "amount"],
    ["an allocation of nothing", [{ address: GOOD, amount: "0" }], "is zero"],
    [
      "an address that is listed twice",
      [
        { address: GOOD, amount: "1" },
        { address: GOOD, amount: "2" },
      ],
      "twice",
    ],
  ])("for %s makes nothing, and may be corrected", async (_, allocations, text) => {
    bench.applyNetwork({ spec: withCoins(...allocations) });
    await bench.converge();
    expect(made()).toEqual([]);
    expect(bench.condition("Accepted")).toMatchObject({ status: "False", reason: "InvalidSpec" });
    expect(bench.condition("Accepted").message).toContain(text);
    bench.applyNetwork({ spec: withCoins({ address: GOOD, amount: "1" }) });
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });
});

describe("a quantity inside a list that is out of bounds", () => {
  const withFullNodes = (template: object) => ({
    fullNodes: [{ name: "rpc", replicas: 1, template }],
  });

  it.each([
    [{ storage: { size: "1Mi" } }, "spec.fullNodes[0].template.storage.size must be at least"],
    [{ resources: { limits: { memory: "200Mi" } } }, "limits.memory must be at least 256Mi"],
    [{ resources: { requests: { memory: "1Gi" } } }, "requests.memory must not be above"],
    [{ resources: { requests: { cpu: 2 }, limits: { cpu: "1" } } }, "requests.cpu must not be"],
  ])("changes nothing of a running network: %j", async (template, text) => {
    bench.applyNetwork();
    await bench.converge();
    const before = made();
    bench.applyNetwork({ spec: withFullNodes(template) });
    await bench.converge();
    // The group's object is only a handle for `kubectl scale`.
    expect(made().filter((name) => name !== "TimeCoinGroup demo-rpc")).toEqual(before);
    expect(bench.condition("Accepted")).toMatchObject({ status: "False", reason: "InvalidSpec" });
    expect(bench.condition("Accepted").message).toContain(text);
  });

  it("is not one that equals its bound in another unit", async () => {
    const resources = { requests: { cpu: "700m" }, limits: { cpu: "0.7", memory: "0.25Gi" } };
    bench.applyNetwork({ spec: withFullNodes({ resources }) });
    await bench.converge();
    expect(bench.condition("Accepted").status).toBe("True");
  });
});

describe("a spec that the API server would refuse", () => {
  it("makes nothing, says the server's text, and may be corrected", async () => {
    bench.fake.admission = refuseHugeRequests;
    bench.applyNetwork({ spec: withCpu("9", "1") });
    await bench.converge();
    expect(made()).toEqual([]);
    expect(bench.condition("Accepted")).toMatchObject({ status: "False", reason: "Refused" });
    expect(bench.condition("Accepted").message).toContain("must be less than cpu limit");
    bench.applyNetwork({ spec: withCpu("1", "1") });
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("names the object that has its name, not what is wrong with both in one", async () => {
    await bench.createForeign("Service", {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "demo-rpc", namespace: "chain" },
      spec: { ports: [{ port: 80 }] },
    });
    bench.fake.admission = ({ kind, metadata }) =>
      kind === "Service" && metadata.name === "demo-rpc" ? "ports[0].name: Required" : undefined;
    bench.applyNetwork();
    await bench.converge();
    expect(bench.condition("Accepted").message).toContain("Service demo-rpc exists and is not");
  });

  it("is asked about again after a pause, not with every reconcile", async () => {
    const asked = () => bench.fake.seen.filter(({ url }) => url.includes("dryRun")).length;
    bench.fake.admission = refuseHugeRequests;
    bench.applyNetwork({ spec: withCpu("9", "1") });
    for (let i = 0; i < 10; i++) await bench.reconcile();
    expect(asked()).toBe(1);
    await bench.pauses.advance(2_000);
    for (let i = 0; i < 10; i++) await bench.reconcile();
    expect(asked()).toBe(2);
  });

  it("costs a few requests in ten minutes, and is begun once the world has changed", async () => {
    await bench.createForeign("Service", {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "demo-rpc", namespace: "chain" },
      spec: { ports: [{ port: 80 }] },
    });
    bench.applyNetwork();
    expect((await requestsInTenMinutes()).length).toBeLessThan(10);
    bench.remove("Service", "demo-rpc");
    await bench.pauses.advance(240_000);
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("stops no member of a running network, and goes on once corrected", async () => {
    bench.applyNetwork();
    await bench.converge();
    bench.fake.admission = refuseHugeRequests;
    bench.applyNetwork({ spec: withCpu("9", "1") });
    await bench.converge();
    expect(bench.cluster.evicted).toEqual([]);
    expect(bench.condition("Accepted")).toMatchObject({ status: "False", reason: "Refused" });
    expect(bench.condition("Quorate").status).toBe("True");
    bench.applyNetwork({ spec: withCpu("1", "1") });
    await bench.converge();
    expect(bench.cluster.evicted).toHaveLength(4);
    expect(bench.condition("Ready").status).toBe("True");
  });
});

describe("a pod that the API server would refuse, while it takes the StatefulSet", () => {
  const withPriority = (priorityClassName: string): Partial<NetworkSpecInput> => ({
    template: { scheduling: { priorityClassName } },
  });
  const refuseUrgent = (object: KubeObject) =>
    object.kind === "Pod" && object.spec?.["priorityClassName"] === "urgent"
      ? "no PriorityClass with name urgent was found"
      : undefined;

  it("is reported before anything is made, and the spec may be corrected", async () => {
    bench.fake.admission = refuseUrgent;
    bench.applyNetwork({ spec: withPriority("urgent") });
    await bench.converge();
    expect(made()).toEqual([]);
    expect(bench.condition("Accepted").message).toContain("no PriorityClass with name urgent");
    bench.applyNetwork();
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });

  it("costs a running network no member", async () => {
    bench.fake.admission = refuseUrgent;
    bench.applyNetwork();
    await bench.converge();
    bench.applyNetwork({ spec: withPriority("urgent") });
    await bench.converge();
    expect(bench.cluster.evicted).toEqual([]);
    expect(bench.condition("Accepted").reason).toBe("Refused");
  });

  it("is named if the first members have their pods and a later one has none", async () => {
    bench.fake.admission = ({ kind, metadata }) =>
      kind === "Pod" && metadata.labels?.["timecoin.dev/member"] === "rpc-1"
        ? "exceeded quota"
        : undefined;
    bench.applyNetwork({ spec: { fullNodes: [{ name: "rpc", replicas: 2 }] } });
    await bench.converge();
    expect(bench.names("Pod")).toHaveLength(5);
    bench.change("TimeCoinNode", "demo-rpc-1", longAgo);
    await bench.converge();
    expect(bench.condition("Accepted").message).toContain("exceeded quota");
  });
});

it("replaces the pods of a network that uses all of its quota", async () => {
  bench.fake.admission = ({ kind }) =>
    kind === "Pod" && bench.names("Pod").length >= 4 ? "exceeded quota" : undefined;
  bench.applyNetwork();
  await bench.converge();
  const image = { repository: "registry.example/timed", tag: "2" };
  bench.applyNetwork({ spec: { image } });
  await bench.converge();
  expect(bench.condition("Accepted").message).toContain("set spec.upgrade.prepare to false");
  bench.applyNetwork({ spec: { image, upgrade: { prepare: false, canary: 0 } } });
  await bench.converge();
  expect(new Set(bench.cluster.evicted).size).toBe(4);
  expect(bench.condition("Ready").status).toBe("True");
});

/** The conditions of an object as if they had turned an hour before. */
function longAgo(object: KubeObject): KubeObject {
  const text = JSON.stringify(object.status);
  const hourBefore = new Date(Date.now() - 3_600_000).toISOString();
  const turned = text.replaceAll(
    /"lastTransitionTime":"[^"]*"/g,
    `"lastTransitionTime":"${hourBefore}"`,
  );
  return { ...object, status: JSON.parse(turned) as JsonObject };
}

describe("a StorageClass that does not exist", () => {
  const withClass = (className: string): Partial<NetworkSpecInput> => ({
    template: { storage: { className } },
  });

  it("is named, nothing is made, and another may be chosen", async () => {
    await bench.createForeign("StorageClass", {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "fast" },
    });
    bench.applyNetwork({ spec: withClass("fsat") });
    await bench.converge();
    expect(made()).toEqual(["StorageClass fast"]);
    expect(bench.condition("Accepted").message).toContain("StorageClass fsat does not exist");
    bench.applyNetwork({ spec: withClass("fast") });
    await bench.converge();
    expect(bench.condition("Ready").status).toBe("True");
  });
});

it("fixes the chain's spec before it makes the genesis from it", async () => {
  bench.applyNetwork();
  const fixedAt: boolean[] = [];
  bench.fake.table.subscribe(({ after, before }) => {
    const isGenesis = before === undefined && after.metadata.name === "demo-genesis";
    const status = bench.object("TimeCoinNetwork", "demo")?.status;
    if (isGenesis) fixedAt.push(isJsonObject(status?.["chain"]));
  });
  await bench.converge();
  expect(fixedAt).toEqual([true]);
});
