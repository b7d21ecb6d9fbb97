// A customer who pays through the SDK, one payment after another, and records each final payment. The expected balances
// come only from that record.

import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { addressOf } from "@timecoin/protocol/crypto/address";
import {
  connect,
  formatKey,
  generateKey,
  type KeyPair,
  type Network,
  parseKey,
  satoshiOf,
} from "@timecoin/sdk";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { WAIT_MS } from "../../bench/clusters/steps.ts";
import type { Journal } from "./journal.ts";
import { SUPPLY } from "./manifest.ts";

const PAUSE_MS = 1_000;

interface Order {
  readonly to: string;
  /** In TIME, like the fee. */
  readonly amount: string;
}

interface Paid extends Order {
  readonly fee: string;
  readonly height: number;
}

export class Wallet {
  readonly address: string;
  readonly #journal: Journal;
  readonly #rpcUrl: string;
  readonly #key: KeyPair;
  readonly #shop: string;
  readonly #orders: Order[] = [];

  constructor(journal: Journal, rpcUrl: string) {
    const keyOf = (name: string): KeyPair => {
      const text = (journal.get(name) as string | undefined) ?? formatKey(generateKey());
      journal.set(name, text);
      return parseKey(text);
    };
    this.#journal = journal;
    this.#rpcUrl = rpcUrl;
    this.#key = keyOf("customerKey");
    this.#shop = addressOf(keyOf("shopKey").publicKey, "mainnet");
    this.address = addressOf(this.#key.publicKey, "mainnet");
  }

  get paid(): readonly Paid[] {
    return (this.#journal.get("paid") as Paid[] | undefined) ?? [];
  }

  /** Makes this the next payment of `payDuring`. */
  order(order: Order): void {
    this.#orders.push(order);
  }

  /** Pays while `work` runs, and once more after it. Throws if a payment never becomes final. */
  async payDuring<T>(work: () => Promise<T>): Promise<T> {
    const network = await this.#connect();
    const ended = new AbortController();
    const keepPaying = async (): Promise<void> => {
      while (!ended.signal.aborted) await Promise.all([this.#payNext(network), pause(PAUSE_MS)]);
    };
    const [result] = await Promise.all([work().finally(() => ended.abort()), keepPaying()]);
    await this.#payNext(network);
    return result;
  }

  /** A restore undoes the payments above the height of its backup. */
  forgetAbove(height: number): void {
    this.#journal.set(
      "paid",
      this.paid.filter((payment) => payment.height <= height),
    );
  }

  /** Whether the chain has the balances of the customer and of the shop that follow from these payments. */
  async hasRightBalances(): Promise<boolean> {
    const network = await this.#connect();
    let [own, ofShop] = [satoshiOf(SUPPLY), 0n];
    for (const { to, amount, fee } of this.paid) {
      own -= satoshiOf(amount) + satoshiOf(fee);
      if (to === this.#shop) ofShop += satoshiOf(amount);
    }
    const balanceOf = async (address: string): Promise<bigint> =>
      satoshiOf(await network.balance(address));
    return (await balanceOf(this.address)) === own && (await balanceOf(this.#shop)) === ofShop;
  }

  #connect(): Promise<Network> {
    return repeated("RPC is served", () => connect(this.#rpcUrl));
  }

  /** An order is recorded with its idempotency key before it is sent, so an interrupted run pays it once. */
  async #payNext(network: Network): Promise<void> {
    let open = this.#journal.get("open") as { order: Order; idempotencyKey: string } | undefined;
    if (open === undefined) {
      const next = this.#orders.shift() ?? { to: this.#shop, amount: "1" };
      open = { order: next, idempotencyKey: randomUUID() };
      this.#journal.set("open", open);
    }
    const { order, idempotencyKey } = open;
    const { height, fee } = await repeated("a payment is final", () =>
      network.send({ from: this.#key, ...order, idempotencyKey }),
    );
    this.#journal.set("paid", [...this.paid, { ...order, fee, height }]);
    this.#journal.set("open", undefined);
  }
}

const repeated = <T>(what: string, attempt: () => Promise<T>): Promise<T> =>
  waitFor(what, WAIT_MS, async () => ({ done: await attempt() }), PAUSE_MS);
