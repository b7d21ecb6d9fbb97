// Searches final transactions for what a marker does not show: who has spent a payment's coin, and which attempt of a
// payment became final before its marker ended.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import type { OutPoint, PaymentTerms, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { MAX_PARTIES } from "@timecoin/protocol/types/limits";
import * as z from "zod/mini";
import { codeOf, isUnknownMethod } from "../client/error-code.ts";
import { ask, boundedArray, type RpcClient } from "../client/rpc-client.ts";
import { sumOf } from "../draft/build-transfer.ts";
import { keyHashIn } from "../draft/draft-transfer.ts";
import { refuseOtherNetwork } from "../node/cursor-network.ts";
import { chainAt } from "../prove/check-block.ts";
import { transactionsAt } from "../prove/shown-blocks.ts";
import { WholeNumber } from "../validate.ts";
import { confirmFinal, decodeShownPayment, refuseUnprovable } from "./follow-transfer.ts";
import { earliestTimeOf } from "./payment-ids.ts";
import type { PaymentRoute } from "./payment-route.ts";
import { type DecodedPayment, isSamePayment, isSignedFor, signersOf } from "./signed-payment.ts";

const PAGE_SIZE = 1_000;
const MAX_PAGES = 100;
/** How far back blocks are read at a node that keeps no history. */
const MAX_BLOCKS = 10_000;
/** A search gets so long even if the time is over. */
const MIN_SEARCH_MS = 500;

const Entry = z.object({
  txid: z.string(),
  networkCursor: z.string(),
  kind: z.string(),
  height: WholeNumber,
  timeMs: z.int(),
  satoshi: z.string().check(z.regex(/^-?\d{1,19}$/)),
  from: z.array(z.string()),
  references: z._default(z.array(z.object({ reference: z.string() })), []),
});
type Entry = z.output<typeof Entry>;
const Page = z.object({
  payments: boundedArray(Entry, PAGE_SIZE),
  next: z.nullable(z.string()),
  completeFrom: z.int(),
});

interface History {
  /** The newest first. */
  readonly entries: readonly Entry[];
  /** The wanted entry, before which the list ends. "whole": the address has no older ones. */
  readonly end: Entry | "whole" | "cut";
}

/** Undefined if the node keeps no history. */
async function listBackTo(
  client: RpcClient,
  address: string,
  isEnd: (entry: Entry) => boolean,
): Promise<History | undefined> {
  const entries: Entry[] = [];
  let after: string | undefined;
  for (let pages = 0; pages < MAX_PAGES; pages++) {
    const params = { address, order: "desc", limit: PAGE_SIZE, after };
    const page = await ask(client, "listpayments", params, Page).catch((error: unknown) => {
      if (!codeOf(error)?.startsWith("HISTORY_") && !isUnknownMethod(error)) throw error;
    });
    if (page === undefined) return undefined;
    for (const entry of page.payments) {
      if (isEnd(entry)) return { entries, end: entry };
      entries.push(entry);
    }
    if (page.next === null) return { entries, end: page.completeFrom === 0 ? "whole" : "cut" };
    after = page.next;
  }
  return { entries, end: "cut" };
}

const maySpendOf = ({ kind, from }: Entry, addresses: readonly string[]): boolean =>
  kind === "transaction" &&
  (from.length >= MAX_PARTIES || from.some((sender) => addresses.includes(sender)));

/**
 * The reward that has replaced the owner's previous one, if the history ends at that. The id of a payout commits to its
 * whole value, and the history has the change of the balance. The two differ if the payout has replaced a reward.
 */
function findReplacement({ entries, end }: History, address: Uint8Array): Entry | undefined {
  if (typeof end === "string" || end.kind !== "payout") return undefined;
  const next = entries.findLast(({ kind, height }) => kind === "payout" && height > end.height);
  if (next === undefined) return undefined;
  const hasValue = ({ txid, height }: Entry, value: bigint): boolean =>
    value >= 0n && txid === toHex(payoutIdOf({ height, value, address }));
  const [first, added] = [BigInt(end.satoshi), BigInt(next.satoshi)];
  // A payout that has replaced nothing may be a returned bond, which no reward replaces.
  const replaces = hasValue(end, first) ? hasValue(next, first + added) : !hasValue(next, added);
  return replaces ? next : undefined;
}

/** The searches for one payment. Each throws what the client throws. */
export class ChainSearch {
  readonly #route: PaymentRoute;
  /** Final transactions never change, so each is fetched once. */
  readonly #fetched = new Map<string, DecodedPayment>();
  #leastUntilMs = 0;

  constructor(route: PaymentRoute) {
    this.#route = route;
  }

  get #hasTime(): boolean {
    return this.#route.leftMs() > 0 || this.#route.monotonicMs() < this.#leastUntilMs;
  }

  async #fetch(txid: string): Promise<DecodedPayment> {
    const { client } = this.#route;
    const found =
      this.#fetched.get(txid) ??
      decodeShownPayment(client, await ask(client, "getrawtransaction", { txid }, z.string()));
    if (found.txid !== txid)
      throw new CodedError(
        "RPC_BAD_ANSWER",
        `${client.url} shows another transaction than ${txid}`,
      );
    this.#fetched.set(txid, found);
    return found;
  }

  /** The final transactions that may have spent a coin of one of these owners, or the reward that has replaced it. */
  async *#listSpends(
    coin: OutPoint,
    owners: readonly string[],
  ): AsyncGenerator<[Transaction, number] | Entry> {
    const { client, network } = this.#route;
    for (const owner of owners) {
      const history = await listBackTo(client, owner, ({ txid }) => txid === toHex(coin.txid));
      if (history === undefined) return yield* this.#listRecent();
      // The coin is another owner's, or its transaction is not final.
      if (history.end === "whole") continue;
      const reward = findReplacement(history, keyHashIn(owner, network));
      if (reward !== undefined) return yield reward;
      for (const entry of history.entries.toReversed())
        if (maySpendOf(entry, [owner])) yield [await this.#fetch(entry.txid), entry.height];
    }
  }

  async *#listRecent(): AsyncGenerator<[Transaction, number]> {
    const { client } = this.#route;
    const { blocks, baseHeight } = await chainAt(client);
    for (
      let height = blocks;
      height >= Math.max(1, baseHeight, blocks - MAX_BLOCKS) && this.#hasTime;
      height--
    )
      for (const transaction of await transactionsAt(client, height)) yield [transaction, height];
  }

  /**
   * The txid of a final transaction of another payment that spends one of this attempt's coins. It must have a signature
   * by one of the attempt's keys, so no node or proxy can invent it. It may also be the reward that has replaced the coin,
   * which no signature proves.
   * @param own the txids of the payment's attempts.
   */
  async findConflict(attempt: DecodedPayment, own: readonly string[]): Promise<string | undefined> {
    const route = this.#route;
    this.#leastUntilMs = route.monotonicMs() + MIN_SEARCH_MS;
    const keys = new Set(attempt.witnesses.map(({ publicKey }) => toHex(publicKey)));
    for (const coin of attempt.body.inputs) {
      const params = { txid: toHex(coin.txid), n: coin.index, includeMempool: false };
      if ((await route.client.call("gettxout", params)) !== null) continue;
      for await (const found of this.#listSpends(coin, signersOf(attempt, route.network))) {
        if (!Array.isArray(found)) return this.#believe(found);
        const [{ body, witnesses }, height] = found;
        if (!body.inputs.map(outPointText).includes(outPointText(coin))) {
          if (this.#hasTime) continue;
          return undefined;
        }
        const txid = toHex(txidOf(body));
        const isSigned = witnesses.some(
          (one) => keys.has(toHex(one.publicKey)) && isSignedFor(route.genesisHash, txid, one),
        );
        if (!isSigned || own.includes(txid) || isSamePayment(body.terms, attempt.body.terms))
          return undefined;
        await confirmFinal(route, txid, { height, blockhash: "" });
        return txid;
      }
    }
    return undefined;
  }

  #believe({ txid, height, networkCursor }: Entry): string {
    // Without batches, a load balancer may pass on the history of another network, whose rewards can have the same ids.
    refuseOtherNetwork(networkCursor, this.#route.genesisHash);
    refuseUnprovable(this.#route, `that the reward ${txid} has replaced a coin of this payment`);
    this.#route.onFinal?.(height);
    return txid;
  }

  /**
   * The final attempt of an unnamed payment that has expired, from the history of the first receiver, whom every
   * attempt pays. "unsure" if that history is not complete, or the time is over.
   */
  async findAttempt(
    attempt: DecodedPayment,
    terms: PaymentTerms,
  ): Promise<DecodedPayment | "absent" | "unsure"> {
    const { client, network, monotonicMs } = this.#route;
    this.#leastUntilMs = monotonicMs() + MIN_SEARCH_MS;
    const { outputs } = attempt.body;
    const keyHash = outputs[0]?.address ?? terms.payer;
    const receiver = encodeAddress(keyHash, network);
    const history = await listBackTo(
      client,
      receiver,
      ({ timeMs }) => timeMs < earliestTimeOf(terms),
    );
    const satoshi = sumOf(outputs.filter(({ address }) => equalBytes(address, keyHash))).toString();
    const senders = [receiver, ...signersOf(attempt, network)];
    // Without this, each sale of a shop at the same price would be fetched.
    const references = new Set(attempt.body.terms?.references.map((one) => toHex(one.reference)));
    // Another attempt may spend the coins of other keys, and one without change may pay another amount.
    const mayBeAttempt = (entry: Entry): boolean =>
      entry.kind === "transaction" &&
      entry.timeMs <= terms.expiresAtMs &&
      entry.references.every(({ reference }) => references.has(reference)) &&
      (outputs.length === 1 || entry.satoshi === satoshi || maySpendOf(entry, senders));
    for (const { txid } of history?.entries.filter(mayBeAttempt) ?? []) {
      if (!this.#hasTime) return "unsure";
      const found = await this.#fetch(txid);
      if (isSamePayment(found.body.terms, terms)) return found;
    }
    return history === undefined || history.end === "cut" ? "unsure" : "absent";
  }
}

/** The error for a result that may be in a block which the node lacks. */
export async function lacksBlocks(client: RpcClient, what: string): Promise<CodedError> {
  const { baseHeight } = await chainAt(client);
  const why =
    baseHeight > 1
      ? `it has pruned the blocks below ${baseHeight}`
      : "its history is off or not complete";
  const details = baseHeight > 1 ? { prunedBelow: baseHeight } : {};
  return new CodedError("HISTORY_INCOMPLETE", `${client.url} cannot show ${what}, because ${why}`, {
    details,
  });
}
