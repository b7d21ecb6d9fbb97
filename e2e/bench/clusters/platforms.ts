// cluster.platforms: the same network on three platforms, with no setting in its spec. Each gets an operator of its own
// from the chart, in the network's namespace, so that the operator is under the same rules.

import { randomInt } from "node:crypto";
import { deleteCluster } from "../../tools/cluster/cluster.ts";
import { formatFailure } from "../../tools/coded-error.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { fromRoot, operatorImage } from "../../tools/network/product-images.ts";
import { run } from "../../tools/run-command.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Say, seconds } from "../benchmark.ts";
import { onCluster } from "../on-cluster.ts";

const NAME = "demo";
const MEMBER_POD = `${NAME}-val-0-0`;
const RUNNER = "timecoin.dev/runner";
const WAIT_MS = 240_000;
const API_VERSION = "timecoin.dev/v1alpha1";
const IPV6_CLUSTER = "timecoin-ipv6";

interface Platform {
  readonly name: string;
  readonly isIpv6?: boolean;
  /** Sets the namespace up before anything runs in it, and returns values for the operator's chart. */
  readonly prepare?: (kube: KubeAccess) => Promise<readonly string[]>;
  /** Shows that the pods really ran under the platform's rules. Throws if they did not. */
  readonly prove: (kube: KubeAccess) => Promise<string>;
}

function demand(holds: boolean, what: string): string {
  if (!holds) throw new Error(`not true: ${what}`);
  return what;
}

const inPod = async (kube: KubeAccess, pod: string, ...command: string[]): Promise<string> =>
  (await kube.run(["exec", pod, "--", ...command], { timeoutMs: 60_000 })).stdout.trim();

const addressOf = ({ status }: KubeJson): string => String(status?.["podIP"]);

/** A denied packet gets no reply. */
const CONNECT = `
const socket = require("node:net").connect({ host: process.argv[1], port: process.argv[2], timeout: 3000 });
for (const event of ["connect", "timeout", "error"]) socket.on(event, () => { console.log(event); process.exit(); });
`;

const defaultDeny = (): Platform => ({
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
    const isDenied = (await call("53")) === "connect" && (await call("9153")) === "timeout";
    return demand(isDenied, "a member reaches CoreDNS on port 53, and not on its metrics port");
  },
});

const randomUid = (uid = randomInt(100_000, 200_000) * 10_000): Platform => ({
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
    const pods = await kube.list("pods");
    const isAssigned = ({ spec }: KubeJson) =>
      (spec?.["securityContext"] as { runAsUser?: number } | undefined)?.runAsUser === uid;
    const runs = (await inPod(kube, MEMBER_POD, "id", "-u")) === `${uid}`;
    return demand(runs && pods.every(isAssigned), `all ${pods.length} pods have UID ${uid}`);
  },
});

const ipv6 = (): Platform => ({
  name: "ipv6",
  isIpv6: true,
  async prove(kube) {
    const pods = await kube.list("pods");
    const hasOne = ({ status }: KubeJson) =>
      (status?.["podIPs"] as unknown[] | undefined)?.length === 1;
    const isIpv6Only = pods.every((pod) => hasOne(pod) && addressOf(pod).startsWith("2001:db8:"));
    return demand(isIpv6Only, `all ${pods.length} pods have one address, a global IPv6 one`);
  },
});

async function installOwnOperator(kube: KubeAccess, values: readonly string[]): Promise<void> {
  const { cluster, namespace } = kube;
  const image = await cluster.loadImage(operatorImage().spec.image);
  const at = image.lastIndexOf(":");
  const all = [
    `image.repository=${image.slice(0, at)}`,
    `image.tag=${image.slice(at + 1)}`,
    `operatorClass=${namespace}`,
    "deletionGuard=false",
    ...values,
  ];
  await helm(
    kube,
    "install",
    fromRoot("charts/timecoin-operator"),
    `--set=${all.join()}`,
    "--wait",
  );
}

async function helm({ cluster, namespace }: KubeAccess, verb: string, ...args: string[]) {
  const target = ["--kubeconfig", cluster.kubeconfigPath, "--kube-context", cluster.context];
  const release = [verb, "own-operator", ...args, "--namespace", namespace];
  await run(cluster.helmPath, [...release, ...target], { timeoutMs: WAIT_MS });
}

/** Two validators need each other for every block. The full node can stop for a task. */
async function pay(kube: KubeAccess, { repository, tag }: InstalledProduct): Promise<string> {
  const faucet = await Faucet.ensure(kube, NAME);
  const create = { faultInjection: true, allocations: faucet.allocations("1000") };
  await kube.apply({
    apiVersion: API_VERSION,
    kind: "TimeCoinNetwork",
    metadata: { name: NAME },
    spec: {
      operatorClass: kube.namespace,
      image: { repository, tag },
      chain: { id: kube.namespace, profile: "Devnet", genesis: { create } },
      validators: { replicas: 2, allowNoFaultTolerance: true },
      fullNodes: [{ name: "rpc", replicas: 1 }],
      template: { storage: { size: "1Gi" } },
    },
  });
  const network = new NetworkHandle(kube, NAME);
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForRest(WAIT_MS);
  const { height } = await faucet.send(network, Faucet.newAddress(), "1");
  return `a payment is final at height ${height}`;
}

/** The most that the first process of a pod has had resident. */
async function peakMib(kube: KubeAccess, pod: string): Promise<number> {
  const [, kib] = /VmHWM:\s*(\d+)/.exec(await inPod(kube, pod, "cat", "/proc/1/status")) ?? [];
  return Math.round(Number(kib) / 1024);
}

async function experiment(kube: KubeAccess): Promise<string> {
  const faults = [{ target: { all: true }, network: { delay: "100ms", direction: "Egress" } }];
  await kube.apply({
    apiVersion: API_VERSION,
    kind: "TimeCoinChaos",
    metadata: { name: "slow-links" },
    spec: {
      baseline: "3s",
      load: { ratePerSecond: 5 },
      steps: [{ name: "delay", for: "15s", faults }],
      slo: { blockIntervalP99: "10s", finalityP99: "10s" },
    },
  });
  let runnerMib = 0;
  const look = async () => {
    const status = (await kube.find("tcx", "slow-links"))?.status ?? {};
    if (status["verdict"] !== undefined) return { done: status };
    const [runner] = await kube.list("pods", RUNNER);
    if (runner !== undefined) runnerMib = await peakMib(kube, runner.metadata.name);
    return { waiting: JSON.stringify(status["conditions"]) };
  };
  const { verdict, conditions } = await waitFor("the verdict", WAIT_MS, look, 3_000);
  if (verdict !== "Passed") throw new Error(`${String(verdict)}: ${JSON.stringify(conditions)}`);
  return `an experiment has Passed, and its runner took ${runnerMib} MiB`;
}

async function backUp(kube: KubeAccess): Promise<string> {
  const backup = { claimName: "backup" };
  await kube.apply({
    apiVersion: API_VERSION,
    kind: "TimeCoinTask",
    metadata: { name: "backup" },
    spec: { networkRef: { name: NAME }, action: "Snapshot", member: "rpc-0", backup },
  });
  const wait = ["wait", "tct/backup", "--for=condition=Succeeded", `--timeout=${WAIT_MS}ms`];
  await kube.run(wait, { timeoutMs: 2 * WAIT_MS });
  return "a backup has Succeeded";
}

/** What held on the platform. Throws at the first step that fails. */
async function tryPlatform(platform: Platform, say: Say): Promise<readonly string[]> {
  const steps = async (kube: KubeAccess, product: InstalledProduct) => {
    const restricted = "pod-security.kubernetes.io/enforce=restricted";
    await kube.run(["label", "namespace", kube.namespace, restricted]);
    await installOwnOperator(kube, (await platform.prepare?.(kube)) ?? []);
    const held: string[] = [];
    try {
      for (const step of [pay, experiment, platform.prove, backUp]) {
        held.push(await step(kube, product));
        say(`${platform.name}: ${held.at(-1)}`);
      }
      return held;
    } catch (error) {
      say((await kube.run(["get", "tcn,tcx,tct,pods,events", "-o=wide"])).stdout);
      throw error;
    } finally {
      // The release has objects outside the namespace.
      await helm(kube, "uninstall");
    }
  };
  const namespace = `platform-${platform.name}`;
  if (platform.isIpv6 !== true) return await onCluster(namespace, steps);
  try {
    return await onCluster(namespace, steps, { name: IPV6_CLUSTER, isIpv6: true });
  } finally {
    await deleteCluster(IPV6_CLUSTER);
  }
}

export const CLUSTER_PLATFORMS: Benchmark = {
  name: "cluster.platforms",
  target: "a final payment and a Passed experiment on each of 3 platforms",
  what: "a namespace that denies all traffic, a random UID, and an IPv6-only cluster",
  async measure(say, scale) {
    const all = [ipv6(), defaultDeny(), randomUid()];
    const rows: { platform: string; holds: boolean; time: string; seen: string }[] = [];
    for (const platform of all.slice(0, Math.ceil(scale * all.length))) {
      const startMs = performance.now();
      const outcome = await tryPlatform(platform, say).then(
        (held) => ({ holds: true, seen: held.join("; ") }),
        (error: unknown) => ({ holds: false, seen: formatFailure(error) }),
      );
      rows.push({
        platform: platform.name,
        time: seconds(performance.now() - startMs),
        ...outcome,
      });
    }
    const held = rows.filter(({ holds }) => holds).length;
    return {
      figure: `${held} of ${all.length} platforms`,
      pass: scale === 1 && held === all.length,
      detail: rows.map(({ platform, time, seen }) => `${platform} (${time}): ${seen}`).join(". "),
      tables: { platforms: rows },
    };
  },
};
