// On a real cluster with the operator installed: a new network of four validators from apply to Quorate
// (cluster.quorate), payments from sending to finality (cluster.finality), and new networks one of whose validators
// is killed in the first moments (cluster.first-minute).

import { setTimeout as delay } from "node:timers/promises";
import { newRng } from "@timecoin/node/sim/world/rng";
import { Faucet } from "../tools/network/faucet.ts";
import { NetworkHandle } from "../tools/network/network-handle.ts";
import type { InstalledProduct } from "../tools/network/operator-release.ts";
import { killPodProcesses } from "../tools/network/pod-processes.ts";
import { smallNetwork } from "../tools/network/small-network.ts";
import { quickstart } from "../tools/network/start-network.ts";
import { waitFor } from "../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "./benchmark.ts";
import { onCluster } from "./on-cluster.ts";

const QUORATE_MS = 60_000;
const FINAL_MS = 3_000;
const VALIDATORS = 4;
const NAMESPACE = "benchmarks";

/** Runs `measure` on a fresh network. */
const onFreshNetwork = <T>(
  say: (line: string) => void,
  measure: (network: NetworkHandle, faucet: Faucet, quorateAfterMs: number) => Promise<T>,
): Promise<T> =>
  onCluster(NAMESPACE, async (kube, product) => {
    const faucet = await Faucet.ensure(kube, "quickstart");
    const network = new NetworkHandle(kube, "quickstart");
    say("applying a network of four validators");
    const startedMs = performance.now();
    await kube.apply(quickstart(product, faucet));
    await network.waitForCondition("Quorate", "True", 5 * QUORATE_MS);
    const quorateAfterMs = performance.now() - startedMs;
    say(`Quorate after ${seconds(quorateAfterMs)}`);
    return await measure(network, faucet, quorateAfterMs);
  });

async function measureQuorate(say: (line: string) => void): Promise<Measurement> {
  return await onFreshNetwork(say, (_network, _faucet, quorateAfterMs) =>
    Promise.resolve({
      figure: seconds(quorateAfterMs),
      pass: quorateAfterMs < QUORATE_MS,
      detail: "from kubectl apply to condition Quorate, 4 validators, images on the node",
    }),
  );
}

const PAYMENTS = 10;

async function measureFinality(say: (line: string) => void): Promise<Measurement> {
  return await onFreshNetwork(say, async (network, faucet) => {
    await network.waitForCondition("Ready", "True", 5 * QUORATE_MS);
    const times: number[] = [];
    for (let i = 0; i < PAYMENTS; i++) {
      const payment = await faucet.send(network, Faucet.newAddress(), "1");
      say(`payment ${i + 1} of ${PAYMENTS} final after ${seconds(payment.finalAfterMs)}`);
      times.push(payment.finalAfterMs);
    }
    times.sort((a, b) => a - b);
    const worst = times.at(-1) ?? Number.POSITIVE_INFINITY;
    return {
      figure: `max ${seconds(worst)}`,
      pass: worst < FINAL_MS,
      detail: `${PAYMENTS} payments one after the other, median ${seconds(times[PAYMENTS / 2] ?? 0)}, through the API server's proxy`,
    };
  });
}

const NETWORKS = 10;
const KILLED_WITHIN_MS = 15_000;
const GOES_ON_MS = 180_000;

/** A new network; a validator is killed permanently within 15 s of the first one's start. How long until the others go on. */
async function firstMinute(network: NetworkHandle, product: InstalledProduct, seed: number) {
  const rng = newRng(seed, "first-minute");
  await network.kube.apply(smallNetwork(network.name, product));
  const runs = await waitFor(`${network.name}: a validator runs`, GOES_ON_MS, async () => {
    const found = (await network.pods()).find(({ status }) => status?.["phase"] === "Running");
    return found === undefined ? { waiting: "none does" } : { done: found };
  });
  // Else the operator would start the victim again, and a network that needs it would pass.
  const pause = JSON.stringify({ spec: { paused: true } });
  await network.kube.run(["patch", `tcn/${network.name}`, "--type=merge", "-p", pause]);
  await delay(rng.int(KILLED_WITHIN_MS));
  const running = (await network.pods()).filter(({ status }) => status?.["phase"] === "Running");
  const victim = rng.pick(running.length === 0 ? [runs] : running);
  await killPodProcesses(network.kube, victim);
  const killedMs = performance.now();
  const { name } = victim.metadata;
  await network.kube.run(["scale", `sts/${name.replace(/-0$/, "")}`, "--replicas=0"]);
  await network.kube.run(["wait", "--for=delete", `pod/${name}`], { timeoutMs: GOES_ON_MS });
  const statuses = [...(await network.nodeStatuses()).values()];
  const height = Math.max(0, ...statuses.map((status) => status.height));
  await waitFor(`${network.name}: the others sign above ${height + 5}`, GOES_ON_MS, async () => {
    const signed = [...(await network.nodeStatuses()).values()].map(
      (one) => one.self.lastSignedHeight,
    );
    const isOn = signed.length === VALIDATORS - 1 && signed.every((last) => last > height + 5);
    return isOn ? { done: undefined } : { waiting: `last signed heights: ${signed.join(", ")}` };
  });
  return { victim: name, height, goesOnMs: performance.now() - killedMs };
}

async function measureFirstMinutes(say: Say, scale: number): Promise<Measurement> {
  const count = Math.ceil(NETWORKS * scale);
  return await onCluster(NAMESPACE, async (kube, product) => {
    const times: number[] = [];
    for (let seed = 1; seed <= count; seed++) {
      const network = new NetworkHandle(kube, `minute-${seed}`);
      const { victim, height, goesOnMs } = await firstMinute(network, product, seed);
      say(
        `${victim} killed at height ${height}: the others have signed five more after ${seconds(goesOnMs)}`,
      );
      times.push(goesOnMs);
      await network.delete();
    }
    return {
      figure: `${times.length} of ${count} go on`,
      pass: times.length === NETWORKS,
      detail: `the three others sign five more blocks after ${seconds(Math.max(...times))} at most`,
    };
  });
}

export const CLUSTER_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "cluster.quorate",
    target: "< 60 s",
    what: "kubectl apply of 4 validators to Quorate",
    measure: measureQuorate,
  },
  {
    name: "cluster.finality",
    target: "< 3 s",
    what: "a payment from sending to finality",
    measure: measureFinality,
  },
  {
    name: "cluster.first-minute",
    target: "all 10 go on",
    what: "new networks of four, one validator killed in the first 15 s",
    measure: measureFirstMinutes,
  },
];
