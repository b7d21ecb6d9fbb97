/**
 * Creates the genesis ConfigMap from what a pod has read in the bucket. The text must have spec.expectedGenesisHash.
 * The ConfigMap names no first claims, so no validator gets a new sign state.
 */
import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import { BackupGenesis } from "@timecoin/sdk/node/backup";
import type { RestoreStatus } from "../../../api/backup-spec.ts";
import { BUCKET_CONTAINER } from "../../../desired/backup/bucket-pods.ts";
import { parseSavedMembers } from "../../../desired/backup/saved-members.ts";
import { genesisConfigMap } from "../../../desired/keys/genesis-config-map.ts";
import { ROSTER_ANNOTATION } from "../../../desired/labels.ts";
import { formatRoster } from "../../../desired/membership/roster.ts";
import { genesisName } from "../../../desired/names.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { storedBackupOf } from "../../../observe/backup/bucket-pods.ts";
import { whyNotThis } from "../../../plan/backup/restore.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";

/** @throws TerminalError if the backup must not be restored. */
async function readChoice(options: ReconcileOptions, { facts }: NetworkView, pod: string) {
  const { namespace, spec } = facts.network;
  const { expectedGenesisHash: hash = "", restore: request } = spec;
  const log = await options.http.jsonLog({ namespace, name: pod }, BUCKET_CONTAINER);
  const output = BackupGenesis.safeParse(log).data;
  if (output === undefined || request === undefined)
    throw new TerminalError(`pod ${pod} has printed no genesis. Delete it to try again`);
  const { genesis: text, note, newestBlockTime } = output;
  const backup = storedBackupOf(output.backup);
  const parsed = parseGenesisFor(hash, text, options.isPossessed);
  if (!parsed.ok || toHex(genesisHashOf(parsed.value)) !== hash)
    throw new TerminalError(`backup ${backup.id} does not have the genesis of chain ${hash}`);
  const fault = whyNotThis(request, backup, Date.parse(newestBlockTime));
  if (fault !== undefined) throw new TerminalError(fault);
  // A backup that the operator has not made names no members. They are then those of the genesis.
  const members = note === undefined ? undefined : parseSavedMembers(note);
  if (note !== undefined && members === undefined)
    throw new TerminalError(
      `this operator cannot read the list of validators in backup ${backup.id}. Name another backup, or use the operator that made it`,
    );
  return { backup, genesis: { text, hash, firstClaims: {}, ...members } };
}

export async function genesisFromBucket(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
  { pod, choice }: { readonly pod: string; readonly choice: string },
): Promise<RestoreStatus> {
  const { network, genesis: present } = view.facts;
  const { backup, genesis } = await readChoice(options, view, pod);
  const configMap = genesisConfigMap(contextOf(options, view), genesis);
  const isCreated = await createOnce(options, KINDS.ConfigMap, configMap);
  // A genesis that is there may have the validators of another time.
  const stored = present.state === "Present" ? formatRoster(present.genesis.roster) : undefined;
  if (!isCreated && genesis.rosterText !== undefined && genesis.rosterText !== stored) {
    const ref = { kind: KINDS.ConfigMap, namespace: network.namespace };
    const metadata = { annotations: { [ROSTER_ANNOTATION]: genesis.rosterText } };
    await options.http.mergePatch({ ...ref, name: genesisName(network.name) }, { metadata });
  }
  const message = `backup ${backup.id} is being restored. Its last block ${backup.height} is of ${backup.blockTime}, and has the hash ${backup.hash}`;
  const event = { type: "Normal", reason: "BackupChosen", action: "Restore" } as const;
  options.events.record({ regarding: object, ...event, note: message });
  return { state: "Restoring", message, backup, choice };
}
