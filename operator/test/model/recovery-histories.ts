/** The histories of operator.recovery. A seed gives the features, the network's life so far, and its faults. */

import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { CHANGES } from "./recovery-changes.ts";
import { expireObjects, FAULTS, FEATURE_EVENTS } from "./recovery-faults.ts";
import { drawFeatures, type Features, pick, RETAIN_BLOCKS, specOf } from "./recovery-features.ts";
import { createBucketSecret, MINUTE_MS, RecoveryRun, type RunOptions } from "./recovery-run.ts";
import { type Outcome, RecoveryUser } from "./recovery-user.ts";
import { RestoreWorld } from "./restore-world.ts";

export interface Recovery {
  /** Those that have had their effect. */
  readonly features: Partial<Features>;
  /** The steps that the user has performed. */
  readonly steps: readonly string[];
  readonly outcome?: Outcome;
  /** It begins with "wait" or "advice", unless safety is violated or the operator has thrown. */
  readonly failure?: string;
}

const EVENTS = { ...FAULTS, ...FEATURE_EVENTS };
type EventName = keyof typeof EVENTS;

async function settle(run: RecoveryRun, holds = () => true): Promise<void> {
  const isDone = () => run.isSettled && run.judge.defect === undefined && holds();
  if (!(await run.runFor(20 * MINUTE_MS, isDone)))
    throw new Error("wait: the network does not settle without a fault");
}

/** The operator is idle first, because other work might make up for a step that the change lacks. */
async function beginChange(run: RecoveryRun): Promise<void> {
  const { change } = run.features;
  if (change === "none") return;
  await run.runFor(MINUTE_MS);
  run.note(`the user begins the change ${change}`);
  run.isChangeDone = CHANGES[change](run);
}

async function liveWithoutFaults(run: RecoveryRun): Promise<void> {
  const { world, features, random } = run;
  world.pin();
  await settle(run);
  if (features.change !== "none" && features.timing === "calm") {
    await beginChange(run);
    await settle(run, run.isChangeDone);
  }
  run.keys.saveToFile();
  if (features.retention) await run.runFor(1_300 * RETAIN_BLOCKS);
  // Each step is shorter than the trust period, so that a party's light client keeps up.
  for (const days of features.age === "old" ? [3, 3] : [1]) await run.passDays(days);
  if (features.expiry !== "none") {
    await expireObjects(run);
    await run.passDays(1);
  }
  run.backUpPartner();
  if (features.keys !== "unsaved") return;
  // The user forgets to save the new key. The chain allows no second rotation so soon.
  const isScaling = random.chance(500) || features.change === "rotate";
  await settle(run, CHANGES[isScaling ? "scaleUp" : "rotate"](run));
  if (random.chance(700)) await run.passDays(1);
}

function drawEvents({ features, random }: RecoveryRun): readonly EventName[] {
  const names = Object.keys(FAULTS) as EventName[];
  const asked: EventName[] = [];
  if (features.move) asked.push("move");
  if (features.keys === "lost") asked.push("loseKey");
  if (features.keys === "stolen") asked.push("stealKey");
  if (features.keys === "lostWithTreasury") asked.push("loseKeyAndTreasury");
  if (features.restore) asked.push("loseNamespace");
  const length = random.below(3) + Number(asked.length === 0);
  const events = Array.from({ length }, () => pick(random, names));
  for (const name of asked) events.splice(random.below(events.length + 1), 0, name);
  return events;
}

/** A few reconciles follow each fault, so that the next one hits work in progress. The operator may crash in each. */
async function sufferFaults(run: RecoveryRun): Promise<void> {
  const { world, random } = run;
  const members = world.bench.names("TimeCoinNode").map((name) => name.replace("demo-", ""));
  if (run.features.timing === "amidFaults") {
    await beginChange(run);
    for (let left = random.below(12); left > 0; left--) await run.step();
  }
  for (const name of drawEvents(run)) {
    const member = pick(random, members);
    run.note(`fault ${name} (${member})`);
    await EVENTS[name](run, member);
    for (let left = 1 + random.below(14); left > 0; left--)
      await run.step(random.chance(50) ? random.below(4) : undefined);
  }
  run.note("the faults have ended");
}

/** Replaces the features and the faults that a seed would draw. */
export interface Script {
  readonly features: Partial<Features>;
  readonly faults?: (run: RecoveryRun) => Promise<void> | void;
}

async function start(
  seed: number,
  trace: RunOptions["trace"],
  script?: Script,
): Promise<RecoveryRun> {
  const random = new SeededRandom(seed);
  const features = { ...drawFeatures(random, seed), ...script?.features };
  trace?.(JSON.stringify(features));
  const newestRules = features.rules === "oldImages" ? 2 : undefined;
  const options = { waitBlocks: 10, newestRules };
  const world = await RestoreWorld.start(specOf(features), options);
  const { bench } = world;
  // The keys have their own generator, so that a change of the operator does not change the faults of a seed.
  const keys = new SeededRandom(random.uint32());
  bench.randomBytes = (sizeBytes) => keys.bytes(sizeBytes);
  bench.cluster.signers.randomBytes = bench.randomBytes;
  createBucketSecret(world);
  for (let i = 0; bench.object("ConfigMap", "demo-genesis") === undefined; i++) {
    if (i === 30) throw new Error(`no genesis: ${bench.condition("Ready").message}`);
    await world.step();
  }
  return new RecoveryRun(world, { features, random, trace });
}

export async function runRecovery(
  seed: number,
  trace?: RunOptions["trace"],
  script?: Script,
): Promise<Recovery> {
  const run = await start(seed, trace, script);
  const user = new RecoveryUser(run);
  const ended = (end: Pick<Recovery, "outcome" | "failure">): Recovery => {
    const features = Object.entries(run.features).filter(
      ([name]) => !run.withoutEffect.has(name as keyof Features),
    );
    trace?.(`without an effect: ${[...run.withoutEffect].join(", ") || "no feature"}`);
    return { features: Object.fromEntries(features), steps: user.performed, ...end };
  };
  try {
    await liveWithoutFaults(run);
    await (script?.faults ?? sufferFaults)(run);
    let outcome = await user.recover();
    if (outcome !== "Ready") return ended({ outcome });
    await run.passDays(1);
    // The operator may notice a deleted Secret only now.
    outcome = await user.recover();
    return ended({ outcome });
  } catch (error) {
    trace?.(String((error as Error).stack));
    return ended({ failure: `${reasonOf(error)}. ${run.summary}` });
  } finally {
    await run.world.close();
  }
}
