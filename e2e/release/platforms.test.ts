// The charts on a real API server of each supported Kubernetes, and the same network on four platforms, with no setting
// in its spec. Each platform gets an operator of its own from the chart, in the network's namespace, so that the operator
// is under the same rules. With less than the whole work, one cluster has the rules of all four platforms.

import { randomInt } from "node:crypto";
import { expect, it } from "vitest";
import type { ClusterRequest } from "../../tools/cluster/cluster.ts";
import { helm } from "../../tools/cluster/helm.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot, operatorImage } from "../../tools/network/product-images.ts";
import { run } from "../../tools/programs/run-command.ts";
import { runExperiment, until } from "../bench/chaos/networks.ts";
import { backUpMember, onTemporaryCluster, WAIT_MS } from "../bench/clusters/steps.ts";
import { BENCHMARK_CLUSTERS, onCluster } from "../bench/on-cluster.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const NAME = "demo";
const MEMBER_POD = `${NAME}-val-0-0`;

interface Platform {
  readonly name: string;
  /** Set if it needs a cluster of its own. */
  readonly cluster?: Pick<ClusterRequest, "isIpv6" | "isOldest">;
  /** Sets the namespace up before anything runs in it, and returns values for the operator's chart. */
  readonly prepare?: (kube: KubeAccess) => Promise<readonly string[]>;
  /** Checks that the pods really ran under the platform's rules. */
  readonly prove: (kube: KubeAccess) => Promise<void>;
}

const inPod = async (kube: KubeAccess, pod: string, ...command: string[]): Promise<string> =>
  (await kube.run(["exec", pod, "--", ...command], { timeoutMs: 60_000 })).stdout.trim();

/** A denied packet gets no reply. */
const CONNECT = `
const socket = require("node:net").connect({ host: process.argv[1], port: process.argv[2], timeout: 3000 });
for (const event of ["connect", "timeout", "error"]) socket.on(event, () => { console.log(event); process.exit(); });
`;

const DEFAULT_DENY: Platform = {
  name: "default-deny",
  async prepare(kube) {
    await kube.apply({
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "default-deny" },
      spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"] },
    });
    return [];
  },
  // CoreDNS has no policy of its own, so only the member's egress rules can deny a connection to it.
  async prove(kube) {
    const path = "-o=jsonpath={.items[0].status.podIP}";
    const dns = await kube.run(["get", "pods", "-n=kube-system", "-l=k8s-app=kube-dns", path]);
    const call = (port: string) => inPod(kube, MEMBER_POD, "node", "-e", CONNECT, dns.stdout, port);
    const outcomes = [await call("53"), await call("9153")];
    expect
      .soft(outcomes, "a member reaches CoreDNS, but not its metrics")
      .toEqual(["connect", "timeout"]);
  },
};

const assignedUid = (uid: number): Platform => ({
  name: "random-uid",
  async prepare(kube) {
    const ranges = ["uid-range", "supplemental-groups"].map(
      (name) => `openshift.io/sa.scc.${name}=${uid}/10000`,
    );
    await kube.run(["annotate", "namespace", kube.namespace, ...ranges]);
    // OpenShift's admission would set this in the operator's pod.
    return [`runAsUser=${uid}`];
  },
  async prove(kube) {
    const assigned = (await kube.list("pods")).map(
      ({ spec }) => (spec?.["securityContext"] as { runAsUser?: number } | undefined)?.runAsUser,
    );
    const running = Number(await inPod(kube, MEMBER_POD, "id", "-u"));
    expect
      .soft([...new Set([running, ...assigned])], "all pods have the assigned UID")
      .toEqual([uid]);
  },
});

const IPV6: Platform = {
  name: "ipv6",
  cluster: { isIpv6: true },
  async prove(kube) {
    const isIpv6Only = ({ status = {} }: KubeJson) =>
      /^\[\{"ip":"2001:db8:[^"]+"\}\]$/.test(JSON.stringify(status["podIPs"]));
    expect
      .soft(
        (await kube.list("pods")).every(isIpv6Only),
        "each pod has one address, a global IPv6 one",
      )
      .toBe(true);
  },
};

const OLDEST: Platform = {
  name: "oldest",
  cluster: { isOldest: true },
  async prove(kube) {
    const path = "-o=jsonpath={.items[0].status.nodeInfo.kubeletVersion}";
    const minorOf = (version: string) => /\d+\.\d+/.exec(version)?.[0];
    const { stdout } = await kube.run(["get", "nodes", path]);
    expect
      .soft(minorOf(stdout), "the kubelet is the oldest supported")
      .toEqual(minorOf(versions.supported[0]));
    const [network, faucet] = [new NetworkHandle(kube, NAME), await Faucet.ensure(kube, NAME)];
    const { txid, height } = await faucet.send(network, Faucet.newAddress(), "1");
    const before = await network.lives();
    await network.patch({ logLevel: "debug" });
    const { reason } = await network.waitForRest(WAIT_MS);
    const after = Object.entries(await network.lives());
    const replaced = after.filter(([pod, life]) => life !== before[pod] && life.endsWith("/0"));
    expect
      .soft([reason, replaced.length], "a rollout replaces all five pods")
      .toEqual(["Complete", 5]);
    await faucet.send(network, Faucet.newAddress(), "1");
    const kept = await network.rpc<{ finality?: { height: number } }>("gettransaction", [txid]);
    expect
      .soft(kept.finality?.height, "it keeps a payment, and the next one is final")
      .toEqual(height);
  },
};

const ALL = [IPV6, DEFAULT_DENY, assignedUid(randomInt(100_000, 200_000) * 10_000), OLDEST];

async function installOwnOperator(kube: KubeAccess, values: readonly string[]): Promise<void> {
  const image = await kube.cluster.loadImage(operatorImage().spec.image);
  const ofImage = image.replace(/^(.*):(.*)$/, "image.repository=$1,image.tag=$2");
  const all = [ofImage, `operatorClass=${kube.namespace}`, "deletionGuard=false", ...values];
  const chart = fromRoot("charts/timecoin-operator");
  await helm(kube, ["install", "own-operator", chart, `--set=${all.join()}`, "--wait"]);
}

/** Starts the validators and a full node, which can stop for a task, and waits for a final payment. */
async function pay(kube: KubeAccess, { repository, tag }: InstalledProduct, replicas: number) {
  const faucet = await Faucet.ensure(kube, NAME);
  const create = { faultInjection: true, allocations: faucet.allocations("1000") };
  await kube.apply({
    apiVersion: "timecoin.dev/v1alpha1",
    kind: "TimeCoinNetwork",
    metadata: { name: NAME },
    spec: {
      operatorClass: kube.namespace,
      image: { repository, tag },
      chain: { id: "platform", profile: "Devnet", genesis: { create } },
      validators: { replicas, allowNoFaultTolerance: true },
      fullNodes: [{ name: "rpc", replicas: 1 }],
      template: { storage: { size: "1Gi" } },
    },
  });
  const network = new NetworkHandle(kube, NAME);
  await until(kube, `tcn/${NAME}`, "Ready", WAIT_MS);
  await network.waitForRest(WAIT_MS);
  await faucet.send(network, Faucet.newAddress(), "1");
}

async function experiment(kube: KubeAccess): Promise<void> {
  const faults = [{ target: { all: true }, network: { delay: "100ms", direction: "Egress" } }];
  const spec = {
    baseline: "3s",
    load: { ratePerSecond: 5 },
    steps: [{ name: "delay", for: "15s", faults }],
    slo: { blockIntervalP99: "10s", finalityP99: "10s" },
  };
  const { outcome, reasons } = await runExperiment(kube, "slow-links", spec, WAIT_MS);
  expect.soft([outcome, ...reasons], "an experiment passes").toEqual(["Passed"]);
}

/** Runs a network under the rules of all these platforms. */
async function runOn(platforms: readonly Platform[]): Promise<void> {
  const namespace = `platform-${platforms.length === 1 ? platforms[0]?.name : "all"}`;
  const steps = async (kube: KubeAccess, product: InstalledProduct) => {
    await kube.run(["label", "ns", namespace, "pod-security.kubernetes.io/enforce=restricted"]);
    const values = await Promise.all(
      platforms.map(async ({ prepare }) => (await prepare?.(kube)) ?? []),
    );
    await installOwnOperator(kube, values.flat());
    try {
      // Two validators need each other for every block, but a rollout needs four.
      await pay(kube, product, platforms.includes(OLDEST) ? 4 : 2);
      await experiment(kube);
      for (const { prove } of platforms) await prove(kube);
      await backUpMember(kube, NAME, "rpc-0");
    } catch (error) {
      console.error((await kube.run(["get", "tcn,tcx,tct,pods,events", "-o=wide"])).stdout);
      throw error;
    } finally {
      // The release has objects outside the namespace.
      await helm(kube, ["uninstall", "own-operator"]);
    }
  };
  const own = platforms.flatMap(({ cluster }) => cluster ?? []);
  if (own.length === 0) return await onCluster(namespace, steps);
  const request = Object.assign({}, ...own) as ClusterRequest;
  return await onTemporaryCluster(
    { ...request, name: BENCHMARK_CLUSTERS.platform },
    namespace,
    steps,
  );
}

// CI runs admission.test.ts on the oldest version only.
it.each(SCALE < 1 ? versions.supported.slice(-1) : versions.supported.slice(1))(
  "passes the admission tests on the API server %s",
  async (kubernetes) => {
    // TEST_TIER would leave that file out.
    const env = { TIMECOIN_KUBERNETES: kubernetes, TEST_TIER: "", NO_COLOR: "1" };
    const options = { cwd: fromRoot(), env, timeoutMs: WAIT_MS, allowFailure: true };
    const args = ["run", "e2e/cluster/admission.test.ts"];
    const { exitCode, stdout, stderr } = await run(
      fromRoot("node_modules/.bin/vitest"),
      args,
      options,
    );
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toMatch(/Tests +\d+ passed/);
  },
);

for (const platforms of SCALE < 1 ? [ALL] : ALL.map((platform) => [platform]))
  it(`has a payment, an experiment and a backup on ${platforms.map(({ name }) => name).join(", ")}`, () =>
    runOn(platforms));
