// A shop that follows its one address, and takes back the sales that a restore undoes (docs/incidents/applications.md).

import { isDeepStrictEqual } from "node:util";
import type { Network, Payment } from "@timecoin/sdk";
import { codeOf } from "@timecoin/sdk/client/error-code";
import type { Output } from "./chain-record.ts";
import { until } from "./trial-network.ts";

export class Shop implements AsyncDisposable {
  readonly #address: string;
  readonly #sales: Payment[] = [];
  #stop = new AbortController();
  #running: Promise<void> = Promise.resolve();

  constructor(address: string) {
    this.#address = address;
  }

  start(network: Network): void {
    this.#stop = new AbortController();
    this.#running = this.#follow(network, { signal: this.#stop.signal, timeoutMs: Infinity });
    // stop() reports the error.
    this.#running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  /** @throws Error unless its sales come to be exactly these outputs, in their order. */
  async expectSales(network: Network, outputs: readonly Output[]): Promise<void> {
    const wanted = outputs.map(({ to, txid, height }) => [to, txid, height]);
    const listSold = () =>
      this.#sales.flatMap(({ txid, height, references }) =>
        references.map(({ reference }) => [
          network.addressOf(this.#address, { reference }),
          txid,
          height,
        ]),
      );
    const agrees = until(`the shop has the chain's ${wanted.length} sales`, () =>
      isDeepStrictEqual(listSold(), wanted),
    );
    await Promise.race([agrees, this.#running]);
  }

  async #follow(network: Network, wait: { signal: AbortSignal; timeoutMs: number }): Promise<void> {
    const sales = this.#sales;
    while (!wait.signal.aborted) {
      const after = sales.at(-1)?.cursor;
      try {
        const start = after === undefined ? { fromHeight: 1 } : { after };
        for await (const sale of network.payments(this.#address, { ...start, ...wait }))
          sales.push(sale);
      } catch (error) {
        if (codeOf(error) !== "CURSOR_UNDONE") throw error;
        while (sales.length > 0 && (await network.isUndone(sales.at(-1)?.cursor ?? "", wait)))
          sales.pop();
      }
    }
  }

  /** expectSales() has reported its error. Throwing it again would hide it behind a SuppressedError. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop().catch(() => undefined);
  }
}
