// Looks at an experiment before anything is started: does every fault find its targets in this network, and does the
// experiment say so where they are more than the network tolerates? Pure.

import { faultyPower } from "../../crypto/certificate.ts";
import { fail, ok, type Result } from "../../types/errors.ts";
import { absenceOf, type ExperimentSpec, ejectsTargets, type Step } from "./experiment.ts";
import { type Member, powerOf } from "./member.ts";
import { nodeFaultsOf } from "./node-fault.ts";
import { type Hit, predict } from "./prediction.ts";
import { chooseTargets } from "./targets.ts";

/** Where a fault stands: `cut/2/0` is the first fault of step cut in its second repetition. */
const placeOf = (step: Step, repetition: number, fault: number): string =>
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
  const places = [...step.faults.entries()];
  const isOfProcess = ([, fault]: (typeof places)[number]): boolean =>
    absenceOf(fault) !== undefined;
  const ordered = [...places.filter(isOfProcess), ...places.filter((place) => !isOfProcess(place))];
  for (const [index, fault] of ordered) {
    const place = placeOf(step, repetition, index);
    const choice = { members, seed: spec.seed, place, leader };
    const isInside = absenceOf(fault) === undefined;
    const chosen = chooseTargets(fault.target, isInside ? { ...choice, busy } : choice);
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

/** Beyond a third of the votes no protocol keeps its promises: there would be nothing to judge by. */
function tooManyLiars(step: Step, hits: readonly Hit[], members: readonly Member[]) {
  const liars = new Set(
    hits.filter(({ fault }) => ejectsTargets(fault)).flatMap((hit) => hit.members),
  );
  const [power, total] = [powerOf([...liars]), powerOf(members)];
  if (power <= faultyPower(total)) return undefined;
  const reason = `step ${step.name}: ${power} of ${total} votes would sign twice, at most ${faultyPower(total)} may`;
  return fail("CHAOS_QUORUM", reason);
}

/** Members that may lead when a step begins, as far as it matters: beside other faults it does who it is. */
function leadersOf({ faults }: Step, members: readonly Member[]): readonly Member[] {
  const matters = faults.length > 1 && faults.some(({ target }) => target.leader !== undefined);
  return matters ? members : members.slice(0, 1);
}

function checkRepetition(step: Step, repetition: number, draw: Draw): Result<undefined> {
  const { spec, members } = draw;
  const hits = hitsOf(step, repetition, draw);
  if (!hits.ok) return hits;
  const refused = tooManyLiars(step, hits.value, members);
  if (refused !== undefined) return refused;
  if (spec.allowQuorumLoss || predict(hits.value, members) === "SafeAndLive") return ok(undefined);
  const power = powerOf([...new Set(hits.value.flatMap((hit) => hit.members))]);
  const reason = `step ${step.name} hits ${power} of ${powerOf(members)} votes at once`;
  return fail("CHAOS_QUORUM", reason);
}

/** Fails with CHAOS_TARGET or CHAOS_QUORUM, whoever of the members leads. */
export function checkPlan(spec: ExperimentSpec, members: readonly Member[]): Result<undefined> {
  for (const step of spec.steps) {
    const leaders = leadersOf(step, members);
    for (let repetition = 1; repetition <= step.repeat; repetition++) {
      for (const { publicKey: leader } of leaders) {
        const checked = checkRepetition(step, repetition, { spec, members, leader });
        if (!checked.ok) return checked;
      }
    }
  }
  return ok(undefined);
}
