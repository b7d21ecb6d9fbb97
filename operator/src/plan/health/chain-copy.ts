/**
 * The repair of a halted chain whose blocks no peer can serve: a Snapshot task copies one PVC, and the other members
 * are restored from that copy (docs/design/backups.md#lost-quorum). The finished task shows which blocks the PVC has.
 */

import { type NextStep, nextStep, type StepTarget } from "../../api/next-steps.ts";
import { claimName } from "../../desired/names.ts";
import {
  cannotSync,
  type Facts,
  hasCorruptStore,
  isVoter,
  type MemberFacts,
  STALE_MS,
} from "../facts.ts";
import { othersOf } from "../keys/external-validators.ts";
import { lacksKey } from "../keys/lost-keys.ts";
import { healthOf, reportedQuorate, validResponse } from "./health.ts";
import { provenOf } from "./trusted-block.ts";

export function mayHaveBlocks(facts: Facts, subject: MemberFacts): boolean {
  const { claim, pod, transfer } = subject;
  if (transfer?.takenFrom !== undefined) return true;
  // A pod that has mounted a volume before its loss still serves the blocks.
  if (claim === undefined || (claim.isLost === true && pod?.running !== true)) return false;
  const response = validResponse(facts, subject, STALE_MS);
  return response === undefined ? claim.signsFor !== "" : response.height > 0;
}

export const cannotStart = (facts: Facts, subject: MemberFacts): boolean =>
  subject.pod?.running !== true && lacksKey(facts, subject);

/** Its node runs, or has exited, without a single block from its peers. */
export function getsNoChain(facts: Facts, subject: MemberFacts): boolean {
  const response = validResponse(facts, subject, STALE_MS);
  if (response === undefined) return subject.pod?.lacksTrust === true;
  return response.height === 0;
}

/** Whether the chain stays halted until validators are repaired, even if every other member runs. */
export function awaitsRepairs(facts: Facts): boolean {
  const health = healthOf(facts);
  const needsRepair = (each: MemberFacts): boolean =>
    !mayHaveBlocks(facts, each) ||
    getsNoChain(facts, each) ||
    cannotStart(facts, each) ||
    cannotSync(each) ||
    hasCorruptStore(each) ||
    each.response?.isStateLost === true;
  return (
    othersOf(facts) === 0 &&
    reportedQuorate(facts, health).status !== "True" &&
    health.total - facts.members.filter(isVoter).filter(needsRepair).length < health.needed
  );
}

/** Whether a Snapshot may stop a validator of the halted chain, because another member may need the copy. */
export const needsCopy = (facts: Facts): boolean =>
  facts.members.some((each) => getsNoChain(facts, each)) && awaitsRepairs(facts);

/** The name has the height, so that the copy of an earlier incident does not count. */
const copyName = (facts: Facts, { member }: MemberFacts): string =>
  `${facts.network.name}-${member.name}-at-${provenOf(facts).decidedHeight}-copy`;

export const snapshotStep = (facts: Facts, source: MemberFacts): NextStep =>
  nextStep(facts.network, "SnapshotMember", {
    member: source.member.name,
    object: copyName(facts, source),
  });

/** The result of this member's Snapshot tasks since the chain has halted. */
export function copyStateOf(facts: Facts, source: MemberFacts): "None" | "Failed" | "Copied" {
  const { decidedHeight = 0 } = provenOf(facts);
  const runs = (facts.snapshots ?? []).filter(
    ({ spec, status: { lastBlock } }) =>
      spec.member === source.member.name &&
      (spec.backup?.claimName.startsWith(copyName(facts, source)) === true ||
        (lastBlock !== undefined && lastBlock.height >= decidedHeight)),
  );
  if (runs.length === 0) return "None";
  return runs.some(({ status }) => status.lastBlock !== undefined) ? "Copied" : "Failed";
}

/** The source for a Restore from the copy with the newest block; undefined unless a copy has block `height`. */
export function copyWith({ snapshots = [] }: Facts, height: number): StepTarget | undefined {
  const newest = Math.max(height, ...snapshots.map(({ status }) => status.lastBlock?.height ?? 0));
  const copy = snapshots.findLast(({ status }) => status.lastBlock?.height === newest);
  return copy && { value: "Backup", object: copy.spec.backup?.claimName };
}

/** The members that do not respond, and whose PVCs may have any block. */
export const unreadMembers = (facts: Facts): readonly MemberFacts[] =>
  facts.members.filter(
    (each) =>
      validResponse(facts, each, STALE_MS) === undefined &&
      mayHaveBlocks(facts, each) &&
      !hasCorruptStore(each) &&
      copyStateOf(facts, each) !== "Copied",
  );

/** How to learn which blocks such a member has. Its PVC is given up only after a copy has failed. */
export function stepsToRead(facts: Facts, source: MemberFacts): readonly NextStep[] {
  const { network } = facts;
  const member = source.member.name;
  if (!cannotStart(facts, source)) return [nextStep(network, "Investigate", { member })];
  const giveUp = nextStep(network, "DeleteClaim", {
    member,
    object: claimName(network.name, member),
  });
  return [
    snapshotStep(facts, source),
    ...(copyStateOf(facts, source) === "Failed" ? [giveUp] : []),
  ];
}
