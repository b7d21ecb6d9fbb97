/**
 * Finds a network's chain and spec in a bucket (docs/design/backups.md#keys-in-the-bucket). Anyone who can write there
 * can add a chain with a spec and Secrets of their own. So nothing here uses such a spec for a pod, and what a restore
 * takes from the bucket is cut down to what it needs.
 */
import { ChainsFound, MAX_FOUND_CHAINS } from "@timecoin/sdk/node/backup";
import { API_VERSION, NETWORK_KIND, type TimeCoinNetwork } from "../../api/network.ts";
import { PRUNE_PROTECTION } from "../../desired/keys/prune-protection.ts";
import { savedNames } from "../../desired/keys/saved-objects.ts";
import { NETWORK_LABEL } from "../../desired/labels.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { objectIn, textIn } from "../../observe/object-facts.ts";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import type { Decrypt } from "../keys/identity-file.ts";
import { type KeysFile, memberOfKey } from "../keys/keys-file.ts";
import { peekStoredKeys, type StoredKeysInput } from "../keys/stored-keys.ts";
import type { NetworkSource } from "../manifest-file.ts";
import { fetchFiles } from "./fetch-keys.ts";
import { readBucket } from "./read-bucket.ts";
import type { ImageParts, RestoreFlags } from "./restore-flags.ts";

export const manifestWith = (name: string, spec: JsonObject): KubeObject => ({
  apiVersion: API_VERSION,
  kind: NETWORK_KIND,
  metadata: { name },
  spec,
});

function bucketOf(flags: RestoreFlags, secret: string): JsonObject {
  const { bucket, endpoint, region, addressStyle, proxy, roleArn, stsEndpoint, credentialsDir } =
    flags;
  if ((credentialsDir ?? roleArn) === undefined)
    throw new PluginError("PLUGIN_USAGE", "--bucket needs --credentials-dir or --role-arn");
  const secretRef = credentialsDir && { name: secret };
  const webIdentity = roleArn && { roleArn, stsEndpoint, serviceAccountName: flags.serviceAccount };
  return { ...bucket, endpoint, region, addressStyle, proxy, secretRef, webIdentity };
}

/** Stands in for the network while the bucket is searched. It is never applied. */
export const searchManifest = (name: string, image: ImageParts, flags: RestoreFlags): KubeObject =>
  manifestWith(name, {
    image: { ...image },
    chain: { id: name, profile: "Testnet" },
    validators: { replicas: 1 },
    backup: { bucket: bucketOf(flags, `${name}-restore-login`) },
  });

/** The place of the bucket and the receivers of its credentials come only from the user. */
export function storedManifest(name: string, spec: JsonObject, flags: RestoreFlags): KubeObject {
  const backup = objectIn(spec, "backup");
  const stored = objectIn(backup, "bucket");
  const secret = textIn(objectIn(stored, "secretRef"), "name") || `${name}-bucket`;
  const bucket = {
    ...bucketOf(flags, secret),
    serverSideEncryption: stored["serverSideEncryption"],
  };
  return manifestWith(name, { ...spec, backup: { ...backup, bucket } });
}

export interface StoredChain extends Pick<StoredKeysInput, "genesisHash" | "files"> {
  readonly spec: KeysFile["spec"];
}

interface Search {
  readonly source: NetworkSource;
  /** Undefined searches all chains. */
  readonly genesisHash: string | undefined;
  readonly decrypt: Decrypt;
  readonly nodeId: string | undefined;
}

const ambiguous = (cause: string): PluginError =>
  new PluginError(
    "PLUGIN_USAGE",
    `${cause}. Pass --genesis-hash, with the hash from your own records or from your applications' settings`,
  );

async function listChains(source: NetworkSource, dialog: Dialog): Promise<string[]> {
  const read = { command: "find-chain", flags: [], hash: undefined } as const;
  const { chains } = await readBucket(source, read, ChainsFound, dialog);
  if (chains.length === MAX_FOUND_CHAINS)
    throw ambiguous("the bucket may have more chains than can be listed");
  return chains.map(({ genesisHash }) => genesisHash);
}

/** The one chain for which the identity opens keys of this network. */
export async function findStoredChain(
  { source, genesisHash: given, decrypt, nodeId }: Search,
  dialog: Dialog,
): Promise<StoredChain> {
  const { network } = source;
  const opened: StoredChain[] = [];
  const refusals: string[] = [];
  for (const genesisHash of given === undefined ? await listChains(source, dialog) : [given]) {
    const files = await fetchFiles(source, genesisHash, dialog);
    const { spec, refusal } = await peekStoredKeys({
      network,
      genesisHash,
      files,
      decrypt,
      nodeId,
    });
    if (refusal === undefined) opened.push({ genesisHash, files, spec });
    else refusals.push(refusal);
  }
  const [chain, ...others] = opened;
  if (chain === undefined)
    throw new PluginError(
      "PLUGIN_STORED_KEYS",
      refusals.join("; ") || "the bucket has no chain below its prefix",
    );
  if (others.length === 0) return chain;
  const hashes = opened.map(({ genesisHash }) => genesisHash).join(", ");
  throw ambiguous(
    `the identity opens keys of a network named ${network.name} for several chains: ${hashes}`,
  );
}

/** Other types make Kubernetes or a controller fill the Secret, for example with the token of a ServiceAccount. */
const PLAIN_TYPES: readonly unknown[] = [undefined, "Opaque", "timecoin.dev/keys"];

/** Other labels and annotations could grant an object to another network, or hand it to another controller. */
const ownEntries = (entries: Readonly<Record<string, string>> = {}): Record<string, string> =>
  Object.fromEntries(
    Object.entries(entries).filter(
      ([key]) => /^(timecoin\.dev|app\.kubernetes\.io)\//.test(key) || key in PRUNE_PROTECTION,
    ),
  );

/** The file with only the keys of the members, and the objects that the operator stores for this spec. */
export function neededOf(network: TimeCoinNetwork, file: KeysFile): KeysFile {
  const { secrets, configMaps } = savedNames(network);
  const isNeeded = (item: KubeObject): boolean => {
    const { name = "" } = item.metadata;
    if (item.kind !== "Secret") return configMaps.includes(name);
    const isNamed = secrets.includes(name) || memberOfKey(network.name, item) !== undefined;
    return isNamed && PLAIN_TYPES.includes(item["type"]);
  };
  const items = file.items.filter(isNeeded).map((item) => {
    const { name = "", labels: all, annotations } = item.metadata;
    const labels = all?.[NETWORK_LABEL] === network.name ? ownEntries(all) : {};
    return {
      ...item,
      apiVersion: "v1",
      metadata: { name, labels, annotations: ownEntries(annotations) },
    };
  });
  return { ...file, items };
}
