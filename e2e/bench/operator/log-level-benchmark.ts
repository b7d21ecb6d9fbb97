// ops.log-level: `kubectl timecoin log-level` on a network of 16 validators, from the start of the plugin's process to
// its exit. The plugin is bundled, as in a release. The pods' own logs prove each change, and the return after --for.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import {
  isDebug,
  type LogLine,
  memberLogs,
  runLogLevel,
  sinceReturn,
} from "../../tools/network/log-levels.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import {
  type Benchmark,
  type Measurement,
  type Say,
  type Selection,
  seconds,
} from "../benchmark.ts";
import { onCluster } from "../on-cluster.ts";

const PODS = 16;
const REPEATS = 3;
const TARGET_MS = 5_000;
const START_MS = 900_000;
const EFFECT_MS = 120_000;

type Check = (lines: readonly LogLine[]) => boolean;

async function waitForLogs(
  network: NetworkHandle,
  pods: readonly string[],
  what: string,
  holds: Check,
): Promise<void> {
  await waitFor(what, EFFECT_MS, async () => {
    const logs = await memberLogs(network.kube, network.name);
    const missing = pods.filter((pod) => !holds(logs.get(pod) ?? []));
    return missing.length === 0 ? { done: undefined } : { waiting: `not ${missing.join(", ")}` };
  });
}

/** Sets debug on pods that log at info, and lets them return. Returns how long the change took. */
async function changeOnce(
  network: NetworkHandle,
  pods: readonly string[],
  plugin: string,
): Promise<number> {
  const { kube, name } = network;
  const startedMs = performance.now();
  await runLogLevel(kube, [name, "debug", "--for=10m"], plugin);
  const tookMs = performance.now() - startedMs;
  await waitForLogs(network, pods, "each pod writes a new debug line", (lines) => {
    const changed = lines.findLastIndex(({ message }) => message === "log level port: log level");
    return sinceReturn(lines) === undefined && changed !== -1 && lines.slice(changed).some(isDebug);
  });
  await runLogLevel(kube, [name, "debug", "--for=1s"], plugin);
  await waitForLogs(
    network,
    pods,
    "each pod returns to info",
    (lines) => sinceReturn(lines) !== undefined,
  );
  // Every height has debug lines, so two more show that none is written.
  await network.waitForHeight((await network.waitForHeight(1, EFFECT_MS)) + 2, EFFECT_MS);
  await waitForLogs(
    network,
    pods,
    "no pod writes debug lines",
    (lines) => sinceReturn(lines)?.some(isDebug) === false,
  );
  return tookMs;
}

interface Plan {
  readonly replicas: number;
  readonly repeats: number;
  /** The path of the plugin's bundle. */
  readonly plugin: string;
  readonly say: Say;
}

async function measureOn(
  kube: KubeAccess,
  product: InstalledProduct,
  { replicas, repeats, plugin, say }: Plan,
): Promise<Measurement> {
  const network = new NetworkHandle(kube, "levels");
  say(`applying a network of ${replicas} validators`);
  await kube.apply(smallNetwork(network.name, product, { validators: { replicas } }));
  await network.waitForCondition("Ready", "True", START_MS);
  await network.waitForMembers(replicas, START_MS);
  await network.waitForRest(START_MS);
  const before = await network.lives();
  const pods = Object.keys(before);
  const isAtInfo: Check = (lines) => lines.length > 0 && !lines.some(isDebug);
  await waitForLogs(network, pods, "each pod logs at info", isAtInfo);
  const times: number[] = [];
  while (times.length < repeats) {
    const tookMs = await changeOnce(network, pods, plugin);
    say(`changed on ${pods.length} pods in ${seconds(tookMs)}; their logs show it, and the return`);
    times.push(tookMs);
  }
  const after = await network.lives();
  const restarts = pods.filter((pod) => after[pod] !== before[pod]).length;
  const worstMs = Math.max(...times);
  return {
    figure: `${pods.length} pods in ${seconds(worstMs)}, ${restarts} restarts`,
    pass: pods.length === PODS && repeats >= REPEATS && worstMs < TARGET_MS && restarts === 0,
    detail: `the slowest of ${times.map(seconds).join(", ")}, with the start of the bundled plugin; each pod's log shows debug lines, and none after --for`,
  };
}

async function measure(say: Say, scale: number, selection: Selection = {}): Promise<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-plugin-"));
  const plan = {
    replicas: selection.validators?.[0] ?? Math.max(4, Math.ceil(PODS * scale)),
    repeats: selection.repeats ?? Math.ceil(REPEATS * scale),
    plugin: join(folder, "kubectl-timecoin.mjs"),
    say,
  };
  try {
    // Loaded lazily: most benchmarks need no bundler.
    const { bundlePlugin } = await import("../../../scripts/packaging/bundle-programs.ts");
    await bundlePlugin(plan.plugin);
    const cluster = { name: process.env["TIMECOIN_CLUSTER_NAME"] };
    const found = await onCluster("log-level", (...on) => measureOn(...on, plan), cluster);
    return { ...found, pass: found.pass && scale === 1 };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const LOG_LEVEL_BENCHMARK: Benchmark = {
  name: "ops.log-level",
  target: "changed on 16 pods in < 5 s, 0 restarts",
  what: "kubectl timecoin log-level on a running network",
  measure,
};
