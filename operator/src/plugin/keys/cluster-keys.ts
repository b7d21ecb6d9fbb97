/** The Secrets and ConfigMaps that a restore of a network needs, and which key each validator must have. */
import type { TimeCoinNetwork } from "../../api/network.ts";
import type { GenesisValidatorFacts } from "../../desired/context.ts";
import { portable, savedNames } from "../../desired/keys/saved-objects.ts";
import { keysName, validatorNamed } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import { GenesisReader } from "../../observe/keys/genesis-reader.ts";
import { loadedFrom } from "../../observe/keys/key-custody.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { listBy } from "../view.ts";
import { findItem, genesisIdOf, idOf, memberOfKey } from "./keys-file.ts";

/** Not by label, because a Secret that a user has created may have none. */
export const secretsAndConfigMaps = (kubectl: Kubectl): Promise<KubeObject[]> =>
  listBy(kubectl, ["secrets,configmaps"]);

export async function clusterItems(
  kubectl: Kubectl,
  network: TimeCoinNetwork,
): Promise<readonly KubeObject[]> {
  const { name } = network;
  const { secrets, configMaps } = savedNames(network);
  const isNeeded = (item: KubeObject): boolean =>
    item.kind === "Secret"
      ? secrets.includes(item.metadata.name ?? "") || memberOfKey(name, item) !== undefined
      : configMaps.includes(item.metadata.name ?? "");
  return (await secretsAndConfigMaps(kubectl)).filter(isNeeded).map((item) => portable(name, item));
}

/** The network's validators according to the genesis among `items`; undefined without a genesis. */
export function validatorsOf(
  network: TimeCoinNetwork,
  items: readonly KubeObject[],
): readonly GenesisValidatorFacts[] | undefined {
  const configMap = findItem(items, genesisIdOf(network.name));
  if (configMap === undefined) return undefined;
  // The keys of a chain can be saved even if the spec expects another chain.
  const unpinned = { ...network, spec: { ...network.spec, expectedGenesisHash: undefined } };
  const read = new GenesisReader(() => true).read(unpinned, { configMap, claims: new Map() });
  if (read.state === "Invalid")
    throw new PluginError("PLUGIN_USAGE", `${idOf(configMap)} cannot be used: ${read.reason}`);
  return read.state === "Present" ? read.genesis.roster.validators : undefined;
}

export interface KeyCheck {
  readonly name: string;
  readonly secret: string;
  readonly state: "Saved" | "InVault" | "Missing" | "Damaged" | "OtherKey" | "DeclaredLost";
}

export const isUsable = ({ state }: KeyCheck): boolean => state === "Saved" || state === "InVault";

/** Derives the public keys from the private ones, so a label or a name proves nothing. */
export function checkValidator(
  network: TimeCoinNetwork,
  validator: GenesisValidatorFacts,
  items: readonly KubeObject[],
): KeyCheck {
  const { name } = validator;
  const secret = keysName(network.name, validator);
  const item = findItem(items, `Secret ${secret}`);
  if (item === undefined) {
    const override = network.spec.validators.members.find((each) => each.name === name);
    return { name, secret, state: override?.keyLost === true ? "DeclaredLost" : "Missing" };
  }
  const loaded = loadedFrom(item, { network, member: validatorNamed(name) });
  if (!loaded.ok) return { name, secret, state: "Damaged" };
  loaded.keys[Symbol.dispose]();
  const { publicKey, nodeID, vaultKey } = loaded.identity;
  if (publicKey !== validator.publicKey || nodeID !== validator.nodeID)
    return { name, secret, state: "OtherKey" };
  return { name, secret, state: vaultKey === undefined ? "Saved" : "InVault" };
}

export const vaultNote = (checks: readonly KeyCheck[]): string[] =>
  checks.some(({ state }) => state === "InVault")
    ? ["For a key in Vault, the file has only the key's name. Back up Vault too."]
    : [];

/** Undefined if the file has every key that is not declared lost. */
export function missingKeys(path: string, checks: readonly KeyCheck[]): PluginError | undefined {
  const faulty = checks.filter((check) => !isUsable(check) && check.state !== "DeclaredLost");
  if (faulty.length === 0) return undefined;
  const list = faulty.map(({ secret, state }) => `${secret} (${state})`).join(", ");
  return new PluginError("PLUGIN_KEYS_MISSING", `${path} has no usable copy of ${list}`);
}
