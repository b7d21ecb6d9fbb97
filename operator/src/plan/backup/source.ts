/** Whether a network may be backed up, and which member is the source. */
import { isRestoreOpen } from "../../api/backup-spec.ts";
import { discardsOldBlocks } from "../../desired/storage/retention.ts";
import { type Facts, isValidator, isVoter, type MemberFacts, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { lacksKey } from "../keys/lost-keys.ts";
import { keepsAllBlocks, lacksOldBlocks } from "../storage/copies.ts";

/** Why no backup may be taken now; undefined if one may. A halted chain is backed up too. */
export function whyNoBackups(facts: Facts): string | undefined {
  const { network, genesis, members } = facts;
  if (network.spec.paused) return "spec.paused is set";
  if (network.spec.suspend) return "the network is suspended";
  if (isRestoreOpen(network.status.restore)) return "the network is being restored";
  if (genesis.state !== "Present") return "the network has no usable genesis";
  const responses = members.flatMap((each) => validResponse(facts, each, STALE_MS) ?? []);
  if (responses.every(({ height }) => height === 0)) return "no member that responds has a block";
  const voting = members
    .filter((each) => isVoter(each) && !lacksKey(facts, each))
    .map((each) => validResponse(facts, each, STALE_MS));
  // Its blocks are those of a backup, and the network that wrote it may still be running.
  const isCopy = voting.length > 0 && voting.every((each) => each?.isStateLost === true);
  return isCopy ? "all validators have lost their sign states" : undefined;
}

export const isComplete = (facts: Facts, subject: MemberFacts): boolean =>
  keepsAllBlocks(facts, subject) && !lacksOldBlocks(facts, subject);

/**
 * Lower is better. A pruned backup is proven by the node key of its source, and a validator's is the one that gets
 * saved. So the lowest block decides nothing among pruned members: their backups keep one signer.
 */
export const rankOf = (facts: Facts, subject: MemberFacts): number =>
  (isComplete(facts, subject) ? Number(isValidator(subject)) : 2 + Number(!isValidator(subject))) +
  (lacksOldBlocks(facts, subject) ? 2 : 0);

export interface Source {
  readonly subject: MemberFacts;
  /** It lacks blocks that the network is meant to keep, so its backup must not replace one that has them. */
  readonly isSubstitute: boolean;
}

/**
 * The best member that is ready, or why the backup waits. While `isPatient`, it waits for an archive, and for a member
 * whose pod is being replaced, because the backup's pod could take that pod's share of a quota.
 */
export function sourceOf(facts: Facts, isPatient: boolean): Source | { readonly wait: string } {
  const { network } = facts;
  const members = facts.members.filter((each) => !lacksKey(facts, each));
  const replaced = members.find(({ workload, pod }) => workload && (pod?.deleting ?? true));
  if (isPatient && replaced !== undefined)
    return { wait: `it waits until ${replaced.member.name} has a pod` };
  const rank = (each: MemberFacts) =>
    rankOf(facts, each) + (each.pod?.templateHash === each.wanted?.templateHash ? 0 : 0.5);
  const [subject] = members
    .filter((each) => mayServe(facts, each))
    .toSorted((a, b) => rank(a) - rank(b));
  if (subject === undefined) return { wait: "it waits for a member that is ready and has blocks" };
  const archive = isComplete(facts, subject)
    ? undefined
    : members.find((each) => isComplete(facts, each));
  if (isPatient && archive !== undefined)
    return { wait: `it waits for ${archive.member.name}, which keeps all blocks` };
  // If no member has the old blocks any more, the earlier backups are their last copy.
  const isSubstitute = lacksOldBlocks(facts, subject) && !discardsOldBlocks(network.spec);
  return { subject, isSubstitute };
}

export function mayServe(facts: Facts, subject: MemberFacts): boolean {
  const { member, pod, identity } = subject;
  const { disruptions = [], task } = facts.network.status;
  const isStopping =
    disruptions.some(({ podUID }) => podUID === pod?.uid) || task?.members.includes(member.name);
  const response = validResponse(facts, subject, STALE_MS);
  const isCurrent = response !== undefined && response.height > 0 && !response.isCatchingUp;
  return pod?.ready === true && identity.state === "Present" && isCurrent && isStopping !== true;
}
