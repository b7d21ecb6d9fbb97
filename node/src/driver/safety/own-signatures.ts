// Looks for this node's past signatures, and reports three findings to SignHold:
// - a log of the last signed height that is ahead of the store;
// - a log that ends before the last signature;
// - a block with a signature of this node that the sign state does not know.

import { signerOf } from "@timecoin/protocol/ledger/late-precommits";
import type { Height, UnixMs } from "@timecoin/protocol/types/chain";
import { accountedHeight, type DurableSigner, type Log } from "../../ports.ts";
import type { DecidedBlock } from "../chain/block-run.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outstanding } from "../core/replay.ts";
import type { SignHold } from "./sign-hold.ts";

export interface OwnSignaturesOptions {
  readonly chain: ChainState;
  readonly signer: DurableSigner | undefined;
  readonly hold: SignHold;
  readonly log: Log;
  /** The key cannot have signed a block with a later timestamp before this process started. */
  readonly recentAfterMs: UnixMs;
}

export class OwnSignatures {
  readonly #options: OwnSignaturesOptions;
  /** The first height whose block was made after this process started. */
  #recentFrom: Height = Infinity;

  constructor(options: OwnSignaturesOptions) {
    this.#options = options;
  }

  /**
   * Whether a log of `logHeight` must be kept until catch-up reaches it, because the store was lost or replaced. Without
   * the log the key could not sign that height, and the chain may be waiting for it. The key could sign no lower height anyway.
   */
  keepsLog(logHeight: Height): boolean {
    const { chain, signer, hold } = this.#options;
    if (signer === undefined || logHeight <= chain.head.height + 1) return false;
    // A signer may have signed one height more than the sign state knows.
    const signed = Math.max(signer.last?.height ?? 0, signer.minHeight);
    if (logHeight < signed || logHeight > signed + 1) return false;
    hold.resumesAt(logHeight);
    return true;
  }

  /** Undefined if the log had nothing of the current height. */
  replayed(outstanding: Outstanding | undefined): void {
    const { chain, signer, hold, log } = this.#options;
    const last = signer?.last;
    const { height } = chain.head;
    if (last === undefined || last.height <= height || outstanding?.covers(last) === true) return;
    hold.forgot(last.height);
    log.warn(
      { height, lastSigned: last.height, signsFrom: hold.signsFrom },
      "the key has signed above what store and log know: following, and signing only above it",
    );
  }

  /** A block that is about to be committed. */
  decided(decided: DecidedBlock): void {
    const { signer, hold, log, recentAfterMs } = this.#options;
    if (signer === undefined) return;
    const { header } = decided.certified.block;
    if (header.timestampMs > recentAfterMs)
      this.#recentFrom = Math.min(this.#recentFrom, header.height);
    const known = accountedHeight(signer);
    for (const height of this.#signedAbove(known, decided)) {
      if (!hold.signedElsewhere(height, height >= this.#recentFrom)) continue;
      // Persisted, so that a restart during catch-up waits too, instead of being refused.
      signer.forget(height);
      log.error(
        { height, lastSigned: known },
        "this key has signed what this node has not: an older copy of its data, or a second process with the key",
      );
    }
  }

  /** The heights above `known` for which a block has this key's precommit. A distant validator's are all late ones. */
  #signedAbove(known: Height, { certified, applied }: DecidedBlock): readonly Height[] {
    const { chain } = this.#options;
    const { lastCommit, latePrecommits = [] } = certified.block;
    const heights: Height[] = [];
    for (const precommit of latePrecommits) {
      const key = precommit.height > known ? signerOf(applied.head, precommit) : undefined;
      if (key !== undefined && chain.isSelf(key)) heights.push(precommit.height);
    }
    for (const found of [lastCommit, certified.certificate]) {
      if (found !== undefined && found.height > known && chain.hasSigned(found, applied.head))
        heights.push(found.height);
    }
    return heights;
  }
}
