// cluster.versions: the charts on a real API server of each supported Kubernetes, and a network on kind with the oldest.

import { readFileSync, rmSync } from "node:fs";
import { cachePath } from "../../tools/cluster/cache.ts";
import { deleteCluster, ensureCluster } from "../../tools/cluster/cluster.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { Faucet } from "../../tools/network/faucet.ts";
import { KubeAccess } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { installOperator } from "../../tools/network/operator-release.ts";
import { fromRoot, nodeImage, operatorImage } from "../../tools/network/product-images.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { Progress } from "../../tools/progress.ts";
import { run } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";

const CLUSTER = "timecoin-oldest";
const NETWORK = "oldest";
const WAIT_MS = 480_000;

interface Check {
  readonly holds: boolean;
  readonly text: string;
}

/** Runs the admission test, which `npm test` runs against the oldest version only. */
async function admits(kubernetes: string): Promise<Check> {
  const report = cachePath("logs", `admission-${kubernetes}.json`);
  rmSync(report, { force: true });
  const test = ["run", "--project=cluster", "e2e/cluster/admission.test.ts"];
  const args = [...test, "--reporter=json", `--outputFile=${report}`];
  const { exitCode } = await run(fromRoot("node_modules/.bin/vitest"), args, {
    cwd: fromRoot(),
    env: { TIMECOIN_KUBERNETES: kubernetes },
    timeoutMs: WAIT_MS,
    allowFailure: true,
  });
  const counts = JSON.parse(readFileSync(report, "utf8")) as Record<string, number>;
  const { numPassedTests = 0, numTotalTests = 0 } = counts;
  return {
    holds: exitCode === 0 && numPassedTests > 0,
    text: `API server ${kubernetes}: ${numPassedTests} of ${numTotalTests} checks`,
  };
}

async function survivesRollout(): Promise<Check> {
  const progress = new Progress();
  const images = [nodeImage().spec, operatorImage().spec];
  const request = { name: CLUSTER, isOldest: true, yes: true, progress, images };
  try {
    const cluster = await ensureCluster(request);
    const product = await installOperator(cluster, progress);
    const kube = new KubeAccess(cluster, NETWORK);
    await kube.ensureNamespace();
    const faucet = await Faucet.ensure(kube, NETWORK);
    const genesis = { create: { allocations: faucet.allocations("1000") } };
    const chain = { id: NETWORK, profile: "Devnet", genesis };
    await kube.apply(smallNetwork(NETWORK, product, { chain }));
    const network = new NetworkHandle(kube, NETWORK);
    await network.waitForCondition("Ready", "True", WAIT_MS);
    await network.waitForRest(WAIT_MS);
    const first = await faucet.send(network, Faucet.newAddress(), "1");
    const before = await network.lives();
    await kube.apply(smallNetwork(NETWORK, product, { chain, logLevel: "debug" }));
    const { reason } = await network.waitForRest(WAIT_MS);
    const after = Object.entries(await network.lives());
    const replaced = after.filter(([name, life]) => life !== before[name] && life.endsWith("/0"));
    const second = await faucet.send(network, Faucet.newAddress(), "1");
    const kept = await network.rpc<{ finality?: { height: number } }>("gettransaction", [
      first.txid,
    ]);
    const path = "jsonpath={.items[0].status.nodeInfo.kubeletVersion}";
    const version = (await kube.run(["get", "nodes", "-o", path])).stdout;
    const isOldest = version.startsWith(`v${versions.supported[0].replace(/\d+$/, "")}`);
    const isKept = kept.finality?.height === first.height;
    return {
      holds: isOldest && reason === "Complete" && replaced.length === 4 && isKept,
      text: `kind ${version}: a payment final at height ${first.height}, rollout ${reason} with ${replaced.length} of 4 pods replaced, that payment ${isKept ? "kept" : "lost"}, the next final at height ${second.height}`,
    };
  } finally {
    await deleteCluster(CLUSTER, progress);
  }
}

async function measure(say: Say): Promise<Measurement> {
  const steps = [...versions.supported.map((version) => () => admits(version)), survivesRollout];
  const checks: Check[] = [];
  for (const step of steps) {
    const check = await step();
    say(check.text);
    checks.push(check);
  }
  const held = checks.filter(({ holds }) => holds).length;
  return {
    figure: `${held} of ${checks.length}`,
    pass: held === checks.length,
    detail: checks.map(({ text }) => text).join("; "),
  };
}

export const CLUSTER_VERSIONS: Benchmark = {
  name: "cluster.versions",
  target: "all 5 API servers, and the network on kind",
  what: "CRDs and charts on real API servers 1.30 to 1.34; on kind with 1.30, a final payment and a rollout",
  measure,
};
