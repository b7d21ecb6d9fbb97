// Looks for a key's past signatures at startup: in the certificates of the last blocks, and in the
// write-ahead log. The sign state must be at least as recent. If it is not, it was lost or is an
// old copy, or the key is in use elsewhere.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type { Certificate, Height } from "@timecoin/protocol/types/chain";
import { CodedError, invariant } from "@timecoin/protocol/types/errors";
import type { Input } from "../../consensus/api.ts";
import { signerOf } from "../../driver/core/logged-inputs.ts";
import { decodeWalRecord } from "../../driver/core/wal-record.ts";
import type { Store, Wal } from "../../ports.ts";

export interface SeenSigningOptions {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  /** 32 bytes. */
  readonly genesisHash: Uint8Array;
  readonly store: Pick<Store, "base" | "head" | "block">;
  readonly wal: Pick<Wal, "height" | "replay">;
  /** How many blocks to search, from the head down; 1 checks only the head. */
  readonly lastBlocks: number;
  /**
   * The height that `timed init` was given. If it is the store's head, the log of the next height is not searched:
   * the node replays that log, and signs nothing that contradicts its own messages there.
   */
  readonly signedUpTo?: Height | undefined;
}

/**
 * The highest height at which the key is known to have signed; 0 if none.
 * @throws CodedError STORE_CORRUPT if a block that must be searched is lost.
 */
export function seenSigning(options: SeenSigningOptions): Height {
  return Math.max(seenInStore(options), seenInLog(options));
}

function seenInStore(options: SeenSigningOptions): Height {
  const { store, lastBlocks } = options;
  const head = store.head()?.height ?? 0;
  const signed = (found: Certificate | undefined): boolean =>
    found?.signers[indexAt(found.height, options)] === true;
  const lowest = Math.max(store.base(), head - lastBlocks + 1);
  for (let height = head; height >= lowest; height--) {
    const certified = store.block(height);
    if (certified === undefined) throw lost(height);
    if (signed(certified.certificate)) return height;
    // Precommits that arrived after the quorum appear only in the next block's lastCommit.
    if (signed(certified.block.lastCommit)) return height - 1;
  }
  return 0;
}

const lost = (height: Height): CodedError =>
  new CodedError(
    "STORE_CORRUPT",
    `block ${height} is lost, and a validator must search the last blocks for its own signatures before it starts`,
  );

function seenInLog(options: SeenSigningOptions): Height {
  const { wal, store, signedUpTo = 0 } = options;
  const head = store.head()?.height ?? 0;
  if (signedUpTo > 0 && signedUpTo === head && wal.height === head + 1) return 0;
  const inputs = wal.replay(wal.height).map((record) => decodeWalRecord(record).input);
  // After a restore the log is ahead of the store, and its validator indexes refer to a set that
  // the store lacks.
  if (wal.height > head + 2)
    return inputs.some((input) => isSignedBy(input, options)) ? wal.height : 0;
  const self = indexAt(wal.height, options);
  return self !== -1 && inputs.some((input) => signerOf(input) === self) ? wal.height : 0;
}

function isSignedBy(input: Input, { genesisHash, publicKey }: SeenSigningOptions): boolean {
  if (input.type === "vote")
    return verifySignature(input.vote.signature, voteSignBytes(genesisHash, input.vote), publicKey);
  if (input.type !== "proposal") return false;
  const { proposal } = input.message;
  return verifySignature(proposal.signature, proposalSignBytes(genesisHash, proposal), publicKey);
}

/** The key's index in the set of a height, up to two above the store's head; -1 if absent. */
function indexAt(height: Height, { publicKey, store }: SeenSigningOptions): number {
  const head = store.head();
  invariant(head !== undefined, "the store holds a genesis");
  return validatorsAt(head, height).findIndex((one) => equalBytes(one.publicKey, publicKey));
}
