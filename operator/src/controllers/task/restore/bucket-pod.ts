/** The pod that checks a backup in the bucket, or copies it to a member's claim. It mounts no key. */

import { type StoredBackup, shippingOf } from "../../../api/backup-spec.ts";
import type { JsonObject, Manifest } from "../../../api/manifest.ts";
import type { TaskSpec, TimeCoinTask } from "../../../api/task.ts";
import {
  type BucketAccess,
  bucketAccount,
  bucketArgs,
  bucketUrlOf,
  credentialsMount,
} from "../../../desired/backup/bucket.ts";
import { BUCKET_LABEL } from "../../../desired/labels.ts";
import { templateOf } from "../../../desired/member/member-template.ts";
import { DATA_FOLDER } from "../../../desired/member/paths.ts";
import {
  discardsOldBlocks,
  retainBlocksOf,
  wantsAllBlocks,
} from "../../../desired/storage/retention.ts";
import type { Facts, MemberFacts } from "../../../plan/facts.ts";
import { healthOf, quorateState } from "../../../plan/health/health.ts";
import { lowestPeerBlock } from "../../../plan/health/repairs.ts";
import { guardsOldBlocks, keepsAllBlocks } from "../../../plan/storage/copies.ts";
import type { Job } from "../action.ts";
import { dataMount, type PodContext, taskPod } from "../task-pod.ts";
import { copyPlacement } from "./copy-placement.ts";
import { oldChainEnv, publicKeyOf } from "./restore.ts";

interface Choice {
  readonly id: string | undefined;
  readonly hash: string | undefined;
  readonly untilHeight: number | undefined;
  readonly signer?: string | undefined;
}

const endingWith = ({ id, hash, height, fullHeight }: StoredBackup): Choice => ({
  id,
  hash,
  untilHeight: fullHeight === undefined ? undefined : height,
});

/**
 * The copy must end with the block that was checked. The check of a known backup takes the hash from the network's
 * status, which whoever can write to the bucket cannot change. That hash would leave out shipped blocks, so a backup
 * that may have them is known by its signer instead.
 */
function choiceOf(facts: Facts, { spec, status }: TimeCoinTask, subject: MemberFacts): Choice {
  if (status.backup !== undefined) return endingWith(status.backup);
  const { network } = facts;
  const last = ownBackupOf(facts, spec, subject);
  const { backupId: id = last?.id, lastHash: hash, untilHeight } = spec;
  if (last === undefined || id !== last.id) return { id, hash, untilHeight };
  const isShipping =
    (shippingOf(network.spec.backup) ?? network.status.backup?.shipped) !== undefined;
  const isOpenEnded = isShipping && last !== network.status.restore?.backup;
  return isOpenEnded || (hash ?? untilHeight) !== undefined
    ? { id, hash, untilHeight, signer: last.signer }
    : endingWith(last);
}

/** The newest backup in the task's bucket that the status knows. The bucket's own newest may be a partner's. */
function ownBackupOf(facts: Facts, task: TaskSpec, subject: MemberFacts): StoredBackup | undefined {
  const { spec, status } = facts.network;
  const isForAll = task.member === undefined;
  const isDefault = (task.backupId ?? task.lastHash ?? task.untilHeight) === undefined;
  const preferred = isForAll ? backupForAll(facts) : backupFor(facts, subject);
  const own = isDefault ? preferred : status.backup?.last;
  if (spec.restore?.bucket !== undefined) return isForAll ? undefined : own;
  const isRestored = spec.restore !== undefined && status.restore?.hasData === true;
  return own ?? (isRestored ? status.restore?.backup : undefined);
}

/** All members take an older backup that has block 1, if its shipped blocks continue beyond the last backup. */
function backupForAll({ network }: Facts): StoredBackup | undefined {
  const { last, lastComplete } = network.status.backup ?? {};
  return (lastComplete?.shippedHeight ?? 0) > (last?.height ?? 0) ? lastComplete : last;
}

/** An archive takes an older backup that has block 1, if its peers still have the blocks after that backup. */
function backupFor(facts: Facts, subject: MemberFacts): StoredBackup | undefined {
  const { last, lastComplete } = facts.network.status.backup ?? {};
  if (lastComplete === undefined || !keepsAllBlocks(facts, subject) || !guardsOldBlocks(facts))
    return last;
  const reached = Math.max(lastComplete.height, lastComplete.shippedHeight ?? 0);
  const needed = lowestPeerBlock(facts, subject);
  return needed !== undefined && reached + 1 >= needed ? lastComplete : last;
}

/** The claim of a member that prunes may be too small for all blocks. But some member must keep them. */
function mayPrune(facts: Facts, { spec }: TimeCoinTask): boolean {
  const { network, members } = facts;
  if (spec.member !== undefined) return network.holdsPruning !== true;
  return discardsOldBlocks(network.spec) || members.some((each) => keepsAllBlocks(facts, each));
}

function argsOf(facts: Facts, task: TimeCoinTask, { subject, isCheck }: Job): readonly string[] {
  const { id, hash, untilHeight, signer } = choiceOf(facts, task, subject);
  const flags = [
    ...(id === undefined ? [] : [`--id=${id}`]),
    ...(hash === undefined ? [] : [`--last-hash=${hash}`]),
    ...(untilHeight === undefined ? [] : [`--until-height=${untilHeight}`]),
  ];
  const known = facts.members.flatMap(({ identity }) =>
    identity.state === "Present" ? [identity.identity.nodeID] : [],
  );
  const signers = new Set(signer === undefined ? known : [...known, signer]);
  if (isCheck) return [...flags, ...[...signers].map((nodeID) => `--signer=${nodeID}`)];
  const { member } = subject;
  const retainBlocks = mayPrune(facts, task) ? retainBlocksOf(facts.network.spec, member) : 0;
  const publicKey = publicKeyOf(facts, subject);
  return [
    ...flags,
    `--data-dir=${DATA_FOLDER}`,
    ...(publicKey === undefined ? [] : [`--public-key=${publicKey}`]),
    ...(retainBlocks === 0 ? [] : [`--retain-blocks=${retainBlocks}`]),
    ...(task.status.plan?.keepsOldChain === true ? ["--keep-old"] : []),
  ];
}

/** A variable, because an older image would refuse an unknown flag. */
const envIf = (isSet: boolean, name: string): JsonObject[] =>
  isSet ? [{ name, value: "true" }] : [];

/** A running chain gives the member the later blocks. Otherwise the command records in the bucket where it ended. */
const leftOutEnv = (facts: Facts): JsonObject[] =>
  envIf(quorateState(facts, healthOf(facts)).status === "True", "TIMED_CHAIN_CONTINUES");

/** The old blocks are loaded later, and only from spec.backup.bucket, because the user may remove spec.restore. */
function skipsOldBlocks(
  { network: { spec }, members }: Facts,
  task: TaskSpec,
  { bucket }: BucketAccess,
): boolean {
  return (
    task.member === undefined &&
    spec.backup !== undefined &&
    bucketUrlOf(spec.backup.bucket) === bucketUrlOf(bucket) &&
    members.some(({ member }) => wantsAllBlocks(spec, member))
  );
}

export function bucketWorkerPod(
  context: PodContext,
  facts: Facts,
  job: Job,
  access: BucketAccess,
): Manifest {
  const { network, task } = context;
  const { member } = job.subject;
  const command = job.isCheck ? "check" : "restore";
  const genesisHash = task.status.plan?.genesisHash ?? "";
  const placement =
    job.isCheck || task.spec.member !== undefined
      ? undefined
      : copyPlacement(network.name, task.uid, member, templateOf(network.spec, member));
  const ofCopy = [
    ...oldChainEnv(task),
    ...leftOutEnv(facts),
    ...envIf(network.spec.history?.enabled === false, "TIMED_NO_HISTORY"),
  ];
  const skip = envIf(skipsOldBlocks(facts, task.spec, access), "TIMED_SKIP_OLD_BLOCKS");
  return taskPod(context, job, {
    ...placement,
    spec: { ...placement?.spec, ...bucketAccount(access.bucket) },
    labels: { ...placement?.labels, [BUCKET_LABEL]: network.name },
    args: [...bucketArgs(command, access, genesisHash), ...argsOf(facts, task, job)],
    container: { env: [...skip, ...(job.isCheck ? [] : ofCopy)] },
    mounts: [credentialsMount(access.bucket), ...(job.isCheck ? [] : [dataMount(context, job)])],
  });
}
