/**
 * An experiment or a task runs once, and a restore drops the status that says so. So the object also has a record in
 * an annotation: its UID from the first reconcile on, and its status once it is over. A record with another UID marks a
 * restored copy, and such a copy never runs. That includes one that had not ended when the backup was made: the
 * original may have run since.
 */
import { z } from "zod";
import { CHAOS_KIND } from "../api/chaos.ts";
import { describeRefusal, isRefusal } from "../controllers/shared/action-backoff.ts";
import { applyStatus } from "../controllers/shared/apply-status.ts";
import type { ReconcileOptions } from "../controllers/shared/options.ts";
import { intentHash } from "../desired/intent-hash.ts";
import { RECORD_ANNOTATION } from "../desired/labels.ts";
import { isJsonObject } from "../kube/errors.ts";
import type { JsonObject, KubeObject, ResourceKind } from "../kube/types.ts";
import { listIn } from "./object-facts.ts";

const RecordSchema = z.object({
  version: z.literal(1),
  name: z.string(),
  uid: z.string(),
  specHash: z.string(),
  status: z.record(z.string(), z.unknown()).optional(),
});

type RunRecord = z.output<typeof RecordSchema>;
type RecordOptions = Pick<ReconcileOptions, "http" | "backoff" | "events">;

/** Velero sets it on all that it restores. It also shows a copy from a backup that has no records. */
const VELERO_RESTORE_LABEL = "velero.io/restore-name";
/** All annotations of an object share 256 KiB. Larger fields are lists of measurements, which the report has too. */
const MAX_FIELD_BYTES = 16 * 1024;

function recordIn({ metadata }: KubeObject): RunRecord | undefined {
  try {
    return RecordSchema.parse(JSON.parse(metadata.annotations?.[RECORD_ANNOTATION] ?? ""));
  } catch {
    return undefined; // there is none, or someone has edited it
  }
}

const isOver = (status: JsonObject | undefined): boolean =>
  status?.["completionTime"] !== undefined;

/** Of the fields that cannot change. */
function specHashOf({ spec }: KubeObject): string {
  const { abort: _, approvedPlan: __, ...fixed } = spec ?? {};
  return intentHash(fixed);
}

/** Reports print `kubectl replace --force` of an export as the way to run an experiment again. */
const isReplayed = ({ kind, metadata }: KubeObject): boolean =>
  kind === CHAOS_KIND &&
  (metadata.managedFields ?? []).some(
    (entry) => isJsonObject(entry) && entry["manager"] === "kubectl-replace",
  );

/** Whether the object has no final status, and must not run. A copy under another name is a new object. */
export function isRestored(object: KubeObject): boolean {
  const { metadata, status } = object;
  if (isOver(status)) return false;
  const record = recordIn(object);
  if (record?.uid !== metadata.uid && isReplayed(object)) return false;
  if (record !== undefined)
    return record.name === metadata.name && (record.uid !== metadata.uid || isOver(record.status));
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

/** Why a restored copy without a result has ended. */
export const RESTORED_WITHOUT_RESULT =
  "it was restored from a copy that has no result for this spec, so it may have run already. It is not run again. To run it, delete it and apply its original manifest";

/** The final status of the original, for this copy; undefined if the record has none for this spec. */
export function recordedStatus(object: KubeObject): JsonObject | undefined {
  const record = recordIn(object);
  if (record?.specHash !== specHashOf(object) || !isOver(record.status)) return undefined;
  return atGeneration(record.status, object.metadata.generation);
}

function atGeneration(
  status: JsonObject | undefined,
  observedGeneration: number | undefined,
): JsonObject {
  const conditions = listIn(status, "conditions").map((each) => ({ ...each, observedGeneration }));
  return { ...status, observedGeneration, conditions };
}

/** Writes the final status of a restored copy. The next reconcile makes the record its own. */
export async function endRestored(
  { http, events }: RecordOptions,
  kind: ResourceKind,
  object: KubeObject,
  status: JsonObject,
): Promise<void> {
  const { name = "", namespace = "", resourceVersion = "" } = object.metadata;
  const metadata = { name, namespace, resourceVersion };
  await applyStatus(http, kind, {
    apiVersion: object.apiVersion,
    kind: kind.kind,
    metadata,
    status,
  });
  const note = "it was restored from a copy, and is not run again";
  events.record({ regarding: object, type: "Normal", reason: "Restored", action: "Restore", note });
}

function recordOf(object: KubeObject): RunRecord {
  const { name = "", uid = "" } = object.metadata;
  const record = { version: 1, name, uid, specHash: specHashOf(object) } as const;
  if (!isOver(object.status)) return record;
  // A copy has generations of its own.
  const fields = Object.entries(atGeneration(object.status, undefined)).filter(
    ([field, value]) =>
      field === "conditions" || Buffer.byteLength(JSON.stringify(value ?? "")) <= MAX_FIELD_BYTES,
  );
  return { ...record, status: Object.fromEntries(fields) };
}

/** Brings the record up to date, and returns the object as it is then. Not for a restored copy that has not ended. */
export async function keepRecord(
  { http, backoff, events }: RecordOptions,
  kind: ResourceKind,
  object: KubeObject,
): Promise<KubeObject> {
  const record = recordOf(object);
  if (intentHash(record) === intentHash(recordIn(object))) return object;
  const { name = "", namespace = "", resourceVersion } = object.metadata;
  const annotations = { [RECORD_ANNOTATION]: JSON.stringify(record) };
  const act = { what: `annotate ${kind.kind} ${namespace}/${name}`, intent: record.uid };
  try {
    return await backoff.run(act, () =>
      http.mergePatch({ kind, namespace, name }, { metadata: { resourceVersion, annotations } }),
    );
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const note = `after a restore from a backup it may run again: ${describeRefusal(error)}`;
    const event = { type: "Warning", reason: "NotRecorded", action: "Record", note } as const;
    events.record({ regarding: object, ...event });
    return object;
  }
}
