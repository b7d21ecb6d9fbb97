import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OperatorBench } from "../../../test/operator-bench.ts";
import { TaskBench } from "../../../test/task-bench.ts";
import type { JsonObject } from "../../api/manifest.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

type Rpc = NonNullable<NonNullable<NetworkSpecInput["expose"]>["rpc"]>;

async function expose(rpc: Rpc, more: Partial<NetworkSpecInput> = {}): Promise<void> {
  bench.applyNetwork({ spec: { expose: { rpc }, ...more } });
  await bench.converge();
}

/** Who may call RPC besides the operator; undefined: everybody. */
function rpcPeers(): readonly unknown[] | undefined {
  const spec = bench.object("NetworkPolicy", "demo-node")?.spec as {
    ingress: { from?: { namespaceSelector?: object }[]; ports: { port: number }[] }[];
  };
  const from = spec.ingress.find(({ ports }) => ports[0]?.port === 24101)?.from;
  if (from === undefined) return undefined;
  expect(from[1]?.namespaceSelector).toBeDefined();
  return from.toSpliced(1, 1);
}

it("an Ingress comes and goes with the spec, and nobody is restarted", async () => {
  bench.applyNetwork();
  await bench.converge();
  expect(bench.names("Ingress")).toEqual([]);
  expect(rpcPeers()).toEqual([{ podSelector: {} }]);
  await expose({ ingress: { host: "rpc.example.org", tlsSecretName: "rpc-tls" } });
  expect(bench.object("Ingress", "demo-rpc")?.spec).toMatchObject({
    tls: [{ hosts: ["rpc.example.org"], secretName: "rpc-tls" }],
  });
  expect(rpcPeers()).toBeUndefined();
  await expose({});
  expect(bench.names("Ingress")).toEqual([]);
  expect(rpcPeers()).toEqual([{ podSelector: {} }]);
  expect(bench.cluster.evicted).toEqual([]);
});

it("RPC that is shown to the outside is open to those alone that the spec names", async () => {
  const office = { ipBlock: { cidr: "192.0.2.0/24" } };
  await expose({ type: "LoadBalancer", from: [office] });
  expect(bench.object("Service", "demo-rpc")?.spec).toMatchObject({
    type: "LoadBalancer",
    externalTrafficPolicy: "Local",
    loadBalancerSourceRanges: ["192.0.2.0/24"],
  });
  expect(rpcPeers()).toEqual([{ podSelector: {} }, office]);
  await expose({ type: "NodePort", from: [] });
  expect(rpcPeers()).toEqual([{ podSelector: {} }]);
  expect(bench.object("Service", "demo-rpc")?.spec?.["externalTrafficPolicy"]).toBe("Local");
  expect(bench.object("Service", "demo-rpc")?.spec).not.toHaveProperty("loadBalancerSourceRanges");
  await expose({ from: [office], externalTrafficPolicy: "Local" });
  expect(bench.object("Service", "demo-rpc")?.spec).not.toHaveProperty("externalTrafficPolicy");
});

it("a load balancer keeps its class until its Service is deleted, and all other changes apply", async () => {
  const type = "LoadBalancer";
  const classes = () =>
    ["demo-rpc", "demo-val-0-peer"].map(
      (name) => bench.object("Service", name)?.spec?.["loadBalancerClass"],
    );
  const p2p = { type, host: "{member}.example.org" } as const;
  bench.applyNetwork({
    spec: { expose: { rpc: { type }, p2p: { ...p2p, loadBalancerClass: "old" } } },
  });
  await bench.converge();
  const { uid } = bench.object("Service", "demo-rpc")?.metadata ?? {};

  const rpc = { type, loadBalancerClass: "new", annotations: { team: "a" } } as const;
  bench.applyNetwork({ spec: { expose: { rpc, p2p }, logLevel: "debug" } });
  await new TaskBench(bench).turns(6);
  expect(classes()).toEqual([undefined, "old"]);
  expect(bench.object("Service", "demo-rpc")?.metadata).toMatchObject({
    uid,
    annotations: { team: "a" },
  });
  expect(bench.cluster.evicted).not.toEqual([]);
  expect(bench.object("TimeCoinNetwork", "demo")?.status?.["nextSteps"]).toMatchObject([
    { action: "CorrectSpec" },
    { action: "RecreateService", object: "demo-rpc" },
  ]);

  bench.remove("Service", "demo-rpc");
  await bench.converge();
  expect(classes()).toEqual(["new", "old"]);
  expect([bench.condition("Ready").status, await bench.reconcile()]).toEqual(["True", 0]);

  bench.applyNetwork({
    spec: { expose: { p2p: { ...p2p, loadBalancerClass: "new" } }, logLevel: "debug" },
  });
  await bench.settle();
  expect(classes()).toEqual([undefined, "old"]);
  expect(bench.condition("Stalled").message).toContain(
    "Service demo-val-0-peer has the loadBalancerClass old",
  );
});

it("the Service selects the named groups from the first reconcile on, and only they restart", async () => {
  const fullNodes = ["rpc", "old"].map((name) => ({ name, replicas: 1 }));
  const serving = () => {
    const selector = Object.entries(bench.object("Service", "demo-rpc")?.spec?.["selector"] ?? {});
    const labelsOf = (name: string) => bench.object("Pod", name)?.metadata.labels;
    return bench
      .names("Pod")
      .filter((name) => selector.every(([key, value]) => labelsOf(name)?.[key] === value));
  };
  bench.applyNetwork({ spec: { fullNodes } });
  await bench.converge();
  for (const group of ["rpc", "old"]) {
    const rpc: Rpc = { servedBy: "Groups", groups: [group] };
    bench.applyNetwork({ spec: { fullNodes, expose: { rpc } } });
    await bench.reconcile();
    expect(serving()).toEqual([`demo-${group}-0-0`]);
    await bench.settle();
    expect(serving()).toEqual([`demo-${group}-0-0`]);
  }
  expect(bench.cluster.evicted).toEqual(["demo-rpc-0-0", "demo-rpc-0-0", "demo-old-0-0"]);
});

const FULL_NODES = { fullNodes: [{ name: "rpc", replicas: 1 }] };
const statusOf = (field: string): unknown =>
  bench.object("TimeCoinNetwork", "demo")?.status?.[field];
const notesOf = (reason: string): readonly string[] =>
  bench.events.filter((event) => event.reason === reason).map(({ note }) => note);

it("admits outside clients, and trusts their proxy, only at the members that serve", async () => {
  const from = [{ namespaceSelector: { matchLabels: { team: "edge" } } }];
  const policy = () => bench.object("NetworkPolicy", "demo-rpc")?.spec;
  await expose({ servedBy: "FullNodes", type: "NodePort" }, FULL_NODES);
  const ports = [{ protocol: "TCP", port: 24101 }];
  const matchLabels = bench.object("Service", "demo-rpc")?.spec?.["selector"];
  expect(policy()).toEqual({
    podSelector: { matchLabels },
    policyTypes: ["Ingress"],
    ingress: [{ ports }],
  });
  expect(rpcPeers()).toEqual([{ podSelector: {} }]);
  await expose({ servedBy: "FullNodes", from, trustedProxies: ["10.244.0.0/16"] }, FULL_NODES);
  await bench.settle();
  expect(policy()?.["ingress"]).toEqual([{ from, ports }]);
  expect(rpcPeers()).toEqual([{ podSelector: {} }]);
  expect(bench.cluster.evicted).toEqual(["demo-rpc-0-0"]);
  expect(JSON.stringify(bench.object("Pod", "demo-rpc-0-0"))).toContain("10.244.0.0/16");
  await expose({ from }, FULL_NODES);
  expect(policy()).toBeUndefined();
  expect(rpcPeers()).toEqual([{ podSelector: {} }, ...from]);
});

it.each(["10.0.0.0/33", "traefik", "0.0.0.0/0"])("refuses the proxy %s", async (range) => {
  await expose({ trustedProxies: ["10.0.0.1", range] });
  expect(bench.condition("Accepted")).toMatchObject({
    reason: "InvalidSpec",
    message: expect.stringContaining("spec.expose.rpc.trustedProxies[1]: expected an IP address"),
  });
});

it("says what to set while a member limits an address that clients may share", async () => {
  const reportedAfter = async (rpc: Rpc, forwards?: boolean): Promise<unknown> => {
    const peer = forwards === undefined ? undefined : { address: "10.244.1.7", forwards };
    bench.cluster.limitedPeers.set("demo-val-1-0", peer);
    await bench.reconcile();
    await expose(rpc);
    return statusOf("sharedAddress");
  };
  await expose({});
  expect(await reportedAfter({}, false)).toBeUndefined();
  expect(await reportedAfter({}, true)).toMatch(/^val-1 .* 10.244.1.7.*rpc.trustedProxies$/);
  expect(await reportedAfter({ type: "NodePort" }, false)).toContain("externalTrafficPolicy");
  expect(await reportedAfter({ type: "NodePort" })).toBeUndefined();
  expect(notesOf("SharedAddress")).toEqual([expect.stringContaining("trustedProxies")]);
});

describe("an HTTPRoute", () => {
  const parentRef = { name: "public", namespace: "edge" };
  const httpRoute = { host: "rpc.example.org", parentRefs: [parentRef], timeout: "5m10s" };
  const ROUTES = /httproutes/;
  const route = () => bench.object("HTTPRoute", "demo-rpc");

  async function nextCheck(): Promise<unknown> {
    bench.later(30_000);
    await bench.converge();
    return statusOf("httpRoute");
  }

  function reportAsGateway(condition: JsonObject): Promise<unknown> {
    const conditions = [{ type: "Accepted", ...condition }];
    const status = { parents: [{ parentRef, conditions }] };
    bench.change("HTTPRoute", "demo-rpc", (object) => ({ ...object, status }));
    return nextCheck();
  }

  it("comes and goes with the spec, opens RPC, and shows what its Gateway reports", async () => {
    await expose({});
    expect(bench.fake.seen.filter(({ url }) => ROUTES.test(url))).toEqual([]);
    await expose({ httpRoute });
    expect(route()?.spec).toMatchObject({
      parentRefs: [parentRef],
      hostnames: ["rpc.example.org"],
      rules: [{ backendRefs: [{ name: "demo-rpc", port: 24101 }], timeouts: { request: "310s" } }],
    });
    expect(rpcPeers()).toBeUndefined();
    expect(statusOf("httpRoute")).toMatchObject({ ready: false, reason: "Pending" });
    const accepted = { status: "True", reason: "Accepted" };
    expect(await reportAsGateway({ ...accepted, observedGeneration: 0 })).toMatchObject({
      reason: "Pending",
    });
    expect(
      await reportAsGateway({ status: "False", reason: "NotAllowedByListeners" }),
    ).toMatchObject({ reason: "NotAccepted" });
    expect(notesOf("RouteNotServed")).toEqual([expect.stringContaining("NotAllowedByListeners")]);
    expect(await reportAsGateway(accepted)).toMatchObject({ ready: true });
    await bench.patchForeign("HTTPRoute", "demo-rpc", { spec: { hostnames: ["other.example"] } });
    await nextCheck();
    expect(route()?.spec?.["hostnames"]).toEqual(["rpc.example.org"]);
    bench.restart();
    await expose({});
    expect([route(), statusOf("httpRoute")]).toEqual([undefined, undefined]);
    expect(rpcPeers()).toEqual([{ podSelector: {} }]);
    expect(bench.cluster.evicted).toEqual([]);
  });

  it.each([
    [404, "NotFound", "NoGatewayAPI", "Install the Gateway API's CRDs"],
    [403, "Forbidden", "Refused", "the operator's Role"],
  ])("holds up nothing after a %i, and says why", async (status, reason, shown, advice) => {
    const fault = { type: "status", status, reason } as const;
    bench.fake.faults.inject({ path: ROUTES, times: Number.POSITIVE_INFINITY }, fault);
    await expose({ httpRoute });
    const message = expect.stringContaining(advice);
    expect(statusOf("httpRoute")).toEqual({ ready: false, reason: shown, message });
    expect(notesOf("RouteNotServed")).toEqual([message]);
    expect(bench.condition("Ready").status).toBe("True");
    bench.fake.faults.clear();
    expect(await nextCheck()).toMatchObject({ reason: "Pending" });
    expect(route()).toBeDefined();
  });

  it("neither takes nor deletes a route of somebody else", async () => {
    await expose({});
    const { namespace = "" } = bench.object("Service", "demo-rpc")?.metadata ?? {};
    const foreign = {
      metadata: { name: "demo-rpc", namespace },
      spec: { hostnames: ["a.example"] },
    };
    const kind = { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute" };
    await bench.createForeign("HTTPRoute", { ...kind, ...foreign });
    await expose({ httpRoute });
    expect(statusOf("httpRoute")).toMatchObject({ reason: "Refused" });
    await expose({});
    expect(route()).toMatchObject(foreign);
  });
});
