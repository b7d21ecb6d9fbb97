// The SDK at a LedgerNode, for tests of payments. Each wait of a call makes a block, unless the chain is halted.

import { addressOf } from "@timecoin/protocol/crypto/address";
import { type ConnectOptions, connect, type Network } from "@timecoin/sdk";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { NODE, outPointKey, RICH, VALIDATOR } from "./fake-node.ts";
import { LedgerNode } from "./ledger-node.ts";
import { type MemoryCli, memoryFetch } from "./memory-cli.ts";

export const TIME = 100_000_000n;
export const PAYER = addressOf(RICH.publicKey, "testnet");
export const TO = addressOf(NODE.publicKey, "testnet");
export const ELSEWHERE = addressOf(VALIDATOR.publicKey, "testnet");
export const ORDER = { from: RICH, to: TO, amount: "1" };

export const refusal = (code: string): Promise<never> =>
  Promise.reject({ code, message: "refused" });

export class PayingClient {
  readonly node: LedgerNode;
  /** The method of each call, without the check of the network. */
  readonly calls: string[] = [];
  /** The hex of each submission. */
  readonly sent: string[] = [];
  intercept: NonNullable<MemoryCli["intercept"]> = () => undefined;
  isHalted = false;

  constructor(rulesVersion = 4) {
    this.node = new LedgerNode(rulesVersion);
  }

  connect(options: ConnectOptions = {}): Promise<Network> {
    const intercept: PayingClient["intercept"] = (method, params) => {
      if (method !== "getblockchaininfo") this.calls.push(method);
      if (method === "sendrawtransaction") this.sent.push(String(params["hex"]));
      return this.intercept(method, params);
    };
    const fetch = memoryFetch(
      { node: this.node, intercept },
      () => this.isHalted || this.node.settle(),
    );
    return connect("http://node.invalid", { fetch, ...options });
  }

  countOf(method: string): number {
    return this.calls.filter((one) => one === method).length;
  }

  /** Makes one block that is so much later. */
  pass(delayMs: number): void {
    this.node.delayMs += delayMs;
    this.node.settle();
  }

  /** Makes one block just after this time. */
  passTo(timeMs = 0): void {
    this.pass(timeMs - this.node.api.head().timestampMs);
  }

  /** Removes the coins of a transaction, without a transaction that spends them. */
  loseCoinsOf(hex: string): void {
    const lost = decodePayment(hex).body.inputs.map(outPointKey);
    const { utxos } = this.node;
    utxos.splice(
      0,
      Infinity,
      ...utxos.filter(({ outPoint }) => !lost.includes(outPointKey(outPoint))),
    );
  }

  /** The node then has only its newest block. */
  prune(): void {
    const { store } = this.node.api;
    const { block, header, transaction } = store;
    const base = this.node.blocks.length;
    Object.assign(store, {
      base: () => base,
      block: (height: number) => (height < base ? undefined : block(height)),
      header: (height: number) => (height < base ? undefined : header(height)),
      transaction: (txid: Uint8Array) =>
        (transaction(txid)?.height ?? 0) < base ? undefined : transaction(txid),
    });
  }

  /** What TO has after every submission was repeated, in TIME. */
  async replay(): Promise<string> {
    for (const hex of this.sent) this.node.submit(decodePayment(hex));
    this.node.settle();
    return await (await this.connect()).balance(TO);
  }
}
