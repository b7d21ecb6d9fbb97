/**
 * The file of saved keys: a Kubernetes List of Secrets and ConfigMaps without a namespace or an owner, so that
 * `kubectl create -f` accepts it in any cluster. Secrets that were exported with kubectl can be read too. From
 * version 2 on, a field beside the items has the network's spec.
 */
import { randomUUID } from "node:crypto";
import { existsSync, realpathSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import { reasonOf } from "@timecoin/protocol/types/errors";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import {
  STORED_FORMATS,
  typeInJson,
  whyOtherVersion,
} from "@timecoin/protocol/types/stored-formats";
import { readText } from "@timecoin/runtime/local-files";
import { parseJson } from "@timecoin/sdk/client/http";
import { z } from "zod";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import { listText, portable } from "../../desired/keys/saved-objects.ts";
import { TREASURY_KEY_FILE } from "../../desired/keys/treasury-secret.ts";
import {
  GENESIS_HASH_ANNOTATION,
  SAVED_ANNOTATION,
  SIGNS_FOR_ANNOTATION,
} from "../../desired/labels.ts";
import { chaosSecretName, faucetKeyName, genesisName } from "../../desired/names.ts";
import { isJsonObject } from "../../kube/errors.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { PluginError } from "../errors.ts";
import { objectsIn } from "../manifest-file.ts";

export const KEYS_FORMATS = [STORED_FORMATS.storedKeys1, STORED_FORMATS.storedKeys] as const;

const SpecFieldSchema = z.object({ spec: z.custom<JsonObject>(isJsonObject) });

const ItemSchema = z.union([
  z.object({
    kind: z.literal("Secret"),
    data: z.record(z.string(), z.base64()).optional(),
    stringData: z.never().optional(),
  }),
  z.object({ kind: z.literal("ConfigMap"), data: z.record(z.string(), z.string()).optional() }),
]);

/** Such as "Secret demo-treasury". */
export const idOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.name}`;

export const findItem = (items: readonly KubeObject[], id: string): KubeObject | undefined =>
  items.find((item) => idOf(item) === id);

export const genesisIdOf = (network: string): string => `ConfigMap ${genesisName(network)}`;

export const hasSameData = (a: KubeObject, b: KubeObject): boolean =>
  isDeepStrictEqual(a.data, b.data);

/** The member whose current, former or next key is in this Secret. */
export function memberOfKey(network: string, item: KubeObject): string | undefined {
  const [, owner, member] = /^Secret (.+)-([a-z0-9]+-\d+)-keys(-\d+)?$/.exec(idOf(item)) ?? [];
  return owner === network ? member : undefined;
}

export const isTreasury = ({ data }: KubeObject): boolean => TREASURY_KEY_FILE in (data ?? {});

/** Unlike a token or a bucket's credentials, a key cannot be issued again. */
export const isKey = (network: string, item: KubeObject): boolean =>
  memberOfKey(network, item) !== undefined ||
  isTreasury(item) ||
  [faucetKeyName(network), chaosSecretName(network)].includes(item.metadata.name ?? "");

/** The genesis hash of the chain that these objects belong to; undefined if they do not show it. */
export function chainOf(network: string, items: readonly KubeObject[]): string | undefined {
  const genesis = findItem(items, genesisIdOf(network));
  if (genesis === undefined) {
    const keys = items.filter((item) => memberOfKey(network, item) !== undefined);
    const chains = new Set(
      keys.flatMap(({ metadata }) => metadata.annotations?.[SIGNS_FOR_ANNOTATION] ?? []),
    );
    return chains.size === 1 ? [...chains][0] : undefined;
  }
  const recorded = genesis.metadata.annotations?.[GENESIS_HASH_ANNOTATION];
  // The operator verifies the validators' proofs, which takes seconds for a large genesis.
  const parsed = parseGenesisFor(recorded, genesis.data?.[GENESIS_KEY] ?? "", () => true);
  const hash = parsed.ok ? toHex(genesisHashOf(parsed.value)) : undefined;
  if (hash !== undefined && hash === (recorded ?? hash)) return hash;
  throw new PluginError("PLUGIN_INPUT", `the genesis in ${idOf(genesis)} is damaged`);
}

export interface KeysFile {
  readonly path: string;
  readonly genesisHash: string | undefined;
  readonly items: readonly KubeObject[];
  /** An export of a whole namespace also has other networks' keys, and Secrets that the operator recreates. */
  readonly others: readonly KubeObject[];
  readonly spec?: JsonObject | undefined;
}

export function readKeysFile(path: string, network: string, text = readText(path)): KeysFile {
  const unreadable = text.startsWith("age-encryption.org/")
    ? "it is encrypted. Open it with age --decrypt first"
    : whyOtherVersion(KEYS_FORMATS, typeInJson(text));
  if (unreadable !== undefined) throw new PluginError("PLUGIN_INPUT", `${path}: ${unreadable}`);
  const all = objectsIn(path, text);
  const invalid = all.find((item) => !ItemSchema.safeParse(item).success);
  if (invalid !== undefined)
    throw new PluginError(
      "PLUGIN_INPUT",
      `${path}: ${idOf(invalid)} is neither a Secret with base64 data nor a ConfigMap`,
    );
  const repeated = all.find((item) => findItem(all, idOf(item)) !== item);
  if (repeated !== undefined)
    throw new PluginError("PLUGIN_INPUT", `${path} has ${idOf(repeated)} twice`);
  const isGenesis = (item: KubeObject): boolean => idOf(item) === genesisIdOf(network);
  if (!all.some((item) => isGenesis(item) || memberOfKey(network, item) !== undefined))
    throw new PluginError("PLUGIN_INPUT", `${path} has no key of a network named ${network}`);
  const isOwn = (item: KubeObject): boolean =>
    item.metadata.annotations?.[SAVED_ANNOTATION] === network ||
    isGenesis(item) ||
    isKey(network, item);
  const items = all.filter(isOwn).map((item) => portable(network, item));
  const others = all.filter((item) => !isOwn(item));
  const spec = SpecFieldSchema.safeParse(parseJson(plainJson(text))).data?.spec;
  return { path, genesisHash: chainOf(network, items), items, others, spec };
}

export function refuseOtherChain({ path, genesisHash }: KeysFile, chain: string | undefined): void {
  if (chain === undefined || genesisHash === undefined || chain === genesisHash) return;
  throw new PluginError(
    "PLUGIN_OTHER_CHAIN",
    `${path} is for chain ${genesisHash}, and the network has chain ${chain}`,
  );
}

/** A crash leaves the old file or the new one. A symbolic link keeps pointing to the file. */
export async function writeKeysFile(
  path: string,
  items: readonly KubeObject[],
  spec: JsonObject,
): Promise<void> {
  const text = listText(items, { type: STORED_FORMATS.storedKeys, spec });
  const target = existsSync(path) ? realpathSync(path) : path;
  const temporary = `${target}.${randomUUID()}.tmp`;
  try {
    writeFileSync(temporary, text, { flag: "wx", mode: 0o600, flush: true });
    renameSync(temporary, target);
    await using folder = await open(dirname(target));
    await folder.sync();
  } catch (error) {
    if (existsSync(temporary)) rmSync(temporary);
    throw new PluginError("PLUGIN_FILE", `${path} cannot be written: ${reasonOf(error)}`);
  }
}
