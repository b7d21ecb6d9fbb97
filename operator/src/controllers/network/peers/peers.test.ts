import { afterEach, beforeEach, expect, it } from "vitest";
import { parse } from "yaml";
import { OperatorBench } from "../../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../../api/network-spec.ts";
import { NetworkStatusSchema } from "../../../api/network-status.ts";
import { CONFIG_ANNOTATION, PEERS_ANNOTATION } from "../../../desired/labels.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

type P2p = NonNullable<NonNullable<NetworkSpecInput["expose"]>["p2p"]>;

const NODE_PORTS = { type: "NodePort", host: "192.0.2.7", firstPort: 30_100 } as const;
const FULL_NODES = { fullNodes: [{ name: "rpc", replicas: 2 }] };
const [EAST, WEST] = ["e".repeat(40), "f".repeat(40)];

async function apply(p2p: P2p | undefined, more: Partial<NetworkSpecInput> = {}): Promise<void> {
  bench.applyNetwork({ spec: { ...(p2p && { expose: { p2p } }), ...more } });
  await bench.converge();
}

const withPartners = (partners: Readonly<Record<string, readonly string[]>>) => ({
  consortium: {
    party: "north",
    partners: Object.entries(partners).map(([name, nodes]) => ({ name, nodes: [...nodes] })),
  },
});

const serviceOf = (member: string) => bench.object("Service", `demo-${member}-peer`);

/** By member. */
const nodePorts = (): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    bench.names("Service").flatMap((name) => {
      const member = /^demo-(.*)-peer$/.exec(name)?.[1];
      const ports = bench.object("Service", name)?.spec?.["ports"] as { nodePort?: number }[];
      return member === undefined ? [] : [[member, ports[0]?.nodePort]];
    }),
  );

const entries = (): readonly string[] =>
  NetworkStatusSchema.parse(bench.object("TimeCoinNetwork", "demo")?.status).endpoints?.peers ?? [];

function fileLines(): readonly string[] {
  const data = bench.object("ConfigMap", "demo-peers")?.["data"] as Record<string, string>;
  return (data["peers.txt"] ?? "").trim().split("\n").slice(1);
}

const podAnnotation = (name: string): string | undefined =>
  bench.object("Pod", "demo-val-0-0")?.metadata.annotations?.[name];

it("exposes the validators and the listed full nodes, which keep their inner names", async () => {
  await apply({ ...NODE_PORTS, members: [{ name: "rpc-1", host: "b", port: 30_200 }] }, FULL_NODES);
  expect(bench.condition("Ready").status).toBe("True");
  expect(serviceOf("val-2")?.spec).toMatchObject({
    type: "NodePort",
    externalTrafficPolicy: "Local",
    publishNotReadyAddresses: true,
    selector: { "timecoin.dev/network": "demo", "timecoin.dev/member": "val-2" },
    ports: [{ port: 24_100, nodePort: 30_102, targetPort: "p2p" }],
  });
  const outside = [0, 1, 2, 3].map((number) => `192.0.2.7:${30_100 + number}`);
  expect(entries().map((entry) => entry.slice(41))).toEqual([...outside, "b:30200"]);
  const [id] = entries().map((entry) => entry.slice(0, 40));
  expect(fileLines()[0]).toMatch(
    new RegExp(`^${id}@demo-val-0-0\\.demo-p2p\\..*:24100 advertise=192\\.0\\.2\\.7:30100 #`),
  );
  expect(fileLines()[4]).toMatch(/^[0-9a-f]{40} # rpc-0$/);
  const { p2p } = parse(podAnnotation(CONFIG_ANNOTATION) ?? "") as { p2p: object };
  expect(p2p).toHaveProperty("peersFile", "/etc/timecoin/peers.txt");
  expect(p2p).not.toHaveProperty("clusterRanges");
  expect(bench.object("NetworkPolicy", "demo-peers")?.spec).toMatchObject({
    podSelector: { matchExpressions: [{ values: ["val-0", "val-1", "val-2", "val-3", "rpc-1"] }] },
    ingress: [{ ports: [{ port: 24_100 }] }],
  });
  expect(await bench.reconcile()).toBe(0);
});

it("has its Services and entries while the genesis is awaited", async () => {
  const chain = { id: "joint-1", profile: "Testnet", genesis: { awaited: {} } } as const;
  await apply(NODE_PORTS, { chain, validators: { replicas: 1 }, ...withPartners({}) });
  expect(bench.condition("Ready").reason).toBe("AwaitingGenesis");
  expect([nodePorts(), bench.names("Pod")]).toEqual([{ "val-0": 30_100 }, []]);
  expect(entries()).toEqual([expect.stringMatching(/^[0-9a-f]{40}@192\.0\.2\.7:30100$/)]);
});

it("gives each load balancer its member's name, and admits only the peers in from", async () => {
  const from = [{ ipBlock: { cidr: "198.51.100.0/24" } }];
  const host = "{member}.p2p.example.org";
  const members = [{ name: "val-1", annotations: { ip: "reserved" } }];
  const more = {
    ...withPartners({ east: [`${EAST}@east:443`] }),
    platform: { egress: "Always" },
  } as const;
  await apply({ type: "LoadBalancer", host, annotations: { dns: host }, members, from }, more);
  expect(serviceOf("val-1")).toMatchObject({
    metadata: { annotations: { dns: "val-1.p2p.example.org", ip: "reserved" } },
    spec: { loadBalancerSourceRanges: ["198.51.100.0/24"], ports: [{ port: 24_100 }] },
  });
  expect(entries()[1]).toMatch(/@val-1\.p2p\.example\.org:24100$/);
  expect(bench.object("NetworkPolicy", "demo-peers")).toBeUndefined();
  const policy = bench.object("NetworkPolicy", "demo-node")?.spec as Record<string, unknown[]>;
  expect(policy["ingress"]?.[0]).toMatchObject({ from: [{}, ...from] });
  expect(policy["egress"]?.at(-1)).toMatchObject({
    ports: [{ port: 24_100 }, { port: 443 }, { port: 1024, endPort: 65_535 }],
  });
});

it("moves partners and swaps own ports without a restart, and tells the kubelet", async () => {
  await apply(NODE_PORTS, withPartners({ east: [`${EAST}@old:1`], west: [WEST] }));
  const before = podAnnotation(PEERS_ANNOTATION);
  const sets = () =>
    bench.names("StatefulSet").map((name) => bench.object("StatefulSet", name)?.spec);
  const workloads = sets();
  const members = [
    { name: "val-0", port: 30_101 },
    { name: "val-1", port: 30_100 },
  ];
  await apply({ ...NODE_PORTS, members }, withPartners({ east: [`${EAST}@new:2`] }));
  expect(nodePorts()).toMatchObject({ "val-0": 30_101, "val-1": 30_100, "val-2": 30_102 });
  expect(fileLines()[0]).toContain("advertise=192.0.2.7:30101");
  expect(fileLines().slice(4)).toEqual([`${EAST}@new:2 # east`]);
  expect([before, undefined]).not.toContain(podAnnotation(PEERS_ANNOTATION));
  expect([sets(), bench.cluster.evicted]).toEqual([workloads, []]);
  expect(bench.condition("Accepted").status).toBe("True");
});

it("keeps every other address when validators join and leave", async () => {
  await apply(NODE_PORTS, { validators: { replicas: 5 } });
  const first = entries().slice(0, 4);
  for (const replicas of [4, 5]) {
    bench.applyNetwork({ spec: { expose: { p2p: NODE_PORTS }, validators: { replicas } } });
    await bench.settle();
  }
  await bench.converge();
  expect(entries()).toEqual([...first, expect.stringMatching(/:30105$/)]);
  expect(Object.keys(nodePorts())).toEqual(["val-0", "val-1", "val-2", "val-3", "val-5"]);
});

it("leaves a network with only from as it was, and removes the file after its last use", async () => {
  await apply({ from: [] });
  const template = () => bench.object("StatefulSet", "demo-val-0")?.spec;
  const plain = template();
  const names = () =>
    (["ConfigMap", "Service", "NetworkPolicy"] as const).map((kind) => bench.names(kind));
  const objects = names();
  expect([JSON.stringify([plain, objects]).includes("demo-peers"), entries()]).toEqual([false, []]);
  bench.applyNetwork({ spec: { expose: { p2p: NODE_PORTS } } });
  await bench.settle();
  bench.applyNetwork({ spec: { expose: { p2p: { from: [] } } } });
  await bench.reconcile();
  expect([nodePorts(), fileLines().length]).toEqual([{}, 4]);
  await bench.settle();
  await bench.converge();
  expect([template(), names()]).toEqual([plain, objects]);
});

it("reports a node port that is taken, and runs the network with the others", async () => {
  await bench.createForeign("Service", {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "theirs", namespace: "other" },
    spec: { type: "NodePort", ports: [{ port: 80, nodePort: 30_101 }] },
  });
  await apply(NODE_PORTS);
  expect(bench.condition("Accepted").message).toMatch(/30101: .*allocated.*p2p\.firstPort/);
  expect(Object.keys(nodePorts()).toSorted()).toEqual(["val-0", "val-2", "val-3"]);
  expect(bench.condition("Quorate").status).toBe("True");
  await apply({ ...NODE_PORTS, members: [{ name: "val-1", port: 30_200 }] });
  expect([bench.condition("Ready").status, nodePorts()["val-1"]]).toEqual(["True", 30_200]);
});

it("creates nothing for a new network with a bad address", async () => {
  const cases: readonly (readonly [P2p, string])[] = [
    [{ ...NODE_PORTS, firstPort: 65_533 }, "val-3 would have the port 65536"],
    [{ ...NODE_PORTS, host: "192.0.2.700" }, "192.0.2.700, is neither a DNS name nor"],
    [{ type: "LoadBalancer", host: "one" }, "val-0 and val-1 both have the address one:24100"],
    [{ ...NODE_PORTS, members: [{ name: "rpc-0" }] }, "rpc-0 needs a port"],
    [{ ...NODE_PORTS, members: [{ name: "rcp-0", port: 1 }] }, "rcp-0 is in no group"],
    [
      { ...NODE_PORTS, members: [{ name: "val-0", annotations: { "timecoin.dev/a": "" } }] },
      "reserved",
    ],
  ];
  for (const [p2p, message] of cases) {
    await apply(p2p, FULL_NODES);
    expect(bench.condition("Accepted")).toMatchObject({
      reason: "InvalidSpec",
      message: expect.stringContaining(message),
    });
  }
  expect(bench.names("Service")).toEqual([]);
});

it("leaves the Services of colliding members in a running network as they are", async () => {
  await apply(NODE_PORTS);
  const members = [
    { name: "val-0", host: "other", port: 30_101 },
    { name: "val-3", port: 30_200 },
  ];
  await apply({ ...NODE_PORTS, members });
  expect(bench.condition("Accepted").message).toContain("val-0 and val-1 both have the node port");
  expect(Object.values(nodePorts())).toEqual([30_100, 30_101, 30_102, 30_200]);
});

it("refuses a partner's bad entries, and starts and changes the network with the rest", async () => {
  const good = `${"d".repeat(40)}@[2001:db8::1]:1`;
  await apply(undefined, withPartners({ east: [`${EAST}@east:65536`, good], west: [EAST, WEST] }));
  const { message } = bench.condition("Accepted");
  expect(message).toContain(`east lists ${EAST}@east:65536, whose port is above 65535`);
  expect(message).toContain(`west lists ${EAST}, whose node id east lists too`);
  expect(fileLines().slice(4)).toEqual([`${EAST} # east`, `${good} # east`, `${WEST} # west`]);
  expect(bench.condition("Quorate").status).toBe("True");
  const [own = ""] = entries();
  await apply(undefined, { ...withPartners({ east: [`${own}@east:1`] }), ...FULL_NODES });
  expect(bench.condition("Accepted").message).toContain("the node id of this network's val-0");
  expect(fileLines().join()).not.toContain("east");
  expect(bench.names("Pod")).toContain("demo-rpc-1-0");
});
