/**
 * A CRD that is older than the operator lacks fields of a status, such as a permit (docs/design/operator.md#crds). The
 * API server refuses such a write, or drops the fields. Both show in its response, so no right to read CRDs is needed.
 */
import { TerminalError } from "../../kube/controller/controller.ts";
import { isJsonObject, KubeError } from "../../kube/errors.ts";
import type { KubeObject } from "../../kube/types.ts";

export class OldCrd extends TerminalError {
  /** The object's new resourceVersion, if the server stored the rest of the status. */
  readonly resourceVersion: string | undefined;

  constructor({ kind }: KubeObject, field: string, resourceVersion?: string) {
    super(
      `the CRD of ${kind} is older than this operator: it has no field ${field}. Upgrade the chart timecoin-crds to the version of the operator`,
    );
    this.resourceVersion = resourceVersion;
  }
}

/**
 * The result of a status write.
 * @throws OldCrd if the server did not store every field.
 */
export async function wholeStatus(
  intent: KubeObject,
  write: Promise<KubeObject>,
): Promise<KubeObject> {
  const live = await write.catch((error: unknown) => {
    const text = error instanceof KubeError ? error.message : "";
    const [, field] = /\.(status\S*): field not declared in schema/.exec(text) ?? [];
    throw field === undefined ? error : new OldCrd(intent, field);
  });
  const kept = new Set(fieldsOf(live.status, "status"));
  const lost = fieldsOf(intent.status, "status").find((field) => !kept.has(field));
  if (lost !== undefined) throw new OldCrd(intent, lost, live.metadata.resourceVersion);
  return live;
}

/** The paths of all values. The server may drop a null or an empty list, and order a list in another way. */
function fieldsOf(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, `${path}[]`));
  if (isJsonObject(value))
    return Object.entries(value).flatMap(([name, inner]) => fieldsOf(inner, `${path}.${name}`));
  return value === undefined || value === null ? [] : [path];
}
