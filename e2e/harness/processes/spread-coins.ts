// Splits the coins of a network's first account into many parts, for benchmarks that fill blocks and mempools.

import { type Coin, coinsOf, payCoin } from "@timecoin/chaos/load/signed-payment";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import type { Transaction, TxOutput } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import { waitFor } from "../../../tools/programs/wait-for.ts";

const WAIT_MS = 120_000;
/** Outputs of one payment that makes coins. */
const SPLIT = 250;

/** A network whose first coins belong to one key: a local one, or one on a cluster. */
export interface PayingNetwork {
  /** The text of its genesis file. */
  readonly genesisText: string;
  /** The text of the key file. */
  readonly payerKeyText: string;
  node(index: number): {
    rpc<T>(method: string, params?: readonly unknown[]): Promise<T>;
  };
}

/** A coin that one payment can spend. */
export type Part = Coin;

interface Spread {
  readonly tx: Transaction;
  readonly parts: readonly Part[];
}

/** The coins of an account, and its key. */
export class SpreadCoins {
  readonly #network: PayingNetwork;
  readonly #genesis: Genesis;
  readonly #genesisHash: Uint8Array;
  readonly #key: SigningKey;

  constructor(network: PayingNetwork) {
    this.#network = network;
    this.#genesis = orThrow(parseGenesis(network.genesisText));
    this.#genesisHash = genesisHashOf(this.#genesis);
    this.#key = openSigningKey(orThrow(loadSeed(network.payerKeyText, "the payer's key")).seed);
  }

  /** The genesis' coins: the largest first. */
  coin(index: number): Part {
    const value = this.#genesis.allocations[index]?.amount ?? 0n;
    return { outPoint: { txid: this.#genesisHash, index }, value };
  }

  /** A payment to the same account with equal outputs. The fee is 1 %. */
  spread(coin: Part, outputs: number): Spread {
    const address = keyHashOf(this.#key.publicKey);
    const value = (coin.value * 99n) / 100n / BigInt(outputs);
    const tx = this.pay(
      coin,
      Array.from({ length: outputs }, () => ({ value, address })),
    );
    return { tx, parts: coinsOf(tx) };
  }

  /** Spends a coin. Whatever the outputs leave is the fee. */
  pay(coin: Part, outputs: readonly TxOutput[]): Transaction {
    return payCoin(coin, outputs, this.#key, this.#genesisHash);
  }

  /** The account that all coins belong to. */
  get address(): string {
    return addressOf(this.#key.publicKey, "testnet");
  }

  /** Splits the largest coin into at most 50,000 final coins. */
  async many(count: number): Promise<readonly Part[]> {
    const first = await this.split(this.coin(0), Math.ceil(count / SPLIT));
    // All at once: they fit into a few blocks, and a node lets 256 calls wait.
    const parts = await Promise.all(first.map((part) => this.split(part, SPLIT)));
    return parts.flat().slice(0, count);
  }

  /** Spreads a coin, and waits until that is final. */
  async split(coin: Part, outputs: number): Promise<readonly Part[]> {
    const { tx, parts } = this.spread(coin, outputs);
    const txid = toHex(txidOf(tx.body));
    await waitFor(`payment ${txid}`, WAIT_MS, async () => {
      // Behind the address of a Service a call may reach a node that lags, or one that has the payment already.
      const waiting = await this.send(tx).then(() => "not final", String);
      const seen = await this.#network
        .node(0)
        .rpc("waitfortransaction", [txid, 10_000])
        .catch(() => 0);
      return seen === 0 ? { waiting } : { done: undefined };
    });
    return parts;
  }

  /** With any fee: 1 % of a large coin is above a node's default limit. */
  async send(tx: Transaction, node = 0): Promise<void> {
    await this.#network.node(node).rpc("sendrawtransaction", [toHex(encodeTransaction(tx)), 0]);
  }

  /** Waits until a node's mempool is empty. */
  async poolEmpty(node = 0): Promise<void> {
    await waitFor("an empty mempool", WAIT_MS, async () => {
      const { size } = await this.#network.node(node).rpc<{ size: number }>("getmempoolinfo");
      return size === 0 ? { done: undefined } : { waiting: `${size} wait` };
    });
  }
}
