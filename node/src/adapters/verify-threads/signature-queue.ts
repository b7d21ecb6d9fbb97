// A ring of signatures in shared memory. The main thread adds to it, and any thread verifies from
// it. Invariants:
// - A slot is "valid" only after verifySignature accepted exactly the bytes in it.
// - The thread that takes a slot owns it until it writes its result. Nobody else writes to it
//   meanwhile.
// - The main thread never waits. A hung thread blocks one slot and nothing else.

import {
  PUBLIC_KEY_BYTES,
  SIGNATURE_BYTES,
} from "@timecoin/protocol/crypto/verify/ed25519-encoding";
import { type VerifyFunction, verifySignature } from "@timecoin/protocol/crypto/verify/verify";

/** More than the signatures of a full block. When the ring is full, the oldest are overwritten. */
export const SLOTS = 8_192;

/** A slot holds the signature, the key, one byte with the length of the message, and the message. */
const KEY_AT = SIGNATURE_BYTES;
const LENGTH_AT = KEY_AT + PUBLIC_KEY_BYTES;
const MESSAGE_AT = LENGTH_AT + 1;
const SLOT_BYTES = 192;

/** The states of a slot. UNKNOWN: empty, or its signature is invalid. */
const [UNKNOWN, WAITING, TAKEN, VALID] = [0, 1, 2, 3];
/** The index of the next slot to fill is stored after the slots' states. */
const END = SLOTS;
const STATES_BYTES = (SLOTS + 1) * Int32Array.BYTES_PER_ELEMENT;

/**
 * If a worker is busy with a needed signature, the main thread scans this many slots for other
 * work.
 */
const LOOK_AHEAD = 16;

export interface Signed {
  readonly signature: Uint8Array;
  readonly message: Uint8Array;
  readonly publicKey: Uint8Array;
}

/** 30 bits of a signature. A collision costs time, but never changes a result. */
const tagOf = (bytes: Uint8Array, at = 0): number =>
  ((bytes[at] ?? 0) << 22) ^
  ((bytes[at + 1] ?? 0) << 16) ^
  ((bytes[at + 2] ?? 0) << 8) ^
  (bytes[at + 3] ?? 0);

export class SignatureQueue {
  /** What another thread needs to open the same queue. */
  readonly memory: SharedArrayBuffer;
  readonly #states: Int32Array;
  readonly #slots: Uint8Array;
  readonly #verify: VerifyFunction;
  /** Only the main thread uses it. At most one entry for each slot. */
  readonly #slotOfTag = new Map<number, number>();
  #end = 0;

  constructor(
    memory = new SharedArrayBuffer(STATES_BYTES + SLOTS * SLOT_BYTES),
    verify: VerifyFunction = verifySignature,
  ) {
    this.memory = memory;
    this.#states = new Int32Array(memory, 0, SLOTS + 1);
    this.#slots = new Uint8Array(memory, STATES_BYTES);
    this.#verify = verify;
  }

  /** Main thread: adds signatures. What does not fit into a slot is left out. */
  add(all: readonly Signed[]): void {
    for (const signed of all) this.#add(signed);
    Atomics.store(this.#states, END, this.#end);
  }

  /** Main thread: whether this signature seems to be queued or verified. Only for leaving out a repeat. */
  holds(signature: Uint8Array): boolean {
    const slot = this.#slotOfTag.get(tagOf(signature));
    return slot !== undefined && Atomics.load(this.#states, slot) !== UNKNOWN;
  }

  /**
   * Main thread: true if exactly this signature has been verified as valid. On false, the caller
   * must verify it. A signature that no worker has started is withdrawn from the queue.
   */
  isProved({ signature, message, publicKey }: Signed): boolean {
    const slot = this.#slotOfTag.get(tagOf(signature));
    if (slot === undefined) return false;
    const at = slot * SLOT_BYTES;
    const isSame =
      this.#has(signature, at, SIGNATURE_BYTES) &&
      this.#has(publicKey, at + KEY_AT, PUBLIC_KEY_BYTES) &&
      this.#has(message, at + MESSAGE_AT, this.#slots[at + LENGTH_AT] ?? 0);
    if (!isSame) return false;
    // Waiting would make the node depend on that worker. Verifying another signature takes as long,
    // and is useful.
    if (Atomics.compareExchange(this.#states, slot, WAITING, UNKNOWN) === TAKEN) {
      for (let step = 1; step <= LOOK_AHEAD; step++) if (this.#work((slot + step) % SLOTS)) break;
    }
    return Atomics.load(this.#states, slot) === VALID;
  }

  /**
   * Workers: verifies the queued signatures from `slot` on, and returns the slot to continue from.
   */
  workFrom(slot: number): number {
    let at = slot;
    for (; at !== Atomics.load(this.#states, END); at = (at + 1) % SLOTS) this.#work(at);
    return at;
  }

  /** Whether the `length` bytes from `at` are exactly `bytes`. */
  #has(bytes: Uint8Array, at: number, length: number): boolean {
    const slots = this.#slots;
    if (bytes.length !== length) return false;
    for (let i = 0; i < length; i++) if (bytes[i] !== slots[at + i]) return false;
    return true;
  }

  #add({ signature, message, publicKey }: Signed): void {
    if (signature.length !== SIGNATURE_BYTES || publicKey.length !== PUBLIC_KEY_BYTES) return;
    if (MESSAGE_AT + message.length > SLOT_BYTES) return;
    const slot = this.#end;
    this.#end = (slot + 1) % SLOTS;
    if (Atomics.compareExchange(this.#states, slot, WAITING, UNKNOWN) === TAKEN) return;
    const slots = this.#slots;
    const at = slot * SLOT_BYTES;
    const oldTag = tagOf(slots, at);
    if (this.#slotOfTag.get(oldTag) === slot) this.#slotOfTag.delete(oldTag);
    slots.set(signature, at);
    slots.set(publicKey, at + KEY_AT);
    slots[at + LENGTH_AT] = message.length;
    slots.set(message, at + MESSAGE_AT);
    Atomics.store(this.#states, slot, WAITING);
    this.#slotOfTag.set(tagOf(signature), slot);
  }

  /** Verifies a slot's signature. False if none is queued there. */
  #work(slot: number): boolean {
    if (Atomics.compareExchange(this.#states, slot, WAITING, TAKEN) !== WAITING) return false;
    // A copy: libsodium does not read shared memory.
    const bytes = Buffer.from(this.#slots.subarray(slot * SLOT_BYTES, (slot + 1) * SLOT_BYTES));
    const message = bytes.subarray(MESSAGE_AT, MESSAGE_AT + (bytes[LENGTH_AT] ?? 0));
    const isValid = this.#verify(
      bytes.subarray(0, KEY_AT),
      message,
      bytes.subarray(KEY_AT, LENGTH_AT),
    );
    Atomics.store(this.#states, slot, isValid ? VALID : UNKNOWN);
    return true;
  }
}
