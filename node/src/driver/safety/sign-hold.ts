// Decides when a validator may sign (docs/design/signing.md). The double-sign guard knows only its own disk; this
// module knows when that disk cannot be trusted. Nothing is signed
//
// - after the sign state was lost, until `holdHeights` past the last block that the node had to catch up on. A block
//   decided by its own consensus ends the catching up only if q - 1 others report that they are not ahead, because
//   old votes can be replayed, even from its own log. A key that has never had a vote has lost nothing (new-key.ts);
// - before f + 1 others have reported that they are not ahead, because all local disks may be old copies;
// - at a height whose log lacks the last signature, because the node may have forgotten a lock;
// - below the height of a log that is ahead of the store;
// - while its signatures appear above its sign state: an older copy, or a second process with the key;
// - while its clock is off (clock-guard.ts);
// - above `consensus.stopHeight`, from which another version continues (docs/design/rollouts.md#at-a-height).
//
// A new sign state, created with the key, has its last signature at height 0 and waits no longer than any other after
// a start. All thresholds are voting power, never a number of validators.

import type { Height } from "@timecoin/protocol/types/chain";

export interface SignHoldOptions {
  /** The key's earlier signatures are unknown. */
  readonly isLost: boolean;
  /** How many heights such a node waits after catching up. */
  readonly holdHeights: number;
  /** q - 1, in power, of the set at that moment. */
  readonly othersNeeded: () => number;
  /** f + 1, in power, at most q - 1: one honest validator among them. */
  readonly comparedNeeded: () => number;
  /** The height found in the store at start. */
  readonly head: Height;
  /** The floor of the signer: nothing is signed at or below it. */
  readonly floor: Height;
  /** No height above it begins. */
  readonly stopHeight?: Height | undefined;
}

export class SignHold {
  readonly stopHeight: Height;
  readonly #holdHeights: number;
  readonly #othersNeeded: () => number;
  readonly #comparedNeeded: () => number;
  readonly #floor: Height;
  #isLost: boolean;
  #isCompared: boolean;
  #learnedHeight: Height;
  #forgottenHeight: Height = 0;
  #logHeight: Height = 0;
  /** The last height given to `signedElsewhere`. */
  #seenHeight: Height = 0;
  #elsewhereHeight: Height = 0;
  #caughtUp = false;
  #pause: string | undefined;

  constructor(options: SignHoldOptions) {
    this.#holdHeights = options.holdHeights;
    this.#othersNeeded = options.othersNeeded;
    this.#comparedNeeded = options.comparedNeeded;
    this.#floor = options.floor;
    this.stopHeight = options.stopHeight ?? Infinity;
    this.#learnedHeight = options.head;
    this.#isLost = options.isLost;
    this.#isCompared = options.comparedNeeded() === 0;
  }

  /** A block that came by catch-up, not by votes that this node followed. */
  learned(height: Height): void {
    if (!this.#caughtUp) this.#learnedHeight = Math.max(this.#learnedHeight, height);
  }

  /**
   * A block that the node's own consensus decided. `powerUpTo`: power of the other validators that say they are at
   * `height` or below. If that is q - 1, nothing extends the hold from here on.
   */
  decided(height: Height, powerUpTo: number): void {
    if (powerUpTo >= this.#othersNeeded()) this.#caughtUp = true;
    else this.learned(height);
  }

  /** `powerUpTo`: power of the other validators that say they are no further than this node. */
  compared(powerUpTo: number): void {
    if (powerUpTo >= this.#comparedNeeded()) this.#isCompared = true;
  }

  /** Whether f + 1 others have said so. From then on `compared` changes nothing. */
  get isCompared(): boolean {
    return this.#isCompared;
  }

  /** The key is proven never to have had a vote (new-key.ts). False if a signature of it was seen nevertheless. */
  neverVoted(): boolean {
    const isNew = this.#seenHeight === 0;
    if (isNew) this.#isLost = false;
    return isNew;
  }

  /** The log does not hold what was signed last, at `height`: it is not signed again. */
  forgot(height: Height): void {
    this.#forgottenHeight = Math.max(this.#forgottenHeight, height);
  }

  /** The log is of `height`, which the store has not reached. Nothing below it is logged, so nothing is signed there. */
  resumesAt(height: Height): void {
    this.#logHeight = height;
  }

  /**
   * A certificate of `height` holds a signature of this key that the sign state does not know. The sign state counts
   * as lost from now on. True if it did not already.
   * @param isRecent the signature was made after this process started.
   */
  signedElsewhere(height: Height, isRecent = false): boolean {
    if (height <= this.#seenHeight) return false;
    this.#seenHeight = height;
    this.#learnedHeight = Math.max(this.#learnedHeight, height);
    const isNew = !this.#isLost;
    this.#isLost = true;
    // A lost sign state explains the key's past signatures, but not one that is made now.
    if (isNew || isRecent) this.#elsewhereHeight = height;
    return isNew;
  }

  /** The last height with a signature that shows an older copy or a second process; 0 if none. */
  get elsewhereHeight(): Height {
    return this.#elsewhereHeight;
  }

  /** Holds every signature for `reason` until it is called without one. */
  pause(reason: string | undefined): void {
    this.#pause = reason;
  }

  /**
   * Whether `height` may begin. Height 1 begins once the node may sign as far as others are concerned: so
   * members that come up one after the other enter it together, and no proposal is old when it is signed.
   */
  mayBegin(height: Height): boolean {
    return (this.#isCompared || height > 1) && height <= this.stopHeight;
  }

  maySign(height: Height): boolean {
    return this.refusal(height) === undefined;
  }

  /** Why nothing is signed at `height`, for status and logs; undefined if it may be. */
  refusal(height: Height): string | undefined {
    if (height > this.stopHeight)
      return `it has stopped after height ${this.stopHeight}: start it without consensus.stopHeight`;
    const from = this.signsFrom;
    if (height < from) return `it signs from height ${from} on: ${this.#whyFrom()}`;
    if (!this.#isCompared) {
      return "it has not heard from f + 1 other validators yet that they are no further than it is";
    }
    return this.#pause;
  }

  /** The power of other validators whose heights it still waits for; 0 if it waits for none. */
  get awaitedPower(): number {
    if (this.#isLost && !this.#caughtUp) return this.#othersNeeded();
    return this.#isCompared ? 0 : this.#comparedNeeded();
  }

  /** The first height that may be signed, as far as heights hold it. */
  get signsFrom(): Height {
    return Math.max(this.#pastFrom, this.#forgottenHeight + 1, this.#floor + 1, this.#logHeight);
  }

  /** Whether `height` is not signed because the sign state was lost, rather than for lack of links. */
  waitsForPast(height: Height): boolean {
    return this.#isCompared && height < this.#pastFrom;
  }

  get #pastFrom(): Height {
    return this.#isLost ? this.#learnedHeight + this.#holdHeights + 1 : 1;
  }

  #whyFrom(): string {
    const from = this.signsFrom;
    if (from === this.#forgottenHeight + 1) {
      return `the log that holds its last signature, of height ${this.#forgottenHeight}, is not there: it may have forgotten a lock`;
    }
    if (from === this.#logHeight)
      return "it had reached that height before, and is catching up. If no node has the missing blocks, see docs/guides/standalone/bucket.md#if-every-node-was-lost";
    if (from === this.#floor + 1) return "that is the floor that its operator gave";
    return this.#elsewhereHeight > 0
      ? `its key signed height ${this.#elsewhereHeight}, of which its sign state knows nothing: an older copy, or a second process with the key`
      : "its sign state was lost, or was never made (timed init): what its key has signed is not known";
  }
}
