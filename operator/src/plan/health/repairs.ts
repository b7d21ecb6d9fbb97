/** Chooses the repair that can work now, from the blocks that the members and the bucket still have. */

import { type Advice, advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import { retainBlocksOf, startFromOf } from "../../desired/storage/retention.ts";
import { type Facts, hasCorruptStore, isVoter, type MemberFacts, STALE_MS } from "../facts.ts";
import { othersOf } from "../keys/external-validators.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import { healthOf, lostStates, reportedQuorate, validResponse } from "./health.ts";
import { lacksTrustedBlock, provenOf } from "./trusted-block.ts";

/** The lowest block that the member can get from a peer; undefined if no peer's blocks are known. */
function lowestPeerBlock(facts: Facts, subject: MemberFacts): number | undefined {
  const lowest = facts.members
    .filter(({ member, pod }) => member.name !== subject.member.name && pod?.running === true)
    .flatMap((each) => validResponse(facts, each, STALE_MS) ?? [])
    .filter((response) => response.height > 0 && response.lowestPeerBlock === undefined)
    .map(({ lowestBlock = 1 }) => lowestBlock);
  return subject.response?.lowestPeerBlock ?? (lowest.length > 0 ? Math.min(...lowest) : undefined);
}

/** The source for a Restore of this member. A snapshot has no old blocks, so it is the last choice for an archive. */
export function sourceFor(facts: Facts, subject: MemberFacts): "Peers" | "PeerSnapshot" | "Bucket" {
  const { spec, status } = facts.network;
  const lowest = lowestPeerBlock(facts, subject);
  const mayServe = (each: MemberFacts) =>
    each.member.name !== subject.member.name &&
    mayHaveBlocks(facts, each) &&
    !hasCorruptStore(each);
  const hasPeer = lowest !== undefined || othersOf(facts) > 0 || facts.members.some(mayServe);
  if (!hasPeer && status.backup?.last !== undefined) return "Bucket";
  if (lowest === undefined)
    return othersOf(facts) > 0 && startFromOf(spec, subject.member) === "Snapshot"
      ? "PeerSnapshot"
      : "Peers";
  if (lowest <= 1) return "Peers";
  const isQuorate = reportedQuorate(facts, healthOf(facts)).status === "True";
  if (isQuorate && retainBlocksOf(spec, subject.member) > 0) return "PeerSnapshot";
  const canCatchUp = (status.backup?.last?.height ?? 0) + 1 >= lowest;
  return canCatchUp ? "Bucket" : "PeerSnapshot";
}

/** The Restore of this member, or the step that must come before it. */
export function restoreStep(
  facts: Facts,
  subject: MemberFacts,
  action: "RestoreMember" | "ReplaceClaim" = "RestoreMember",
): NextStep {
  const source = sourceFor(facts, subject);
  return source === "PeerSnapshot" && lacksTrustedBlock(facts, lowestPeerBlock(facts, subject) ?? 1)
    ? nextStep(facts.network, "SetTrustedBlock")
    : nextStep(facts.network, action, { member: subject.member.name, value: source });
}

function mayHaveBlocks(facts: Facts, subject: MemberFacts): boolean {
  const { claim, transfer } = subject;
  if (transfer?.takenFrom !== undefined) return true;
  if (claim === undefined || claim.isLost === true) return false;
  const response = validResponse(facts, subject, STALE_MS);
  return response === undefined ? claim.signsFor !== "" : response.height > 0;
}

/** The steps for validators whose PVCs are gone. One validator is restored at a time. */
export function stepsForLostClaims(
  facts: Facts,
  [first]: readonly MemberFacts[],
): readonly NextStep[] {
  if (first === undefined) return [];
  const hasCopy = othersOf(facts) > 0 || facts.members.some((each) => mayHaveBlocks(facts, each));
  return [
    nextStep(facts.network, "RestoreVolumes"),
    hasCopy ? restoreStep(facts, first) : nextStep(facts.network, "RestoreBackup"),
  ];
}

/** What to do if the validators that have lost their sign states wait for blocks that the others cannot decide. */
export function lostQuorumAdvice(facts: Facts, cause: string): Advice | undefined {
  const { network } = facts;
  const { total, needed, height = 0 } = healthOf(facts);
  const waiting = lostStates(facts);
  const lost = waiting.length;
  const keyless = facts.members.filter(
    (each) => isVoter(each) && isKeyLost(facts, each) && !waiting.includes(each),
  ).length;
  if (lost === 0 || total - keyless - lost >= needed) return undefined;
  const orElse = (text: string, ...steps: NextStep[]): Advice =>
    advice(text, nextStep(network, "RestoreVolumes"), ...steps);
  if (othersOf(facts) > 0) return orElse(cause, nextStep(network, "AskPartners"));
  if (height === 0)
    return orElse(`${cause}. No member has a block`, nextStep(network, "RestoreBackup"));
  const { decidedHeight = 0 } = provenOf(facts);
  if (decidedHeight > height)
    return orElse(
      `${cause}. Block ${decidedHeight} was decided, and the members have blocks only up to ${height}`,
      nextStep(network, "StartSuccessor", { value: "acceptLostBlocks" }),
    );
  const recover = nextStep(network, "RecoverQuorum");
  if (lost + keyless < total) return orElse(cause, recover);
  // No validator has kept its PVC, so the blocks may be a backup's, and the keys may have signed later blocks.
  return orElse(
    `${cause}. Continue this chain only if block ${height} was its last block`,
    recover,
    nextStep(network, "StartSuccessor"),
  );
}
