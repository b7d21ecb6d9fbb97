// cluster.platforms: the charts on a real API server of each supported Kubernetes, and the same network on four
// platforms, with no setting in its spec. Each platform gets an operator of its own from the chart, in the network's
// namespace, so that the operator is under the same rules. The small form combines all four on one cluster.
// cluster.versions runs only the API servers and the oldest Kubernetes.

import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterRequest } from "../../tools/cluster/cluster.ts";
import { helm } from "../../tools/cluster/helm.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { formatFailure } from "../../tools/coded-error.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot, operatorImage } from "../../tools/network/product-images.ts";
import { run } from "../../tools/run-command.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { runExperiment, until } from "../chaos/networks.ts";
import { type Check, Checklist } from "../checklist.ts";
import { exactly, figure, timed } from "../figure.ts";
import { BENCHMARK_CLUSTERS, onCluster } from "../on-cluster.ts";
import { backUpMember, onTemporaryCluster, WAIT_MS } from "./steps.ts";

const NAME = "demo";
const MEMBER_POD = `${NAME}-val-0-0`;

interface Platform {
  readonly name: string;
  /** Set if it needs a cluster of its own. */
  readonly cluster?: Pick<ClusterRequest, "isIpv6" | "isOldest">;
  /** Sets the namespace up before anything runs in it, and returns values for the operator's chart. */
  readonly prepare?: (kube: KubeAccess) => Promise<readonly string[]>;
  /** Checks that the pods really ran under the platform's rules. */
  readonly prove: (kube: KubeAccess, check: Check) => Promise<void>;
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
  async prove(kube, check) {
    const path = "-o=jsonpath={.items[0].status.podIP}";
    const dns = await kube.run(["get", "pods", "-n=kube-system", "-l=k8s-app=kube-dns", path]);
    const call = (port: string) => inPod(kube, MEMBER_POD, "node", "-e", CONNECT, dns.stdout, port);
    const outcomes = [await call("53"), await call("9153")];
    check("a member reaches CoreDNS, but not its metrics", outcomes, ["connect", "timeout"]);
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
  async prove(kube, check) {
    const assigned = (await kube.list("pods")).map(
      ({ spec }) => (spec?.["securityContext"] as { runAsUser?: number } | undefined)?.runAsUser,
    );
    const running = Number(await inPod(kube, MEMBER_POD, "id", "-u"));
    check("all pods have the assigned UID", [...new Set([running, ...assigned])], [uid]);
  },
});

const IPV6: Platform = {
  name: "ipv6",
  cluster: { isIpv6: true },
  async prove(kube, check) {
    const isIpv6Only = ({ status = {} }: KubeJson) =>
      /^\[\{"ip":"2001:db8:[^"]+"\}\]$/.test(JSON.stringify(status["podIPs"]));
    check(
      "each pod has one address, a global IPv6 one",
      (await kube.list("pods")).every(isIpv6Only),
    );
  },
};

const OLDEST: Platform = {
  name: "oldest",
  cluster: { isOldest: true },
  async prove(kube, check) {
    const path = "-o=jsonpath={.items[0].status.nodeInfo.kubeletVersion}";
    const minorOf = (version: string) => /\d+\.\d+/.exec(version)?.[0];
    const { stdout } = await kube.run(["get", "nodes", path]);
    check("the kubelet is the oldest supported", minorOf(stdout), minorOf(versions.supported[0]));
    const [network, faucet] = [new NetworkHandle(kube, NAME), await Faucet.ensure(kube, NAME)];
    const { txid, height } = await faucet.send(network, Faucet.newAddress(), "1");
    const before = await network.lives();
    await network.patch({ logLevel: "debug" });
    const { reason } = await network.waitForRest(WAIT_MS);
    const after = Object.entries(await network.lives());
    const replaced = after.filter(([pod, life]) => life !== before[pod] && life.endsWith("/0"));
    check("a rollout replaces all five pods", [reason, replaced.length], ["Complete", 5]);
    await faucet.send(network, Faucet.newAddress(), "1");
    const kept = await network.rpc<{ finality?: { height: number } }>("gettransaction", [txid]);
    check("it keeps a payment, and the next one is final", kept.finality?.height, height);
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

/** Returns the peak resident memory of the experiment's runner, in MiB. */
async function experiment(kube: KubeAccess, check: Check): Promise<number> {
  const faults = [{ target: { all: true }, network: { delay: "100ms", direction: "Egress" } }];
  const spec = {
    baseline: "3s",
    load: { ratePerSecond: 5 },
    steps: [{ name: "delay", for: "15s", faults }],
    slo: { blockIntervalP99: "10s", finalityP99: "10s" },
  };
  const running = runExperiment(kube, "slow-links", spec, WAIT_MS);
  let peakMiB = Number.NaN;
  while ((await Promise.race([running, sleep(3_000)])) === undefined) {
    const [runner] = await kube.list("pods", "timecoin.dev/runner");
    // The runner may be starting, or gone already.
    const read = ["exec", runner?.metadata.name ?? "", "--", "cat", "/proc/1/status"];
    const [, kib] =
      /VmHWM:\s*(\d+)/.exec((await kube.run(read, { allowFailure: true })).stdout) ?? [];
    if (kib !== undefined) peakMiB = Number(kib) / 1_024;
  }
  const { outcome, reasons } = await running;
  check("an experiment passes", [outcome, ...reasons], ["Passed"]);
  return peakMiB;
}

/** Runs a network under the rules of all these platforms. Returns the memory of the runner. */
async function runOn(platforms: readonly Platform[], list: Checklist, say: Say): Promise<number> {
  const namespace = `platform-${platforms.length === 1 ? platforms[0]?.name : "all"}`;
  const check: Check = (what, ...values) => list.check(`${namespace}: ${what}`, ...values);
  const steps = async (kube: KubeAccess, product: InstalledProduct) => {
    await kube.run(["label", "ns", namespace, "pod-security.kubernetes.io/enforce=restricted"]);
    const values = await Promise.all(
      platforms.map(async ({ prepare }) => (await prepare?.(kube)) ?? []),
    );
    await installOwnOperator(kube, values.flat());
    try {
      // Two validators need each other for every block, but a rollout needs four.
      await pay(kube, product, platforms.includes(OLDEST) ? 4 : 2);
      const runnerMiB = await experiment(kube, check);
      for (const { prove } of platforms) await prove(kube, check);
      await list.control("a UID that is not assigned", (other) =>
        assignedUid(1).prove(kube, other),
      );
      await backUpMember(kube, NAME, "rpc-0");
      return runnerMiB;
    } catch (error) {
      say((await kube.run(["get", "tcn,tcx,tct,pods,events", "-o=wide"])).stdout);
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

/** Runs these tests of admission.test.ts, which `npm test` runs against the oldest version only. */
async function checkAdmission(check: Check, kubernetes: string, tests: string): Promise<void> {
  const args = ["run", "e2e/cluster/admission.test.ts", "--testNamePattern", tests];
  const env = { TIMECOIN_KUBERNETES: kubernetes, NO_COLOR: "1" };
  const options = { cwd: fromRoot(), env, timeoutMs: WAIT_MS, allowFailure: true };
  const { exitCode, stdout, stderr } = await run(
    fromRoot("node_modules/.bin/vitest"),
    args,
    options,
  );
  const hasPassed = exitCode === 0 && /Tests +\d+ passed/.test(stdout);
  check(`API server ${kubernetes}: the admission tests pass`, hasPassed || stderr);
}

async function measure(say: Say, isSmall: boolean, all = ALL): Promise<SmallRun> {
  const list = new Checklist(say);
  for (const version of versions.supported.slice(0, isSmall ? 1 : undefined))
    await checkAdmission(list.check, version, isSmall ? "installs every chart" : ".");
  const runs = isSmall ? [all] : all.map((platform) => [platform]);
  const runnersMiB: number[] = [];
  for (const platforms of runs)
    await runOn(platforms, list, say).then(
      (runnerMiB) => runnersMiB.push(runnerMiB),
      (error: unknown) =>
        list.check(`${platforms[0]?.name}: no step fails`, formatFailure(error), ""),
    );
  return list.result([
    figure("platforms with a payment and a backup", runnersMiB.length, exactly(runs.length)),
    timed("memory of an experiment's runner", Math.max(...runnersMiB), undefined, "MiB"),
  ]);
}

export const CLUSTER_PLATFORMS: Benchmark = {
  name: "cluster.platforms",
  aliases: ["cluster.versions"],
  target:
    "each API server admits the charts; on each platform a final payment, a Passed experiment and a backup",
  what: "API servers 1.30 to 1.34; a network on IPv6, under default-deny, with an assigned UID, and on 1.30",
  measure: (say, _scale, { name } = {}) =>
    measure(say, false, name === "cluster.versions" ? [OLDEST] : ALL),
  small: (say) => measure(say, true),
};
