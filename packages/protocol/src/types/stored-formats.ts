// The name and version of each stored text format (docs/compatibility.md). A file without a version has version 1. A
// change that the previous release would misread needs a new number. Binary formats keep their versions in the store's
// records and in the header of the write-ahead log.

import { CodedError } from "./errors.ts";
import { plainJson } from "./pasted-spaces.ts";

export const STORED_FORMATS = {
  backup: "timecoin/backup/1",
  bans: "timecoin/bans/1",
  blockRange: "timecoin/block-range/1",
  bucketBackup: "timecoin/bucket-backup/1",
  bucketBackupWithMarkers: "timecoin/bucket-backup/3",
  bucketBackupWithRanges: "timecoin/bucket-backup/4",
  bucketBackupWithVotes: "timecoin/bucket-backup/2",
  devnet: "timecoin/devnet/1",
  diskUsage: "timecoin/disk-usage/1",
  draft: "timecoin/draft/2",
  draft1: "timecoin/draft/1",
  founding: "timecoin/founding/1",
  genesis: "timecoin/genesis/2",
  genesis0: "timecoin/genesis/0",
  genesis1: "timecoin/genesis/1",
  genesisWithMarkers: "timecoin/genesis/4",
  genesisWithState: "timecoin/genesis/3",
  halt: "timecoin/halt/1",
  invitation: "timecoin/invitation/1",
  key: "timecoin/ed25519/1",
  keyReference: "timecoin/key-reference/1",
  lastState: "timecoin/last-state/2",
  party: "timecoin/party/1",
  payment: "timecoin/payment/2",
  payment1: "timecoin/payment/1",
  peers: "timecoin/peers/1",
  pendingTrust: "timecoin/pending-trust/1",
  sentPayments: "timecoin/sent-payments/1",
  shippedBlocks: "timecoin/shipped-blocks/1",
  shippedBlocksWithTerms: "timecoin/shipped-blocks/2",
  signerState: "timecoin/signer-state/1",
  signState: "timecoin/sign-state/1",
  state: "timecoin/state/1",
  stateWithMarkers: "timecoin/state/2",
  storedKeys: "timecoin/stored-keys/2",
  storedKeys1: "timecoin/stored-keys/1",
  vaultKey: "timecoin/vault-key/1",
  waitingTransactions: "timecoin/waiting-transactions/1",
  wallet: "timecoin/wallet/2",
  wallet1: "timecoin/wallet/1",
} as const;

export type StoredFormat = (typeof STORED_FORMATS)[keyof typeof STORED_FORMATS];

/** One version of a format, or all that this release reads, the newest last. */
type KnownFormats = StoredFormat | readonly StoredFormat[];

/** The reason to refuse a file whose `type` is another version of a known format. Undefined for any other value. */
export function whyOtherVersion(formats: KnownFormats, type: unknown): string | undefined {
  const all: readonly string[] = [formats].flat();
  if (typeof type !== "string" || all.includes(type)) return undefined;
  const known = all.at(-1) ?? "";
  const name = known.replace(/\d+$/, "");
  const isVersion = type.startsWith(name) && /^[\w.-]{1,16}$/.test(type.slice(name.length));
  return isVersion
    ? `it has the format ${type} of another release, and this release reads ${known}`
    : undefined;
}

/** The field `type` of a JSON text. Undefined if it has none: the file's own reader reports damage. */
export function typeInJson(text: string): unknown {
  try {
    return (JSON.parse(plainJson(text)) as { readonly type?: unknown } | null)?.type;
  } catch {
    return undefined;
  }
}

/** @throws CodedError FORMAT_VERSION. */
export function refuseOtherVersion(path: string, known: KnownFormats, type: unknown): void {
  const reason = whyOtherVersion(known, type);
  if (reason !== undefined)
    throw new CodedError("FORMAT_VERSION", `${path}: ${reason}`, { details: { path } });
}
