/** Writes spec.restore: into a new network, or into the one that waits for its chain. */
import type { RestoreSpec } from "../../api/backup-spec.ts";
import { rfc3339 } from "../../api/rfc3339.ts";
import { isJsonObject } from "../../kube/errors.ts";
import type { KubeObject } from "../../kube/types.ts";
import { patchArgs } from "../changes.ts";
import type { NetworkSource } from "../manifest-file.ts";
import { networkPatch } from "../output.ts";
import { NETWORKS } from "../view.ts";
import type { RestoreSource } from "./restore-source.ts";

export interface RestoreFields {
  readonly expectedGenesisHash: string;
  readonly restore: RestoreSpec;
}

/** A field that is undefined is removed from the earlier request. */
export type Choices = Omit<RestoreSpec, "requestedAt">;

/** The statement of an earlier request never counts. */
export function fieldsOf(source: RestoreSource, choices: Choices): RestoreFields {
  const earlier = source.network.spec.restore;
  const revoked = new Set([...(earlier?.revokedRecipients ?? []), ...source.revokedRecipients]);
  const restore = {
    ...earlier,
    statement: undefined,
    ...choices,
    requestedAt: rfc3339(Date.now()),
    ...(revoked.size > 0 && { revokedRecipients: [...revoked] }),
  };
  return { expectedGenesisHash: source.genesisHash, restore };
}

export const manifestOf = (
  { network, unapplied, changes }: RestoreSource,
  fields: RestoreFields,
): object =>
  unapplied
    ? { ...unapplied, spec: { ...unapplied.spec, ...fields } }
    : networkPatch(network.name, { ...changes, ...fields });

const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
/** The field manager with which `kubectl apply set-last-applied` writes. */
const RECORD_MANAGER = "kubectl";

/** The manifest without a record of an earlier apply, which `kubectl create` would rewrite to all that it sends. */
function withoutApplyRecord(manifest: KubeObject): KubeObject {
  const { [LAST_APPLIED]: _, ...annotations } = manifest.metadata.annotations ?? {};
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}

export function submit(
  { kubectl, network, unapplied, changes }: RestoreSource,
  fields: RestoreFields,
  ...flags: readonly string[]
): Promise<string> {
  if (unapplied !== undefined)
    return kubectl.run(["create", `--field-manager=${RECORD_MANAGER}`, "--filename=-", ...flags], {
      input: JSON.stringify({
        ...withoutApplyRecord(unapplied),
        spec: { ...unapplied.spec, ...fields },
      }),
    });
  // In a merge patch, null removes a field.
  const patch = JSON.stringify(
    { spec: { ...changes, ...fields } },
    (_, value: unknown) => value ?? null,
  );
  return kubectl.run([...patchArgs(network.name, patch), ...flags]);
}

/** The fields of an object, as metadata.managedFields lists them. */
const fieldSetOf = (value: unknown): object =>
  Object.fromEntries(
    Object.entries(isJsonObject(value) ? value : {})
      .filter(([, inner]) => inner !== undefined)
      .map(([name, inner]) => [`f:${name}`, fieldSetOf(inner)]),
  );

/**
 * Lets the user apply the manifest later without removing the restore's fields.
 * - `kubectl apply` removes only fields of the last applied manifest, so the user's manifest is recorded as that.
 * - `kubectl apply --server-side` takes over all fields of the manager of that record, and keeps a field that has a
 *   second manager. That manager is added with a patch, because an apply would take over the other fields too.
 */
export async function protectFromApply(
  { kubectl, network, unapplied }: NetworkSource,
  spec: RestoreFields,
): Promise<void> {
  if (unapplied === undefined) return;
  const value = {
    manager: "timecoin-restore",
    operation: "Update",
    apiVersion: unapplied.apiVersion,
    fieldsType: "FieldsV1",
    fieldsV1: fieldSetOf({ spec }),
  };
  const patch = JSON.stringify([{ op: "add", path: "/metadata/managedFields/-", value }]);
  await kubectl.run(["patch", NETWORKS, network.name, "--type=json", `--patch=${patch}`]);
  await kubectl.run(["apply", "set-last-applied", "--create-annotation", "--filename=-"], {
    input: JSON.stringify(withoutApplyRecord(unapplied)),
  });
}
