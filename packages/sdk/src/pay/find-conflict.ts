// Looks for the proof that a payment can never be final: another final transaction that spends one of its coins, or a
// coin of one of its ancestors. A rejection proves nothing, so none is used here. The other transaction must carry the
// owner's signature for this network, so no node or proxy can invent it. With a genesis, the validators' signatures
// must also prove its block; without one, the node is believed that it is final.
//
// The ledger itself removes one kind of coin: a reward replaces its owner's previous one. That counts as a conflict too.

import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import type { Height, OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { codeOf } from "../client/error-code.ts";
import { ask, boundedArray, type RpcClient } from "../client/rpc-client.ts";
import { MAX_PARTIES, refuseOtherNetwork } from "../node/payment-schema.ts";
import { blockAt, decodeShown } from "../prove/follow-chain.ts";
import { type ProofTerms, proverOf } from "../prove/payment-prover.ts";
import { isSignedFor, lineageOf, type SignedPayment } from "./signed-payment.ts";

/** A final transaction that excludes the payment. */
export interface Conflict {
  readonly conflictTxid: string;
  readonly conflictHeight: Height;
}

export interface ConflictSource extends ProofTerms {
  readonly client: RpcClient;
  readonly genesisHash: string;
}

/** A coin that the payment or one of its ancestors spends. */
interface NeededCoin {
  readonly outPoint: OutPoint;
  readonly spender: string;
  readonly owner: Uint8Array;
}

const PAGE_SIZE = 1_000;
const MAX_PAGES = 100;
/** How far back blocks are read at a node that keeps no history. */
const MAX_BLOCKS = 10_000;

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const Chain = z.object({ profile: z.enum(["Mainnet", "Testnet", "Devnet"]), blocks: z.int() });
const Entry = z.object({
  txid: hash,
  networkCursor: z.string(),
  kind: z.string(),
  height: z.int().min(0),
  satoshi: z
    .string()
    .regex(/^-?\d{1,19}$/)
    .transform(BigInt),
  from: z.array(z.string()),
});
type Entry = z.output<typeof Entry>;
const Page = z.object({
  payments: boundedArray(Entry, PAGE_SIZE),
  next: z.string().nullable(),
  completeFrom: z.int(),
});
const Found = z.object({ hex: z.string(), finality: z.object({ height: z.int().optional() }) });

/** The owner's history since it got a coin. */
interface History {
  /** The txids of its payments, the newest first. */
  readonly spends: readonly string[];
  /** The reward that has replaced the coin, if that was a reward. */
  readonly replacement?: Entry | undefined;
}

/**
 * The id of a payout commits to its whole value, and the history has the change of the balance. The two differ if the
 * payout has replaced a reward, which is the one before it.
 */
function replaces(next: Entry, maker: Entry, owner: Uint8Array): boolean {
  const hasValue = ({ txid, height }: Entry, value: bigint): boolean =>
    value >= 0n && txid === toHex(payoutIdOf({ height, value, address: keyHashOf(owner) }));
  // A payout that has replaced nothing may be a returned bond, which no reward replaces.
  return hasValue(maker, maker.satoshi)
    ? hasValue(next, maker.satoshi + next.satoshi)
    : !hasValue(next, next.satoshi);
}

export class ConflictSearch {
  readonly #source: ConflictSource;
  readonly #coins: ReadonlyMap<string, NeededCoin>;
  /** Final transactions and blocks that hold no conflict. They never change, so each is read once. */
  readonly #cleared = new Set<string | Height>();

  constructor(source: ConflictSource, payment: SignedPayment) {
    this.#source = source;
    this.#coins = new Map(
      lineageOf(payment).flatMap(({ txid: spender, body, witnesses }) =>
        body.inputs.flatMap((outPoint, index) => {
          const owner = witnesses[index]?.publicKey;
          return owner === undefined
            ? []
            : [[outPointText(outPoint), { outPoint, spender, owner }]];
        }),
      ),
    );
  }

  /**
   * Undefined if the node shows no conflict now.
   * @param mayGoOn ends a long search early. The next one continues it.
   * @throws what the client throws; CodedError CHAIN_UNPROVEN.
   */
  async find(mayGoOn: () => boolean): Promise<Conflict | undefined> {
    // Parents come first. Nothing final spends the coins of a transaction that is not final.
    const notFinal = new Set<string>();
    for (const coin of this.#coins.values()) {
      const isFree = notFinal.has(toHex(coin.outPoint.txid)) || (await this.#isUnspent(coin));
      const found = isFree ? "unspent" : await this.#search(coin, mayGoOn);
      if (typeof found === "object") return found;
      if (found === "unspent") notFinal.add(coin.spender);
      if (!mayGoOn()) break;
    }
    return undefined;
  }

  /** Undefined unless this transaction is final and excludes the payment. */
  async check(txid: string): Promise<Conflict | undefined> {
    if (this.#cleared.has(txid)) return undefined;
    const { client } = this.#source;
    const { hex, finality } = await ask(client, "gettransaction", { txid }, Found);
    const transaction = decodeShown(client, hex, decodeTransaction);
    if (finality.height === undefined || toHex(txidOf(transaction.body)) !== txid) return undefined;
    if (this.#excludes(transaction, txid)) return await this.#proven(txid, finality.height);
    // With a damaged signature, it may still be the conflict.
    if (!transaction.body.inputs.some((input) => this.#coins.has(outPointText(input))))
      this.#cleared.add(txid);
    return undefined;
  }

  async #isUnspent({ outPoint: { txid, index: n } }: NeededCoin): Promise<boolean> {
    const params = { txid: toHex(txid), n, includeMempool: false };
    return (await this.#source.client.call("gettxout", params)) !== null;
  }

  async #search(
    coin: NeededCoin,
    mayGoOn: () => boolean,
  ): Promise<Conflict | "unspent" | undefined> {
    const { profile, blocks } = await ask(this.#source.client, "getblockchaininfo", {}, Chain);
    let history: History | undefined;
    try {
      history = await this.#historySince(coin, addressNetworkOf(profile));
    } catch (error) {
      if (!/^(HISTORY_|RPC_METHOD_UNKNOWN$)/.test(codeOf(error) ?? "")) throw error;
      return await this.#searchBlocks(blocks, mayGoOn);
    }
    if (history === undefined) return "unspent";
    // A coin is spent once. If its intended spender is final, there is no other.
    if (history.spends.includes(coin.spender)) return undefined;
    if (history.replacement !== undefined) return this.#believed(history.replacement);
    for (const txid of history.spends) {
      const conflict = await this.check(txid);
      if (conflict !== undefined || !mayGoOn()) return conflict;
    }
    return undefined;
  }

  /** Undefined if the coin was never created. */
  async #historySince(coin: NeededCoin, network: AddressNetwork): Promise<History | undefined> {
    const address = addressOf(coin.owner, network);
    const maker = toHex(coin.outPoint.txid);
    const spends: string[] = [];
    const payouts: Entry[] = [];
    let after: string | undefined;
    for (let pages = 0; pages < MAX_PAGES; pages++) {
      const params = { address, order: "desc", limit: PAGE_SIZE, after };
      const page = await ask(this.#source.client, "listpayments", params, Page);
      for (const entry of page.payments) {
        const { txid, kind, from } = entry;
        if (txid === maker) {
          const next = payouts.findLast(({ height }) => kind === "payout" && height > entry.height);
          return {
            spends,
            replacement: next && replaces(next, entry, coin.owner) ? next : undefined,
          };
        }
        if (kind === "payout") payouts.push(entry);
        else if (from.includes(address) || from.length >= MAX_PARTIES) spends.push(txid);
      }
      // A whole history without the coin: its transaction is not final, so nothing final spends it.
      if (page.next === null) return page.completeFrom === 0 ? undefined : { spends };
      after = page.next;
    }
    return { spends };
  }

  /** A reward is in no block, so no signature proves it. @throws CodedError CHAIN_UNPROVEN or CURSOR_NETWORK. */
  #believed({ txid, height, networkCursor }: Entry): Conflict {
    const { client, genesis, genesisHash, isNodeTrusted } = this.#source;
    // Without batches, a load balancer may pass on the history of another network, whose rewards can have the same ids.
    refuseOtherNetwork(networkCursor, genesisHash);
    if (genesis === undefined || isNodeTrusted)
      return { conflictTxid: txid, conflictHeight: height };
    const reason = `${client.url} reports that the reward ${txid} has replaced a coin of this payment, which no signature proves. Resume it without the genesis if you trust that node`;
    throw new CodedError("CHAIN_UNPROVEN", reason);
  }

  async #searchBlocks(head: Height, mayGoOn: () => boolean): Promise<Conflict | undefined> {
    for (let height = head; height > Math.max(0, head - MAX_BLOCKS); height--) {
      if (this.#cleared.has(height)) continue;
      for (const transaction of (await blockAt(this.#source.client, height)).transactions) {
        const txid = toHex(txidOf(transaction.body));
        if (this.#excludes(transaction, txid)) return await this.#proven(txid, height);
      }
      this.#cleared.add(height);
      if (!mayGoOn()) break;
    }
    return undefined;
  }

  #excludes({ body, witnesses }: Transaction, txid: string): boolean {
    return body.inputs.some((input, index) => {
      const coin = this.#coins.get(outPointText(input));
      const signature = witnesses[index]?.signature;
      if (coin === undefined || coin.spender === txid || signature === undefined) return false;
      return isSignedFor(this.#source.genesisHash, txid, { publicKey: coin.owner, signature });
    });
  }

  async #proven(txid: string, height: Height): Promise<Conflict> {
    await proverOf(this.#source)?.prove(this.#source.client, { txid, height });
    return { conflictTxid: txid, conflictHeight: height };
  }
}
