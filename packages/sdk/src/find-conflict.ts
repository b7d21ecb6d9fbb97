// Looks for the proof that a payment can never be final: another final transaction that spends one of its coins, or a
// coin of one of its ancestors. A rejection proves nothing, so none is used here. The other transaction must carry the
// owner's signature for this network, so no node or proxy can invent it. With a genesis, the validators' signatures
// must also prove its block; without one, the node is believed that it is final.

import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import { type AddressNetwork, addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { addressNetworkOf, type Genesis } from "@timecoin/protocol/genesis";
import type { Height, OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import * as z from "zod";
import { codeOf } from "./error-code.ts";
import { blockAt, decodeShown } from "./follow-chain.ts";
import { MAX_PARTIES } from "./node/payment-schema.ts";
import { anchorOfGenesis, proveFinality } from "./prove-finality.ts";
import { ask, boundedArray, type RpcClient } from "./rpc-client.ts";
import { isSignedFor, lineageOf, type SignedPayment } from "./signed-payment.ts";

/** A final transaction that excludes the payment. */
export interface Conflict {
  readonly conflictTxid: string;
  readonly conflictHeight: Height;
}

export interface ConflictSource {
  readonly client: RpcClient;
  readonly genesisHash: string;
  /** If set, it anchors the proof of the other transaction's block. */
  readonly genesis: Genesis | undefined;
  /** Believe the node, although there is a genesis. */
  readonly isNodeTrusted: boolean;
  readonly nowMs: () => number;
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
const Page = z.object({
  payments: boundedArray(z.object({ txid: hash, from: z.array(z.string()) }), PAGE_SIZE),
  next: z.string().nullable(),
  completeFrom: z.int(),
});
const Found = z.object({ hex: z.string(), finality: z.object({ height: z.int().optional() }) });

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
    for (const coin of this.#coins.values()) {
      const conflict = (await this.#isUnspent(coin))
        ? undefined
        : await this.#search(coin, mayGoOn);
      if (conflict !== undefined || !mayGoOn()) return conflict;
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

  async #search(coin: NeededCoin, mayGoOn: () => boolean): Promise<Conflict | undefined> {
    const { profile, blocks } = await ask(this.#source.client, "getblockchaininfo", {}, Chain);
    let candidates: readonly string[];
    try {
      candidates = await this.#spendsSince(coin, addressNetworkOf(profile));
    } catch (error) {
      if (!/^(HISTORY_|RPC_METHOD_UNKNOWN$)/.test(codeOf(error) ?? "")) throw error;
      return await this.#searchBlocks(blocks, mayGoOn);
    }
    // A coin is spent once. If its intended spender is final, there is no other.
    if (candidates.includes(coin.spender)) return undefined;
    for (const txid of candidates) {
      const conflict = await this.check(txid);
      if (conflict !== undefined || !mayGoOn()) return conflict;
    }
    return undefined;
  }

  /** The final transactions in which the coin's owner has paid since it got the coin, the newest first. */
  async #spendsSince(coin: NeededCoin, network: AddressNetwork): Promise<readonly string[]> {
    const address = addressOf(coin.owner, network);
    const maker = toHex(coin.outPoint.txid);
    const spends: string[] = [];
    let after: string | undefined;
    for (let pages = 0; pages < MAX_PAGES; pages++) {
      const params = { address, order: "desc", limit: PAGE_SIZE, after };
      const page = await ask(this.#source.client, "listpayments", params, Page);
      for (const { txid, from } of page.payments) {
        if (txid === maker) return spends;
        if (from.includes(address) || from.length >= MAX_PARTIES) spends.push(txid);
      }
      // A whole history without the coin: its transaction is not final, so nothing final spends it.
      if (page.next === null) return page.completeFrom === 0 ? [] : spends;
      after = page.next;
    }
    return spends;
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
    const { client, genesis, isNodeTrusted, nowMs } = this.#source;
    if (genesis !== undefined && !isNodeTrusted) {
      const anchor = anchorOfGenesis(genesis, undefined);
      await proveFinality(client, { anchor, txid, oldTrust: true, nowMs: nowMs() });
    }
    return { conflictTxid: txid, conflictHeight: height };
  }
}
