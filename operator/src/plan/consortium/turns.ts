/**
 * Whether it is this party's turn to take a vote from the chain (docs/design/parties.md#turns). The other parties'
 * operators see none of this network's permits, so only the turn keeps two of them from counting on each other's
 * validators. The members compute it, and the plan reads it from their responses. A network without spec.consortium
 * takes no turns.
 */

import { cutOffMsOf, holderOfWindow, msUntil, type Turn } from "@timecoin/protocol/turns";
import type { ConditionState } from "../../api/condition.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { counted } from "../../api/wording.ts";
import {
  type ChainValidator,
  type Facts,
  FRESH_MS,
  hasSignedSinceRestart,
  type MemberFacts,
  RECENT_MS,
  STALE_MS,
  type Voter,
} from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { toleratedFaults } from "../health/quorum.ts";
import { emptyBlockMsOf } from "../keys/external-validators.ts";

export const takesTurns = ({ network }: Facts): boolean => network.spec.consortium !== undefined;

interface ReportedTurn {
  readonly turn: Turn;
  readonly ageMs: number;
}

/** The turns that members have reported within `maxAgeMs`. One that gets no blocks would name a turn of the past. */
export const reportedTurns = (facts: Facts, maxAgeMs: number): readonly ReportedTurn[] =>
  facts.members.flatMap((member) => {
    const { turn, ageMs = 0 } = validResponse(facts, member, maxAgeMs) ?? {};
    return turn === undefined || turn.elapsedMs > turn.lengthMs + turn.windowMs
      ? []
      : [{ turn, ageMs }];
  });

/** The party's turn that is open or comes next. Undefined if none of its validators reports one. */
export function nextOwnTurn(facts: Facts): { atMs: number; inMs: number } | undefined {
  const turns = reportedTurns(facts, RECENT_MS).flatMap(({ turn, ageMs }) =>
    turn.own === null
      ? []
      : [{ atMs: turn.own * turn.lengthMs, inMs: msUntil(turn, turn.own) - ageMs }],
  );
  return turns.toSorted((a, b) => a.atMs - b.atMs)[0];
}

/** A turn is prepared this long before it begins: more than a network at rest waits for its next reconcile. */
const LEAD_MS = 15_000;

/** Whether a permit or fresh responses will be needed soon. A party without a vote has no turn to wait for. */
export const isTurnNear = (facts: Facts): boolean => (nextOwnTurn(facts)?.inMs ?? 0) <= LEAD_MS;

/**
 * It has long had no current block: the chain is halted, or goes on without it. Its party may have no other member that
 * sees the chain, and the pending change may be what connects it again or lets it catch up.
 */
export function isCutOff(facts: Facts, subject: MemberFacts): boolean {
  const { pod, member } = subject;
  if (!takesTurns(facts) || pod === undefined) return false;
  const limitMs = cutOffMsOf(emptyBlockMsOf(facts));
  const unchangedMs = facts.nowMs - Math.max(pod.createdAtMs, pod.readyTurnedAtMs ?? 0);
  const response = validResponse(facts, subject, STALE_MS);
  if (response === undefined) {
    const isSeen = facts.chain?.validators?.some(
      (one) => one.member === member.name && one.isSigning,
    );
    return !pod.ready && unchangedMs > limitMs && isSeen !== true;
  }
  const { ageMs, commitAgeMs = unchangedMs, turn } = response;
  const isFarBehind = turn?.isSilent === true && turn.elapsedMs > limitMs + turn.lengthMs;
  return ageMs <= FRESH_MS && (commitAgeMs > limitMs || isFarBehind);
}

/**
 * Why the vote of `subject` may not be taken from the chain now; undefined if it may.
 * @param spare how many more of the other validators sign than are needed.
 */
export function turnWait(facts: Facts, subject: Voter, spare: number): ConditionState | undefined {
  if (!takesTurns(facts)) return undefined;
  const isSilent = validResponse(facts, subject, FRESH_MS)?.turn?.isSilent === true;
  const wait = isSilent ? undefined : windowWait(facts, subject);
  if (wait !== undefined) return wait;
  const returned = returnedValidators(facts).filter(
    ({ member }) => member !== subject.member.name,
  ).length;
  if (returned <= spare) return undefined;
  const message = `${subject.member.name} is still needed: ${counted(returned, "other validator has", "other validators have")} signed for less than a third of a turn`;
  return { status: "True", reason: "QuorumReserve", message };
}

/** Says that `subject` waits for the party's turn; undefined in its window. */
export function windowWait(facts: Facts, subject: Voter): ConditionState | undefined {
  const own = (facts.chain?.validators ?? []).filter(({ member }) => member !== undefined);
  const isOpen = isBelieved(reportedTurns(facts, FRESH_MS), ({ turn, ageMs }) =>
    own.some(({ nodeId }) => nodeId === holderOfWindow(turn, ageMs)),
  );
  return isOpen ? undefined : awaitingTurn(facts, subject);
}

/** Whether enough members report it that one of them is honest. */
const isBelieved = (turns: readonly ReportedTurn[], shows: (each: ReportedTurn) => boolean) =>
  turns.filter(shows).length > toleratedFaults(turns.length);

/**
 * The validators that are in the last certificates, and may be gone all the same: one that was stopped for its silence
 * may have signed as it went, and a new pod reports the signatures of the last one.
 */
function returnedValidators(facts: Facts): readonly ChainValidator[] {
  const turns = reportedTurns(facts, RECENT_MS);
  const restarted = facts.members
    .filter((each) => each.response !== undefined && !hasSignedSinceRestart(each))
    .map(({ member }) => member.name);
  return (facts.chain?.validators ?? []).filter(
    ({ member = "", nodeId, isSigning }) =>
      isSigning &&
      (restarted.includes(member) ||
        !isBelieved(turns, ({ turn }) => !turn.unsteady.includes(nodeId))),
  );
}

function awaitingTurn(facts: Facts, { member }: Voter): ConditionState {
  const next = nextOwnTurn(facts);
  const when = next === undefined ? "" : `, which begins at ${rfc3339(next.atMs)}`;
  const message = `${member.name} waits for the turn of ${facts.network.spec.consortium?.party}${when}`;
  return { status: "True", reason: "AwaitingTurn", message };
}

/** Another party's validator has just returned, so the pace of the last blocks says nothing about this network. */
export const hasPartnerReturned = (facts: Facts): boolean =>
  takesTurns(facts) && returnedValidators(facts).some(({ member }) => member === undefined);

/** A slow chain may be due to that validator. */
export const isPartnerDown = (facts: Facts): boolean =>
  takesTurns(facts) && (facts.chain?.othersSigning ?? 0) < (facts.chain?.others ?? 0);

/** The steps before a stop would use up the window, so a rollout or a task gets its permit shortly before it. */
export const isTurnNext = (facts: Facts, { reason }: ConditionState): boolean =>
  reason === "AwaitingTurn" && isTurnNear(facts);
