// Tracks who signed the last certificates, from which the operator counts the members that it may
// stop. Filled from the store at startup, then block by block. A block's own certificate is the
// first quorum seen; the next block's lastCommit also includes late signers.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Certificate, CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { ChainState } from "../../driver/chain/chain-state.ts";
import type { Store } from "../../ports.ts";

/** How many heights count as recent. Each has at most two certificates. */
const RECENT = 3;

/** The validator sets by height: a certificate's bits index the set of its own height. */
type Validators = Pick<ChainState, "validators" | "validatorsAt" | "selfIndexAt">;

interface Recent {
  readonly publicKeys: string[];
  readonly power: number;
}

export class RecentSigners {
  readonly #chain: Validators;
  #certificates: Certificate[] = [];
  #lastSignedHeight: Height = 0;
  /** Cached until the next block, because every probe reads it. */
  #recent: Recent | undefined;

  constructor(chain: Validators, store: Pick<Store, "head" | "block">) {
    this.#chain = chain;
    const head = store.head()?.height ?? 0;
    for (let height = Math.max(1, head - RECENT + 1); height <= head; height++) {
      const certified = store.block(height);
      if (certified !== undefined) this.add(certified);
    }
  }

  add({ block, certificate }: CertifiedBlock): void {
    this.#recent = undefined;
    const { lastCommit } = block;
    if (lastCommit !== undefined) {
      this.#certificates = [...this.#certificates, lastCommit];
      this.#noteOwn(lastCommit);
    }
    const oldest = certificate.height - RECENT;
    this.#certificates = [...this.#certificates, certificate].filter(
      ({ height }) => height > oldest,
    );
    this.#noteOwn(certificate);
  }

  #noteOwn(certificate: Certificate): void {
    const self = this.#chain.selfIndexAt(certificate.height);
    if (self !== undefined && certificate.signers[self] === true) {
      this.#lastSignedHeight = certificate.height;
    }
  }

  /** Last height whose certificate holds this node's signature; 0 if none is known. */
  get lastSignedHeight(): Height {
    return this.#lastSignedHeight;
  }

  /** Keys and total power of the current validators that are in any recent certificate. */
  recent(): Recent {
    this.#recent ??= this.#find();
    return this.#recent;
  }

  #find(): Recent {
    // The sets of recent heights mostly share their arrays, so each key is converted once.
    const found = new Set<Uint8Array>();
    for (const { height, signers } of this.#certificates) {
      for (const [index, { publicKey }] of this.#chain.validatorsAt(height).entries()) {
        if (signers[index] === true) found.add(publicKey);
      }
    }
    const keys = new Set(Array.from(found, (key) => toHex(key)));
    const signed = this.#chain.validators.filter(({ publicKey }) => keys.has(toHex(publicKey)));
    return {
      publicKeys: signed.map(({ publicKey }) => toHex(publicKey)),
      power: signed.reduce((sum, { power }) => sum + power, 0),
    };
  }
}
