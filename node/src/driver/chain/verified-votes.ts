// Caches verified vote signatures, so that a certificate made of them needs no second verification. A hit must match
// height, round, type, block, signature and key exactly.
//
// Bounds: the current height and the one before it, and the last MAX_EACH votes of each validator at each. Only a
// valid signature adds an entry, so a validator can evict only its own.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Certificate, Height } from "@timecoin/protocol/types/chain";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";

const MAX_EACH = 64;

export type VoteBody = Pick<Certificate, "type" | "height" | "round" | "blockHash">;

export interface Signed {
  readonly validatorIndex: number;
  /** 64 bytes. */
  readonly signature: Uint8Array;
  /** 32 bytes, of the validator with that index in the set of the height. */
  readonly publicKey: Uint8Array;
}

type Entry = Omit<Signed, "validatorIndex"> & Pick<VoteBody, "blockHash">;
/** By validator index, then by `slotOf`. */
type OfHeight = Map<number, BoundedMap<number, Entry>>;

export class VerifiedVotes {
  readonly #byHeight = new Map<Height, OfHeight>();
  #headHeight: Height;

  constructor(headHeight: Height) {
    this.#headHeight = headHeight;
  }

  has(body: VoteBody, { validatorIndex, signature, publicKey }: Signed): boolean {
    const known = this.#byHeight.get(body.height)?.get(validatorIndex)?.get(slotOf(body));
    return (
      known !== undefined &&
      equalBytes(known.signature, signature) &&
      equalBytes(known.blockHash, body.blockHash) &&
      equalBytes(known.publicKey, publicKey)
    );
  }

  /** Remembers a signature that is valid. */
  add(body: VoteBody, { validatorIndex, signature, publicKey }: Signed): void {
    const { height, blockHash } = body;
    if (height < this.#headHeight || height > this.#headHeight + 1) return;
    const votes = this.#votesOf(height, validatorIndex);
    const slot = slotOf(body);
    votes.set(slot, { blockHash, signature, publicKey });
  }

  /** A block was committed at `height`. */
  committed(height: Height): void {
    this.#headHeight = height;
    for (const known of this.#byHeight.keys()) if (known < height) this.#byHeight.delete(known);
  }

  #votesOf(height: Height, validatorIndex: number): BoundedMap<number, Entry> {
    const ofHeight: OfHeight = this.#byHeight.get(height) ?? new Map();
    this.#byHeight.set(height, ofHeight);
    const votes = ofHeight.get(validatorIndex) ?? new BoundedMap<number, Entry>(MAX_EACH);
    ofHeight.set(validatorIndex, votes);
    return votes;
  }
}

const slotOf = ({ type, round }: VoteBody): number => 2 * round + (type & 1);
