/** The plan of a Restore, of one member or of all. Pure. */

import type { TaskPlan, TaskSpec } from "../../../api/task.ts";
import { counted, named } from "../../../api/wording.ts";
import { LAST_HASH_ANNOTATION } from "../../../desired/labels.ts";
import { claimName } from "../../../desired/names.ts";
import { hasPeersOutside } from "../../../plan/backup/restore.ts";
import {
  type Facts,
  isValidator,
  isVoter,
  listNames,
  type MemberFacts,
  STALE_MS,
} from "../../../plan/facts.ts";
import { mayHaveBlocks } from "../../../plan/health/chain-copy.ts";
import { DISK_GUIDE, hasFullDisk } from "../../../plan/health/failing.ts";
import { healthOf, quorateState, validResponse } from "../../../plan/health/health.ts";
import { hasLostVolume, lostVolumeDeletion } from "../../../plan/health/lost-volume.ts";
import { toleratedFaults } from "../../../plan/health/quorum.ts";
import { trustedBlocksOf } from "../../../plan/health/trusted-block.ts";
import { isReportedHalted, needsOtherCopy } from "../../../plan/permits/tasks.ts";
import { guardsOldBlocks, keepsAllBlocks } from "../../../plan/storage/copies.ts";
import type { Proposal, ProposedPlan } from "../action.ts";
import { backupFault, type ClaimFindings } from "../backup-claim.ts";
import type { MemberInput } from "../member-plan.ts";
import { refused, unsafe, waiting } from "../states.ts";
import { type CopyFindings, copiesBeside } from "./copies.ts";

export type RestoreFindings = ClaimFindings & CopyFindings;

/**
 * The probe interval of a network at rest. A plan must not change only because the responses have aged. Before data is
 * deleted, `whyNotStop` checks the chain again without this allowance.
 */
const ROUND_MS = 5_000;

export function restoreOf(input: MemberInput<RestoreFindings>): Proposal {
  const { facts, spec, findings, subject } = input;
  const { member, claim } = subject;
  const { name } = member;
  const { source = "Peers", backup } = spec;
  const wrongClaim = backupFault(spec, findings);
  if (wrongClaim !== undefined) return refused(wrongClaim);
  const { copies, fault } = copiesBeside(facts, spec, findings, subject);
  if (findings.backup === "Missing") return waiting(`claim ${backup?.claimName} does not exist`);
  if (fault !== undefined) return unsafe(fault);
  if (source === "PeerSnapshot" && !hasTrustedBlock(facts))
    return waiting(
      `too few validators agree on a recent block. If that lasts, ${facts.network.spec.consortium === undefined ? "restore from another source" : "set spec.consortium.trustedBlock"}`,
    );
  const health = healthOf(facts);
  // Enough that at least one of them is honest.
  const needed = toleratedFaults(health.total) + 1;
  const deletesClaim = spec.newClaim === true ? claim?.uid : undefined;
  const deletesBlocks = deletesClaim !== undefined && needsOtherCopy(facts, subject);
  if (deletesBlocks && copies < needed)
    return unsafe(
      `the claim of ${name} may hold the only copy of a block: ${counted(needed, "other member")} must be ready and have all blocks, and ${counted(copies, "does", "do")}. A Restore without newClaim sets the old chain aside instead`,
    );
  // An approved task would wait, and delete the PVC as soon as the chain has recovered.
  if (deletesBlocks && isReportedHalted(facts))
    return unsafe(
      `the chain is halted, so the PVC of ${name} may hold the only copy of a block. A Restore without newClaim sets the old chain aside instead`,
    );
  const keepsClaim = claim !== undefined && deletesClaim === undefined;
  const isEmpty = keepsClaim && validResponse(facts, subject, STALE_MS)?.height === 0;
  const isSpare = copies >= needed && quorateState(facts, health, ROUND_MS).status === "True";
  if (keepsClaim && !isSpare && hasFullDisk(facts, subject))
    return unsafe(
      `${name} may have the only copy of a block, and setting its chain aside frees no space on its full disk. Prune or move it instead (${DISK_GUIDE})`,
    );
  const emptyClaims = source === "Backup" ? claimsToCreate(facts, subject) : [];
  const fields = {
    ...(emptyClaims.length === 0 ? {} : { emptyClaims }),
    ...(deletesClaim === undefined ? {} : { deletesClaim }),
    ...(isEmpty ? { isEmpty } : {}),
    ...(keepsClaim && !isEmpty && !isSpare ? { keepsOldChain: true } : {}),
  };
  return { members: [name], ...fields, ...restoreText(input, fields) };
}

const hasTrustedBlock = ({ network, genesis }: Facts): boolean =>
  genesis.state === "Present" && trustedBlocksOf(network, genesis.genesis.hash).length > 0;

/** If no other validator has data, those without a claim get an empty one, so that one task restores them all. */
function claimsToCreate({ members }: Facts, subject: MemberFacts): string[] {
  const others = members.filter((each) => each !== subject && isVoter(each));
  if (others.some(({ claim }) => (claim?.signsFor ?? "") !== "")) return [];
  return others.filter(({ claim }) => claim === undefined).map(({ member }) => member.name);
}

function restoreText(
  { facts, spec, subject, findings }: MemberInput<RestoreFindings>,
  { deletesClaim, isEmpty, keepsOldChain, emptyClaims }: Partial<TaskPlan>,
): Pick<ProposedPlan, "steps" | "risks" | "assumes"> {
  const { member, claim } = subject;
  const { name } = member;
  const { source = "Peers", backup } = spec;
  const data = `claim ${claimName(facts.network.name, name)}`;
  const keepsClaim = claim !== undefined && deletesClaim === undefined;
  const fill = {
    Backup: `Copy the backup in claim ${backup?.claimName} there, verify it, and start ${name}. It takes newer blocks from the other members, if they have them.`,
    Bucket: `Copy that backup there, verify it, and start ${name}. It takes newer blocks from the other members, if they have them.`,
    Peers: `Start ${name}. It takes every block from the other members.`,
    PeerSnapshot: `Start ${name}. It takes the newest state from the other members, and no old blocks. Where they have no snapshot yet, it takes every block.`,
  }[source];
  const older =
    spec.backupId === undefined && keepsAllBlocks(facts, subject) && guardsOldBlocks(facts)
      ? ` If that backup lacks block 1, take the newest backup that has it, provided that ${name} can catch up from there.`
      : "";
  const lostState = `${name} does not know what its key has signed. It signs again ten blocks after it has caught up. If a third of the validators wait like this, the chain halts.`;
  const oldChain =
    keepsOldChain === true
      ? [
          `${name} may have the only copy of a block. So its chain is set aside on its claim, in a folder chain.before-restore-N. If nobody else has its newest block, the chain is halted until you put that folder back.`,
          `While the chain is halted, ${name} is stopped even if the others cannot spare it.`,
        ]
      : [`The blocks that ${name} has now are deleted for good.`];
  return {
    assumes: {
      keepsClaim,
      mayTakeOlderBackup: source === "Bucket" && older !== "",
      hasLastHash: findings.lastHash !== undefined,
      hasPeersOutside: hasPeersOutside(facts),
    },
    steps: [
      ...(source === "Backup" ? [`Check the backup in claim ${backup?.claimName}.`] : []),
      ...(source === "Bucket" ? [`Check ${describeChoice(spec)}.${older}`] : []),
      `Stop ${name}.`,
      keepsClaim
        ? `Replace the chain on ${data}. All else on it stays, a sign state too.`
        : `${claim === undefined ? "Make" : "Delete and make again"} ${data}, empty.`,
      fill,
      ...(emptyClaims === undefined
        ? []
        : [
            `Create empty claims for ${emptyClaims.join(", ")}, which sync from ${name}. ${hasPeersOutside(facts) ? "If external nodes have continued the chain, the validators sync from them and sign after ten more blocks. Otherwise no" : "No"} validator signs until a RecoverQuorum task has run. If the chain went on after the backup, that task needs a successor (docs/incidents/restore.md).`,
          ]),
    ],
    risks: [
      ...(claim === undefined || isEmpty === true ? [] : oldChain),
      ...(isValidator(subject) && !keepsClaim ? [lostState] : []),
      ...(source === "Backup" && findings.lastHash === undefined
        ? [
            `Claim ${backup?.claimName} has no annotation ${LAST_HASH_ANNOTATION}, so only signatures prove the backup. Validators that left long ago could have made them. A backup without old blocks may be refused.`,
          ]
        : []),
      `${name} does not serve until it has caught up.`,
    ],
  };
}

function describeChoice({ backupId, untilHeight }: TaskSpec): string {
  const backup = backupId === undefined ? "the newest verified backup" : `backup ${backupId}`;
  const end = untilHeight === undefined ? "" : `, and leave out any block above ${untilHeight}`;
  return `${backup} in the bucket${end}`;
}

/** Members cannot sync from a pruned backup, and a halted chain makes no snapshot. So each gets the backup itself. */
export function restoreOfAll(facts: Facts, spec: TaskSpec): Proposal {
  const holders = listNames(facts.members.filter((each) => mayHaveBlocks(facts, each)));
  if (holders.length > 0)
    return unsafe(
      `${named(holders, "has", "have")} data. Without a member, a Restore is only for a network that has no blocks. Restore one member at a time`,
    );
  const lost = facts.members.find(hasLostVolume);
  if (lost !== undefined) return unsafe(lostVolumeDeletion(facts, lost).message);
  const members = facts.members.map(({ member }) => member.name);
  return {
    members,
    keepsOldChain: true,
    assumes: { hasPeersOutside: hasPeersOutside(facts) },
    steps: [
      `Check ${describeChoice(spec)}.`,
      `Stop all ${counted(members.length, "member")}, and create the claims that are missing.`,
      "Copy the backup to each claim, verify it, and start the members. A chain that is on a claim is set aside. Old blocks may be left out, and are then loaded while the members run.",
    ],
    risks: [
      hasPeersOutside(facts)
        ? "If external nodes have continued the chain, the validators sync from them and sign after ten more blocks, without another task. No other node may run with their keys (docs/incidents/restore.md)."
        : "The chain is then halted at the backup's last block. Without external peers, no validator signs until a RecoverQuorum task has run (docs/incidents/restore.md).",
    ],
  };
}
