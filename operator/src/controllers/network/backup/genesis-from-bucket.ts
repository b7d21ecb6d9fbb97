/**
 * Creates the genesis ConfigMap from what a pod has read in the bucket. The text must have spec.expectedGenesisHash.
 * The ConfigMap names no first claims, so no validator gets a new sign state.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import { BackupGenesis } from "@timecoin/sdk/node/backup";
import type { RestoreStatus } from "../../../api/backup-spec.ts";
import { BUCKET_CONTAINER } from "../../../desired/backup/bucket-pods.ts";
import { genesisConfigMap } from "../../../desired/keys/genesis-config-map.ts";
import { ROSTER_ANNOTATION } from "../../../desired/labels.ts";
import { formatRoster, parseRoster, withJoined } from "../../../desired/membership/roster.ts";
import { genesisName, keysName, validatorNamed, withNextKey } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { storedBackupOf } from "../../../observe/backup/bucket-pods.ts";
import type { GenesisRead } from "../../../plan/backup/actions.ts";
import { chooseBackup, validatorsIn } from "../../../plan/backup/choice.ts";
import { hasPeersOutside } from "../../../plan/backup/restore.ts";
import { adviceOf, renewal, restoreReport } from "../../../plan/backup/restore-report.ts";
import type { Facts } from "../../../plan/facts.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { AdvisedError } from "./attempt.ts";

/** The operator cannot list Secrets, so it reads those of its members and of the validators that the backups name. */
async function ownNodeIDs(
  { custody }: ReconcileOptions,
  { network, members }: Facts,
  found: BackupGenesis,
): Promise<ReadonlySet<string>> {
  const candidates = found.series
    .flatMap(validatorsIn)
    .map(({ name, keyNumber }) => ({ ...validatorNamed(name), keyNumber }))
    .flatMap((member) => [member, withNextKey(member)]);
  const bySecret = new Map(candidates.map((member) => [keysName(network.name, member), member]));
  const secrets = members.map(({ identity }) => identity);
  for (const member of bySecret.values()) secrets.push(await custody.identityOf(network, member));
  return new Set(secrets.flatMap((each) => (each.state === "Present" ? each.identity.nodeID : [])));
}

/** @throws AdvisedError if the backup must not be restored. */
async function readChoice(options: ReconcileOptions, { facts }: NetworkView, pod: string) {
  const { namespace, spec } = facts.network;
  const { expectedGenesisHash: hash = "", restore: request } = spec;
  const log = await options.http.jsonLog({ namespace, name: pod }, BUCKET_CONTAINER);
  const found = BackupGenesis.safeParse(log).data;
  if (found === undefined || request === undefined)
    throw new AdvisedError(
      renewal(facts, `pod ${pod} has printed no genesis. Its image must be 0.3.0 or later`),
    );
  const { genesis: text } = found;
  const parsed = parseGenesisFor(hash, text, options.isPossessed);
  if (!parsed.ok || toHex(genesisHashOf(parsed.value)) !== hash) {
    const cause = `backup ${found.backup.id} does not have the genesis of chain ${hash}`;
    throw new AdvisedError(adviceOf(facts, cause, "ChooseBackup"));
  }
  const nodeIDs = await ownNodeIDs(options, facts, found);
  const choice = chooseBackup({ facts, request, found, nodeIDs });
  if ("nextSteps" in choice) throw new AdvisedError(choice);
  if ("candidateId" in choice) return choice;
  const { backup, members, otherSeries } = choice;
  const { revokedRecipients } = request;
  const genesis = { text, hash, firstClaims: {}, revokedRecipients, ...members };
  return { backup: storedBackupOf(backup), genesis, otherSeries: [...otherSeries] };
}

/** External nodes have the blocks after the backup, so the validators that joined in those blocks stay members. */
function restoredRoster(facts: Facts, ofBackup: string | undefined): string | undefined {
  const roster = parseRoster(ofBackup);
  if (roster === undefined || facts.genesis.state !== "Present" || !hasPeersOutside(facts))
    return ofBackup;
  const later = facts.genesis.genesis.roster.validators.filter(
    ({ name }) => validatorNamed(name).index >= roster.nextNumber,
  );
  return formatRoster(later.reduce(withJoined, roster));
}

export async function genesisFromBucket(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
  { pod, choice, intent }: GenesisRead,
): Promise<RestoreStatus> {
  const { network, genesis: present } = view.facts;
  const read = await readChoice(options, view, pod);
  if ("candidateId" in read) {
    const { candidateId: id } = read;
    const report = restoreReport(view.facts, "Restoring", { message: `reading backup ${id}` });
    return { ...report, candidate: { id, foundBy: intent } };
  }
  const { backup, genesis, otherSeries } = read;
  const configMap = genesisConfigMap(contextOf(options, view), genesis);
  const isCreated = await createOnce(options, KINDS.ConfigMap, configMap);
  // A genesis that is there may have the validators of another time.
  const stored = present.state === "Present" ? formatRoster(present.genesis.roster) : undefined;
  const rosterText = restoredRoster(view.facts, genesis.rosterText);
  if (!isCreated && rosterText !== undefined && rosterText !== stored) {
    const ref = { kind: KINDS.ConfigMap, namespace: network.namespace };
    const metadata = { annotations: { [ROSTER_ANNOTATION]: rosterText } };
    await options.http.mergePatch({ ...ref, name: genesisName(network.name) }, { metadata });
  }
  const message = `backup ${backup.id} is being restored. Its last block ${backup.height} is of ${backup.blockTime}, and has the hash ${backup.hash}`;
  const event = { type: "Normal", reason: "BackupChosen", action: "Restore" } as const;
  options.events.record({ regarding: object, ...event, note: message });
  return {
    state: "Restoring",
    message,
    backup,
    ...(genesis.image !== undefined && { image: genesis.image }),
    choice,
    ...(otherSeries.length > 0 && { otherSeries }),
  };
}
