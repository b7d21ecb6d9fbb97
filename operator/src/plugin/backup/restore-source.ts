/**
 * Where a restore takes the spec, the chain and the keys from. The spec is the first of: the network that waits for its
 * chain, --manifest, the network that is replaced, the file of saved keys, and the bucket.
 */
import { isRestoreOpen } from "../../api/backup-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { revokedRecipientsOf } from "../../api/stored-keys.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import { listIn, objectIn } from "../../observe/object-facts.ts";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import { readIdentities } from "../keys/identity-file.ts";
import { findItem, genesisIdOf, type KeysFile, readKeysFile } from "../keys/keys-file.ts";
import { openStoredKeys } from "../keys/stored-keys.ts";
import { type FoundNetwork, type NetworkSource, networkFrom } from "../manifest-file.ts";
import { createLogin, loginOf } from "./bucket-login.ts";
import { nodeImageOfOperator } from "./operator-image.ts";
import { bucketChainOf } from "./read-bucket.ts";
import { type Replaced, replacedBy } from "./replace-network.ts";
import type { ImageParts, RestoreFlags } from "./restore-flags.ts";
import {
  findStoredChain,
  manifestWith,
  neededOf,
  searchManifest,
  storedManifest,
} from "./stored-network.ts";

/** `network` is the network as it will be restored. */
export interface RestoreSource extends NetworkSource {
  readonly genesisHash: string;
  /** Only the bucket says that this is the user's chain. */
  readonly isUnpinned: boolean;
  /** What --image changes in the spec. `network` and `unapplied` include it. */
  readonly changes: JsonObject;
  /** Of --file or --identity. */
  readonly keys: KeysFile | undefined;
  readonly revokedRecipients: readonly string[];
  /** The network whose pods read the bucket. It never has a spec from the bucket. */
  readonly reader: NetworkSource;
  /** The network that the cluster has. */
  readonly present: TimeCoinNetwork | undefined;
  /** Set if the cluster has blocks of the chain, which the restore deletes. */
  readonly replaced: Replaced | undefined;
}

/** An upgrade that was under way, or an override, would bring the other image back. */
function imageChanges({ spec }: KubeObject, image: ImageParts | undefined): JsonObject {
  if (image === undefined) return {};
  const validators = objectIn(spec, "validators");
  const members = listIn(validators, "members").map((member) => {
    const { image: _, ...others } = member;
    return others;
  });
  return {
    image: { ...objectIn(spec, "image"), ...image, digest: undefined },
    upgrade: { ...objectIn(spec, "upgrade"), atHeight: undefined, promoted: undefined },
    validators: { ...validators, members },
  };
}

function sourceOf(
  { kubectl, stored }: FoundNetwork,
  object: KubeObject,
  { image }: RestoreFlags,
): NetworkSource & Pick<RestoreSource, "changes"> {
  const changes = imageChanges(object, image);
  const changed = { ...object, spec: { ...object.spec, ...changes } };
  const network = networkFrom(changed);
  return { kubectl, network, changes, unapplied: object === stored ? undefined : changed };
}

type KeysSource = Omit<RestoreSource, "present" | "replaced" | "revokedRecipients">;

interface Inputs {
  readonly name: string;
  readonly found: FoundNetwork;
  /** The network or its manifest, unless only the bucket has the spec. */
  readonly object: KubeObject | undefined;
  readonly flags: RestoreFlags;
}

async function readerOf({ name, found, object, flags }: Inputs): Promise<NetworkSource> {
  if (object !== undefined) return sourceOf(found, object, flags);
  const image = flags.image ?? (await nodeImageOfOperator(found.kubectl));
  const reader = sourceOf(found, searchManifest(name, image, flags), flags);
  // A command that was killed may have left other credentials.
  const secret = reader.network.spec.backup?.bucket.secretRef?.name;
  if (secret !== undefined)
    await found.kubectl.run(["delete", "secrets", secret, "--ignore-not-found"]);
  return reader;
}

async function withStoredKeys(inputs: Inputs, dialog: Dialog): Promise<KeysSource> {
  const { name, found, object, flags } = inputs;
  const { identity = "", nodeId } = flags;
  const decrypt = await readIdentities(identity);
  const reader = await readerOf(inputs);
  const { spec: own, status } = reader.network;
  const isUnpinned =
    (flags.genesisHash ?? own.expectedGenesisHash ?? status.chain?.genesisHash) === undefined;
  const pinned = isUnpinned
    ? undefined
    : bucketChainOf(reader.network, undefined, flags.genesisHash);
  await using _login = await createLogin(found.kubectl, loginOf(reader.network, flags));
  const search = { source: reader, genesisHash: pinned, decrypt, nodeId };
  const { genesisHash, files, spec } = await findStoredChain(search, dialog);
  const manifest = object ?? (spec && storedManifest(name, spec, flags));
  if (manifest === undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      `the bucket has the keys of chain ${genesisHash}, but no spec, because an earlier release stored them. Pass the network's manifest with --manifest`,
    );
  const source = sourceOf(found, manifest, flags);
  const { network } = source;
  const { file, lines } = await openStoredKeys({ network, genesisHash, files, decrypt, nodeId });
  for (const line of lines) dialog.progress(line);
  return { ...source, reader, genesisHash, isUnpinned, keys: neededOf(network, file) };
}

function withSavedKeys({ name, found, object, flags }: Inputs): KeysSource {
  const keys = flags.file === undefined ? undefined : readKeysFile(flags.file, name);
  const manifest = object ?? (keys?.spec && manifestWith(name, keys.spec));
  if (manifest === undefined)
    throw new PluginError(
      "PLUGIN_USAGE",
      `the namespace has no network ${name}. If the network is lost, pass --bucket, --endpoint and --identity, or its manifest with --manifest`,
    );
  const source = sourceOf(found, manifest, flags);
  const genesisHash = bucketChainOf(source.network, keys, flags.genesisHash);
  return { ...source, reader: source, genesisHash, isUnpinned: false, keys };
}

export async function findRestoreSource(
  name: string,
  found: FoundNetwork,
  given: RestoreFlags,
  dialog: Dialog,
): Promise<RestoreSource> {
  const { stored, manifest } = found;
  const present = stored && networkFrom(stored);
  const replaced = await replacedBy(name, found, given);
  const object = replaced === undefined ? (stored ?? manifest) : (manifest ?? replaced.manifest);
  if (object !== undefined && given.bucket !== undefined && !isRestoreOpen(present?.status.restore))
    dialog.progress("--bucket is not used, because the network's spec names the bucket");
  const flags = { ...given, ...(replaced && { genesisHash: replaced.genesisHash }) };
  const inputs = { name, found, object, flags };
  const readsKeys = flags.identity !== undefined && (object ?? flags.bucket) !== undefined;
  const source = readsKeys ? await withStoredKeys(inputs, dialog) : withSavedKeys(inputs);
  const revokedRecipients = [
    ...revokedRecipientsOf(findItem(source.keys?.items ?? [], genesisIdOf(name))),
    ...(present?.status.revoked?.recipients ?? []),
  ];
  return { ...source, present, replaced, revokedRecipients };
}
