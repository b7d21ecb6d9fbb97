/** `check-keys`: whether a keys file has the keys of a network's validators, as they are now or in a backup. */
import { BackupGenesis } from "@timecoin/sdk/node/backup";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { parseSavedMembers } from "../../desired/backup/saved-members.ts";
import type { GenesisValidatorFacts } from "../../desired/context.ts";
import { genesisConfigMap } from "../../desired/keys/genesis-config-map.ts";
import { VAULT_KEY_FILE } from "../../desired/keys/keys-secret.ts";
import { TREASURY_KEY_FILE } from "../../desired/keys/treasury-secret.ts";
import { keysName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import { fileIn } from "../../observe/keys/key-custody.ts";
import { bucketChainOf, readBucket } from "../backup/read-bucket.ts";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import type { NetworkSource } from "../manifest-file.ts";
import { columns, type Output } from "../output.ts";
import {
  checkValidator,
  clusterItems,
  isUsable,
  type KeyCheck,
  missingKeys,
  validatorsOf,
  vaultNote,
} from "./cluster-keys.ts";
import {
  chainOf,
  findItem,
  genesisIdOf,
  hasSameData,
  idOf,
  isKey,
  isTreasury,
  type KeysFile,
  memberOfKey,
  refuseOtherChain,
} from "./keys-file.ts";

/** What the file is compared with. */
interface Reference {
  readonly name: string;
  readonly items: readonly KubeObject[];
}

/** `backup` is an id, or true for the newest verified backup. */
async function backupReference(
  source: NetworkSource,
  file: KeysFile,
  backup: string | true,
  dialog: Dialog,
): Promise<Reference> {
  const { network } = source;
  const hash = bucketChainOf(network, file);
  const id = backup === true ? network.status.backup?.last?.id : backup;
  const flags = id === undefined ? [] : [`--id=${id}`];
  const read = await readBucket(source, { command: "genesis", flags, hash }, BackupGenesis, dialog);
  const members = read.note === undefined ? undefined : parseSavedMembers(read.note);
  const name = `backup ${read.backup.id}`;
  if (read.note !== undefined && members === undefined)
    throw new PluginError("PLUGIN_BUCKET", `this plugin cannot read the validators of ${name}`);
  const context = { network, operator: { namespace: undefined, clusterDomain: "" } };
  const genesis = genesisConfigMap(context, {
    text: read.genesis,
    hash,
    firstClaims: {},
    ...members,
  });
  // A backup does not name the treasury, so the file's treasury is only checked for damage.
  return { name, items: [genesis, ...file.items.filter(isTreasury)] };
}

function checkOther(network: string, key: KubeObject, file: KeysFile): KeyCheck {
  const secret = key.metadata.name ?? "";
  const name = memberOfKey(network, key) ?? secret.replace(`${network}-`, "");
  const saved = findItem(file.items, idOf(key));
  if (saved === undefined) return { name, secret, state: "Missing" };
  if (isTreasury(saved) && !fileIn(saved, TREASURY_KEY_FILE).ok)
    return { name, secret, state: "Damaged" };
  if (!hasSameData(saved, key)) return { name, secret, state: "OtherKey" };
  return { name, secret, state: saved.data?.[VAULT_KEY_FILE] === undefined ? "Saved" : "InVault" };
}

function rotationNotes(
  network: TimeCoinNetwork,
  validator: GenesisValidatorFacts,
  file: KeysFile,
): string[] {
  const { name, keyNumber = 1 } = validator;
  const next = `Secret ${keysName(network.name, { name, keyNumber: keyNumber + 1 })}`;
  if (findItem(file.items, next) === undefined) return [];
  return [
    `warning: ${name} does not use its newer key in ${next}. A restore undoes later rotations, so rotate the key again afterwards`,
  ];
}

function missingGenesis({ name }: TimeCoinNetwork, file: KeysFile): PluginError | undefined {
  const id = genesisIdOf(name);
  if (findItem(file.items, id) !== undefined) return undefined;
  return new PluginError("PLUGIN_KEYS_MISSING", `${file.path} lacks the genesis, ${id}`);
}

export async function checkKeys(
  source: NetworkSource,
  file: KeysFile,
  backup: string | true | undefined,
  dialog: Dialog,
): Promise<Output> {
  const { kubectl, network } = source;
  const { name: against, items } =
    backup === undefined
      ? { name: `network ${network.name}`, items: await clusterItems(kubectl, network) }
      : await backupReference(source, file, backup, dialog);
  refuseOtherChain(file, chainOf(network.name, items));
  const validators = validatorsOf(network, items);
  if (validators === undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      `${against} has no genesis in the cluster. If the network is new, wait until it has one. If its genesis is lost, pass --backup to check the file against a backup`,
    );
  const checks = validators.map((validator) => checkValidator(network, validator, file.items));
  const others = items
    .filter((item) => isKey(network.name, item))
    .filter(({ metadata }) => !checks.some(({ secret }) => secret === metadata.name))
    .map((key) => checkOther(network.name, key, file));
  const keys = [...checks, ...others];
  const isSecondKey = (key: KeyCheck): boolean =>
    checks.some(({ name, secret }) => name === key.name && secret !== key.secret);
  const usable = checks.filter(isUsable).length;
  return {
    value: { file: file.path, against, validators: checks.length, usable, keys },
    lines: [
      ...columns([
        ["KEY OF", "SECRET", "STATE"],
        ...keys.map((key) => [
          isSecondKey(key) ? `${key.name} (not in use)` : key.name,
          key.secret,
          key.state,
        ]),
      ]),
      `${file.path} has ${usable} of ${checks.length} validator keys of ${against}`,
      ...vaultNote(keys),
      ...validators.flatMap((validator) => rotationNotes(network, validator, file)),
    ],
    // A backup has its own copy of the genesis.
    failure:
      missingKeys(file.path, keys) ??
      (backup === undefined ? missingGenesis(network, file) : undefined),
  };
}
