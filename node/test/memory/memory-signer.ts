// An in-memory Signer: the production guard, and a last position that survives a node's crash. The signing function is
// passed in, so the simulator can use a cheap one.

import { guardSigning, type LastSignature } from "../../src/adapters/signer/sign-guard.ts";
import type { DurableSigner, SignRequest, SignResult } from "../../src/ports.ts";

export interface MemorySignerOptions {
  readonly publicKey: Uint8Array;
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly minHeight?: number;
  /** True: an earlier memory of this key may have been lost. */
  readonly isLost?: boolean;
}

export class MemorySigner implements DurableSigner {
  readonly publicKey: Uint8Array;
  readonly #sign: (message: Uint8Array) => Uint8Array;
  #minHeight: number;
  /** Nothing before the next signature is known. */
  #isUnknown: boolean;
  #last: LastSignature | undefined;

  constructor(options: MemorySignerOptions) {
    this.publicKey = options.publicKey;
    this.#sign = options.sign;
    this.#minHeight = options.minHeight ?? 0;
    this.#isUnknown = options.isLost ?? false;
  }

  get last(): LastSignature | undefined {
    return this.#last;
  }

  get isLost(): boolean {
    return this.#isUnknown && this.#last === undefined;
  }

  get minHeight(): number {
    return this.#minHeight;
  }

  forget(height: number): void {
    this.#minHeight = Math.max(this.#minHeight, this.#last?.height ?? 0, height);
    this.#last = undefined;
    this.#isUnknown = true;
  }

  beginAsNew(): void {
    this.#isUnknown = false;
  }

  sign(request: SignRequest): SignResult {
    const verdict = guardSigning(this.#last, this.#minHeight, request);
    if (!verdict.sign) return verdict.result;
    const { height, round, step } = request;
    const signBytes = Uint8Array.from(request.signBytes);
    const signature = request.signature ?? this.#sign(signBytes);
    this.#last = { height, round, step, signBytes, signature };
    return { ok: true, signature };
  }
}
