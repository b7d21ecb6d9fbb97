// LtHash: a set hash whose update cost depends on the change, not on the size of the set. SHAKE128 expands each element
// to 1,024 16-bit numbers, and the accumulator is their lane-wise sum modulo 2^16. Order does not matter, and removal
// undoes addition. The ledger keeps one over the unspent outputs.
//
// The caller must add only absent elements and remove only present ones: an element added 65,536 times would vanish.
// Each element's bytes carry their own domain.
//
// Elements are expanded in pairs by lthash-kernel.ts. Node's SHAKE128 expands the last of an odd number, long ones, and
// all of them on a processor without SIMD. Both give the same bytes.

import { invariant } from "../types/errors.ts";
import { sha256, shake128 } from "./hash.ts";
import { type AddPair, compileAddPair, MAX_PAIRED_BYTES, type Term } from "./lthash-kernel.ts";
import { pooledBytes } from "./pooled-bytes.ts";

const LANES = 1024;

/** The size of the accumulator in state and in snapshots: 1,024 lanes, little-endian. */
export const LTHASH_BYTES = 2 * LANES;

/** Compiled for the first pair, so a program that hashes no outputs does not pay for it. */
let kernel: { readonly addPair: AddPair | undefined } | undefined;

/** Buffer for one expanded element. */
const expanded = Buffer.alloc(LTHASH_BYTES);

export class LtHash {
  readonly #sum: Uint8Array;
  /** An element that waits for a second one, and is not yet in the sum. A copy: callers may reuse their bytes. */
  #waiting: Term | undefined;
  #copy: Uint8Array | undefined;

  private constructor(sum: Uint8Array) {
    this.#sum = sum;
  }

  /** The accumulator of the empty set. */
  static empty(): LtHash {
    return new LtHash(new Uint8Array(LTHASH_BYTES));
  }

  /** The accumulator that toBytes wrote. */
  static fromBytes(bytes: Uint8Array): LtHash {
    invariant(bytes.length === LTHASH_BYTES, "an LtHash accumulator has 2,048 bytes");
    return new LtHash(new Uint8Array(bytes));
  }

  add(element: Uint8Array): void {
    this.#take({ element, sign: 1 });
  }

  /** Undoes the addition of the same bytes. */
  remove(element: Uint8Array): void {
    this.#take({ element, sign: -1 });
  }

  /** Adds all elements of another set, given by its accumulator as toBytes wrote it. */
  addSet(accumulator: Uint8Array): void {
    invariant(accumulator.length === LTHASH_BYTES, "an LtHash accumulator has 2,048 bytes");
    this.#addLanes(accumulator, 1);
  }

  /** 2,048 bytes, the same on every platform. */
  toBytes(): Uint8Array {
    this.#addWaiting();
    return this.#sum.slice();
  }

  /** SHA-256 of the accumulator: 32 bytes. */
  digest(): Uint8Array {
    this.#addWaiting();
    return sha256(this.#sum);
  }

  #take(term: Term): void {
    if (term.element.length > MAX_PAIRED_BYTES) {
      this.#addAlone(term);
    } else if (this.#waiting === undefined) {
      if (this.#copy?.length !== term.element.length) this.#copy = pooledBytes(term.element.length);
      this.#copy.set(term.element);
      this.#waiting = { element: this.#copy, sign: term.sign };
    } else {
      this.#addBoth(this.#waiting, term);
      this.#waiting = undefined;
    }
  }

  #addBoth(first: Term, second: Term): void {
    kernel ??= { addPair: compileAddPair() };
    if (kernel.addPair !== undefined) {
      kernel.addPair(this.#sum, first, second);
    } else {
      this.#addAlone(first);
      this.#addAlone(second);
    }
  }

  #addWaiting(): void {
    if (this.#waiting !== undefined) this.#addAlone(this.#waiting);
    this.#waiting = undefined;
  }

  #addAlone({ element, sign }: Term): void {
    this.#addLanes(shake128(expanded, element), sign);
  }

  #addLanes(bytes: Uint8Array, sign: 1 | -1): void {
    // A DataView fixes the byte order, so the state root does not depend on the platform.
    const sum = new DataView(this.#sum.buffer);
    const lanes = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    for (let at = 0; at < LTHASH_BYTES; at += 2) {
      // setUint16 keeps the low 16 bits: the sum modulo 2^16, for either sign.
      sum.setUint16(at, sum.getUint16(at, true) + sign * lanes.getUint16(at, true), true);
    }
  }
}
