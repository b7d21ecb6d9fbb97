/**
 * The plan of a task that has not started, as the text that the user approves, or the reason why there is none. Pure.
 *
 * The plan's steps and risks are part of its hash: rewording them invalidates approvals that users have given.
 */

import { formatDuration } from "@timecoin/runtime/pure/duration";
import { tierOfGroup } from "../../api/group-spec.ts";
import type { TaskPlan, TaskSpec } from "../../api/task.ts";
import { counted, noSuchMember } from "../../api/wording.ts";
import { LAST_HASH_ANNOTATION } from "../../desired/labels.ts";
import { claimName, keysName, withNextKey } from "../../desired/names.ts";
import { createsKeysInVault } from "../../desired/signers/vault-key.ts";
import { hasPeersOutside } from "../../plan/backup/restore.ts";
import { type Facts, isValidator, isVoter, type MemberFacts, STALE_MS } from "../../plan/facts.ts";
import { DISK_GUIDE, hasFullDisk } from "../../plan/health/failing.ts";
import { healthOf, quorateState, validResponse } from "../../plan/health/health.ts";
import { hasLostVolume, lostVolumeAdvice } from "../../plan/health/lost-volume.ts";
import { canEverStopOne, toleratedFaults } from "../../plan/health/quorum.ts";
import {
  isMeantDown,
  isReportedHalted,
  mayHaveBlocks,
  rpcWarnings,
} from "../../plan/permits/tasks.ts";
import { lacksOldBlocks } from "../../plan/storage/copies.ts";
import { unfinishedMove } from "../../plan/storage/transfer.ts";
import { describeChoice, restoreOfAll, withoutBucket } from "./bucket-restore.ts";
import { backupFault, type Findings } from "./findings.ts";
import { moveOf } from "./move-plan.ts";
import { recoveryOf } from "./recovery-plan.ts";
import { copiesBeside } from "./restore-copies.ts";
import { refused, type TaskState, unsafe, waiting } from "./states.ts";
import { successorOf } from "./successor-plan.ts";

type Proposal = Omit<TaskPlan, "genesisHash"> | TaskState;

/**
 * The probe interval of a network at rest. A plan must not change only because the responses have aged. Before data is
 * deleted, `whyNotStop` checks the chain again without this allowance.
 */
const ROUND_MS = 5_000;

interface ProposalInput {
  readonly facts: Facts;
  readonly spec: TaskSpec;
  readonly findings: Findings;
  readonly subject: MemberFacts;
}

export function proposalOf(facts: Facts, spec: TaskSpec, findings: Findings): Proposal {
  if (spec.successor !== undefined) return successorOf(facts, spec.successor, findings);
  if (spec.action === "RecoverQuorum") return recoveryOf(facts);
  if (spec.action === "Backup") throw new Error("a Backup has no plan");
  const noBucket = withoutBucket(facts, spec);
  if (noBucket !== undefined) return noBucket;
  if (spec.source === "Bucket" && spec.member === undefined) return restoreOfAll(facts, spec);
  const { network } = facts;
  const subject = facts.members.find(({ member }) => member.name === spec.member);
  const names = facts.members.map(({ member }) => member.name);
  if (subject === undefined) return refused(noSuchMember(network.name, spec.member ?? "", names));
  const fault = backupFault(spec, findings);
  if (fault !== undefined) return refused(fault);
  const move = spec.action === "Move" ? undefined : unfinishedMove(facts, subject);
  if (move !== undefined) return unsafe(move);
  // The task would stop the member, and its pod would then wait for the volume.
  if (hasLostVolume(subject) && spec.newClaim !== true)
    return unsafe(lostVolumeAdvice(facts, subject));
  const { total } = healthOf(facts);
  if (takesVote(facts, spec, subject) && !canEverStopOne(total)) {
    const other = OTHER_WAYS[spec.action] ?? "";
    return refused(`${counted(total, "validator")} cannot spare one. Add validators first${other}`);
  }
  if (spec.action === "Move") return moveOf({ facts, spec, findings, subject });
  const propose = { RotateKey: rotationOf, Snapshot: snapshotOf, Restore: restoreOf }[spec.action];
  return propose({ facts, spec, findings, subject });
}

const OTHER_WAYS: Readonly<Partial<Record<TaskSpec["action"], string>>> = {
  Snapshot: ", or name a full node, or set spec.suspend",
  Move: ", or set spec.suspend",
};

/** Whether the chain loses a vote while the task holds the member. */
function takesVote(facts: Facts, { action }: TaskSpec, subject: MemberFacts): boolean {
  if (!isVoter(subject) || subject.response?.isStateLost === true || isMeantDown(facts, subject))
    return false;
  if (action === "Snapshot") return true;
  if (action === "Move" && (hasFullDisk(facts, subject) || isReportedHalted(facts))) return false;
  return subject.pod?.running === true && !(action === "Restore" && isReportedHalted(facts));
}

function rotationOf({ facts, findings, subject }: ProposalInput): Proposal {
  const { listed, own, treasuryFault } = findings;
  const { member, chainState, identity } = subject;
  const { name } = member;
  if (!isValidator(subject)) return refused(`${name} is a full node, and has no validator key`);
  if (chainState === "Unknown") return waiting("too few members report the validator set");
  if (chainState !== "Voting") return refused(`${name} does not vote, or is leaving`);
  if (listed === undefined || identity.state !== "Present")
    return waiting(`the key of ${name} is not known`);
  if (listed.formerKey !== undefined)
    return refused(`${rotatedBefore(name)}${expiryText(facts, listed.signsFrom)}`);
  const next = withNextKey(member);
  const before = keysName(facts.network.name, member);
  const after = keysName(facts.network.name, next);
  const { keys, membership } = facts.network.spec.validators;
  if (keys.source === "Import" || membership.mode === "Manual") return refused(manualSteps(after));
  if (own === undefined) return waiting(`${name} must respond first`);
  if (own.nextKey === undefined)
    return refused(`the image of ${name} is too old to hold two keys. Upgrade the network first`);
  if (treasuryFault !== undefined)
    return waiting(`the treasury pays for the change of the key. ${treasuryFault}`);
  return {
    members: [name],
    keyNumber: next.keyNumber,
    steps: [
      `Make Secret ${after} with ${createsKeysInVault(facts.network.spec) ? "the name of a new validator key in Vault" : "a new validator key"}. The node key stays, and so does Secret ${before}.`,
      `Stop ${name}, and start it with both keys.`,
      `Tell the chain of the new key. The treasury pays the fee. ${name} signs without a gap.`,
    ],
    risks: [
      `${name} is restarted twice: now, and after the task to drop the old key.`,
      "The change cannot be taken back. The key cannot change again while evidence against the old one counts.",
      ...(listed.from === 0 && listed.rewardsTo !== findings.treasuryAddress
        ? rewardRisks(facts, subject)
        : []),
    ],
  };
}

/** Bronze founders of a Devnet have no owner, so they earn for the address of a key: under rules version 1, the first. */
function rewardRisks(
  { network, chain: state }: Facts,
  { member: { name, group } }: MemberFacts,
): string[] {
  const { chain, validators } = network.spec;
  if (chain.profile !== "Devnet" || tierOfGroup(validators, group) !== "Bronze") return [];
  if ((state?.rules?.active.version ?? 1) >= 2)
    return [
      `Future rewards of ${name} go to the address of its new key. What it has earned stays with the old key: whoever has that can spend it, and without it the coins are lost.`,
      ...(createsKeysInVault(network.spec)
        ? ["Only an administrator of its signer can spend from the address of a key in Vault."]
        : []),
    ];
  return [
    `The rewards of ${name} keep going to the address of its first key, in Secret ${keysName(network.name, { name })}. Whoever has that key can spend them, and without it they are lost.`,
  ];
}

const manualSteps = (secret: string) =>
  `the operator creates no key under Import, and sends no request under Manual. Create Secret ${secret} with a new validator.json and the same node.json. Then run time-cli validator rotate --skip-node-check. The operator gives the member its new key`;

const rotatedBefore = (name: string) =>
  `${name} has changed its key before. The chain allows the next change once evidence against the old key has expired`;

const HOUR_MS = 3_600_000;

function expiryText({ genesis, chain }: Facts, changedAt: number | undefined): string {
  const age = genesis.state === "Present" ? genesis.genesis.evidenceAge : undefined;
  if (age === undefined || changedAt === undefined) return "";
  const height = `: not before height ${changedAt + age.blocks}`;
  if ((chain?.rules?.active.version ?? 1) < 2) return height;
  const time = age.ms % HOUR_MS === 0 ? counted(age.ms / HOUR_MS, "hour") : formatDuration(age.ms);
  return `${height}, and at least ${time} after block ${changedAt}`;
}

function snapshotOf({ facts, spec, findings, subject }: ProposalInput): Proposal {
  const { member, claim } = subject;
  const { name } = member;
  if (findings.lastHash !== undefined)
    return refused(
      `claim ${spec.backup?.claimName} holds a backup already. Name another one. If you have emptied it, remove its annotation ${LAST_HASH_ANNOTATION}`,
    );
  if ((claim?.signsFor ?? "") === "") return waiting(`${name} has no data yet`);
  if (facts.members.length === 1 && takesVote(facts, spec, subject))
    return refused(
      `no other member would show whether the chain needs ${name} while it is down. Add a full node, or back up to a bucket, which stops no member`,
    );
  if (findings.backup === "NoClass")
    return refused(`StorageClass ${spec.backup?.storageClassName} does not exist`);
  return {
    members: [name],
    steps: [
      `Stop ${name}.`,
      `Copy its chain into claim ${spec.backup?.claimName}, and check the copy. No key and no sign state is copied.`,
      `Start ${name}.`,
    ],
    risks: [
      `${name} is down while the copy is made and checked.`,
      ...(lacksOldBlocks(facts, subject)
        ? [`${name} lacks old blocks, and so will the backup. Only its last hash proves it.`]
        : []),
      ...rpcWarnings(facts, [name]),
    ],
  };
}

function restoreOf(input: ProposalInput): Proposal {
  const { facts, spec, findings, subject } = input;
  const { member, claim } = subject;
  const { name } = member;
  const { source = "Peers", backup } = spec;
  const { copies, fault } = copiesBeside(facts, spec, findings, subject);
  if (findings.backup === "Missing") return waiting(`claim ${backup?.claimName} does not exist`);
  if (fault !== undefined) return unsafe(fault);
  if (source === "PeerSnapshot" && facts.network.status.chain?.trustedBlock === undefined)
    return waiting("too few validators agree on a recent block");
  const health = healthOf(facts);
  // Enough that at least one of them is honest.
  const needed = toleratedFaults(health.total) + 1;
  const deletesClaim = spec.newClaim === true ? claim?.uid : undefined;
  if (deletesClaim !== undefined && mayHaveBlocks(facts, subject) && copies < needed)
    return unsafe(
      `the claim of ${name} may hold the only copy of a block: ${counted(needed, "other member")} must be ready and have all blocks, and ${counted(copies, "does", "do")}. A Restore without newClaim sets the old chain aside instead`,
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

/** If no other validator has data, those without a claim get an empty one, so that one task restores them all. */
function claimsToCreate({ members }: Facts, subject: MemberFacts): string[] {
  const others = members.filter((each) => each !== subject && isVoter(each));
  if (others.some(({ claim }) => (claim?.signsFor ?? "") !== "")) return [];
  return others.filter(({ claim }) => claim === undefined).map(({ member }) => member.name);
}

function restoreText(
  { facts, spec, subject, findings }: ProposalInput,
  { deletesClaim, isEmpty, keepsOldChain, emptyClaims }: Partial<TaskPlan>,
): Pick<TaskPlan, "steps" | "risks"> {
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
  const lostState = `${name} does not know what its key has signed. It signs again ten blocks after it has caught up. If a third of the validators wait like this, the chain stands.`;
  const oldChain =
    keepsOldChain === true
      ? [
          `${name} may have the only copy of a block. So its chain is set aside on its claim, in a folder chain.before-restore-N. If nobody else has its newest block, the chain stands until you put that folder back.`,
          `While the chain stands, ${name} is stopped even if the others cannot spare it.`,
        ]
      : [`The blocks that ${name} has now are deleted for good.`];
  return {
    steps: [
      ...(source === "Backup" ? [`Check the backup in claim ${backup?.claimName}.`] : []),
      ...(source === "Bucket" ? [`Check ${describeChoice(spec)}.`] : []),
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
