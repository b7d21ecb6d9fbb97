/**
 * An experiment or a task runs once, and a restore drops the status that says so. So the object also has a record in
 * an annotation: its UID from the first reconcile on, and its status once it is over. A record with another UID marks a
 * restored copy, and such a copy never runs. That includes one that had not ended when the backup was made: the
 * original may have run since.
 */
import { z } from "zod";
import { CHAOS_KIND } from "../../api/chaos.ts";
import { intentHash } from "../../desired/intent-hash.ts";
import { RECORD_ANNOTATION } from "../../desired/labels.ts";
import { isJsonObject } from "../../kube/errors.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { objectIn } from "../object-facts.ts";

const RecordSchema = z.object({
  version: z.literal(1),
  name: z.string(),
  uid: z.string(),
  specHash: z.string(),
  status: z.record(z.string(), z.unknown()).optional(),
});

export type RunRecord = z.output<typeof RecordSchema>;
/** Velero sets it on all that it restores. It also shows a copy from a backup that has no records. */
const VELERO_RESTORE_LABEL = "velero.io/restore-name";
export function recordIn({ metadata }: KubeObject): RunRecord | undefined {
  try {
    return RecordSchema.parse(JSON.parse(metadata.annotations?.[RECORD_ANNOTATION] ?? ""));
  } catch {
    return undefined; // there is none, or someone has edited it
  }
}

export const isFinal = (status: JsonObject | undefined): boolean =>
  status?.["completionTime"] !== undefined;

/** Of the fields that cannot change. */
export function specHashOf({ spec }: KubeObject): string {
  const { abort: _, approvedPlan: __, ...fixed } = spec ?? {};
  return intentHash(fixed);
}

/**
 * Reports print `kubectl replace --force` of an export as the way to run an experiment again. That command then owns
 * every mark of a copy. Velero restores the field manager of an earlier replay too, but not with those fields.
 */
function isReplayed({ kind, metadata }: KubeObject): boolean {
  const replay = (metadata.managedFields ?? [])
    .filter(isJsonObject)
    .find((entry) => entry["manager"] === "kubectl-replace");
  const owned = objectIn(objectIn(replay, "fieldsV1"), "f:metadata");
  const hasWritten = (field: "annotations" | "labels", name: string) =>
    metadata[field]?.[name] === undefined || `f:${name}` in objectIn(owned, `f:${field}`);
  return (
    kind === CHAOS_KIND &&
    replay !== undefined &&
    hasWritten("annotations", RECORD_ANNOTATION) &&
    hasWritten("labels", VELERO_RESTORE_LABEL)
  );
}

/** Whether the object has no final status, and must not run. A copy under another name is a new object. */
export function isRestored(object: KubeObject): boolean {
  const { metadata, status } = object;
  if (isFinal(status)) return false;
  const record = recordIn(object);
  if (record?.uid !== metadata.uid && isReplayed(object)) return false;
  if (record !== undefined)
    return record.name === metadata.name && (record.uid !== metadata.uid || isFinal(record.status));
  const isCopy =
    metadata.annotations?.[RECORD_ANNOTATION] !== undefined ||
    metadata.labels?.[VELERO_RESTORE_LABEL] !== undefined;
  return isCopy && status?.["conditions"] === undefined;
}

/** The metadata of an exported object, for a new run under the same name. */
export function withoutHistory(metadata: JsonObject): JsonObject {
  const without = (field: string, name: string) => {
    const values = metadata[field];
    if (!isJsonObject(values)) return {};
    const { [name]: _, ...others } = values;
    return { [field]: others };
  };
  return {
    ...metadata,
    ...without("annotations", RECORD_ANNOTATION),
    ...without("labels", VELERO_RESTORE_LABEL),
  };
}
