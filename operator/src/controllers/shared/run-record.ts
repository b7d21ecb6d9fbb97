/**
 * Writes the run record of an experiment or a task (observe/task/run-record.ts), and ends a restored copy without running
 * it.
 */

import { intentHash } from "../../desired/intent-hash.ts";
import { RECORD_ANNOTATION } from "../../desired/labels.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import type { JsonObject, KubeObject, ResourceKind } from "../../kube/types.ts";
import { listIn } from "../../observe/object-facts.ts";
import type { RunRecord } from "../../observe/task/run-record.ts";
import { isFinal, recordIn, specHashOf } from "../../observe/task/run-record.ts";
import { applyStatus } from "./apply-status.ts";
import type { ReconcileOptions } from "./options.ts";

type RecordOptions = Pick<ReconcileOptions, "http" | "backoff" | "events">;

/** All annotations of an object share 256 KiB. Larger fields are lists of measurements, which the report has too. */
const MAX_FIELD_BYTES = 16 * 1024;

/** Why a restored copy without a result has ended. */
export const RESTORED_WITHOUT_RESULT =
  "it was restored from a copy that has no result for this spec, so it may have run already. It is not run again. To run it, delete it and apply its original manifest";

/** The final status of the original, for this copy; undefined if the record has none for this spec. */
export function recordedStatus(object: KubeObject): JsonObject | undefined {
  const record = recordIn(object);
  if (record?.specHash !== specHashOf(object) || !isFinal(record.status)) return undefined;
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
  if (!isFinal(object.status)) return record;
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
