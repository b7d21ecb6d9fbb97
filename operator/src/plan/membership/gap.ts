/**
 * How the validators differ from the spec: who leaves next, why it may have to stay, and which join or exit may be in
 * flight.
 */

import type { ConditionState } from "../../api/condition.ts";
import type { NetworkSpec } from "../../api/network-spec.ts";
import { MAX_RETIRED, nextStep } from "../../api/next-steps.ts";
import { counted } from "../../api/wording.ts";
import { isLeaving } from "../consortium/membership.ts";
import {
  type ChainState,
  type Facts,
  isValidator,
  isVoter,
  type MemberFacts,
  type Voter,
} from "../facts.ts";
import type { Health } from "../health/health.ts";
import { neededBeside, reserveOf } from "../health/quorum.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { guestsOf, wantedValidators } from "../permits/experiments.ts";
import { excessOf, isToLeave } from "./shares.ts";

/** The validators' surplus and shortage relative to the spec. */
export interface Gap {
  /** Those that are to leave, and those of groups beyond their share. The first leaves next. */
  readonly surplus: readonly MemberFacts[];
  /** Those that would leave if the spec named them. They are not in `surplus`. */
  readonly unnamed: readonly MemberFacts[];
  /** The group with the largest shortage; undefined if there is none. */
  readonly short: string | undefined;
}

/** Validators without a vote leave first, in this order. */
export const LEAVES_FIRST: readonly ChainState[] = ["Ejected", "New", "Registered"];

/**
 * After LEAVES_FIRST, validators that do not sign leave first. Ties go to those that the spec marks Leave, then to the
 * highest index in the fullest group. A validator whose key is lost cannot exit, and counts as gone.
 */
export function gapOf(facts: Facts, all: readonly MemberFacts[], { signing }: Health): Gap {
  const validators = all.filter((each) => !isKeyLost(facts, each));
  const spec = wantedValidators(facts);
  const excess = excessOf(
    spec,
    validators.map(({ member }) => member),
  );
  const over = ({ member }: MemberFacts) => excess.get(member.group) ?? 0;
  const rank = ({ chainState, member }: MemberFacts) => {
    if (LEAVES_FIRST.includes(chainState)) return LEAVES_FIRST.indexOf(chainState);
    return (
      LEAVES_FIRST.length + (signing.has(member.name) ? 2 : 0) + (isToLeave(spec, member) ? 0 : 1)
    );
  };
  const candidates = validators
    .filter((each) => isToLeave(spec, each.member) || over(each) > 0)
    .toSorted((a, b) => rank(a) - rank(b) || over(b) - over(a) || b.member.index - a.member.index);
  const [emptiest] = [...excess].filter(([, count]) => count < 0).toSorted((a, b) => a[1] - b[1]);
  const short = emptiest?.[0];
  if (!needsNames(facts)) return { surplus: candidates, unnamed: [], short };
  const unnamed = beyondShares(spec, candidates, validators.filter(keepsVote));
  // A validator that a drain marks would get no replacement while there are too many.
  const naming = unnamed.length > 0 ? facts.network.spec.validators : spec;
  const surplus = candidates.filter((each) => !keepsVote(each) || isToLeave(naming, each.member));
  return { surplus, unnamed, short };
}

/**
 * An exit is permanent, and an old manifest can bring back a lower number or other weights. It cannot contain the name
 * of a present validator as one to leave, because names are never reused. Under Manual, the user sends each exit.
 */
const needsNames = ({ network: { spec } }: Facts): boolean =>
  spec.chain.profile === "Mainnet" &&
  spec.validators.membership.mode !== "Manual" &&
  !isLeaving(spec);

const keepsVote = (each: MemberFacts): boolean => isVoter(each) && each.chainState !== "Leaving";

/** The first candidates of each group, as many as the group has voters beyond its share. */
function beyondShares(
  spec: NetworkSpec["validators"],
  candidates: readonly MemberFacts[],
  voters: readonly MemberFacts[],
): readonly MemberFacts[] {
  const excess = excessOf(
    spec,
    voters.map(({ member }) => member),
  );
  const staying = candidates.filter((each) => keepsVote(each) && !isToLeave(spec, each.member));
  return [...excess].flatMap(([group, count]) =>
    staying.filter(({ member }) => member.group === group).slice(0, Math.max(0, count)),
  );
}

/** Why these validators stay although the spec has no slots for them, with the next steps. */
export function unnamedState(facts: Facts, unnamed: Gap["unnamed"]): ConditionState {
  const { network, members } = facts;
  const { validators } = network.spec;
  const staying = members.filter((each) => keepsVote(each) && !isToLeave(validators, each.member));
  const names = unnamed.slice(0, MAX_RETIRED).map(({ member }) => member.name);
  const keep = nextStep(network, "KeepValidators", {
    value: `${Math.max(staying.length, validators.replicas)}`,
  });
  const retire = nextStep(network, "RetireValidators", { value: names.join(",") });
  const cause = `with this spec ${counted(unnamed.length, "validator")} would leave permanently, and on a Mainnet only a validator that you name leaves`;
  return {
    status: "True",
    reason: "SurplusNotNamed",
    message: `${cause}. Next step: ${keep.message}. Or ${retire.message}`,
    nextSteps: [keep, retire],
  };
}

/** Why this voting member may not leave, with the next step; undefined if it may. */
export function whyItStays(
  facts: Facts,
  { member }: Pick<Voter, "member">,
  { total }: Health,
): Omit<ConditionState, "status"> | undefined {
  const { validators, disruption } = facts.network.spec;
  const least = facts.chain?.minValidators ?? total;
  if (total - 1 < least) {
    const next = wayFromMinimum(facts, member.name, least);
    const message = `the chain keeps at least ${counted(least, "validator")}. ${next}`;
    return { reason: "BelowMinimum", message };
  }
  const { reserve = 0 } = disruption;
  const kept = reserveOf(total - 1, reserve);
  const voters = facts.members.filter(isVoter).length;
  // Not a scale-down: a silent validator that leaves before its replacement joins, or a guest of an experiment.
  const isScaleDown = voters > validators.replicas && !guestsOf(facts).includes(member.name);
  if (!isScaleDown || kept === reserveOf(total, reserve)) return undefined;
  const message = `disruption.reserve is ${reserve}, and ${counted(total - 1, "validator")} can keep a reserve of only ${kept}. Set validators.replicas to ${voters} or more, or disruption.reserve to ${kept}`;
  return { reason: "BelowReserve", message };
}

function wayFromMinimum({ members, network }: Facts, name: string, least: number): string {
  const { validators, consortium } = network.spec;
  if (consortium !== undefined)
    return `${name} stays until another validator has joined, or the parties have voted for a lower minValidators`;
  const hasEjected = members.some((each) => each.chainState === "Ejected");
  return hasEjected && validators.replicas >= least
    ? `${name} stays until the ejected ones are replaced: give them state Leave in validators.members`
    : `Set validators.replicas to ${least} or more`;
}

/** While blocks are decided, a request is committed well within this time, or it is lost. */
const REQUEST_MS = 10_000;

/**
 * Whether a join or exit may be in flight. None is sent while a rollout or a task has a permit, so none is in flight
 * once blocks have followed that permit.
 */
function mayHaveSent({ network: { spec, status }, tasks, members, nowMs }: Facts): boolean {
  const times = [status.disruptions?.[0]?.since, ...tasks.map((task) => task.status.startTime)];
  const blockAgesMs = members.map(({ response }) =>
    response?.commitAgeMs === undefined ? nowMs : response.ageMs + response.commitAgeMs,
  );
  const blockAtMs = nowMs - Math.min(...blockAgesMs);
  const isOld = (time?: string) => time !== undefined && blockAtMs - Date.parse(time) > REQUEST_MS;
  return spec.validators.membership.mode !== "Manual" && !times.some(isOld);
}

/** A quorum approves a removal that may happen in any block. The ledger sees a stop only 20 blocks later. */
function isRemovalDue({ chain }: Facts, { total }: Health): boolean {
  const { memberProposals = [], quorum = 0 } = chain?.rules ?? {};
  return (
    total > (chain?.minValidators ?? total) &&
    memberProposals.some(({ kind, power }) => kind === "remove" && power >= quorum)
  );
}

export interface StopRule {
  /** The registered member whose `ready` request may be in flight. It counts as a validator. */
  readonly joiner: MemberFacts | undefined;
  /** How many others must sign while one is stopped, including the joiner. */
  readonly needed: number;
}

/**
 * How many validators must keep signing during a stop, so that quorum and reserve hold both before and after a join or
 * exit in flight. That is one more than the smaller set needs. Example: without a reserve, 7 validators need 5, and so
 * do 6. While one of the 7 leaves, 6 must sign.
 */
export function stopRuleOf(facts: Facts, health: Health, reserve?: number): StopRule {
  const validators = facts.members.filter(isValidator);
  const isOpen = mayHaveSent(facts);
  const joiner = validators.find(({ chainState }) => isOpen && chainState === "Registered");
  const [spare] = isOpen ? gapOf(facts, validators, health).surplus : [];
  const exits = Number(
    validators.some(({ chainState }) => chainState === "Leaving") ||
      isRemovalDue(facts, health) ||
      (spare?.chainState === "Voting" && whyItStays(facts, spare, health) === undefined),
  );
  const joins = Number(joiner !== undefined);
  return { joiner, needed: neededBeside(health.total - exits, reserve) + exits + joins };
}
