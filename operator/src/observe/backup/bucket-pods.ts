/** Reads the pods that run `timed backup`, and the one line of JSON that each leaves as its termination message. */
import { parseJson } from "@timecoin/sdk/client/http";
import {
  Backup,
  BackupFailed,
  BlockPosition,
  BlocksLoaded,
  ChainsFound,
  LastBlock,
  Pruned,
} from "@timecoin/sdk/node/backup";
import { z } from "zod";
import type { StoredBackup } from "../../api/backup-spec.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { ATTEMPT_ANNOTATION, BUCKET_LABEL, MEMBERS_ANNOTATION } from "../../desired/labels.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import {
  type BucketPodEnd,
  type BucketPodFacts,
  IMAGE_TOO_OLD,
  INTACT_BLOCKS,
} from "../../plan/backup/facts.ts";
import { nodeContainerOf, objectIn, podFactsOf, textIn } from "../object-facts.ts";
import type { Reflectors } from "../stores.ts";

const MAX_CAUSE_CHARS = 700;
/** The exit codes after SIGKILL and SIGTERM. */
const SIGNAL_EXITS: ReadonlySet<unknown> = new Set([137, 143]);

export const storedBackupOf = (backup: Backup): StoredBackup => {
  const { id, height, blockHash: hash, blockTime, firstHeight, sizeBytes } = backup;
  const { fullHeight, signer } = backup;
  return {
    id,
    height,
    hash,
    blockTime: rfc3339(Date.parse(blockTime)),
    firstHeight,
    sizeBytes,
    ...(fullHeight !== undefined && { fullHeight }),
    // It comes from the bucket, and must fit into a status.
    ...(/^[0-9a-f]{40}$/.test(signer) && { signer }),
  };
};

const Report = z.object({
  error: BackupFailed.shape.error.optional(),
  backup: Backup.transform(storedBackupOf).optional(),
  oldChain: z.string().max(200).optional(),
  leftOut: LastBlock.optional(),
  pruned: Pruned.optional(),
  oldest: BlockPosition.optional(),
  missing: BackupFailed.shape.error.optional(),
  firstHeight: BlocksLoaded.shape.firstHeight.optional(),
  chains: ChainsFound.shape.chains.optional(),
});

/** A status has whole seconds, and a restore to a time just before this block would find no backup. */
const roundedUp = (blockTime: string): string =>
  rfc3339(1_000 * Math.ceil(Date.parse(blockTime) / 1_000));

const oneLine = (text: string): string =>
  text.replaceAll(/\s+/g, " ").trim().slice(0, MAX_CAUSE_CHARS);

/** The keys of objects are long, and the end of a message says which blocks can still be restored. */
function describe({ code, message }: BackupFailed["error"]): string {
  const [end = ""] = INTACT_BLOCKS.exec(message) ?? [];
  return `${oneLine(`${code}: ${message.replace(INTACT_BLOCKS, "")}`)}${end}`;
}

/** A failed deletion or a missing block makes the exit code non-zero although the backup is verified, so the report decides. */
export function endOf(
  pod: KubeObject,
  container: JsonObject | undefined,
): BucketPodEnd | undefined {
  const end = objectIn(objectIn(container, "state"), "terminated");
  if (!("exitCode" in end) && pod.status?.["phase"] !== "Failed") return undefined;
  const atMs = Date.parse(textIn(end, "finishedAt") || (pod.metadata.creationTimestamp ?? ""));
  const text = textIn(end, "message");
  const { error, backup, oldChain, leftOut, pruned, oldest, missing, chains, firstHeight } =
    Report.safeParse(parseJson(text)).data ?? {};
  if (error !== undefined) return { atMs, failure: { code: error.code, message: describe(error) } };
  if (backup !== undefined)
    return {
      atMs,
      backup,
      oldChain,
      ...(leftOut && { leftOutHeight: leftOut.height }),
      ...(pruned?.failure && { deletionFailure: describe(pruned.failure) }),
      ...(oldest && { earliestTime: roundedUp(oldest.blockTime) }),
      ...(missing && { missingBlocks: describe(missing) }),
    };
  if (chains !== undefined) return { atMs, chains };
  if (firstHeight !== undefined) return { atMs, firstHeight };
  if (end["exitCode"] === 0) return { atMs };
  const reason = textIn(pod.status, "reason") || textIn(end, "reason");
  const isStopped =
    reason !== "OOMKilled" && (!("exitCode" in end) || SIGNAL_EXITS.has(end["exitCode"]));
  const hint = /unknown (command|option)/.test(text) ? IMAGE_TOO_OLD : "";
  const detail = oneLine(text || textIn(pod.status, "message"));
  const message = `pod ${pod.metadata.name} has failed: ${reason} (${detail})${hint}`;
  return { atMs, failure: { code: isStopped ? "BACKUP_INTERRUPTED" : "", message } };
}

export function bucketPodFactsOf(pod: KubeObject): BucketPodFacts {
  const { name, uid, createdAtMs, deleting, running, noNode, waiting } = podFactsOf(pod);
  const { resourceVersion = "", ownerReferences = [], annotations = {} } = pod.metadata;
  const end = endOf(pod, nodeContainerOf(pod));
  const hasStarted = running || end !== undefined;
  return {
    name,
    uid,
    resourceVersion,
    ownerUid: ownerReferences[0]?.uid ?? "",
    createdAtMs,
    deleting,
    attempt: Number(annotations[ATTEMPT_ANNOTATION] ?? 0),
    members: annotations[MEMBERS_ANNOTATION],
    waiting: hasStarted ? "" : noNode || waiting,
    hasStarted,
    end,
  };
}

/** All pods of the network that use its bucket. */
export const bucketPodsOf = (
  { Pod }: Reflectors,
  { name, namespace }: { readonly name: string; readonly namespace: string },
): readonly BucketPodFacts[] =>
  Pod.store
    .byLabel(BUCKET_LABEL, name)
    .filter(({ metadata }) => metadata.namespace === namespace)
    .map(bucketPodFactsOf);
