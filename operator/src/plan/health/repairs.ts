/** Chooses the repair that can work now, from the blocks that the members and the bucket still have. */

import { heightInBucket } from "../../api/backup-spec.ts";
import { type Advice, advice, type NextStep, nextStep } from "../../api/next-steps.ts";
import { claimName } from "../../desired/names.ts";
import { retainBlocksOf, startFromOf } from "../../desired/storage/retention.ts";
import { type Facts, hasCorruptStore, isVoter, type MemberFacts, STALE_MS } from "../facts.ts";
import { hasHadData } from "../keys/custody.ts";
import { othersOf } from "../keys/external-validators.ts";
import { isKeyLost } from "../keys/lost-keys.ts";
import {
  awaitsRepairs,
  cannotStart,
  copyStateOf,
  copyWith,
  getsNoChain,
  mayHaveBlocks,
  snapshotStep,
  stepsToRead,
  unreadMembers,
} from "./chain-copy.ts";
import { healthOf, lostStates, reportedQuorate, validResponse } from "./health.ts";
import { canGiveUpBlocks, hasGivenUpBlocks } from "./lost-blocks.ts";
import { toleratedFaults } from "./quorum.ts";
import { lacksTrustedBlock, provenOf } from "./trusted-block.ts";

/** The lowest block that the member can get from a peer; undefined if no peer's blocks are known. */
export function lowestPeerBlock(facts: Facts, subject: MemberFacts): number | undefined {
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
    !cannotStart(facts, each) &&
    !hasCorruptStore(each);
  const hasPeer = lowest !== undefined || othersOf(facts) > 0 || facts.members.some(mayServe);
  if (!hasPeer && status.backup?.last !== undefined) return "Bucket";
  // A member that syncs from restored peers would wait for the trusted block, which is lost.
  const { height = 0 } = healthOf(facts);
  const { last, shipped } = status.backup ?? {};
  const isRestored =
    height === last?.height ||
    (shipped !== undefined && height < (provenOf(facts).decidedHeight ?? 0));
  if (isRestored && awaitsRepairs(facts)) return "Bucket";
  if (lowest === undefined)
    return othersOf(facts) > 0 && startFromOf(spec, subject.member) === "Snapshot"
      ? "PeerSnapshot"
      : "Peers";
  if (lowest <= 1) return "Peers";
  const isQuorate = reportedQuorate(facts, healthOf(facts)).status === "True";
  if (isQuorate && retainBlocksOf(spec, subject.member) > 0) return "PeerSnapshot";
  const canCatchUp = heightInBucket(status.backup) + 1 >= lowest;
  return canCatchUp ? "Bucket" : "PeerSnapshot";
}

/** On a halted chain, the PVC of a validator without its key may have blocks that no peer has. */
function stepWithCopy(
  facts: Facts,
  subject: MemberFacts,
  action: "RestoreMember" | "ReplaceClaim",
): NextStep | undefined {
  if (!awaitsRepairs(facts)) return undefined;
  const { height = 0 } = healthOf(facts);
  const unread = unreadMembers(facts).find(
    (each) => cannotStart(facts, each) && copyStateOf(facts, each) === "None",
  );
  if (height === 0 && unread !== undefined) return snapshotStep(facts, unread);
  const copy = copyWith(facts, Math.max(height, heightInBucket(facts.network.status.backup)));
  return copy && nextStep(facts.network, action, { member: subject.member.name, ...copy });
}

/** The Restore of this member, or the step that must come before it. */
export function restoreStep(
  facts: Facts,
  subject: MemberFacts,
  action: "RestoreMember" | "ReplaceClaim" = "RestoreMember",
): NextStep {
  const ofCopy = stepWithCopy(facts, subject, action);
  if (ofCopy !== undefined) return ofCopy;
  const source = sourceFor(facts, subject);
  return source === "PeerSnapshot" && lacksTrustedBlock(facts, lowestPeerBlock(facts, subject) ?? 1)
    ? nextStep(facts.network, "SetTrustedBlock")
    : nextStep(facts.network, action, { member: subject.member.name, value: source });
}

/** A halted chain makes no new snapshot. So if pruned peers offer none, an empty member needs a copy of a peer's PVC. */
export function noSnapshotAdvice(facts: Facts, subject: MemberFacts): Advice | undefined {
  if (!getsNoChain(facts, subject) || !awaitsRepairs(facts)) return undefined;
  if (sourceFor(facts, subject) !== "PeerSnapshot") return undefined;
  const { height = 0 } = healthOf(facts);
  const member = subject.member.name;
  const cause = `${member} has no blocks, and gets no snapshot from its pruned peers`;
  const copy = copyWith(facts, height);
  if (copy !== undefined)
    return advice(cause, nextStep(facts.network, "RestoreMember", { member, ...copy }));
  const source = facts.members.find(
    (each) => validResponse(facts, each, STALE_MS)?.height === height,
  );
  return source && advice(cause, snapshotStep(facts, source), restoreStep(facts, subject));
}

/** The user only deletes the PVC, and a task creates the next PVC. */
export const claimDeletion = ({ network }: Facts, { member }: MemberFacts): NextStep =>
  nextStep(network, "DeleteClaim", {
    member: member.name,
    object: claimName(network.name, member.name),
  });

/** spec.restore comes before a Restore task, because it also checks the manifest and has a next step for each fault. */
function stepsWithoutCopy(facts: Facts): readonly NextStep[] {
  const { network } = facts;
  // Both fill the PVC of every member.
  const lost = facts.members.find(({ claim }) => claim?.isLost === true);
  if (lost !== undefined) return [claimDeletion(facts, lost)];
  const { backup, restore } = network.spec;
  const canRequest = backup !== undefined && restore === undefined && !hasHadData(facts);
  return [
    ...(canRequest ? [nextStep(network, "RequestRestore")] : []),
    nextStep(network, "RestoreBackup"),
  ];
}

/** A successor reads its balances from the PVCs. If none exists, the steps that restore them replace that step. */
export function withBlocksFirst(facts: Facts, step: NextStep): readonly NextStep[] {
  const hasClaim = facts.members.some(({ claim }) => claim !== undefined);
  return step.action === "StartSuccessor" && !hasClaim ? stepsWithoutCopy(facts) : [step];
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
    ...(hasCopy ? [restoreStep(facts, first)] : stepsWithoutCopy(facts)),
  ];
}

function stepsToContinue(facts: Facts): readonly NextStep[] {
  const value = facts.network.status.chain?.genesisHash;
  return canGiveUpBlocks(facts) ? [nextStep(facts.network, "ContinueFromBackup", { value })] : [];
}

/** The steps that fetch blocks which no running member has; undefined if no PVC and no backup can have any. */
function laterBlocksAdvice(
  facts: Facts,
  cause: string,
  { member }: MemberFacts,
): Advice | undefined {
  const { network } = facts;
  const { height = 0 } = healthOf(facts);
  const [unread] = unreadMembers(facts);
  if (unread !== undefined)
    return advice(
      `${cause}. The PVC of ${unread.member.name} may have blocks above ${height}`,
      ...stepsToRead(facts, unread),
    );
  // The statement also gives up shipped blocks that cannot be read.
  const inBucket = hasGivenUpBlocks(facts) ? 0 : heightInBucket(network.status.backup);
  // If no PVC has data, one task restores all members from the bucket.
  const hasData = facts.members.some((each) => mayHaveBlocks(facts, each));
  const source =
    copyWith(facts, Math.max(height + 1, inBucket)) ??
    (inBucket > height && hasData ? { value: "Bucket" } : undefined);
  return (
    source &&
    advice(
      `${cause}. Only a backup has blocks above ${height}`,
      nextStep(network, "RestoreMember", { member: member.name, ...source }),
      ...(network.status.backup?.shipped === undefined ? [] : stepsToContinue(facts)),
    )
  );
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
  const lacking = needed - (total - keyless - lost);
  if (waiting[0] === undefined || lacking <= 0) return undefined;
  const orElse = (text: string, ...steps: NextStep[]): Advice =>
    advice(text, nextStep(network, "RestoreVolumes"), ...steps);
  if (othersOf(facts) > 0) return orElse(cause, nextStep(network, "AskPartners"));
  const { decidedHeight = 0 } = provenOf(facts);
  // If at most f validators sign again, consensus decides a block that they lack in the same way.
  const mayLoseBlocks = height === 0 || decidedHeight > height || lacking > toleratedFaults(total);
  const later = mayLoseBlocks ? laterBlocksAdvice(facts, cause, waiting[0]) : undefined;
  if (later !== undefined) return later;
  if (height === 0)
    return orElse(`${cause}. No member has a block`, nextStep(network, "RestoreBackup"));
  if (decidedHeight > height)
    return orElse(
      `${cause}. Block ${decidedHeight} was decided, and the members have blocks only up to ${height}`,
      ...stepsToContinue(facts),
      nextStep(network, "StartSuccessor", { value: "acceptLostBlocks" }),
    );
  const recover = nextStep(network, "RecoverQuorum");
  if (lost + keyless < total) return orElse(cause, recover);
  // No validator has kept its PVC, so the blocks may be a backup's, and the keys may have signed later blocks.
  return orElse(
    `${cause}. Continue this chain only if block ${height} was its last block, or you have given up the later blocks`,
    recover,
    nextStep(network, "StartSuccessor"),
  );
}
