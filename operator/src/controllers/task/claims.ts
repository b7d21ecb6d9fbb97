/** Creates and deletes claims for a task. */

import type { Manifest } from "../../api/manifest.ts";
import type { BuildContext } from "../../desired/context.ts";
import { memberManifests } from "../../desired/desired.ts";
import { pruneProtected } from "../../desired/keys/prune-protection.ts";
import { claimName, type Member } from "../../desired/names.ts";
import { claim, withSize } from "../../desired/storage/claim.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { FIELD_MANAGER } from "../../observe/drift/drift.ts";
import { claimSizeFor } from "../../plan/backup/claim-size.ts";
import type { MemberFacts } from "../../plan/facts.ts";
import { deleteClaim, refuseStaleDecision } from "../shared/guards.ts";
import type { TaskContext } from "./action.ts";

/** Creates the member's claim without data. */
export async function makeClaim(context: TaskContext, subject: MemberFacts): Promise<string> {
  const size = claimSizeFor(context.view.facts, subject, context.task.status.backup);
  const empty = memberManifests(context, subject.member, "", size).claim;
  await context.options.http.apply(KINDS.PersistentVolumeClaim, empty, {
    fieldManager: FIELD_MANAGER,
  });
  return `created claim ${empty.metadata.name}, empty`;
}

/** Deletes the member's claim, if it has the UID in the plan. */
export async function deletePlannedClaim(
  { options, view, task, network }: TaskContext,
  { member }: MemberFacts,
): Promise<string> {
  const name = claimName(network.name, member.name);
  const uid = task.status.plan?.deletesClaim ?? "";
  refuseStaleDecision(options, view, member.name);
  await deleteClaim(options, { namespace: network.namespace, name, uid });
  return `deleted claim ${name}`;
}

interface ExtraClaim {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly size: string;
  /** Defaults to the member's class. */
  readonly storageClassName: string | undefined;
}

/** A claim for a copy of the member's data. It has no owner, so it outlives its task and its network. */
export function extraClaim(context: BuildContext, member: Member, fields: ExtraClaim): Manifest {
  const { name, labels, size, storageClassName } = fields;
  const own = withSize(claim(context, member, ""), size);
  return pruneProtected({
    ...own,
    metadata: { name, namespace: context.network.namespace, labels },
    spec: { ...own.spec, ...(storageClassName === undefined ? {} : { storageClassName }) },
  });
}

export const lacksClass = async (
  { options }: TaskContext,
  name: string | undefined,
): Promise<boolean> =>
  name !== undefined && !(await readIfThere(options.http, { kind: KINDS.StorageClass, name }));
