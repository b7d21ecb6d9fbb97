/**
 * Scales the validator set towards the spec: returns the next step, or what it waits for. The step follows from the
 * members and their states on the chain alone, so a reconcile can continue wherever the last one ended
 * (docs/design/rollouts.md#scaling).
 */

import type { ConditionState } from "../../api/condition.ts";
import { counted, shareOf } from "../../api/wording.ts";
import { discardAdvice } from "../../desired/storage/retention.ts";
import type { ScaleStep } from "../actions.ts";
import { keyStorageWait } from "../backup/stored-keys.ts";
import { doubtAboutVote, hasLeft, isLeaving, syncWait } from "../consortium/membership.ts";
import { turnWait } from "../consortium/turns.ts";
import { mayHideReplacement } from "../drain/drain.ts";
import { type Facts, isValidator, isVoter, type MemberFacts } from "../facts.ts";
import { type Health, signersOf } from "../health/health.ts";
import { neededBeside, quorumOf } from "../health/quorum.ts";
import { risksOf } from "../keys/at-risk.ts";
import { awaitsRestoredData } from "../keys/custody.ts";
import { isShared } from "../keys/external-validators.ts";
import { isKeyLost, lacksKey } from "../keys/lost-keys.ts";
import { freshSignersBeside, isAboutToSign } from "../permits/arbiter.ts";
import { lacksGuest, wantedReserve, wantedValidators } from "../permits/experiments.ts";
import { permitHolder } from "../permits/holder.ts";
import { lacksSigner } from "../signers/signer-state.ts";
import { mayBeLastCopy } from "../storage/copies.ts";
import { approvalWait, nextNewcomer } from "../votes/newcomers.ts";
import { type Gap, gapOf, LEAVES_FIRST, unnamedState, whyItStays } from "./gap.ts";
import {
  awaitsRemoval,
  keylessLeavers,
  type Leaver,
  nextWithdrawal,
  orphanOf,
  removalAwaitsJoin,
  removalWait,
} from "./keyless-removal.ts";
import { isToLeave } from "./shares.ts";

export interface ScalingDecision {
  readonly step: ScaleStep | undefined;
  /** A message about the progress; undefined if the chain has the validators of the spec. */
  readonly progress: string | undefined;
  readonly refused: ConditionState;
  /** The set is changing or about to change, so no member may be stopped. */
  readonly isSetChanging: boolean;
  /** The next step changes the set, and needs responses younger than FRESH_MS. */
  readonly needsFreshResponses: boolean;
}

export const NOT_REFUSED: ConditionState = {
  status: "False",
  reason: "None",
  message: "nothing blocks scaling",
};

const AT_REST: ScalingDecision = {
  step: undefined,
  progress: undefined,
  refused: NOT_REFUSED,
  isSetChanging: false,
  needsFreshResponses: false,
};

interface Plan {
  readonly step: ScaleStep | undefined;
  /** Who does what. */
  readonly text: string;
  readonly refused?: ConditionState;
  readonly needsFreshResponses?: boolean;
}

const waits = (text: string, reason?: ConditionState["reason"]): Plan => ({
  step: undefined,
  text,
  ...(reason === undefined ? {} : { refused: { status: "True", reason, message: text } }),
});

export interface ScalingInput {
  readonly health: Health;
  /** Without a grace period, as the arbiter uses it. */
  readonly quorate: ConditionState;
}

const votersText = (voting: number, wanted: number): string =>
  voting > wanted
    ? `${counted(voting, "validator votes", "validators vote")}, and the spec asks for ${wanted}`
    : shareOf(voting, wanted, "validator", ["votes", "vote"]);

/** A message up to the end of `votersText`. */
const UP_TO_STEP = /^.*? validators? votes?(, and the spec asks for \d+)?; /;

/** If the message ends with the progress of scaling, replaces its step with `wait`. */
export function withWait(state: ConditionState, wait: ConditionState): ConditionState {
  const [count] = UP_TO_STEP.exec(state.message) ?? [];
  return count === undefined ? state : { ...state, message: `${count}${wait.message}` };
}

export function planScaling(facts: Facts, input: ScalingInput): ScalingDecision {
  const validators = facts.members.filter(isValidator);
  const wanted = wantedValidators(facts).replicas;
  if (facts.genesis.state !== "Present") return AT_REST;
  // The last one stays without a vote, because the operator sees the chain through it.
  const isOut = hasLeft(facts) && validators.length <= 1;
  if (isOut && nextWithdrawal(facts, input.health) === undefined) return AT_REST;
  const syncing = syncWait(facts);
  if (syncing !== undefined) return { ...AT_REST, progress: syncing };
  const gap = gapOf(facts, validators, input.health);
  if (facts.chain === undefined && isClosed(gap)) return AT_REST;
  const next = withKeylessVoter(
    facts,
    input,
    isOut ? undefined : keepingOne(facts, gap, nextPlan(facts, validators, gap, input)),
  );
  if (next === undefined) return AT_REST;
  const {
    step,
    text,
    refused = NOT_REFUSED,
    needsFreshResponses = false,
  } = unlessManual(facts, unlessAtRisk(facts, unlessInDoubt(facts, next)));
  const voting = validators.filter((each) => isVoter(each) && !isKeyLost(facts, each)).length;
  const hasLeaver = validators.some(({ chainState }) => chainState === "Leaving");
  return {
    step,
    progress: `${votersText(voting, wanted)}; ${text}`,
    refused,
    isSetChanging: hasLeaver || ["Begin", "Exit", "Withdraw"].includes(step?.kind ?? ""),
    needsFreshResponses,
  };
}

/** A withdrawal comes first, and other steps continue while a validator without its key has yet to leave. */
function withKeylessVoter(
  facts: Facts,
  input: ScalingInput,
  next: Plan | undefined,
): Plan | undefined {
  const { health } = input;
  const due = nextWithdrawal(facts, health);
  if (due !== undefined) return beside(withdrawal(facts, input, due), next);
  // Nobody has declared an orphan's key lost, so it is reported only after a restore, or if it blocks a step.
  const reportsOrphan = mayBeRestored(facts) || next?.refused?.reason === "QuorumReserve";
  const leaver = keylessLeavers(facts)[0] ?? (reportsOrphan ? orphanOf(facts) : undefined);
  if (leaver === undefined) return next;
  const wait = removalWait(facts, health, leaver);
  if (wait.reason === "RemovalNeedsVote")
    return { step: undefined, ...next, text: wait.message, refused: wait };
  const isAtMinimum = next === undefined && leaver.hasVote && removalAwaitsJoin(facts, health);
  const { message, reason } =
    (isAtMinimum ? whyItStays(facts, { member: leaver }, health) : undefined) ?? wait;
  return beside(waits(message, reason), next);
}

/** A restore may have run without spec.restore, or that field may be gone. It has then left none of the first PVCs. */
const mayBeRestored = ({ network, genesis, members }: Facts): boolean =>
  network.status.restore?.state === "Restored" ||
  (genesis.state === "Present" &&
    members.every(({ member, claim }) => {
      const first = genesis.genesis.firstClaims[member.name];
      return first === undefined || first !== claim?.uid;
    }));

function beside(first: Plan, next: Plan | undefined): Plan {
  if (first.step !== undefined || next === undefined) return first;
  const needsFreshResponses = [first, next].some((each) => each.needsFreshResponses);
  return { ...next, text: `${next.text}; ${first.text}`, needsFreshResponses };
}

/**
 * An exit that the treasury signs. The network counts on no vote of a lost key or of a silent validator, so their exits
 * need no reserve, and only bring it back. Other parties count on every validator that signs, so its exit takes a turn.
 */
function withdrawal(facts: Facts, { health, quorate }: ScalingInput, leaver: Leaver): Plan {
  const { name, nodeId, subject, isSigning } = leaver;
  const holder = permitHolder(facts.network, "ChangeValidators");
  if (holder !== undefined)
    return waits(`${name} is to be withdrawn, and ${holder.message}`, holder.reason);
  const step = { kind: "Withdraw", member: name, nodeId } as const;
  const change = { step, text: `the treasury withdraws ${name}` };
  if (!leaver.hasVote) return change;
  if (quorate.status !== "True") return waits(quorate.message, "FinalityDegraded");
  if (facts.chain?.members?.some(({ state }) => state === "Leaving") === true)
    return waits(`${name} is withdrawn once another validator has left`);
  const early = epochWait(facts);
  if (early !== undefined) return early;
  const total = health.total - 1;
  const needed =
    isSigning && !leaver.isKeyless ? othersNeeded(facts, health, total) : quorumOf(total);
  const voter = subject ?? { member: leaver, response: undefined };
  const fresh = freshSignersBeside(facts, voter) - Number(isSigning && subject === undefined);
  const turn = isSigning ? turnWait(facts, voter, fresh - needed) : undefined;
  const inTurn = turn === undefined ? change : waits(turn.message, turn.reason);
  const unconfirmed = waits(unconfirmedText(total, needed, fresh), "ProbeUnanswered");
  return { ...(fresh < needed ? unconfirmed : inTurn), needsFreshResponses: true };
}

/**
 * The operator sees the chain through its validators, and one without its key cannot run. So the next one is added
 * before the last one that can run is removed. A party that is leaving adds none, and keeps that one.
 */
function keepingOne(facts: Facts, gap: Gap, next: Plan | undefined): Plan | undefined {
  const step = next?.step;
  if (step?.kind !== "Remove") return next;
  const validators = facts.members.filter(isValidator);
  const last = validators.find(({ member }) => member.name === step.member);
  const others = validators.filter((each) => each !== last);
  if (last === undefined) return next;
  const noVote = `${step.member} has no vote`;
  if (others.some((each) => !lacksKey(facts, each))) {
    // The old list of a member that still syncs would show this one as a voter again.
    const isOnlyCurrent = facts.members.every(
      (each) => (each === last) === (each.confirmsList === true),
    );
    return isOnlyCurrent && isShared(facts.network)
      ? waits(`${noVote}, and stays until another member has caught up`)
      : next;
  }
  if (isLeaving(facts.network.spec) && others.length > 0)
    return lacksKey(facts, last) ? next : waits(`${noVote}, and stays until the others have left`);
  const text = `${noVote}, and is removed once another validator is there`;
  return { step: { kind: "Add", group: gap.short ?? last.member.group }, text };
}

/** If a keyless member were removed while it still has a vote, nothing would ask the chain to remove it. */
function unlessInDoubt(facts: Facts, next: Plan): Plan {
  const { step } = next;
  if (step?.kind !== "Remove" || !isShared(facts.network)) return next;
  const subject = facts.members.find(({ member }) => member.name === step.member);
  if (subject === undefined || subject.chainState === "Left" || !lacksKey(facts, subject))
    return next;
  const doubt = doubtAboutVote(facts, subject);
  return doubt === undefined ? next : waits(doubt);
}

function unlessManual(facts: Facts, next: Plan): Plan {
  const refused = manualStep(facts, next.step);
  return refused === undefined
    ? next
    : { ...next, step: undefined, text: refused.message, refused };
}

/** No step is taken for a member whose data would go with its pod, or that takes the old blocks with it. */
function unlessAtRisk(facts: Facts, next: Plan): Plan {
  const { step } = next;
  // A withdrawal deletes nothing, and the removal of the member is checked afterwards.
  if (step === undefined || step.kind === "Add" || step.kind === "Withdraw") return next;
  const subject = facts.members.find(({ member }) => member.name === step.member);
  const [risk] = subject === undefined ? [] : risksOf(facts, subject);
  if (risk !== undefined) return waits(`${step.member} is left alone: ${risk}`, "DataAtRisk");
  const isGoing = step.kind === "Exit" || step.kind === "Remove";
  if (!isGoing || subject === undefined || !mayBeLastCopy(facts, subject)) return next;
  const text = `${step.member} may have the last copy of the old blocks. Let an archive sync. ${discardAdvice(facts.network.spec)}`;
  return waits(text, "LastCompleteCopy");
}

function nextPlan(
  facts: Facts,
  validators: readonly MemberFacts[],
  gap: Gap,
  input: ScalingInput,
): Plan | undefined {
  const { chain, network } = facts;
  const keyed = validators.filter((each) => !isKeyLost(facts, each));
  // A party that has lost its only key sees the chain again through the replacement.
  if (chain === undefined)
    return keyed.length === 0 && gap.short !== undefined && !awaitsRestoredData(facts)
      ? addition(facts, gap.short)
      : waits("too few members report the validator set", "ProbeUnanswered");
  const wanted = wantedValidators(facts).replicas;
  const staying = [...keyed, ...keylessLeavers(facts).map(({ subject }) => subject)];
  // A replacement for one that is voted out could be voted out again, so the spec must ask for it.
  const mayGo = (each: MemberFacts) => each.isVotedOut !== true || gap.surplus.includes(each);
  // Those with a key come last, because keepingOne may keep one of them.
  const gone = [...validators.filter((each) => !keyed.includes(each)), ...keyed].find(
    (each) =>
      (each.chainState === "Left" && mayGo(each)) || !(isVoter(each) || staying.includes(each)),
  );
  if (gone !== undefined) {
    const task = permitHolder(network, "RemoveMember");
    return task === undefined ? removal(gone) : waits(task.message, task.reason);
  }
  const leaving = validators.find(({ chainState }) => chainState === "Leaving");
  if (leaving !== undefined) return waits(`${leaving.member.name} votes for the last time`);
  const newcomer = nextNewcomer(facts);
  if (isClosed(gap) && newcomer === undefined) return undefined;
  const [spare] = gap.surplus;
  if (gap.unnamed.length > 0 && (spare ?? newcomer) === undefined)
    return unnamedWait(facts, gap, input.health);
  const holder = permitHolder(network, "ChangeValidators");
  if (holder !== undefined) return waits(holder.message, holder.reason);
  if (spare && mayHideReplacement(facts) && !isToLeave(wantedValidators(facts), spare.member))
    return waits("no validator is chosen to leave until cordons are known");
  if (spare !== undefined && leavesFirst(facts, spare, input.health))
    return leave(facts, spare, input);
  if (newcomer !== undefined) return join(facts, newcomer, input);
  if (keyed.length > wanted || gap.short === undefined) return leave(facts, spare, input);
  return addition(facts, gap.short);
}

/** The user is not asked to name a validator that could not leave. */
function unnamedWait(facts: Facts, { unnamed, short }: Gap, health: Health): Plan {
  const [first] = short === undefined ? unnamed : [];
  const stays = first && whyItStays(facts, first, health);
  if (stays !== undefined) return waits(stays.message, stays.reason);
  const refused = unnamedState(facts, unnamed);
  return { step: undefined, text: refused.message, refused };
}

function addition(facts: Facts, group: string): Plan {
  const add = { kind: "Add", group } as const;
  const step: ScaleStep = lacksGuest(facts) ? { ...add, isGuest: true } : add;
  return { step, text: "the next one gets its key" };
}

const isClosed = ({ surplus, unnamed, short }: Gap) =>
  surplus.length + unnamed.length === 0 && short === undefined;

/**
 * A replaced validator normally leaves after its replacement has joined. One that does not vote or sign leaves first,
 * because it would raise the quorum of the larger set.
 */
function leavesFirst(
  { chain }: Facts,
  { chainState, member }: MemberFacts,
  health: Health,
): boolean {
  if (LEAVES_FIRST.includes(chainState)) return true;
  return !health.signing.has(member.name) && health.total > (chain?.minValidators ?? 0);
}

const removal = ({ member: { name } }: MemberFacts): Plan => ({
  step: { kind: "Remove", member: name },
  text: `${name} has no vote and is removed`,
});

function leave(facts: Facts, subject: MemberFacts | undefined, input: ScalingInput) {
  if (subject === undefined) return undefined;
  const { member, chainState } = subject;
  if (chainState === "Ejected" || chainState === "New") return removal(subject);
  const exit: Plan = { step: { kind: "Exit", member: member.name }, text: `${member.name} leaves` };
  if (chainState === "Registered") return exit;
  const stays = whyItStays(facts, subject, input.health);
  if (stays !== undefined) return waits(stays.message, stays.reason);
  return changeOfSet(facts, input, { subject, total: input.health.total - 1, change: exit });
}

function join(facts: Facts, newcomer: MemberFacts, input: ScalingInput): Plan {
  const { member, identity, pod, chainState } = newcomer;
  const { name } = member;
  if (chainState === "New" && identity.state === "Missing") return removal(newcomer);
  if (pod?.ready !== true) {
    const why = pod?.noNode || pod?.waiting || "it starts or catches up";
    return waits(`${name} is not ready yet (${why})`);
  }
  if (lacksSigner(newcomer)) return waits(`${name} waits for its signer`);
  const unstored = keyStorageWait(facts, name, identity);
  if (unstored !== undefined) return waits(unstored, "AwaitingKeyStorage");
  const unapproved = approvalWait(facts, newcomer);
  if (unapproved !== undefined) return waits(unapproved.message, unapproved.reason);
  if (chainState === "New") {
    return { step: { kind: "Register", member: name }, text: `${name} is registered` };
  }
  // A key with a lost sign state skips its first blocks. In a very large set it may never have enough peers to prove
  // that it is new.
  const canSpareTwo = signersOf(input.health) > quorumOf(input.health.total + 1);
  if (newcomer.response?.isStateLost === true && !canSpareTwo)
    return waits(
      `${name} may not sign yet: it needs links to more than two thirds of the validators to prove that its key is new`,
    );
  const change: Plan = {
    step: { kind: "Begin", member: name },
    text: `${name} is registered and votes soon`,
  };
  return changeOfSet(facts, input, { subject: newcomer, total: input.health.total + 1, change });
}

interface SetChange {
  /** The one that joins or leaves. */
  readonly subject: MemberFacts;
  /** How many vote afterwards. */
  readonly total: number;
  readonly change: Plan;
}

/**
 * How many validators must sign, besides the one that joins or leaves, so that the set may have `total` validators.
 * A join beside a lost key needs no reserve, because only joins bring the reserve back. At the chain's minimum the
 * newcomer's own vote counts. Example: with 3 of 4 keys, the fifth validator makes the quorum of 4.
 */
function othersNeeded(facts: Facts, health: Health, total: number): number {
  if (total > health.total && awaitsRemoval(facts))
    return quorumOf(total) - Number(removalAwaitsJoin(facts, health));
  // A set below four has no spare validator, so all others must sign.
  const staying = Math.min(total, health.total);
  return Math.min(neededBeside(total, wantedReserve(facts)), Math.max(1, staying));
}

/** The change, or why the set may not change now. Fresh responses are requested only once nothing else blocks it. */
function changeOfSet(
  facts: Facts,
  { health, quorate }: ScalingInput,
  { subject, total, change }: SetChange,
): Plan {
  const others = signersOf(health) - Number(health.signing.has(subject.member.name));
  if (quorate.status !== "True") return waits(quorate.message, "FinalityDegraded");
  const needed = othersNeeded(facts, health, total);
  if (others < needed) {
    const text = `a set of ${total} needs ${counted(needed, "other that signs", "others that sign")}, and ${counted(others, "does", "do")}`;
    return waits(text, "QuorumReserve");
  }
  const early = epochWait(facts);
  if (early !== undefined) return early;
  // A validator that has frozen just now still counts among `others` for a minute.
  const fresh = freshSignersBeside(facts, subject);
  const text = unconfirmedText(total, needed, fresh);
  // A join takes no vote from the chain. Under Manual, the user chooses the moment of an exit.
  const isManual = facts.network.spec.validators.membership.mode === "Manual";
  const turn =
    !isManual && total < health.total ? turnWait(facts, subject, fresh - needed) : undefined;
  if (needed < quorumOf(total) && awaitsRemoval(facts) && !isAboutToSign(facts, subject)) {
    const silent = `${subject.member.name} is needed for the quorum, and has not responded just now`;
    return { ...waits(silent, "ProbeUnanswered"), needsFreshResponses: true };
  }
  const inTurn = turn === undefined ? change : waits(turn.message, turn.reason);
  return {
    ...(fresh < needed ? waits(text, "ProbeUnanswered") : inTurn),
    needsFreshResponses: true,
  };
}

function epochWait({ chain }: Facts): Plan | undefined {
  if (chain === undefined || chain.setChanges < chain.maxSetChanges) return undefined;
  return waits(
    `the set has changed ${counted(chain.setChanges, "time")} in this epoch, and may again from height ${chain.nextEpoch} on`,
  );
}

const unconfirmedText = (total: number, needed: number, fresh: number): string =>
  `a set of ${total} needs ${counted(needed, "other that signs", "others that sign")}, and ${counted(fresh, "has", "have")} confirmed that just now`;

const COMMANDS = {
  Register: "register --key PAYER --validator-key FILE --node-key FILE",
  Begin: "ready --key PAYER --validator-key FILE",
  Exit: "exit --key PAYER --validator-key FILE",
} as const;

const STATES = {
  Register: "is not known to the chain. If it is the right key",
  Begin: "is registered. To let it vote",
  Exit: "is to leave. To remove it from the validator set permanently",
} as const;

/**
 * With `membership.mode: Manual` the operator sends no validator request. Returns the one that the user must send;
 * undefined if the operator takes the step itself.
 */
export function manualStep(facts: Facts, step: ScaleStep | undefined): ConditionState | undefined {
  if (facts.network.spec.validators.membership.mode !== "Manual") return undefined;
  if (step?.kind !== "Register" && step?.kind !== "Begin" && step?.kind !== "Exit")
    return undefined;
  const identity = facts.members.find(({ member }) => member.name === step.member)?.identity;
  const key = identity?.state === "Present" ? `key ${identity.identity.keyHash}` : "the key";
  return {
    status: "True",
    reason: step.kind === "Exit" ? "AwaitingExit" : "AwaitingRegistration",
    message: `${key} of ${step.member} ${STATES[step.kind]}, run: time-cli validator ${COMMANDS[step.kind]}`,
  };
}
