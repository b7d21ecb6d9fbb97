/**
 * The arbiter decides whether a member may be stopped now. Every planned stop of a running pod is checked here, against
 * responses at most two seconds old. A missing response means no. A pod that is not running (it waits for an image or a
 * claim, or is in a crash loop) needs no check, nor does one that has reached the stop height of an upgrade.
 */

import type { ConditionState } from "../../api/condition.ts";
import { isFenced } from "../../api/lifecycle-spec.ts";
import { counted } from "../../api/wording.ts";
import { isCutOff, turnWait } from "../consortium/turns.ts";
import {
  type Facts,
  FRESH_MS,
  isStopped,
  isVoter,
  type MemberFacts,
  runsRetiredKey,
  type Voter,
} from "../facts.ts";
import { type Health, healthOf, signingMembers, validResponse } from "../health/health.ts";
import { neededBeside, reserveOf } from "../health/quorum.ts";
import { dataAtRisk, isAtRisk } from "../keys/at-risk.ts";
import { isShared } from "../keys/external-validators.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { stopRuleOf } from "../membership/gap.ts";
import { lacksSigner, reportsSignerFailure } from "../signers/signer-state.ts";
import { heldDown, wantedReserve } from "./experiments.ts";
import { permitHolder } from "./holder.ts";

export type StopDecision =
  { readonly allowed: true } | { readonly allowed: false; readonly state: ConditionState };

const blocked = (reason: ConditionState["reason"], message: string): StopDecision => ({
  allowed: false,
  state: { status: "True", reason, message },
});

/** Whether the running pod of `subject` may be stopped, and if not, why. */
export function mayStop(facts: Facts, subject: MemberFacts, quorate: ConditionState): StopDecision {
  const { member } = subject;
  const risk = isAtRisk(facts, subject) ? dataAtRisk(facts) : undefined;
  if (risk !== undefined) return { allowed: false, state: risk };
  const holder = permitHolder(facts.network, "StopMember");
  if (holder !== undefined) return blocked(holder.reason, holder.message);
  const health = healthOf(facts);
  const rule = stopRuleOf(facts, health, wantedReserve(facts));
  const isJoiner = member.name === rule.joiner?.member.name && subject.pod?.ready === true;
  if (!(isVoter(subject) || isJoiner) || runsRetiredKey(subject)) return { allowed: true };
  // It has no vote to lose, and the pending change may be the repair, which a halted chain needs too.
  if (reportsSignerFailure(subject, FRESH_MS)) return { allowed: true };
  if (isShared(facts.network)) {
    // It has never reached the chain, and the pending change may be what it needs to connect.
    if (validResponse(facts, subject, FRESH_MS)?.height === 0) return { allowed: true };
    if (isCutOff(facts, subject)) return { allowed: true };
    if (facts.chain === undefined)
      return blocked("ProbeUnanswered", "too few members report the validator set");
  }
  const others = votersBeside(facts, subject);
  const { total } = health;
  const isSilent = !isJoiner && isKnownSilent(facts, health, subject);
  const reserve = isSilent ? 0 : wantedReserve(facts);
  const needed = isSilent ? neededBeside(total, 0) : rule.needed;
  const joins = !isSilent && !isJoiner && isAboutToSign(facts, rule.joiner);
  const othersSigning = freshSignersBeside(facts, subject) + Number(joins);
  if (othersSigning < needed) {
    const silent = others.filter((other) => maySignUnseen(facts, other)).length;
    return silent > 0 && othersSigning + silent >= needed
      ? blocked(
          "ProbeUnanswered",
          `${silent} of ${counted(others.length, "other validator")} did not respond`,
        )
      : blocked(
          "QuorumReserve",
          `stopping ${member.name} needs ${counted(needed, "other that signs", "others that sign")}; ${counted(othersSigning, "does", "do")}${whoIsMissing(facts, subject)}`,
        );
  }
  if (quorate.status !== "True") return blocked("FinalityDegraded", quorate.message);
  // The node's own check assumes the default reserve, so it would veto every stop under a smaller one.
  const hasSay = subject.pod?.ready === true && reserveOf(total, reserve) >= reserveOf(total);
  const own: StopDecision = hasSay && !isJoiner ? nodeAgrees(subject) : { allowed: true };
  const wait = own.allowed ? turnWait(facts, subject, othersSigning - needed) : undefined;
  return wait === undefined ? own : { allowed: false, state: wait };
}

/** A validator that is stopped, or whose key is lost, is known not to sign. */
const maySignUnseen = (facts: Facts, other: MemberFacts): boolean =>
  validResponse(facts, other, FRESH_MS) === undefined &&
  !isStopped(facts, other) &&
  !isKeyLost(facts, other);

const MAX_NAMED = 5;

/** Names the validators other than `subject` that are not counted as signing, and says how to lift a fence. */
function whoIsMissing(facts: Facts, subject: MemberFacts): string {
  const { network, members } = facts;
  const signing = signingMembers(facts, FRESH_MS);
  const counted = votersBeside(facts, subject).filter(({ member }) => signing.has(member.name));
  const missing = members
    .filter((each) => isVoter(each) && !counted.includes(each))
    .map(({ member }) => member.name)
    .filter((name) => name !== subject.member.name);
  if (missing.length === 0) return "";
  const more = missing.length > MAX_NAMED ? ` and ${missing.length - MAX_NAMED} more` : "";
  const who = `. Not seen to sign: ${missing.slice(0, MAX_NAMED).join(", ")}${more}`;
  const fenced = missing.find((name) => isFenced(network.spec, { name }));
  if (fenced === undefined) return who;
  return `${who}. Lift the fence of ${fenced}: kubectl timecoin fence ${network.name} ${fenced} --lift`;
}

/** How many validators other than `subject` sign, by responses at most two seconds old. */
export function freshSignersBeside(facts: Facts, subject: Voter): number {
  const signing = signingMembers(facts, FRESH_MS);
  const here = votersBeside(facts, subject).filter(({ member }) => signing.has(member.name));
  return here.length + (facts.chain?.othersSigningNow ?? 0);
}

/**
 * Excludes pods that are terminating, have crashed or are held down by a fault: their last response may still be fresh.
 */
const votersBeside = ({ members, network }: Facts, { member }: Voter) =>
  members
    .filter((other) => isVoter(other) && other.member.name !== member.name && !isGoing(other))
    .filter((other) => !heldDown(network).includes(other.member.name));

const isGoing = (subject: MemberFacts) =>
  subject.pod !== undefined &&
  (subject.pod.deleting || !subject.pod.running || lacksSigner(subject));

export const isAboutToSign = (facts: Facts, joiner: MemberFacts | undefined) =>
  joiner?.pod?.ready === true &&
  !isGoing(joiner) &&
  validResponse(facts, joiner, FRESH_MS) !== undefined;

/** Stopping it loses no vote, so it needs no reserve. Otherwise two silent members would block each other's repair. */
function isKnownSilent(facts: Facts, health: Health, subject: MemberFacts): boolean {
  const { name } = subject.member;
  if (health.signing.has(name) || signingMembers(facts, FRESH_MS).has(name)) return false;
  return validResponse(facts, subject, FRESH_MS) !== undefined;
}

/** A ready member must confirm through /safe-to-stop that it can stop. */
function nodeAgrees({ member, safety }: MemberFacts): StopDecision {
  if (safety === undefined || safety.ageMs > FRESH_MS) {
    return blocked("ProbeUnanswered", `${member.name} has not confirmed in time that it can stop`);
  }
  if (!safety.safe)
    return blocked("QuorumReserve", `${member.name} cannot stop yet: ${safety.reason}`);
  return { allowed: true };
}
