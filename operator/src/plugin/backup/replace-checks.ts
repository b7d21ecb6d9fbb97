/** What must hold before a restore stops a network that has a chain. A refusal here has changed nothing. */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { parseSavedMembers } from "../../desired/backup/saved-members.ts";
import { parseRoster } from "../../desired/membership/roster.ts";
import { discardsOldBlocks } from "../../desired/storage/retention.ts";
import type { KubeObject } from "../../kube/types.ts";
import { isShared } from "../../plan/keys/external-validators.ts";
import { PluginError } from "../errors.ts";
import { checkValidator, isUsable, validatorsOf } from "../keys/cluster-keys.ts";
import { type Permission, requirePermissions } from "../permissions.ts";
import { NETWORKS } from "../view.ts";
import type { RestoreFlags } from "./restore-flags.ts";
import { hasLaterBlocks, type RestorePoint } from "./restore-point.ts";
import type { RestoreSource } from "./restore-source.ts";

const refusal = (message: string): PluginError => new PluginError("PLUGIN_USAGE", message);

const hasExternalValidators = (network: TimeCoinNetwork): boolean => {
  const { quorum, validators } = network.status;
  return (
    isShared(network) ||
    (quorum !== undefined && validators !== undefined && quorum.total > validators.active)
  );
};

/** The other validators would keep the later blocks, and this network's would sign against them. */
export function refuseSharedChain({ network, present }: RestoreSource): void {
  if (!hasExternalValidators(network) && !(present && hasExternalValidators(present))) return;
  throw refusal(
    `${network.name} shares its chain with external validators, so it cannot take the chain back alone. All parties must stop, and recover together (docs/incidents/consortium.md)`,
  );
}

export function refuseUnfit(
  { network: { name }, present }: RestoreSource,
  flags: RestoreFlags,
): void {
  if (flags.print || flags.statement === false || flags.giveUpBlocksUntil !== undefined)
    throw refusal(
      `${name} has a chain in this cluster, so --print, --no-statement and --give-up-blocks-until do not apply. To see what the restore would do, answer no`,
    );
  if (present?.spec.paused)
    throw refusal(`${name} is paused, so the operator would not stop its members`);
  const { task, experiment } = present?.status ?? {};
  const busy = task ? `task ${task.name}` : experiment && `experiment ${experiment.name}`;
  if (busy !== undefined)
    throw refusal(`${busy} is working on ${name}. Wait for its end, or delete it`);
}

/** If the bucket ends before the time, blocks from before that time may exist only on the PVCs. */
function refuseShortBucket({ network }: RestoreSource, point: RestorePoint): void {
  if (hasLaterBlocks(point)) return;
  const { height, blockTime } = point.backup;
  throw refusal(
    `the bucket ends with block ${height} of ${blockTime}, and the members may have more blocks from before the time. Run kubectl timecoin backup ${network.name} first. To end with that block, pass --until-height ${height} instead`,
  );
}

/** Reading this much takes a few minutes. Of a larger chain, only the names of the old ranges are checked. */
export const MAX_CHECKED_BYTES = 2 ** 30;

/** Whether the restore deletes a PVC with all blocks, which the user has not given up. */
export const deletesFirstBlock = ({ replaced, present }: RestoreSource): boolean =>
  replaced !== undefined &&
  present !== undefined &&
  (present.status.storage?.completeCopies.length ?? 0) > 0 &&
  !discardsOldBlocks(present.spec);

export function refuseLossOfOldBlocks(source: RestoreSource, firstHeight: number): void {
  if (firstHeight === 1 || !deletesFirstBlock(source)) return;
  throw refusal(
    `the bucket lacks block ${firstHeight - 1}, and the restore would delete the PVCs that have the old blocks. Run kubectl timecoin backup ${source.network.name} first, which uploads them. To give them up, set spec.discardOldBlocksOf`,
  );
}

function refuseMissingKeys(
  { network }: RestoreSource,
  point: RestorePoint,
  items: readonly KubeObject[],
): void {
  const { rosterText } = parseSavedMembers(point.note ?? "") ?? {};
  const validators = parseRoster(rosterText)?.validators ?? validatorsOf(network, items) ?? [];
  const missing = validators
    .map((each) => checkValidator(network, each, items))
    .filter((check) => !isUsable(check));
  if (3 * missing.length < validators.length) return;
  const secrets = missing.map(({ secret }) => secret).join(", ") || "the genesis";
  throw new PluginError(
    "PLUGIN_KEYS_MISSING",
    `the chain could not continue after block ${point.backup.height}, because the cluster lacks ${secrets}. Pass your saved keys with --identity or --file`,
  );
}

const may = (group: string, resource: string, ...verbs: readonly string[]): Permission[] =>
  verbs.map((verb) => ({ verb, group, resource }));

const PERMISSIONS = [
  ...may("timecoin.dev", NETWORKS, "create", "patch", "delete"),
  ...may("", "persistentvolumeclaims", "list", "patch", "delete"),
  ...may("", "secrets", "create", "patch", "delete"),
  ...may("apps", "statefulsets", "delete"),
];

/** @param items the cluster's and the saved keys. */
export async function checkReplacement(
  source: RestoreSource,
  point: RestorePoint,
  flags: RestoreFlags,
  items: readonly KubeObject[],
): Promise<void> {
  const { kubectl, present } = source;
  if (flags.toTime !== undefined) refuseShortBucket(source, point);
  refuseMissingKeys(source, point, items);
  if (present !== undefined) await requirePermissions(kubectl, present.namespace, PERMISSIONS);
}
