/**
 * Turns the encrypted files of a bucket into one file of saved keys (docs/design/backups.md#keys-in-the-bucket).
 * Anyone can encrypt to a recipient, so a file counts only if it has a private node key that only this network has:
 * that of one of its validators in the genesis, or of a validator in another file that counts.
 */
import { fromHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { parseGenesisFor } from "@timecoin/protocol/genesis";
import { whyOtherVersion } from "@timecoin/protocol/types/stored-formats";
import type { KeysFetched } from "@timecoin/runtime/daemon/stored-keys";
import { parseJson } from "@timecoin/sdk/client/http";
import { z } from "zod";
import { nodeIdIn } from "../../api/consortium-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { counted } from "../../api/wording.ts";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import {
  NODE_KEY_FILE,
  VALIDATOR_KEY_FILE,
  VAULT_KEY_FILE,
} from "../../desired/keys/keys-secret.ts";
import { validatorsIn } from "../../observe/keys/genesis-reader.ts";
import { fileIn } from "../../observe/keys/key-custody.ts";
import { hasPeersOutside } from "../../plan/backup/restore.ts";
import { PluginError } from "../errors.ts";
import { checkValidator, isUsable, validatorsOf } from "./cluster-keys.ts";
import type { Decrypt } from "./identity-file.ts";
import { findItem, genesisIdOf, KEYS_FORMATS, type KeysFile, readKeysFile } from "./keys-file.ts";
import { merge } from "./save-keys.ts";

const HeaderSchema = z.object({
  type: z.literal(KEYS_FORMATS),
  network: z.string(),
  storedAt: z.iso.datetime(),
});

export interface StoredKeysInput {
  readonly network: TimeCoinNetwork;
  readonly genesisHash: string;
  readonly files: KeysFetched["files"];
  readonly decrypt: Decrypt;
  /** The user vouches for this validator, in place of those of the genesis. */
  readonly nodeId?: string | undefined;
}

interface Opened extends KeysFile {
  readonly storedAt: string;
  /** Of the validators whose private node keys it has. */
  readonly nodeIDs: readonly string[];
}

/** `problem` is undefined for a file of other recipients. */
interface Unopened {
  readonly path: string;
  readonly problem?: string;
}

/** Of the validators whose private node keys are among the items. */
export function nodeIDsIn({ items }: Pick<KeysFile, "items">): string[] {
  return items
    .filter(({ data = {} }) => VALIDATOR_KEY_FILE in data || VAULT_KEY_FILE in data)
    .map((item) => fileIn(item, NODE_KEY_FILE))
    .flatMap((key) => (key.ok ? nodeIdOf(key.publicKey) : []));
}

/** No problem quotes the file, whose writer is unknown. */
async function open(
  { network, genesisHash, decrypt }: StoredKeysInput,
  { name: path, base64, refusal }: KeysFetched["files"][number],
): Promise<Opened | Unopened> {
  if (refusal !== undefined) return { path, problem: `it cannot be read: ${refusal}` };
  if (base64 === undefined) return { path, problem: "it is too large, or was deleted just now" };
  try {
    const text = await decrypt(Buffer.from(base64, "base64"));
    if (text === undefined) return { path };
    const json = z.looseObject({ type: z.unknown() }).parse(parseJson(text));
    const problem = whyOtherVersion(KEYS_FORMATS, json.type);
    if (problem !== undefined) return { path, problem };
    const { network: name, storedAt } = HeaderSchema.parse(json);
    if (name !== network.name) return { path, problem: "it is for a network of another name" };
    const file = readKeysFile(path, name, text);
    if (file.genesisHash !== genesisHash || !findItem(file.items, genesisIdOf(name)))
      return { path, problem: "it does not have the genesis of this chain" };
    return { ...file, storedAt, nodeIDs: nodeIDsIn(file) };
  } catch {
    return { path, problem: "it is damaged" };
  }
}

/** The genesis validators that the manifest does not give to others. `file` has the genesis of the pinned hash. */
function firstNodeIDs({ network, genesisHash }: StoredKeysInput, file: Opened): string[] {
  const { chain, consortium } = network.spec;
  const others = new Set([
    ...(consortium?.partners ?? []).flatMap(({ nodes }) => nodes.map(nodeIdIn)),
    ...(chain.genesis.create.externalValidators ?? []).map(({ nodeKey }) =>
      nodeIdOf(fromHex(nodeKey)),
    ),
  ]);
  const text = findItem(file.items, genesisIdOf(network.name))?.data?.[GENESIS_KEY] ?? "";
  const genesis = parseGenesisFor(genesisHash, text, () => true);
  const all = genesis.ok ? validatorsIn(genesis.value).map(({ nodeID }) => nodeID) : [];
  return all.filter((nodeID) => !others.has(nodeID));
}

/** The files that have one of these node keys, or share a node key with such a file. */
function linkedTo(nodeIDs: readonly string[], files: readonly Opened[]): Opened[] {
  const known = new Set(nodeIDs);
  // The iteration of a Set includes what is added meanwhile.
  for (const nodeID of known)
    for (const file of files.filter((each) => each.nodeIDs.includes(nodeID)))
      for (const other of file.nodeIDs) known.add(other);
  return files.filter((file) => file.nodeIDs.some((nodeID) => known.has(nodeID)));
}

/** The oldest first. */
function trustedOf(input: StoredKeysInput, files: readonly Opened[]): Opened[] {
  const [any] = files;
  if (any === undefined) return [];
  const anchors = input.nodeId === undefined ? firstNodeIDs(input, any) : [input.nodeId];
  const trusted = linkedTo(anchors, files);
  if (linkedTo(trusted[0]?.nodeIDs ?? [], files).length < trusted.length)
    throw new PluginError(
      "PLUGIN_STORED_KEYS",
      `the identity opens the keys of several networks named ${input.network.name}. Pass the node id of one of your validators with --node-id`,
    );
  return trusted.toSorted((a, b) => Date.parse(a.storedAt) - Date.parse(b.storedAt));
}

function whyNone({ files, genesisHash }: StoredKeysInput, ignored: readonly string[]): string {
  if (files.length === 0) return `the bucket has no keys of chain ${genesisHash}`;
  if (ignored.length === 0)
    return `the identity opens none of the ${counted(files.length, "file")} of keys in the bucket`;
  return `no file of keys in the bucket can be used: ${ignored.slice(-5).join("; ")}`;
}

/**
 * Names the uploads that are later than all files that the identity opens. A restored network begins a new series, but
 * in a bucket that may be shared, another series may also be a partner's.
 */
function laterFiles(
  network: TimeCoinNetwork,
  trusted: readonly Opened[],
  closed: readonly Unopened[],
): string[] {
  const newest = trusted.at(-1)?.path ?? "";
  const series = hasPeersOutside({ network }) ? newest.replace(/\/.*/, "/") : "";
  // The name of a file begins with its time.
  const fileName = (path: string): string => path.replace(/.*\//, "");
  return closed
    .filter(({ path }) => path.startsWith(series) && fileName(path) > fileName(newest))
    .map(({ path }) => `${path} is newer, and is for other recipients, so keys may be missing`);
}

interface OpenedKeys {
  /** The files that count, merged. */
  readonly file: KeysFile;
  /** Their names in the bucket. */
  readonly names: readonly string[];
  /** The time of the newest. */
  readonly storedAt: string;
  readonly lines: readonly string[];
}

interface SortedFiles {
  /** The oldest first. */
  readonly trusted: readonly Opened[];
  readonly unopened: readonly Unopened[];
  /** A line for each file that does not count, unless it is for other recipients. */
  readonly ignored: readonly string[];
}

async function sortFiles(input: StoredKeysInput): Promise<SortedFiles> {
  const { nodeId } = input;
  const all: (Opened | Unopened)[] = [];
  for (const each of input.files) all.push(await open(input, each));
  const opened = all.filter((each) => "items" in each);
  const unopened = all.filter((each): each is Unopened => !("items" in each));
  const trusted = trustedOf(input, opened);
  const anchor = nodeId === undefined ? "a validator of yours in the genesis" : `node ${nodeId}`;
  const ignored = [
    ...unopened.flatMap(({ path, problem }) => (problem ? `${path} is ignored: ${problem}` : [])),
    ...opened
      .filter((each) => !trusted.includes(each))
      .map(
        ({ path }) =>
          `${path} is ignored: it lacks the key of ${anchor}, so it may be forged. After the loss of all earlier keys, pass the node id of a current one with --node-id`,
      ),
  ];
  return { trusted, unopened, ignored };
}

const newestSpec = (files: readonly Opened[]): KeysFile["spec"] =>
  files.findLast(({ spec }) => spec !== undefined)?.spec;

/** What the files of a chain say before the network's spec is known. `refusal` is set if no file counts. */
export async function peekStoredKeys(
  input: StoredKeysInput,
): Promise<{ readonly spec?: KeysFile["spec"]; readonly refusal?: string }> {
  const { trusted, ignored } = await sortFiles(input);
  return trusted.length === 0
    ? { refusal: whyNone(input, ignored) }
    : { spec: newestSpec(trusted) };
}

/** @throws PluginError PLUGIN_STORED_KEYS if no file counts. */
export async function openStoredKeys(input: StoredKeysInput): Promise<OpenedKeys> {
  const { network, genesisHash } = input;
  const { trusted, unopened, ignored } = await sortFiles(input);
  if (trusted.length === 0) throw new PluginError("PLUGIN_STORED_KEYS", whyNone(input, ignored));
  const spec = newestSpec(trusted);
  let file: KeysFile = { path: "the bucket", genesisHash, items: [], others: [], spec };
  const notes = new Set<string>();
  for (const { items } of trusted) {
    const merged = merge(network, file, items);
    file = { ...file, items: merged.items };
    for (const note of merged.notes) notes.add(note);
  }
  const validators = validatorsOf(network, file.items) ?? [];
  const usable = validators.filter((each) => isUsable(checkValidator(network, each, file.items)));
  const closed = unopened.filter(({ problem }) => problem === undefined);
  const storedAt = trusted.at(-1)?.storedAt ?? "";
  const lines = [
    ...[...ignored, ...laterFiles(network, trusted, closed)].map((text) => `warning: ${text}`),
    ...notes,
    `decrypted ${counted(trusted.length, "file")} with ${usable.length} of ${validators.length} validator keys; the newest is of ${storedAt}`,
  ];
  return { file, names: trusted.map(({ path }) => path), storedAt, lines };
}
