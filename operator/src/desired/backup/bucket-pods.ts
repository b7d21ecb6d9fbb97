/**
 * The pods that use the bucket and no member's claim. They mount no key and no scratch space, and no budget counts
 * them, so they delay no rollout and no drain.
 */

import type { Retention } from "../../api/backup-spec.ts";
import type { JsonObject, Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import { daysOrDurationMs } from "../../api/quantity.ts";
import type { BuildContext, GenesisFacts } from "../context.ts";
import { ATTEMPT_ANNOTATION, MEMBERS_ANNOTATION, NOT_BACKED_UP } from "../labels.ts";
import { CONFIG_FOLDER } from "../member/paths.ts";
import { portsOf } from "../ports.ts";
import { resourcesBeside } from "../resources-beside.ts";
import { discardsOldBlocks } from "../storage/retention.ts";
import {
  CONTAINER_NAME,
  configMount,
  type Mount,
  oneShotPod,
  type PodParts,
  taskOwner,
} from "../task/one-shot-pod.ts";
import { imageOf, pinned, pinnedImageOf } from "../upgrade/member-image.ts";
import { withoutEmpty } from "../without-empty.ts";
import {
  type BucketAccess,
  bucketAccount,
  bucketArgs,
  bucketPodMetadata,
  credentialsMount,
} from "./bucket.ts";
import { formatSavedMembers } from "./saved-members.ts";

export const BUCKET_CONTAINER = CONTAINER_NAME;
export const TOKEN_KEY = "token";
export const MEMBERS_FILE = "members.json";
/** The commands stream, so their memory does not depend on the size of the chain. */
export const BUCKET_REQUESTS = { cpu: "10m", memory: "96Mi" };
const MEMORY_LIMIT = "256Mi";
const HEAP_MIB = 128;

/** All backups of a network use this one name, so the API server admits only one of their pods at a time. */
export const backupPodName = (network: string): string => `${network}-backup`;

/** A token follows from the node key, so a member with a new key gets a new Secret. */
export const tokenName = (network: string, nodeID: string): string =>
  `${network}-backup-token-${nodeID.slice(0, 10)}`;

/** The token permits only the export of that node's chain, and the import of its old blocks. */
export const tokenSecret = (
  { network }: BuildContext,
  nodeID: string,
  token: string,
): Manifest => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: {
    name: tokenName(network.name, nodeID),
    namespace: network.namespace,
    labels: NOT_BACKED_UP,
    ownerReferences: [ownerOf(network)],
  },
  immutable: true,
  type: "timecoin.dev/keys",
  data: { [TOKEN_KEY]: btoa(token) },
});

export function bucketPod(
  context: BuildContext,
  { bucket }: BucketAccess,
  { env = [], ...parts }: Omit<PodParts, "resources"> & { readonly env?: readonly JsonObject[] },
): Manifest {
  const { network } = context;
  const { labels, annotations } = bucketPodMetadata(network);
  const { nodeSelector, tolerations, affinity } = network.spec.template.scheduling;
  return oneShotPod(context, {
    ...parts,
    labels: { ...labels, ...NOT_BACKED_UP },
    annotations: { ...annotations, ...parts.annotations },
    resources: resourcesBeside(network.spec, {
      requests: BUCKET_REQUESTS,
      memoryLimit: MEMORY_LIMIT,
    }),
    mounts: [credentialsMount(bucket), ...(parts.mounts ?? [])],
    container: {
      env: [{ name: "NODE_OPTIONS", value: `--max-old-space-size=${HEAP_MIB}` }, ...env],
    },
    spec: {
      ...bucketAccount(bucket),
      // It runs where the members may run. It lacks their priority, so that they can preempt it.
      ...withoutEmpty({
        nodeSelector,
        tolerations,
        affinity: { nodeAffinity: affinity?.nodeAffinity },
      }),
      // Its deletion then needs no kubelet, so a pod on a dead worker does not keep its name from the next one. The
      // commands may be killed at any point, and may overlap (docs/design/backups.md#buckets).
      terminationGracePeriodSeconds: 0,
    },
  });
}

export interface Upload {
  readonly task: { readonly name: string; readonly uid: string };
  readonly attempt: number;
  readonly access: BucketAccess;
  readonly genesis: GenesisFacts;
  readonly source: { readonly member: string; readonly nodeID: string; readonly address: string };
  /** Without any field, nothing is deleted. */
  readonly retention: Retention;
}

/** The series is the network's UID. A restored network has another, so it never deletes the backups that it came from. */
export function backupPod(context: BuildContext, upload: Upload): Manifest {
  const { network } = context;
  const { task, attempt, access, genesis, source, retention } = upload;
  const { keep, keepFor } = retention;
  const host = source.address.includes(":") ? `[${source.address}]` : source.address;
  const fieldRef = { fieldPath: `metadata.annotations['${MEMBERS_ANNOTATION}']` };
  const items = [{ key: TOKEN_KEY, path: TOKEN_KEY }];
  return bucketPod(context, access, {
    name: backupPodName(network.name),
    owner: taskOwner(task),
    image: pinnedImageOf(network, source.member),
    args: [
      ...bucketArgs("create", access, genesis.hash),
      `--from=http://${host}:${portsOf(network.spec.chain.profile).ops}`,
      `--token-file=${CONFIG_FOLDER}/${TOKEN_KEY}`,
      `--note-file=${CONFIG_FOLDER}/${MEMBERS_FILE}`,
      `--series=${network.uid}`,
      ...(keep === undefined ? [] : [`--keep=${keep}`]),
      // Not a variable: an older image would ignore that, and let --keep delete backups of this period.
      ...(keepFor === undefined
        ? []
        : [`--keep-for=${Math.ceil(daysOrDurationMs(keepFor) / 1_000)}`]),
    ],
    // An older image would refuse the flag.
    env: discardsOldBlocks(network.spec)
      ? [{ name: "TIMED_DISCARD_OLD_BLOCKS", value: "true" }]
      : [],
    annotations: {
      [ATTEMPT_ANNOTATION]: `${attempt}`,
      [MEMBERS_ANNOTATION]: formatSavedMembers(genesis, network),
    },
    mounts: [
      configMount(
        { secret: { name: tokenName(network.name, source.nodeID), items } },
        { downwardAPI: { items: [{ path: MEMBERS_FILE, fieldRef }] } },
      ),
    ],
  });
}

/** A step of spec.restore that runs one short command. */
export interface RestoreCommand {
  readonly name: string;
  readonly command: "genesis" | "list" | "mark" | "fetch-keys" | "store-keys";
  readonly flags: readonly string[];
  /** For options that an older image ignores. It would refuse an unknown flag. */
  readonly env?: readonly JsonObject[];
  readonly mounts?: readonly Mount[];
}

export function restoreCommandPod(
  context: BuildContext,
  access: BucketAccess,
  { name, command, flags, env = [], mounts = [] }: RestoreCommand,
): Manifest {
  const { network } = context;
  return bucketPod(context, access, {
    name,
    owner: ownerOf(network),
    image: pinned(network, imageOf(network, "restore")),
    args: [...bucketArgs(command, access, network.spec.expectedGenesisHash ?? ""), ...flags],
    env,
    mounts,
  });
}
