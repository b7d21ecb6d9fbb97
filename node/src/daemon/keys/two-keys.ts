// Combines a validator's current and next key into one signer during a rotation
// (docs/design/signing.md#rotation). Each height's validator set determines which key signs. Each
// key has its own sign state, and together they form one validator's history.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import type { ChainState } from "../../driver/chain/chain-state.ts";
import type { DurableSigner, Log, SignPosition, SignRequest, SignResult } from "../../ports.ts";

export interface TwoKeysOptions {
  readonly first: DurableSigner;
  readonly next: DurableSigner;
  readonly chain: Pick<ChainState, "head" | "selfKeyAt">;
  readonly log: Pick<Log, "info">;
}

export class TwoKeys implements DurableSigner {
  readonly #options: TwoKeysOptions;

  constructor(options: TwoKeysOptions) {
    this.#options = options;
  }

  /** The key of the current height. */
  get publicKey(): Uint8Array {
    return this.#signerAt(this.#options.chain.head.height + 1).publicKey;
  }

  get last(): SignPosition | undefined {
    const { first, next } = this.#options;
    return (next.last?.height ?? 0) > (first.last?.height ?? 0) ? next.last : first.last;
  }

  get minHeight(): Height {
    return Math.max(this.#options.first.minHeight, this.#options.next.minHeight);
  }

  /**
   * Lost if either state is, until either key has signed above the floor: by then the validator has
   * waited.
   */
  get isLost(): boolean {
    const { first, next } = this.#options;
    return (first.isLost || next.isLost) && (this.last?.height ?? 0) <= this.minHeight;
  }

  sign(request: SignRequest): SignResult {
    const { next, log } = this.#options;
    const { height } = request;
    const signer = this.#signerAt(height);
    if (signer === next && next.last === undefined)
      log.info({ height, publicKey: toHex(next.publicKey) }, "signing with the next key");
    return signer.sign(request);
  }

  /** A crash between the two writes also leaves the validator lost. */
  forget(height: Height): void {
    const floor = Math.max(height, this.last?.height ?? 0);
    this.#options.first.forget(floor);
    this.#options.next.forget(floor);
  }

  beginAsNew(): void {
    this.#options.next.beginAsNew();
    this.#options.first.beginAsNew();
  }

  #signerAt(height: Height): DurableSigner {
    const { first, next, chain } = this.#options;
    const key = chain.selfKeyAt(height);
    return key !== undefined && equalBytes(key, next.publicKey) ? next : first;
  }
}
