/** Starts the pod that checks a backup in the bucket, or copies it to a member's claim. It mounts no key. */
import type { Manifest } from "../../api/manifest.ts";
import type { TimeCoinTask } from "../../api/task.ts";
import {
  type BucketAccess,
  bucketArgs,
  CREDENTIALS_MOUNT,
  credentialsVolume,
} from "../../desired/backup/bucket.ts";
import type { BuildContext } from "../../desired/context.ts";
import { BUCKET_LABEL } from "../../desired/labels.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import { DATA_FOLDER } from "../../desired/member/paths.ts";
import { claimName } from "../../desired/names.ts";
import { discardsOldBlocks, retainBlocksOf } from "../../desired/storage/retention.ts";
import { pinnedImageOf } from "../../desired/upgrade/member-image.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { accessTo } from "../../observe/backup/bucket-secret.ts";
import type { Facts, MemberFacts } from "../../plan/facts.ts";
import { keepsAllBlocks } from "../../plan/storage/copies.ts";
import { contextOf, type NetworkView } from "../shared/build.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { bucketOfTask } from "./bucket-findings.ts";
import { copyPlacement } from "./copy-placement.ts";
import { taskPod } from "./worker-pod.ts";

interface Work {
  readonly subject: MemberFacts;
  readonly isCheck: boolean;
}

export async function bucketWorker(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
  work: Work,
): Promise<Manifest> {
  const { facts } = view;
  const bucket = bucketOfTask(facts.network, task.spec);
  if (bucket === undefined) throw new TerminalError("spec.backup, which names the bucket, is gone");
  const access = await accessTo(options.http, task.namespace, bucket);
  if ("fault" in access) throw new TerminalError(access.fault);
  return bucketWorkerPod(contextOf(options, view), facts, task, { ...work, access });
}

/**
 * The copy must end with the block that was checked. The check of one member's backup takes the hash from the network's
 * status, which whoever can write to the bucket cannot change.
 */
function choiceOf({ network }: Facts, { spec, status }: TimeCoinTask) {
  if (status.backup !== undefined) return status.backup;
  const last = spec.member === undefined ? undefined : network.status.backup?.last;
  const id = spec.backupId ?? last?.id;
  return { id, hash: spec.lastHash ?? (id === last?.id ? last?.hash : undefined) };
}

/** The claim of a member that prunes may be too small for all blocks. But some member must keep them. */
function mayPrune(facts: Facts, { spec }: TimeCoinTask): boolean {
  const { network, members } = facts;
  if (spec.member !== undefined) return network.holdsPruning !== true;
  return discardsOldBlocks(network.spec) || members.some((each) => keepsAllBlocks(facts, each));
}

function argsOf(facts: Facts, task: TimeCoinTask, { subject, isCheck }: Work): readonly string[] {
  const { id, hash } = choiceOf(facts, task);
  const flags = [
    ...(id === undefined ? [] : [`--id=${id}`]),
    ...(hash === undefined ? [] : [`--last-hash=${hash}`]),
  ];
  const known = facts.members.flatMap(({ identity }) =>
    identity.state === "Present" ? [identity.identity] : [],
  );
  if (isCheck) return [...flags, ...known.map(({ nodeID }) => `--signer=${nodeID}`)];
  const { identity, member } = subject;
  const retainBlocks = mayPrune(facts, task) ? retainBlocksOf(facts.network.spec, member) : 0;
  const publicKey = identity.state === "Present" ? identity.identity.publicKey : undefined;
  if (member.role === "Validator" && publicKey === undefined)
    throw new TerminalError(`the key of ${member.name} is missing`);
  return [
    ...flags,
    `--data-dir=${DATA_FOLDER}`,
    ...(publicKey === undefined ? [] : [`--public-key=${publicKey}`]),
    ...(retainBlocks === 0 ? [] : [`--retain-blocks=${retainBlocks}`]),
    ...(task.status.plan?.keepsOldChain === true ? ["--keep-old"] : []),
  ];
}

export function bucketWorkerPod(
  context: BuildContext,
  facts: Facts,
  task: TimeCoinTask,
  work: Work & { readonly access: BucketAccess },
): Manifest {
  const { network } = context;
  const { subject, isCheck, access } = work;
  const args = argsOf(facts, task, work);
  const { member } = subject;
  const genesisHash = task.status.plan?.genesisHash ?? "";
  const claim = { claimName: claimName(network.name, member.name) };
  const placement =
    isCheck || task.spec.member !== undefined
      ? undefined
      : copyPlacement(network.name, task.uid, member, templateOf(network.spec, member));
  const pod = taskPod(context, task, {
    member,
    isCheck,
    isBound: !isCheck,
    image: pinnedImageOf(network, member.name),
    annotations: {},
    container: {
      args: [...bucketArgs(isCheck ? "check" : "restore", access, genesisHash), ...args],
      volumeMounts: [
        CREDENTIALS_MOUNT,
        ...(isCheck ? [] : [{ name: "data", mountPath: DATA_FOLDER }]),
      ],
    },
    spec: {
      ...placement?.spec,
      volumes: [
        credentialsVolume(access.bucket),
        ...(isCheck ? [] : [{ name: "data", persistentVolumeClaim: claim }]),
      ],
    },
  });
  const labels = { ...pod.metadata.labels, ...placement?.labels, [BUCKET_LABEL]: network.name };
  return { ...pod, metadata: { ...pod.metadata, labels } };
}
