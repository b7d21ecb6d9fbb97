// Announces the payments of RPC calls to the verification threads before their turn
// (docs/design/performance.md#threads). Clients are untrusted, and no budget covers the threads. Invariants:
// - Announced payments that have not run yet take at most MAX_AHEAD_BYTES, plus one transaction.
// - An announced payment that is not admitted lowers that limit by its size, and each admitted one raises it by
//   REGROWTH of its size. So the threads waste at most the limit once, and then that part of what the node admits.
// - It changes no result and no order, and nothing waits for a thread.

import { idsOf } from "@timecoin/protocol/crypto/ids";
import type { HashHex, Transaction } from "@timecoin/protocol/types/chain";
import type { Verifier } from "../ports.ts";

/** About 600 payments, and at most 1,400 signatures, so a full block fits beside them into the threads' ring. */
export const MAX_AHEAD_BYTES = 128 * 1024;
export const REGROWTH = 1 / 4;
/** The rest of the limit is only for the next payment of a body, so that large batches do not take it all. */
const BATCHES_SHARE = 3 / 4;
/** What a malformed call counts as. Its error costs as much time as decoding several payments. */
const MALFORMED_BYTES = 1_024;

/** A call that submits a transaction which its caller has signed. */
export interface SignedCall {
  /** What it counts as, from its announcement until it is settled. */
  aheadBytes: number;
  /** Undefined if the call is malformed, which it reports in its turn. */
  transaction(): Transaction | undefined;
}

export interface PaymentsAheadOptions {
  readonly verifyAhead: Verifier["verifyAhead"];
  readonly isPending: (txid: HashHex) => boolean;
}

export class PaymentsAhead {
  readonly #options: PaymentsAheadOptions;
  #limitBytes = MAX_AHEAD_BYTES;
  #aheadBytes = 0;

  constructor(options: PaymentsAheadOptions) {
    this.#options = options;
  }

  /**
   * Announces consecutive payments of a body, as far as the limit allows. Another call ends them, because it may wait
   * for minutes. Each must be settled later.
   * @param due the index of the call that runs next.
   * @param from the first index, from `due` on, that is not announced yet.
   * @returns the index at which to continue.
   */
  announce(callAt: (index: number) => SignedCall | undefined, due: number, from: number): number {
    const announced: { readonly tx: Transaction; readonly txid: Uint8Array }[] = [];
    let next = from;
    for (; this.#aheadBytes < (next === due ? 1 : BATCHES_SHARE) * this.#limitBytes; next++) {
      const call = callAt(next);
      if (call === undefined) break;
      const tx = call.transaction();
      const ids = tx && idsOf(tx);
      call.aheadBytes = ids?.sizeBytes ?? MALFORMED_BYTES;
      this.#aheadBytes += call.aheadBytes;
      if (tx && ids && !this.#options.isPending(ids.txidHex))
        announced.push({ tx, txid: ids.txid });
    }
    if (announced.length > 0) this.#options.verifyAhead(announced);
    return next;
  }

  /** A call, announced or not, has run or never will. @param admittedBytes what it added to the mempool. */
  settle(call: SignedCall, admittedBytes: number): void {
    const change = admittedBytes > 0 ? REGROWTH * admittedBytes : -call.aheadBytes;
    this.#limitBytes = Math.min(MAX_AHEAD_BYTES, this.#limitBytes + change);
    this.#aheadBytes -= call.aheadBytes;
    call.aheadBytes = 0;
  }
}
