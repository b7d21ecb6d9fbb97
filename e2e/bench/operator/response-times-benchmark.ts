// cluster.response-times: what a user of a new network waits for. From `kubectl apply` to Quorate; payments through the
// API server's proxy; `kubectl timecoin log-level`, from the start of the bundled plugin to its exit; and blocks after
// a validator is killed in the network's first moments.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { newRng } from "@timecoin/node/sim/world/rng";
import { Faucet } from "../../tools/network/faucet.ts";
import { isVerbose, memberLogs, runLogLevel, sinceReturn } from "../../tools/network/log-levels.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { killPodProcesses } from "../../tools/network/pod-processes.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { quickstart } from "../../tools/network/start-network.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { below, exactly, figure, timed } from "../figure.ts";
import { onCluster } from "../on-cluster.ts";
import { SETTLED_MS, secondsFor, touchedPods, waitUntil } from "./workers.ts";

const KILLED_WITHIN_MS = 15_000;

interface Size {
  readonly payments: number;
  /** Of the network whose log level is changed `repeats` times. */
  readonly pods: number;
  readonly repeats: number;
  readonly kills: number;
}

async function firstPayments(network: NetworkHandle, product: InstalledProduct, count: number) {
  const faucet = await Faucet.ensure(network.kube, network.name);
  const quorate = await secondsFor(async () => {
    await network.kube.apply(quickstart(product, faucet));
    await network.waitForCondition("Quorate", "True", SETTLED_MS);
  });
  await network.waitForCondition("Ready", "True", SETTLED_MS);
  const times: number[] = [];
  while (times.length < count)
    times.push((await faucet.send(network, Faucet.newAddress(), "1")).finalAfterMs / 1_000);
  await network.delete();
  return [
    timed("from apply to Quorate", quorate, below(60), "s"),
    timed("slowest payment", Math.max(...times), below(3), "s"),
  ];
}

/** The pods' own logs prove each change, and the return after --for. */
async function changeLogLevel(network: NetworkHandle, { pods, repeats }: Size, plugin: string) {
  const { kube, name } = network;
  await network.waitForCondition("Ready", "True", 3 * SETTLED_MS);
  await network.waitForMembers(pods, SETTLED_MS);
  await network.waitForRest(SETTLED_MS);
  const before = await network.lives();
  const logs = async () => [...(await memberLogs(kube, name)).values()];
  const verbose = async () => (await logs()).filter(isVerbose).length;
  const changed = (count: number) => figure("pods that got the log level", count, exactly(pods));
  const control = { fault: "no change of the level", figure: changed(await verbose()) };
  const [times, counts]: [number[], number[]] = [[], []];
  while (times.length < repeats) {
    times.push(await secondsFor(() => runLogLevel(kube, [name, "debug", "--for=10m"], plugin)));
    const allVerbose = waitUntil("each pod writes debug", async () => (await verbose()) === pods);
    counts.push(await allVerbose.then(verbose, verbose));
    await runLogLevel(kube, [name, "debug", "--for=1s"], plugin);
    await waitUntil("each pod returns to info", async () => (await logs()).every(sinceReturn));
    // Every height has debug lines, so two more show that none is written.
    await network.waitForHeight((await network.height()) + 2, SETTLED_MS);
    if ((await verbose()) > 0) throw new Error("a pod writes debug lines after --for");
  }
  const figures = [
    changed(Math.min(...counts)),
    timed("slowest change of the log level", Math.max(...times), below(5), "s"),
    figure("pods restarted by it", touchedPods(before, await network.lives()).length, exactly(0)),
  ];
  await network.delete();
  return { figures, control };
}

/** Kills a validator permanently within 15 s of the first one's start, and waits until the others sign five blocks. */
async function killEarly(network: NetworkHandle, seed: number): Promise<void> {
  const { kube } = network;
  const rng = newRng(seed, "first-minute");
  const running = async () =>
    (await network.pods()).filter(({ status }) => status?.["phase"] === "Running");
  await waitUntil("a validator runs", async () => (await running()).length > 0);
  const due = delay(rng.int(KILLED_WITHIN_MS));
  // A paused network grants no first start, and a validator does not sign without one.
  await waitUntil("all validators have had their first start", async () => {
    const statuses = [...(await network.nodeStatuses()).values()];
    return statuses.filter(({ self }) => self.signState !== "lost").length === 4;
  });
  // Otherwise the operator would start the victim again, and a network that needs it would pass.
  await network.patch({ paused: true });
  await due;
  const victim = rng.pick(await running());
  const { name } = victim.metadata;
  await killPodProcesses(kube, victim);
  await kube.run(["scale", `sts/${name.replace(/-0$/, "")}`, "--replicas=0"]);
  await kube.run(["wait", "--for=delete", `pod/${name}`], { timeoutMs: SETTLED_MS });
  const height = await network.height();
  await waitUntil(`the others sign above ${height + 5} without ${name}`, async () => {
    const statuses = [...(await network.nodeStatuses()).values()];
    return statuses.filter(({ self }) => self.lastSignedHeight > height + 5).length === 3;
  });
}

async function measure(say: Say, size: Size): Promise<SmallRun> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-plugin-"));
  const plugin = join(folder.path, "kubectl-timecoin.mjs");
  // Loaded lazily: most benchmarks need no bundler.
  const { bundlePlugin } = await import("../../../scripts/packaging/bundle-programs.ts");
  return await onCluster("benchmarks", async (kube, product) => {
    await bundlePlugin(plugin);
    const first = await firstPayments(
      new NetworkHandle(kube, "quickstart"),
      product,
      size.payments,
    );
    const validators = { replicas: size.pods, allowNoFaultTolerance: size.pods < 4 };
    await kube.apply(smallNetwork("levels", product, { validators }));
    const levels = await changeLogLevel(new NetworkHandle(kube, "levels"), size, plugin);
    let kills = 0;
    for (; kills < size.kills; kills++) {
      const network = new NetworkHandle(kube, `minute-${kills + 1}`);
      await kube.apply(smallNetwork(network.name, product));
      await killEarly(network, kills + 1);
      say(`${network.name} continues without a validator`);
      await network.delete();
    }
    const survived = figure("networks that survived an early kill", kills, exactly(size.kills));
    return { ...levels, figures: [...first, ...levels.figures, survived] };
  });
}

export const RESPONSE_TIMES_BENCHMARK: Benchmark = {
  name: "cluster.response-times",
  aliases: ["cluster.quorate", "cluster.finality", "cluster.first-minute", "ops.log-level"],
  target:
    "Quorate under 60 s, each payment under 3 s, the log level under 5 s without a restart; every network survives",
  what: "a new network of four and 10 payments; a log level for 16 pods; 10 networks that lose a validator in their first 15 s",
  measure: (say, scale, { validators, repeats } = {}) =>
    measure(say, {
      payments: 10,
      pods: validators?.[0] ?? Math.max(4, Math.ceil(16 * scale)),
      repeats: repeats ?? Math.ceil(3 * scale),
      kills: Math.ceil(10 * scale),
    }),
  small: (say) => measure(say, { payments: 1, pods: 1, repeats: 1, kills: 1 }),
};
