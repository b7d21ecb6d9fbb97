// Validates an experiment against a network before anything starts: every fault must find targets, and faults beyond
// the network's tolerance need allowQuorumLoss. Pure.

import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { formatDuration } from "@timecoin/runtime/pure/duration";
import { membersAfter, whyNoQuorum } from "./changes.ts";
import {
  absenceOf,
  type ExperimentSpec,
  ejectsTargets,
  harmsData,
  type Step,
} from "./experiment.ts";
import { PING_WAIT_MS } from "./fault-spec.ts";
import { type Member, powerOf } from "./member.ts";
import { nodeFaultsOf } from "./node-fault.ts";
import { type Hit, predict, takesAway, targetsOf } from "./prediction.ts";
import { chooseTargets } from "./targets.ts";

/** Identifies a fault: `cut/2/0` is the first fault of step `cut` in its second repetition. Part of the random draw. */
const drawIdOf = (step: Step, repetition: number, fault: number): string =>
  `${step.name}/${repetition}/${fault}`;

export interface Draw {
  readonly spec: ExperimentSpec;
  readonly members: readonly Member[];
  /** Validator key of the current leader. */
  readonly leader: string | undefined;
}

/** The members that the faults of a step hit in this repetition, counted from 1. */
export function hitsOf(
  step: Step,
  repetition: number,
  { spec, members, leader }: Draw,
): Result<readonly Hit[]> {
  const hits: Hit[] = [];
  const busy = new Set<Member>();
  const indexed = [...step.faults.entries()];
  // A member that is down can have no other fault, so faults that stop members choose first, starting with those that
  // have fixed targets.
  const rank = ([, fault]: (typeof indexed)[number]): number =>
    absenceOf(fault) === undefined
      ? 2
      : Number((fault.target.members ?? fault.target.leader) === undefined);
  const ordered = indexed.toSorted((a, b) => rank(a) - rank(b));
  for (const [index, fault] of ordered) {
    const drawId = drawIdOf(step, repetition, index);
    const choice = {
      members,
      seed: spec.seed,
      drawId,
      leader,
      busy,
      sparesGuests: step.change === "Leave",
    };
    const isInside = absenceOf(fault) === undefined;
    const chosen = chooseTargets(fault.target, choice);
    if (!chosen.ok) return { ...chosen, reason: `step ${step.name}: ${chosen.reason}` };
    const hit = { fault, members: chosen.value };
    if (isInside && hit.members.every((one) => nodeFaultsOf(hit, one, members).length === 0)) {
      const why =
        fault.partition === undefined
          ? "the map delays no link of its targets"
          : "nobody is left to be cut off from";
      return fail("CHAOS_TARGET", `step ${step.name}: ${why}`);
    }
    if (!isInside) for (const member of chosen.value) busy.add(member);
    hits.push(hit);
  }
  return ok(hits);
}

/**
 * With more than a third of the votes, Byzantine validators can fork the chain, which would leave nothing to judge.
 * DoubleVote cannot fork it, because its second vote is for a block that does not exist, so one more is allowed.
 */
function tooManyByzantine(step: Step, hits: readonly Hit[], members: readonly Member[]) {
  const byzantineHits = hits.filter(({ fault }) => ejectsTargets(fault));
  const [power, total] = [powerOf(targetsOf(byzantineHits)), powerOf(members)];
  const cannotFork = byzantineHits.every(
    ({ fault }) => fault.byzantine?.behaviour === "DoubleVote",
  );
  const most = faultyPower(total) + (cannotFork && total > 1 ? 1 : 0);
  if (power <= most) return undefined;
  const reason = `step ${step.name}: ${power} of ${total} votes would sign twice, at most ${most} may`;
  return fail("CHAOS_QUORUM", reason);
}

/**
 * A validator that lost its data depends on blocks from the others and may not detect a Byzantine peer. The others must
 * therefore be an honest quorum that holds the chain, even with allowQuorumLoss.
 */
function tooManyHarmed(step: Step, hits: readonly Hit[], members: readonly Member[]) {
  if (!step.faults.some(harmsData)) return undefined;
  const weak = hits.filter(({ fault }) => harmsData(fault) || fault.byzantine !== undefined);
  const [power, total] = [powerOf(targetsOf(weak)), powerOf(members)];
  if (power <= faultyPower(total)) return undefined;
  const reason = `step ${step.name}: ${power} of ${total} votes would lose data or be Byzantine. At most ${faultyPower(total)} may, even with allowQuorumLoss`;
  return fail("CHAOS_QUORUM", reason);
}

/** Two skews add up and may cancel out, yet each would count as proved. */
function twoClocks({ name }: Step, hits: readonly Hit[]) {
  const skewed = hits
    .filter(({ fault }) => fault.clock !== undefined)
    .flatMap((hit) => hit.members);
  const twice = skewed.find((member, drawId) => skewed.indexOf(member) < drawId);
  if (twice === undefined) return undefined;
  return fail(
    "CHAOS_TARGET",
    `step ${name}: two clock faults hit ${twice.name}. Give them different targets`,
  );
}

/** A delay is proved by pings, and a ping times out after PING_WAIT_MS. */
function tooSlowToProve({ name }: Step, hits: readonly Hit[]) {
  const addedMs = ({ fault: { network } }: Hit): number =>
    (network?.delay ?? 0) * (network?.direction === "Both" ? 2 : 1);
  const addedAt = (member: Member): number =>
    hits.reduce((sum, hit) => sum + (hit.members.includes(member) ? addedMs(hit) : 0), 0);
  // The slowest link is that between the two slowest members.
  const [first = 0, second = 0] = targetsOf(hits)
    .map(addedAt)
    .toSorted((a, b) => b - a);
  const longestMs = first + second;
  if (longestMs < PING_WAIT_MS) return undefined;
  const reason = `step ${name}: a round trip would take ${formatDuration(longestMs)} longer. Only less than ${formatDuration(PING_WAIT_MS)} can be measured, so choose a shorter delay`;
  return fail("CHAOS_EXPERIMENT", reason);
}

/** The leaders to try for a step. The choice matters only if a leader fault is combined with other faults. */
function leadersOf({ faults }: Step, members: readonly Member[]): readonly Member[] {
  const matters = faults.length > 1 && faults.some(({ target }) => target.leader !== undefined);
  return matters ? members.filter(({ power }) => power > 0) : members.slice(0, 1);
}

/** A rollout waits for each member to sign again, and a restart would end a pause or trigger a disk fault. */
function isAllowedDuringChange(hit: Hit): boolean {
  const { process, partition } = hit.fault;
  if (process !== undefined) return process.action !== "Pause";
  return partition === undefined && !takesAway(hit);
}

function noQuorumForChange(
  { name, change }: Step,
  hits: readonly Hit[],
  members: readonly Member[],
) {
  if (change === undefined) return undefined;
  if (!hits.every(isAllowedDuringChange)) {
    const reason = `step ${name}: during a change only Kill and PodDelete may take members down`;
    return fail("CHAOS_EXPERIMENT", reason);
  }
  const why = whyNoQuorum(change, members, targetsOf(hits.filter(takesAway)));
  return why === undefined ? undefined : fail("CHAOS_QUORUM", `step ${name}: ${why}`);
}

/** Like hitsOf, but fails if the step must not run on these members. */
export function checkedHits(step: Step, repetition: number, draw: Draw): Result<readonly Hit[]> {
  const { spec, members } = draw;
  const hits = hitsOf(step, repetition, draw);
  if (!hits.ok) return hits;
  for (const rule of [
    tooManyByzantine,
    tooManyHarmed,
    noQuorumForChange,
    twoClocks,
    tooSlowToProve,
  ]) {
    const refused = rule(step, hits.value, members);
    if (refused !== undefined) return refused;
  }
  if (spec.allowQuorumLoss || predict(hits.value, members) === "SafeAndLive") return hits;
  const power = powerOf(targetsOf(hits.value));
  const reason = `step ${step.name} hits ${power} of ${powerOf(members)} votes at once`;
  return fail("CHAOS_QUORUM", reason);
}

/** Tries every possible leader. Fails with CHAOS_EXPERIMENT, CHAOS_TARGET or CHAOS_QUORUM. */
export function checkPlan(spec: ExperimentSpec, first: readonly Member[]): Result<undefined> {
  let members = first;
  for (const step of spec.steps) {
    for (let repetition = 1; repetition <= step.repeat; repetition++) {
      for (const { publicKey: leader } of leadersOf(step, first)) {
        const checked = checkedHits(step, repetition, { spec, members, leader });
        if (!checked.ok) return checked;
      }
      members = membersAfter(step.change, members);
    }
  }
  return ok(undefined);
}
