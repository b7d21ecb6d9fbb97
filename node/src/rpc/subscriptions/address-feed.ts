// The topic `address`: pages of the history, one after the other. A block without a payment of the address costs no read.

import { CodedError } from "@timecoin/protocol/types/errors";
import {
  type AddressPayment,
  type ChainPosition,
  type KnownBlock,
  requireKept,
} from "../../history/api.ts";
import type { NodeApi } from "../node-api.ts";
import { type HistoryQuery, paymentView, requireOwnPayment } from "../payment-view.ts";
import type { Feed, Pulled } from "./feed.ts";

const LOAD_PAYMENTS = 16;

export class AddressFeed implements Feed {
  readonly topic = "address";
  readonly #api: NodeApi;
  readonly #query: HistoryQuery;
  #loaded: string[] = [];
  /** Behind the loaded events. */
  #start: ChainPosition;
  /** Set while the start is the beginning of the block after it. */
  #lastBlock: KnownBlock | undefined;
  #isStartChecked: boolean;

  /** @throws CodedError HISTORY_INCOMPLETE. */
  constructor(api: NodeApi, query: HistoryQuery) {
    this.#api = api;
    this.#query = query;
    this.#isStartChecked = query.looseCursor === undefined;
    this.#start = query.start ?? { height: api.head().height + 1, position: 0 };
    requireKept(query.history.range, this.#start);
  }

  get passed(): KnownBlock | undefined {
    return this.#loaded.length === 0 ? this.#lastBlock : undefined;
  }

  pull(): Pulled {
    const data = this.#loaded.shift();
    if (data !== undefined) return { data };
    const { history, receiver } = this.#query;
    requireKept(history.range, this.#start);
    const to = history.range?.to ?? -1;
    if (this.#start.height > to) return "wait";
    if (!this.#isStartChecked || !history.isQuiet(receiver.address, this.#start.height))
      return "load";
    this.#lastBlock = history.lastBlock;
    this.#start = { height: to + 1, position: 0 };
    return "wait";
  }

  async load(): Promise<void> {
    try {
      this.#isStartChecked ||= await requireOwnPayment(this.#api, this.#query);
      if (this.#isStartChecked) await this.#loadPage();
    } catch (error) {
      // The history reports a change when it is back.
      if (!(error instanceof CodedError && error.code === "RPC_BUSY")) throw error;
    }
  }

  async #loadPage(): Promise<void> {
    const { history, receiver } = this.#query;
    const { lastBlock } = history;
    const request = { ...receiver, start: this.#start, isDescending: false, limit: LOAD_PAYMENTS };
    const page = await history.read(request);
    // It may have been emptied since pull().
    if (page.to < this.#start.height) return;
    const textOf = (one: AddressPayment): string => JSON.stringify(paymentView(this.#api, one));
    this.#loaded = page.payments.map(textOf);
    const last = page.hasMore ? page.payments.at(-1) : undefined;
    this.#lastBlock = last === undefined ? lastBlock : undefined;
    this.#start =
      last === undefined
        ? { height: page.to + 1, position: 0 }
        : { height: last.height, position: last.position + 1 };
  }
}
