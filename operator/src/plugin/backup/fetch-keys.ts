/** Fetches the encrypted keys through a pod, and decrypts them here. The identity is sent nowhere. */
import { plainHex } from "@timecoin/protocol/types/user-text";
import { KeysFetched } from "@timecoin/runtime/daemon/stored-keys";
import { InvalidArgumentError } from "commander";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import { readIdentities } from "../keys/identity-file.ts";
import type { KeysFile } from "../keys/keys-file.ts";
import { openStoredKeys } from "../keys/stored-keys.ts";
import type { NetworkSource } from "../manifest-file.ts";
import { createLogin, loginOf } from "./bucket-login.ts";
import { bucketChainOf, readBucket } from "./read-bucket.ts";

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

/** Creates the bucket's missing login, and keeps it if the bucket could be read. */
export async function fetchKeys(
  source: NetworkSource,
  flags: IdentityFlags,
  dialog: Dialog,
): Promise<KeysFile> {
  const { kubectl, network } = source;
  const { identity = "", genesisHash: given, nodeId } = flags;
  const decrypt = await readIdentities(identity);
  const genesisHash = bucketChainOf(network, undefined, given);
  await using login = await createLogin(kubectl, loginOf(network, flags));
  for (const line of login.lines) dialog.progress(line);
  const files = await fetchFiles(source, genesisHash, dialog);
  login.keep();
  const { file, lines } = await openStoredKeys({ network, genesisHash, files, decrypt, nodeId });
  for (const line of lines) dialog.progress(line);
  return file;
}
