/** `save-keys`: adds the cluster's keys and the spec to a file. The file never loses a key, and is written before the save is recorded. */
import { hash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { reasonOf } from "@timecoin/protocol/types/errors";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { counted } from "../../api/wording.ts";
import { portable, savedSpec } from "../../desired/keys/saved-objects.ts";
import { TREASURY_KEY_FILE } from "../../desired/keys/treasury-secret.ts";
import { SAVED_ANNOTATION } from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import { fileIn } from "../../observe/keys/key-custody.ts";
import { PluginError } from "../errors.ts";
import type { Output } from "../output.ts";
import { findBy, NETWORKS, type View } from "../view.ts";
import {
  checkValidator,
  clusterItems,
  isUsable,
  missingKeys,
  validatorsOf,
  vaultNote,
} from "./cluster-keys.ts";
import {
  chainOf,
  findItem,
  hasSameData,
  idOf,
  isKey,
  type KeysFile,
  memberOfKey,
  readKeysFile,
  refuseOtherChain,
  writeKeysFile,
} from "./keys-file.ts";

function earlierSave(path: string, network: string): KeysFile {
  const stats = existsSync(path) ? statSync(path) : undefined;
  if (path === "-" || stats?.isFile() === false)
    throw new PluginError("PLUGIN_FILE", `${path} is not a regular file`);
  if (stats !== undefined && stats.size > 0) return readKeysFile(path, network);
  return { path, genesisHash: undefined, items: [], others: [] };
}

/** A second key with the same name gets a name that the operator does not use. */
function setAside(network: string, item: KubeObject): KubeObject {
  const suffix = hash("sha256", JSON.stringify(item.data ?? {})).slice(0, 8);
  return portable(network, {
    ...item,
    metadata: { name: `${item.metadata.name}-other-${suffix}` },
  });
}

export function merge(
  network: TimeCoinNetwork,
  earlier: KeysFile,
  current: readonly KubeObject[],
): { readonly items: readonly KubeObject[]; readonly notes: readonly string[] } {
  const items = new Map([...earlier.others, ...earlier.items].map((item) => [idOf(item), item]));
  const validators = validatorsOf(network, [...current, ...earlier.items]) ?? [];
  const works = (key: KubeObject): boolean =>
    fileIn(key, TREASURY_KEY_FILE).ok ||
    validators.some((validator) => isUsable(checkValidator(network, validator, [key])));
  const notes: string[] = [];
  for (const item of current) {
    const saved = items.get(idOf(item));
    if (saved === undefined || hasSameData(saved, item) || !isKey(network.name, saved)) {
      items.set(idOf(item), item);
      continue;
    }
    // A damaged or wrong Secret in the cluster must not displace the right key.
    const [kept, other] = works(saved) && !works(item) ? [saved, item] : [item, saved];
    const aside = setAside(network.name, other);
    items.set(idOf(kept), kept).set(idOf(aside), aside);
    const which = other === saved ? "the earlier version" : "the cluster's unusable version";
    notes.push(`warning: ${idOf(item)} has changed. The file has ${which} as ${idOf(aside)}`);
  }
  return { items: [...items.values()], notes };
}

/** Returns an error instead of throwing it, because the user must still learn that the file is written. */
async function recordSave(
  { kubectl, network }: View,
  keys: readonly KubeObject[],
): Promise<PluginError | undefined> {
  if (keys.length === 0) return undefined;
  const names = keys.map(({ metadata }) => metadata.name ?? "");
  try {
    await kubectl.run([
      "annotate",
      "secrets",
      ...names,
      `${SAVED_ANNOTATION}=${network.name}`,
      "--overwrite",
    ]);
    return undefined;
  } catch (error) {
    const message = `the file is written, but the save is not recorded in the cluster: ${reasonOf(error)}`;
    return new PluginError("PLUGIN_KUBECTL", message);
  }
}

export async function saveKeys(view: View, path: string): Promise<Output> {
  const { network } = view;
  const current = await clusterItems(view.kubectl, network);
  const keys = current.filter((item) => memberOfKey(network.name, item) !== undefined);
  const earlier = earlierSave(path, network.name);
  if (keys.length === 0 && earlier.items.length === 0)
    throw new PluginError("PLUGIN_USAGE", `network ${network.name} has no keys to save`);
  const genesisHash = chainOf(network.name, current) ?? earlier.genesisHash;
  refuseOtherChain(earlier, genesisHash);
  const { items, notes } = merge(network, earlier, current);
  const object = await findBy(view.kubectl, NETWORKS, network.name);
  await writeKeysFile(path, items, savedSpec(object ?? {}));
  const validators = validatorsOf(network, items);
  // A file without the genesis cannot restore the chain, so the status must keep asking for a save.
  const unrecorded = validators && (await recordSave(view, keys));
  const checks = (validators ?? []).map((validator) => checkValidator(network, validator, items));
  const added = current.map(idOf).filter((id) => findItem(earlier.items, id) === undefined);
  return {
    value: { file: path, genesisHash, objects: items.map(idOf), added },
    lines: [
      ...added.map((id) => `added ${id}`),
      ...notes,
      `wrote ${counted(items.length, "object")} to ${path}`,
      validators === undefined
        ? "The network has no genesis. Save again once it has one."
        : `genesis hash: ${genesisHash}`,
      ...vaultNote(checks),
      "The file is not encrypted. Keep it secret, outside the cluster and the bucket.",
    ],
    failure: missingKeys(path, checks) ?? unrecorded,
  };
}
