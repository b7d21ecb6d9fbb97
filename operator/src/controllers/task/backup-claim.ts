/** The claim that spec.backup names. A Snapshot writes to it, and a Restore from Backup reads it. */

import type { TaskSpec, TimeCoinTask } from "../../api/task.ts";
import { BACKUP_LABEL, LAST_HASH_ANNOTATION } from "../../desired/labels.ts";
import { GENESIS_FILE } from "../../desired/member/paths.ts";
import { claimMount, configMount, type Mount } from "../../desired/task/one-shot-pod.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { TaskContext } from "./action.ts";
import { genesisSource, type PodContext } from "./task-pod.ts";

export interface ClaimFindings {
  /** NoClass: both the claim and its StorageClass are missing. */
  readonly backup?: "Missing" | "NoClass" | "Usable" | "OfMember" | "Foreign";
  /** The hash of the backup's last block, from an annotation of the claim. */
  readonly lastHash?: string | undefined;
}

const BACKUP_FOLDER = "/backup";
export const BACKUP_ARGS = ["--genesis-file", GENESIS_FILE, "--backup", BACKUP_FOLDER];

export const backupMounts = (context: PodContext, readOnly: boolean): readonly Mount[] => [
  configMount(genesisSource(context)),
  { ...claimMount("backup", BACKUP_FOLDER, context.task.spec.backup?.claimName ?? ""), readOnly },
];

/** A pod changes the owner of every file that it mounts, so a task mounts only claims labelled as backups. */
export async function readBackupClaim({
  options: { http },
  task,
}: TaskContext): Promise<ClaimFindings> {
  const { spec, namespace } = task;
  const name = spec.backup?.claimName;
  if (name === undefined) return {};
  // Checked by name, because a network would mistake such a claim for one that a member has lost.
  if (/-\d+-data$/.test(name)) return { backup: "OfMember" };
  const claim = await readIfThere(http, { kind: KINDS.PersistentVolumeClaim, namespace, name });
  if (claim === undefined || claim.metadata.deletionTimestamp !== undefined)
    return { backup: "Missing" };
  const { labels, annotations } = claim.metadata;
  const backup = labels?.[BACKUP_LABEL] === spec.networkRef.name ? "Usable" : "Foreign";
  return { backup, lastHash: annotations?.[LAST_HASH_ANNOTATION] };
}

/** Why the task may not use the claim that it names; undefined if it may. */
export function backupFault({ backup, networkRef }: TaskSpec, findings: ClaimFindings) {
  const claim = `claim ${backup?.claimName}`;
  if (findings.backup === "OfMember") return `${claim} is named like a member's. Name another one`;
  if (findings.backup !== "Foreign") return undefined;
  return `${claim} is not meant for backups of this network. Name another one, or give it the label ${BACKUP_LABEL}=${networkRef.name}`;
}

export const whyNoClaim = ({ spec }: TimeCoinTask, findings: ClaimFindings): string | undefined =>
  findings.backup === undefined || findings.backup === "Usable"
    ? undefined
    : (backupFault(spec, findings) ?? `claim ${spec.backup?.claimName} does not exist`);
