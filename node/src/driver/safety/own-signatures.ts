// Looks for this node's past signatures, and reports two findings to SignHold:
// - a log that ends before the last signature;
// - a certificate with a signature of this node that the sign state does not know.

import type { LastingSigner, Log } from "../../ports.ts";
import type { DecidedBlock } from "../chain/block-run.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outstanding } from "../core/replay.ts";
import type { SignHold } from "./sign-hold.ts";

export interface OwnSignaturesOptions {
  readonly chain: ChainState;
  readonly signer: LastingSigner | undefined;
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
  decided({ certified: { block, certificate }, applied }: DecidedBlock): void {
    const { chain, signer, hold, log } = this.#options;
    if (signer === undefined) return;
    // The operator has vouched for everything at or below the floor (docs/adr/0015).
    const known = Math.max(signer.last?.height ?? 0, signer.minHeight);
    for (const found of [block.lastCommit, certificate]) {
      if (found === undefined || found.height <= known || !chain.hasSigned(found, applied.head))
        continue;
      if (!hold.signedElsewhere(found.height)) continue;
      // Persisted, so that a restart during catch-up waits too, instead of being refused.
      signer.forget(found.height);
      log.error(
        { height: found.height, lastSigned: known },
        "this key has signed what this node has not: an older copy of its data, or a second process with the key",
      );
    }
  }
}
