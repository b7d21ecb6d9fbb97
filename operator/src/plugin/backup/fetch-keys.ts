/** Fetches the encrypted keys through a pod, and decrypts them here. The identity is sent nowhere. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { KeysFetched } from "@timecoin/runtime/daemon/stored-keys";
import { readText } from "@timecoin/runtime/local-files";
import { InvalidArgumentError } from "commander";
import type { BucketSpec } from "../../api/backup-spec.ts";
import { CA_KEY, CREDENTIAL_KEYS, PROXY_KEYS } from "../../desired/backup/bucket.ts";
import type { KubeObject } from "../../kube/types.ts";
import { withGrant } from "../../plan/validation/grants.ts";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import { readIdentities } from "../keys/identity-file.ts";
import { findItem, idOf, type KeysFile } from "../keys/keys-file.ts";
import { openStoredKeys } from "../keys/stored-keys.ts";
import type { Kubectl } from "../kubectl.ts";
import { type NetworkSource, objectsIn } from "../manifest-file.ts";
import { findBy } from "../view.ts";
import { bucketChainOf, bucketToRead, readBucket } from "./read-bucket.ts";

/** Each has up to 5 MiB. */
const MAX_PAGES = 100;

export interface IdentityFlags {
  readonly identity?: string;
  readonly manifest?: string;
  readonly genesisHash?: string;
  readonly credentialsDir?: string;
  readonly nodeId?: string;
}

export const hexArgument = (digits: number) => (typed: string) => {
  const hex = plainHex(typed);
  if (new RegExp(`^[0-9a-f]{${digits}}$`).test(hex)) return hex;
  throw new InvalidArgumentError(`It must be ${digits} hex digits.`);
};

function secretFrom(folder: string, { secretRef, webIdentity }: BucketSpec): KubeObject {
  if (secretRef === undefined)
    throw new PluginError("PLUGIN_USAGE", "the bucket has no secretRef for --credentials-dir");
  const optional = ["AWS_SESSION_TOKEN", CA_KEY, ...PROXY_KEYS];
  const names = [
    ...(webIdentity === undefined ? CREDENTIAL_KEYS : []),
    ...optional.filter((name) => existsSync(join(folder, name))),
  ];
  const read = (name: string) => Buffer.from(readText(join(folder, name)).trim());
  const data = Object.fromEntries(names.map((name) => [name, read(name).toString("base64")]));
  return { apiVersion: "v1", kind: "Secret", metadata: { name: secretRef.name }, data };
}

/** The Secret and the ServiceAccount for the bucket, as far as the user has given them. */
function loginOf(bucket: BucketSpec, { manifest, credentialsDir }: IdentityFlags): KubeObject[] {
  const given = [
    ...(credentialsDir === undefined ? [] : [secretFrom(credentialsDir, bucket)]),
    ...(manifest === undefined ? [] : objectsIn(manifest)),
  ];
  const ids = [
    `Secret ${bucket.secretRef?.name}`,
    `ServiceAccount ${bucket.webIdentity?.serviceAccountName}`,
  ];
  return ids.flatMap((id) => findItem(given, id) ?? []);
}

const argsOf = ({ kind, metadata }: KubeObject): [string, string] => [
  `${kind.toLowerCase()}s`,
  metadata.name ?? "",
];

/** Returns the objects that it has created. */
async function createMissing(
  kubectl: Kubectl,
  objects: readonly KubeObject[],
  dialog: Dialog,
): Promise<KubeObject[]> {
  const created: KubeObject[] = [];
  for (const object of objects) {
    if ((await findBy(kubectl, ...argsOf(object))) !== undefined) {
      dialog.progress(`${idOf(object)} exists, and is not changed`);
      continue;
    }
    const { name = "", labels = {}, annotations = {} } = object.metadata;
    const input = JSON.stringify({ ...object, metadata: { name, labels, annotations } });
    await kubectl.run(["create", "--filename=-"], { input });
    dialog.progress(`created ${idOf(object)}`);
    created.push(object);
  }
  return created;
}

export async function fetchFiles(
  source: NetworkSource,
  hash: string,
  dialog: Dialog,
): Promise<KeysFetched["files"]> {
  const files: KeysFetched["files"] = [];
  let flags: string[] = [];
  for (let pages = 0; pages < MAX_PAGES; pages++) {
    const read = { command: "fetch-keys", flags, hash } as const;
    const page = await readBucket(source, read, KeysFetched, dialog);
    files.push(...page.files);
    if (page.next === undefined) return files;
    flags = [`--after=${page.next}`];
  }
  throw new PluginError("PLUGIN_STORED_KEYS", `the bucket has over ${files.length} files of keys`);
}

/** Reads the user's files at once, and returns the step that uses the cluster. */
export async function prepareFetch(
  source: NetworkSource,
  flags: IdentityFlags,
  dialog: Dialog,
): Promise<() => Promise<KeysFile>> {
  const { kubectl, network } = source;
  const { identity = "", genesisHash: given, nodeId } = flags;
  const decrypt = await readIdentities(identity);
  const genesisHash = bucketChainOf(network, undefined, given);
  const login = loginOf(bucketToRead(network), flags).map((each) => withGrant(network.name, each));
  return async () => {
    const created = await createMissing(kubectl, login, dialog);
    const files = await fetchFiles(source, genesisHash, dialog).catch(async (error: unknown) => {
      // Wrong credentials must not block the next attempt.
      for (const object of created) await kubectl.run(["delete", ...argsOf(object)]);
      throw error;
    });
    const { file, lines } = await openStoredKeys({ network, genesisHash, files, decrypt, nodeId });
    for (const line of lines) dialog.progress(line);
    return file;
  };
}
