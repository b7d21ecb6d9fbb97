/**
 * The columns DOING and DETAIL of `kubectl get tcn`. Progressing is Complete whenever the operator has nothing to
 * change, and programs wait for that. But people read it as "all is well". So DOING shows Complete only if nothing is
 * wrong. Otherwise it names the problem, which also replaces the success text in the message.
 */

import type { ConditionState } from "../api/condition.ts";
import type { Kstatus } from "../api/kstatus.ts";
import { counted } from "../api/wording.ts";
import { hasLeft, LEFT_TEXT } from "../plan/consortium/membership.ts";
import { type Facts, isStopped, RECENT_MS } from "../plan/facts.ts";
import { crashes, whatFails } from "../plan/health/failing.ts";
import { blockLimitMs, credibleHeight, quorateState } from "../plan/health/health.ts";
import { noPeersText } from "../plan/health/no-peers.ts";
import { ALL_CURRENT } from "../plan/progress.ts";
import type { Assessment } from "./conditions.ts";

export interface Summary {
  readonly doing: string;
  /** The message of Progressing. */
  readonly detail: string;
}

/** Blocks are decided, but much later than they are due. */
export const SLOW = "Slow";

const MEMBER_DOWN = "MemberDown";

/** Reasons of Accepted with which no member starts. */
const NO_START: ReadonlySet<string> = new Set([
  "GenesisMismatch",
  "StateLost",
  "KeysNotSaved",
  "BucketUnchecked",
]);

/** Scaling continues during these changes, but not during a task or a suspension. */
const BESIDE_SCALING: ReadonlySet<string> = new Set([
  "Creating",
  "Preparing",
  "RollingOut",
  "RollingBack",
  "AwaitingHeight",
  "Switching",
]);

export function summaryOf(facts: Facts, assessment: Assessment, kstatus: Kstatus): Summary {
  const { Accepted, Progressing, Quorate } = assessment.conditions;
  const { reason, message } = Progressing;
  const isHeldUp = reason === "Creating" || reason === "DigestUnchanged";
  if (isHeldUp && NO_START.has(Accepted.reason)) return toSummary(Accepted);
  if (reason !== "Complete") {
    const doing = assessment.isScaling && BESIDE_SCALING.has(reason) ? `${reason},Scaling` : reason;
    const isHalted = Quorate.reason === "NoRecentCommit";
    return { doing, detail: isHalted ? joined(message, Quorate.message) : message };
  }
  if (hasLeft(facts)) return { doing: "Left", detail: LEFT_TEXT };
  const troubles = troublesOf(facts, assessment, kstatus);
  const [first] = troubles;
  if (first === undefined) return { doing: reason, detail: message };
  const rest = message.split("; ").filter((part) => part !== ALL_CURRENT);
  return { doing: first.doing, detail: joined(...troubles.map(({ detail }) => detail), ...rest) };
}

/** Each clause once. */
const joined = (...texts: readonly string[]): string =>
  [...new Set(texts.flatMap((text) => text.split("; ")))].join("; ");

/** Causes come before their effects. */
function troublesOf(facts: Facts, assessment: Assessment, { Reconciling }: Kstatus): Summary[] {
  const { Accepted, Ready, DiskFull, MembershipAtRisk } = assessment.conditions;
  const crashing = facts.members.find((each) => !isStopped(facts, each) && crashes(facts, each));
  const alone = noPeersText(facts);
  const [ofSigner] = assessment.findings.signerTroubles ?? [];
  return [
    Accepted.status === "True" ? undefined : toSummary(Accepted),
    DiskFull.status === "True" ? toSummary(DiskFull) : undefined,
    crashing && { doing: "MemberCrashing", detail: whatFails(facts, crashing) },
    ofSigner === undefined ? undefined : { doing: "SignerUnavailable", detail: ofSigner },
    alone === undefined ? undefined : { doing: "NoPeers", detail: alone },
    Ready.status === "True" ? undefined : toSummary(Ready),
    Reconciling.status === "True" ? toSummary(Reconciling) : undefined,
    MembershipAtRisk.reason === "VotedOut" ? toSummary(MembershipAtRisk) : undefined,
    memberDown(facts),
    Ready.status === "True" ? slowness(facts, assessment) : undefined,
  ].filter((each) => each !== undefined);
}

const toSummary = ({ reason, message }: Kstatus["Reconciling"] | ConditionState): Summary => ({
  doing: reason,
  detail: message,
});

/** From when a pod does not run until all are ready. A running pod that misses a probe causes no status write. */
function memberDown(facts: Facts): Summary | undefined {
  const wasDown = facts.network.status.doing === MEMBER_DOWN;
  const down = facts.members
    .filter((each) => !isStopped(facts, each))
    .find(({ pod }) => pod?.running !== true || (wasDown && !pod.ready));
  return down && { doing: MEMBER_DOWN, detail: whatFails(facts, down) };
}

/** A shorter time says too little about the pace. */
const LEAST_WINDOW_MS = 30_000;

/** Quorate stays True through pauses of half a minute, so the pace since the last status write is checked here. */
function slowness(facts: Facts, { health }: Assessment): Summary | undefined {
  const slow = (detail: string): Summary => ({
    doing: SLOW,
    detail: `the chain is slow: ${detail}`,
  });
  const late = quorateState(facts, health, RECENT_MS);
  if (late.reason === "NoRecentCommit") return slow(late.message);
  const { chain, doing, conditions } = facts.network.status;
  const wasQuorate = conditions?.some((each) => each.type === "Quorate" && each.status === "True");
  const height = credibleHeight(facts);
  if (!wasQuorate || height === undefined) return undefined;
  if (chain?.height === undefined || chain.observedAt === undefined) return undefined;
  const elapsedMs = facts.nowMs - Date.parse(chain.observedAt);
  const blocks = Math.max(0, height - chain.height);
  const limitMs = blockLimitMs(facts);
  if (elapsedMs < LEAST_WINDOW_MS) {
    const isStillSlow = doing === SLOW && elapsedMs >= (blocks - 1) * limitMs;
    return isStillSlow ? slow("blocks come much later than they are due") : undefined;
  }
  if (elapsedMs <= (blocks + 1) * limitMs) return undefined;
  return slow(`${counted(blocks, "block")} in the last ${Math.round(elapsedMs / 1_000)} s`);
}
