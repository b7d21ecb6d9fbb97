// operator.drift: edits a running network's objects with kubectl, one at a time, first at rest and then during
// rollouts. The API server must reject each edit, or the operator must revert it. Then come three losses that need a
// person: each must be reported, and is fixed by following the guide. Meanwhile a watcher checks that the network is
// never Ready while a member is failing.

import { setTimeout as delay } from "node:timers/promises";
import { EDITS, partsOf } from "../../tools/network/edits.ts";
import { followGuide } from "../../tools/network/guides.ts";
import type { KubeAccess, KubeJson } from "../../tools/network/kube-access.ts";
import type { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { isReady, onOwnCluster, rollOut, SpreadNetwork } from "./workers.ts";

const LIMIT_MS = 60_000;
const SETTLED_MS = 300_000;
/** How often the watcher looks. */
const SAMPLE_MS = 1_000;

/** The words of the API server's validation and of the chart's admission policies. */
const REFUSAL = /is invalid|denied request/;

interface Outcome {
  readonly edit: string;
  /** Until the part was as before; undefined if the API server refused the edit. */
  readonly repairedAfterMs: number | undefined;
}

/** Ignores what a rollout changes. */
const steady = (part: string): string =>
  part.replace(/"cpu":"\d+m"/, "").replace(/"timecoin.dev\/template":"[^"]*"/, "");

const changedParts = (
  before: ReadonlyMap<string, string>,
  now: ReadonlyMap<string, string>,
): readonly string[] =>
  [...before.keys()].filter(
    (name) => steady(now.get(name) ?? "") !== steady(before.get(name) ?? ""),
  );

async function tryEdit(
  kube: KubeAccess,
  before: ReadonlyMap<string, string>,
  edit: readonly string[],
): Promise<Outcome> {
  const name = edit.join(" ").slice(0, 110);
  // A rollout may have taken the pod away just now.
  const isRefused = await waitFor(`${name} is taken or refused`, LIMIT_MS, async () => {
    const { exitCode, stderr } = await kube.run(edit, { allowFailure: true });
    return exitCode === 0 || REFUSAL.test(stderr) ? { done: exitCode !== 0 } : { waiting: stderr };
  });
  if (isRefused) return { edit: name, repairedAfterMs: undefined };
  const startedMs = performance.now();
  await waitFor(`${name} is put back`, SETTLED_MS, async () => {
    const changed = changedParts(before, await partsOf(kube));
    return changed.length === 0 ? { done: undefined } : { waiting: changed.join(", ") };
  });
  return { edit: name, repairedAfterMs: performance.now() - startedMs };
}

/** Records each moment at which the network is Ready although a pod has been unready for a minute. */
class FalseReady {
  readonly found: string[] = [];
  readonly #network: NetworkHandle;
  readonly #unreadySinceMs = new Map<string, number>();
  #isOver = false;

  constructor(network: NetworkHandle) {
    this.#network = network;
  }

  async watch(members: readonly string[]): Promise<void> {
    while (!this.#isOver) {
      const pods = new Map((await this.#network.pods()).map((pod) => [pod.metadata.name, pod]));
      const ready = await this.#network.condition("Ready");
      for (const name of members) {
        const isFailing = this.#failsForLong(name, pods.get(name));
        if (isFailing && ready?.status === "True") this.found.push(name);
      }
      await delay(SAMPLE_MS);
    }
  }

  end(): void {
    this.#isOver = true;
  }

  #failsForLong(name: string, pod: KubeJson | undefined): boolean {
    if (pod !== undefined && isReady(pod)) {
      this.#unreadySinceMs.delete(name);
      return false;
    }
    const sinceMs = this.#unreadySinceMs.get(name) ?? performance.now();
    this.#unreadySinceMs.set(name, sinceMs);
    return performance.now() - sinceMs > LIMIT_MS;
  }
}

/** Starts a rollout unless one is in progress. */
async function keepRolling(network: NetworkHandle): Promise<void> {
  if ((await network.condition("Progressing"))?.status === "True") return;
  const generation = (await network.object())?.metadata.generation ?? 0;
  await rollOut(network, `${51 + (generation % 9)}m`);
}

interface Loss {
  readonly what: string;
  /** Arguments of kubectl, one call each. */
  readonly calls: (member: string) => readonly (readonly string[])[];
  /** The condition and the reason that report it. */
  readonly reported: readonly [string, string];
  readonly fix: (kube: KubeAccess, member: string) => Promise<unknown>;
}

const confirmedDeletion = (object: string) => [
  ["annotate", object, "timecoin.dev/confirm-deletion=true"],
  ["delete", object, "--wait=false"],
];
const byGuide = (heading: string) => (kube: KubeAccess, member: string) =>
  followGuide(kube, heading, { member, timeoutMs: SETTLED_MS });
const NO_NODE = JSON.stringify({ spec: { template: { spec: { nodeSelector: { no: "node" } } } } });

const LOSSES: readonly Loss[] = [
  {
    what: "a key is deleted",
    calls: (member) => confirmedDeletion(`secret/demo-${member}-keys`),
    reported: ["Accepted", "KeyMissing"],
    fix: byGuide("A key"),
  },
  {
    what: "a claim is deleted",
    calls: (member) => confirmedDeletion(`pvc/demo-${member}-data`),
    reported: ["DisruptionBlocked", "DataAtRisk"],
    fix: byGuide("A claim that is being deleted"),
  },
  {
    what: "an added field keeps a pod from every node",
    calls: (member) => [
      ["patch", `sts/demo-${member}`, "-p", NO_NODE],
      ["delete", `pod/demo-${member}-0`, "--wait=false"],
    ],
    reported: ["Ready", "MemberFailing"],
    fix: (kube, member) => kube.run(["delete", `sts/demo-${member}`]),
  },
];

/** How long it takes until the loss is reported. It hits a member that holds no permit. */
async function reportedAfterMs(
  network: SpreadNetwork,
  { calls, reported, fix }: Loss,
): Promise<number> {
  const permits = JSON.stringify((await network.object())?.status?.["disruptions"]);
  const member = permits.includes("val-1") ? "val-3" : "val-1";
  const startedMs = performance.now();
  for (const call of calls(member)) await network.kube.run(call);
  await waitFor(reported.join(" says "), SETTLED_MS, async () => {
    const { reason = "" } = (await network.condition(reported[0])) ?? {};
    return reason === reported[1] ? { done: undefined } : { waiting: reason };
  });
  const tookMs = performance.now() - startedMs;
  await fix(network.kube, member);
  await network.waitUntilHealthy();
  return tookMs;
}

async function tryLosses(network: SpreadNetwork, say: Say): Promise<readonly number[]> {
  const times: number[] = [];
  for (const isRolling of [false, true]) {
    for (const loss of LOSSES) {
      if (isRolling) await keepRolling(network);
      const ms = await reportedAfterMs(network, loss);
      say(`${isRolling ? "rolling, " : ""}${loss.what}: reported after ${seconds(ms)}`);
      times.push(ms);
    }
  }
  return times;
}

async function measureDrift(say: Say, scale: number): Promise<Measurement> {
  return await onOwnCluster("drift-figures", async (kube, product) => {
    const network = new SpreadNetwork(kube, "demo");
    await kube.apply(smallNetwork("demo", product));
    await network.waitForCondition("Ready", "True", SETTLED_MS);
    await waitFor("the first starts are over", SETTLED_MS, async () => {
      const claims = await kube.list("persistentvolumeclaims");
      const isOver = claims.every(
        ({ metadata }) => metadata.annotations?.["timecoin.dev/signs-for"],
      );
      return isOver ? { done: undefined } : { waiting: "a first start" };
    });
    const before = await partsOf(kube);
    const fingerprint = await network.fingerprint();
    const pods = (await network.pods()).map(({ metadata }) => metadata.name);
    const falseReady = new FalseReady(network);
    const watching = falseReady.watch(pods);
    const outcomes: Outcome[] = [];
    const edits = EDITS.slice(0, Math.ceil(EDITS.length * scale));
    for (const isRolling of [false, true]) {
      for (const edit of edits) {
        if (isRolling) await keepRolling(network);
        const outcome = await tryEdit(kube, before, edit);
        const { repairedAfterMs } = outcome;
        const what =
          repairedAfterMs === undefined ? "refused" : `put back after ${seconds(repairedAfterMs)}`;
        say(`${isRolling ? "rolling, " : ""}${outcome.edit}: ${what}`);
        outcomes.push(outcome);
      }
      await network.waitForCondition("Ready", "True", SETTLED_MS);
      await network.waitForCondition("Progressing", "False", SETTLED_MS);
    }
    const reportedMs = await tryLosses(network, say);
    falseReady.end();
    await watching;
    if ((await network.fingerprint()) !== fingerprint)
      throw new Error("a key, claim or genesis is lost");
    return verdictOf({ outcomes, reportedMs, falseReady: falseReady.found }, scale);
  });
}

interface Findings {
  readonly outcomes: readonly Outcome[];
  readonly reportedMs: readonly number[];
  readonly falseReady: readonly string[];
}

function verdictOf({ outcomes, reportedMs, falseReady }: Findings, scale: number): Measurement {
  const times = outcomes.map(({ repairedAfterMs }) => repairedAfterMs ?? 0);
  const refused = outcomes.filter(({ repairedAfterMs }) => repairedAfterMs === undefined).length;
  const worstMs = Math.max(...times, ...reportedMs);
  return {
    figure: `max ${seconds(worstMs)}`,
    pass: scale === 1 && worstMs <= LIMIT_MS && falseReady.length === 0,
    detail: `${outcomes.length} edits and deletions: ${refused} refused, ${outcomes.length - refused} put back; ${reportedMs.length} losses reported; Ready beside a failing member: ${falseReady.length} times; every key, claim and genesis is there`,
  };
}

export const OPERATOR_DRIFT_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.drift",
    target:
      "each refused, put back or reported within 60 s, never Ready beside a failing member, nothing lost",
    what: "edits and deletions of a network's parts, at rest and during rollouts",
    measure: measureDrift,
  },
];
