// Reads a node's genesis file. A file without a type that the rules-0 build could have written has two readings, each
// with its own hash (docs/guides/standalone/migrating.md). It means format 1, unless `genesisHash` or the data beside it has
// the other.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { verifyPossessionNative } from "@timecoin/protocol/crypto/keys";
import {
  type Genesis,
  type GenesisProfile,
  genesisHashOf,
  parseAsFormat0,
  parseGenesis,
} from "@timecoin/protocol/genesis";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "@timecoin/runtime/bounded-read";

const MAX_GENESIS_BYTES = 8 * 1024 * 1024;

export interface Reading {
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
}

export interface GenesisReadings {
  readonly profile: GenesisProfile;
  /** One or two. */
  readonly all: readonly Reading[];
  /** The reading as format 0, if the file has no type and `genesisHash` has not decided. */
  readonly untyped: Reading | undefined;
  /** The reading for data of this genesis hash; the usual one for any other. @throws CodedError GENESIS_INVALID. */
  choose(recordedHash: Uint8Array | undefined): Reading;
}

const readingOf = (genesis: Genesis): Reading => ({ genesis, genesisHash: genesisHashOf(genesis) });

/** `pinnedHash`, as hex, leaves only the reading that has it. @throws CodedError GENESIS_INVALID. */
export const readGenesis = (path: string, pinnedHash?: string): GenesisReadings =>
  readingsOf(genesisTextOf(path), path, pinnedHash);

/** The same for a text. `path` names it in errors. */
export function readingsOf(text: string, path: string, pinnedHash?: string): GenesisReadings {
  const usual = parseGenesis(text, verifyPossessionNative);
  const old = parseAsFormat0(text, verifyPossessionNative);
  const { profile } = old ?? orThrow(usual, `${path}: `);
  const untyped = old && readingOf(old);
  const all = [...(usual.ok ? [readingOf(usual.value)] : []), ...(untyped ? [untyped] : [])];
  if (pinnedHash === undefined) {
    const choose = (recordedHash: Uint8Array | undefined): Reading =>
      all.find(({ genesisHash }) => recordedHash && equalBytes(genesisHash, recordedHash)) ??
      readingOf(orThrow(usual, `${path}: `));
    return { profile, all, untyped, choose };
  }
  const pinned = all.find(({ genesisHash }) => toHex(genesisHash) === pinnedHash);
  if (pinned !== undefined)
    return { profile, all: [pinned], untyped: undefined, choose: () => pinned };
  const found = all.map(({ genesisHash }) => toHex(genesisHash)).join(" or ");
  const reason = `its hash is ${found}, but genesisHash is ${pinnedHash}`;
  throw new CodedError("GENESIS_INVALID", `${path}: ${reason}`);
}

export const hashesOf = ({ all }: GenesisReadings): readonly Uint8Array[] =>
  all.map(({ genesisHash }) => genesisHash);

/** @throws CodedError GENESIS_INVALID. */
export function genesisTextOf(path: string): string {
  try {
    return decodeText(readPlainFile(path, MAX_GENESIS_BYTES));
  } catch (cause) {
    throw new CodedError("GENESIS_INVALID", `${path}: cannot be read: ${String(cause)}`, { cause });
  }
}
