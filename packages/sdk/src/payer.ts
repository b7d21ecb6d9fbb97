// Makes the payments of an application. They are built and submitted one at a time, so that each sees the pending change
// of the one before it, and then wait for finality together.

import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { withAdvice } from "./advice.ts";
import { deliverTransfer } from "./deliver-transfer.ts";
import type { DraftTerms } from "./draft-transfer.ts";
import type { FinalTransfer } from "./follow-transfer.ts";
import {
  type Budget,
  isOperatingError,
  isPassing,
  type NodePool,
  type PoolNode,
} from "./node-pool.ts";
import type { CheckedOrder } from "./payment-order.ts";
import type { RpcClient } from "./rpc-client.ts";
import { type PreparedTransfer, prepareSpending } from "./send-transfer.ts";
import { isUnclear, type Submitted, saltOf, submitNew } from "./submit-transfer.ts";

/** A final payment. */
export type Receipt = PreparedTransfer & FinalTransfer;

type Trust = Pick<DraftTerms, "genesis" | "isNodeTrusted">;

/** Before the payment is built again, while earlier ones have to become final. */
const REBUILD_MS = 200;
/** The node has rejected the payment, for a reason that passes or that another salt removes. */
const REBUILT = new Set([
  "TX_CHAIN_TOO_LONG",
  "TX_CONFLICT",
  "TX_INPUT_MISSING",
  "MEMPOOL_FULL",
  "PAYMENT_KNOWN",
]);

/** Another node may keep the blocks that prove a coin. */
const isLocal = (error: unknown): boolean =>
  isOperatingError(error) && error.code === "COIN_UNPROVEN";

export class Payer {
  readonly #pool: NodePool;
  readonly #trust: Trust;
  /** The bytes of payments that are not final, in their order, with the node that has them. */
  readonly #open = new Map<string, PoolNode | undefined>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(pool: NodePool, trust: Trust) {
    this.#pool = pool;
    this.#trust = trust;
  }

  #prepareAt(client: RpcClient, order: CheckedOrder): Promise<PreparedTransfer> {
    const salt = saltOf(crypto.getRandomValues(new Uint8Array(2)));
    return prepareSpending({ ...order, ...this.#trust, client, salt, spendsPendingChange: true });
  }

  prepare(order: CheckedOrder, budget: Budget): Promise<PreparedTransfer> {
    const pool = this.#pool;
    return pool.run(
      ({ url }) => this.#prepareAt(pool.clientOf(url, budget.signal), order),
      budget,
      isLocal,
    );
  }

  /** A node that lacks the open payments would offer their coins again. */
  async #shareOpen(node: PoolNode, client: RpcClient): Promise<void> {
    for (const [hex, holder] of this.#open) {
      if (holder === node) continue;
      await client.call("sendrawtransaction", { hex }).catch((error: unknown) => {
        if (isPassing(error)) throw error;
      });
      if (this.#open.has(hex)) this.#open.set(hex, node);
    }
  }

  /** submitNew throws only if no node has the bytes, so it is safe to repeat. */
  async #submitNew(order: CheckedOrder, budget: Budget): Promise<Submitted> {
    const atNode = async (node: PoolNode): Promise<Submitted> => {
      const client = this.#pool.clientOf(node.url, budget.signal, budget);
      await this.#shareOpen(node, client);
      const submitted = await submitNew(client, () => this.#prepareAt(client, order), budget.pause);
      this.#open.set(submitted.prepared.hex, submitted.unclear === undefined ? node : undefined);
      return submitted;
    };
    for (;;) {
      try {
        return await this.#pool.run(atNode, budget, isLocal);
      } catch (error) {
        const isRebuilt = isOperatingError(error) && REBUILT.has(error.code);
        if (!isRebuilt || budget.leftMs() < REBUILD_MS) throw error;
      }
      await budget.pause(REBUILD_MS);
    }
  }

  async send(order: CheckedOrder, budget: Budget): Promise<Receipt> {
    const submitted = this.#last.then(() => this.#submitNew(order, budget));
    // The caller gets the error; the next payment only waits for this one to settle.
    this.#last = submitted.catch(() => undefined);
    const { prepared, unclear } = await submitted;
    const delivery = { ...prepared, isAccepted: unclear === undefined };
    try {
      return { ...prepared, ...(await deliverTransfer(this.#pool, delivery, budget)) };
    } finally {
      this.#open.delete(prepared.hex);
    }
  }

  /** Submits bytes that may have been submitted before. */
  async submit(hex: string, budget: Budget): Promise<FinalTransfer & { readonly txid: string }> {
    const txid = withAdvice(() => toHex(txidOf(decodeTransaction(fromHex(hex)).body)));
    let wasUnclear = false;
    const once = async ({ url }: { readonly url: string }): Promise<boolean> => {
      try {
        await this.#pool.clientOf(url, budget.signal, budget).call("sendrawtransaction", { hex });
      } catch (error) {
        if (isOperatingError(error) && error.code === "TX_KNOWN") return true;
        wasUnclear ||= isUnclear(error);
        throw error;
      }
      return true;
    };
    const isAccepted = await this.#pool.run(once, budget).catch((error: unknown) => {
      // After an unclear attempt, a rejection may be caused by that attempt.
      if (wasUnclear) return false;
      throw error;
    });
    return { txid, ...(await deliverTransfer(this.#pool, { txid, hex, isAccepted }, budget)) };
  }
}
