// What the operator detects in a namespace, and what it builds from that.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ExperimentBench } from "../../../test/experiment-bench.ts";
import { NAMESPACE } from "../../../test/kube-harness.ts";
import { OperatorBench } from "../../../test/operator-bench.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { DNS_RULES } from "../../desired/access/network-policy.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";

let bench: OperatorBench;

beforeEach(async () => {
  bench = await OperatorBench.start();
});
afterEach(() => bench.close());

async function apply(spec: Partial<NetworkSpecInput> = {}): Promise<void> {
  const genesis = { create: { faultInjection: true } };
  bench.applyNetwork({ spec: { chain: { id: "demo-1", profile: "Testnet", genesis }, ...spec } });
  await bench.settle();
  await bench.converge();
}

/** Starts an experiment, and returns the name of its runner's Job and policy. */
async function startRunner(more: object = {}): Promise<string> {
  const experiments = new ExperimentBench(bench);
  const faults = [{ target: { count: 1 }, partition: {} }];
  await experiments.start("cut", { steps: [{ name: "cut", for: "5s", faults }], ...more });
  return experiments.statusOf("cut").job ?? "";
}

const templateOf = (kind: "StatefulSet" | "Job", name: string) =>
  bench.object(kind, name)?.spec?.["template"] as KubeObject;

describe("egress rules", () => {
  const policyOf = (name = "demo-node") => bench.object("NetworkPolicy", name)?.spec;
  const addPolicy = (podSelector: JsonObject, policyTypes = ["Ingress", "Egress"]) =>
    bench.createForeign("NetworkPolicy", {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "theirs", namespace: NAMESPACE },
      spec: { podSelector, policyTypes },
    });
  const tcp = (...ports: readonly number[]) => ports.map((port) => ({ protocol: "TCP", port }));
  const members = [{ podSelector: { matchLabels: { "timecoin.dev/network": "demo" } } }];

  it("come and go with a policy that denies all egress, and restart nobody", async () => {
    const peers = ["a.example:30303", "[2001:db8::1]:24100", "192.0.2.1:30303"];
    await apply({ externalPeers: peers.map((peer, i) => `${`${i}`.repeat(40)}@${peer}`) });
    expect(policyOf()?.["policyTypes"]).toEqual(["Ingress"]);
    await addPolicy({});
    await bench.converge();
    expect(policyOf()?.["policyTypes"]).toEqual(["Ingress", "Egress"]);
    expect(policyOf()?.["egress"]).toEqual([
      { to: members, ports: tcp(24100) },
      { ports: [{ protocol: "UDP", port: 53 }, ...tcp(53)] },
      { to: [expect.anything()], ports: [{ protocol: "UDP", port: 5353 }, ...tcp(5353)] },
      { ports: tcp(30303, 24100) },
    ]);
    expect(policyOf(await startRunner())).toMatchObject({
      policyTypes: ["Ingress", "Egress"],
      egress: [{ to: members, ports: tcp(24101, 24103, 24104) }],
    });
    bench.remove("NetworkPolicy", "theirs");
    await bench.reconcile();
    expect(policyOf()?.["policyTypes"]).toEqual(["Ingress"]);
    expect(policyOf()).not.toHaveProperty("egress");
    expect(bench.cluster.evicted).toEqual([]);
  });

  it.each([
    ["http://prometheus-operated.monitoring:9090", [9090]],
    ["http://prometheus-server.monitoring", [80, 9090]],
    ["https://metrics.example/prometheus", [443, 9090]],
  ])("let the runner look up and reach the Prometheus at %s", async (prometheus, ports) => {
    await apply({ platform: { egress: "Always" } });
    const name = await startRunner({ alerts: { prometheus, firing: ["Down"] } });
    expect(policyOf(name)?.["egress"]).toEqual([
      { to: members, ports: tcp(24101, 24103, 24104) },
      ...DNS_RULES,
      { to: [{ namespaceSelector: {} }], ports: tcp(...ports) },
    ]);
    const assignment = templateOf("Job", name).metadata.annotations?.["timecoin.dev/assignment"];
    expect(JSON.parse(assignment ?? "")).toMatchObject({ network: "demo" });
    // The deadline, three recoveries, the wait for the alert, and the runner's overhead.
    expect(bench.object("Job", name)?.spec?.["activeDeadlineSeconds"]).toBe(900 + 180 + 120 + 300);
  });

  it("are not added for a policy on ingress, neither for members nor for the runner", async () => {
    await addPolicy({}, ["Ingress"]);
    await apply();
    for (const name of ["demo-node", await startRunner()])
      expect(policyOf(name)?.["policyTypes"]).toEqual(["Ingress"]);
  });

  it("follow spec.platform.egress, whatever policies there are", async () => {
    await apply({ platform: { egress: "Always" } });
    expect(policyOf()).toHaveProperty("egress");
    await addPolicy({});
    await apply({ platform: { egress: "Never" } });
    expect(policyOf()).not.toHaveProperty("egress");
  });
});

describe("the user of the pods", () => {
  const userIn = (kind: "StatefulSet" | "Job", name: string) =>
    templateOf(kind, name).spec?.["securityContext"];
  const ASSIGNED = { runAsUser: 1_000_650_000, fsGroup: 1_000_720_000 };

  function assignRange(): void {
    const annotations = {
      "openshift.io/sa.scc.uid-range": "1000650000/10000",
      "openshift.io/sa.scc.supplemental-groups": "1000720000-1000729999,5555/1",
    };
    const metadata = { name: NAMESPACE, annotations };
    const object = { apiVersion: "v1", kind: "Namespace", metadata };
    bench.fake.table.put({ kind: KINDS.Namespace, object, ownership: new Map() });
  }

  it("is the one that OpenShift assigns, also after a restart of the operator", async () => {
    assignRange();
    await apply();
    bench.restart();
    await bench.converge();
    expect(userIn("StatefulSet", "demo-val-0")).toMatchObject(ASSIGNED);
    expect(userIn("Job", await startRunner())).toMatchObject(ASSIGNED);
    expect(bench.cluster.evicted).toEqual([]);
  });

  it("stays 1000 for members that run as 1000, until the spec names another", async () => {
    await apply();
    assignRange();
    bench.restart();
    await bench.converge();
    expect(userIn("StatefulSet", "demo-val-0")).toMatchObject({ runAsUser: 1000, fsGroup: 1000 });
    expect(bench.cluster.evicted).toEqual([]);
    await apply({ platform: { runAsUser: 1_000_650_007 } });
    const named = { ...ASSIGNED, runAsUser: 1_000_650_007 };
    expect(userIn("StatefulSet", "demo-val-0")).toMatchObject(named);
    expect(bench.cluster.evicted).toHaveLength(4);
  });
});

it("the runner has the user's labels and annotations, a native sidecar and a Service", async () => {
  const metadata = { labels: { team: "chain" }, annotations: { proxy: "on", note: "all" } };
  const jobMetadata = { annotations: { proxy: "job" } };
  await apply({ template: { metadata }, platform: { jobMetadata } });
  const { labels, annotations } = templateOf("Job", await startRunner()).metadata;
  expect(annotations).toMatchObject({
    proxy: "job",
    note: "all",
    "sidecar.istio.io/nativeSidecar": "true",
  });
  const selector = bench.object("Service", "demo-runner")?.spec?.["selector"] as JsonObject;
  expect(labels).toMatchObject({ team: "chain", ...selector });
  expect(labels).not.toHaveProperty(["timecoin.dev/network"]);
});
