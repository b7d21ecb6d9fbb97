// Looks for this node's past signatures, and reports two findings to SignHold:
// - a log that ends before the last signature;
// - a block with a signature of this node that the sign state does not know.

import { signerOf } from "@timecoin/protocol/ledger/late-precommits";
import type { Height } from "@timecoin/protocol/types/chain";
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
}

export class OwnSignatures {
  readonly #options: OwnSignaturesOptions;

  constructor(options: OwnSignaturesOptions) {
    this.#options = options;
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
    const { signer, hold, log } = this.#options;
    if (signer === undefined) return;
    const known = accountedHeight(signer);
    for (const height of this.#signedAbove(known, decided)) {
      if (!hold.signedElsewhere(height)) continue;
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
