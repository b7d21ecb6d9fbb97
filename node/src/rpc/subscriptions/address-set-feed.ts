// The topic `addresses`: one event for each payment and each followed address that it touches, in the order of the chain.
//
// It works in passes. A pass merges the payments of some addresses up to the history's height at its beginning. The
// first takes all addresses, and each later one only those that were paid since the one before it began.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { Payment } from "@timecoin/sdk/node/payment-schema";
import { type EventOf, MAX_ADDRESSES } from "@timecoin/sdk/node/subscription-schema";
import {
  addressName,
  addressNamed,
  type ChainPosition,
  type KnownBlock,
  type PaymentHistory,
  requireKept,
} from "../../history/api.ts";
import type { NodeApi } from "../node-api.ts";
import { amountsOf, cursorsOf, paymentView, type StreamPosition } from "../payment-view.ts";
import { addressText, keyHashIn } from "../views.ts";
import type { AddressWatch, Owner, Watcher } from "./address-watch.ts";
import type { Feed, Pulled } from "./feed.ts";
import { PositionMerge } from "./position-merge.ts";

/** A load ends at either bound, or after one whole read of the merge. One payment is never split. */
const LOAD_EVENTS = 64;
const LOAD_PARTIES = 512;

export interface AddressSetOptions {
  readonly api: NodeApi;
  readonly history: PaymentHistory;
  readonly watch: AddressWatch;
  readonly owner?: Owner;
  /** Default: the next block. */
  readonly start: StreamPosition | undefined;
}

/** An event before it is serialized. Those of one payment share its view. */
interface Loaded {
  readonly view: Payment;
  readonly name: string;
  readonly party: number;
  readonly amounts: ReturnType<typeof amountsOf>;
}

const startOfBlock = (height: number): StreamPosition => ({ height, position: 0, party: 0 });

export class AddressSetFeed implements Feed, Watcher {
  readonly topic = "addresses";
  readonly #options: AddressSetOptions;
  readonly #names = new Set<string>();
  readonly #loaded: Loaded[] = [];
  /** The addresses of the next pass. */
  #paid: Set<string> | "all" = "all";
  #pass: PositionMerge | undefined;
  /** Behind the loaded events. */
  #start: StreamPosition;
  /** The end of the running pass, or else of the last one. */
  #lastBlock: KnownBlock | undefined;
  /** The client has not yet sent its whole list. */
  #isHeld = true;

  /** @throws CodedError HISTORY_INCOMPLETE. */
  constructor(options: AddressSetOptions) {
    this.#options = options;
    this.#start = options.start ?? startOfBlock(options.api.head().height + 1);
    requireKept(options.history.range, this.#start);
  }

  /** @throws CodedError ADDRESS_* or SUBSCRIPTION_LIMIT, and then adds none. */
  add(addresses: readonly string[], hasMore: boolean): void {
    const { api, watch, owner } = this.#options;
    const names = addresses.map((text, at) => addressName(keyHashIn(api, text, `addresses.${at}`)));
    const added = [...new Set(names)].filter((name) => !this.#names.has(name));
    if (this.#names.size + added.length > MAX_ADDRESSES)
      throw new CodedError(
        "SUBSCRIPTION_LIMIT",
        `a subscription has at most ${MAX_ADDRESSES} addresses`,
      );
    watch.add(this, added, owner);
    for (const name of added) this.#names.add(name);
    this.#isHeld &&= hasMore;
  }

  paid(name?: string): void {
    if (name === undefined) this.#paid = "all";
    else if (this.#paid !== "all") this.#paid.add(name);
  }

  get passed(): KnownBlock | undefined {
    const isBehind = this.#start.height - 1 === this.#lastBlock?.height;
    return isBehind && this.#start.position === 0 && this.#loaded.length === 0
      ? this.#lastBlock
      : undefined;
  }

  pull(): Pulled {
    const loaded = this.#loaded.shift();
    if (loaded !== undefined) return { data: JSON.stringify(this.#eventOf(loaded)) };
    const { history } = this.#options;
    requireKept(history.range, this.#start);
    const to = history.range?.to ?? -1;
    if (this.#isHeld || to < (this.#pass?.to ?? this.#start.height)) return "wait";
    if (this.#pass !== undefined) return "load";
    this.#lastBlock = history.lastBlock;
    const names = this.#paid === "all" ? this.#names : this.#paid;
    if (names.size === 0) {
      this.#start = startOfBlock(to + 1);
      return "wait";
    }
    this.#pass = new PositionMerge(history, names, to, this.#paid !== "all");
    this.#paid = new Set();
    return "load";
  }

  async load(): Promise<void> {
    try {
      if (this.#pass !== undefined) await this.#advance(this.#pass);
    } catch (error) {
      if (!(error instanceof CodedError && error.code === "RPC_BUSY")) throw error;
      // The history reports a change when it is back.
      [this.#pass, this.#paid] = [undefined, "all"];
    }
  }

  close(): void {
    this.#options.watch.remove(this, this.#names);
  }

  async #advance(pass: PositionMerge): Promise<void> {
    for (let used = 0; used < 1 && this.#loaded.length < LOAD_EVENTS;) {
      if (pass.mustRead) {
        used += await pass.read(this.#start);
        continue;
      }
      const at = pass.next();
      if (at === undefined) {
        [this.#pass, this.#start] = [undefined, startOfBlock(pass.to + 1)];
        return;
      }
      used += (1 + this.#take(at)) / LOAD_PARTIES;
    }
  }

  /** Loads the events of a payment, unless another of its addresses has led to it. Returns the parties that it read. */
  #take(at: ChainPosition): number {
    const { api, history } = this.#options;
    const order = at.height - this.#start.height || at.position - this.#start.position;
    if (order < 0) return 0;
    const { changes, senders, references, ...payment } = history.paymentAt(at);
    const isSender = senders.some((name) => this.#names.has(name));
    const view = paymentView(api, { ...payment, change: 0n, isSender, references: [] });
    const first = order === 0 ? this.#start.party : 0;
    [...changes].forEach(([name, change], party) => {
      if (party < first || !this.#names.has(name)) return;
      const amounts = amountsOf({
        kind: payment.kind,
        change,
        isSender,
        references: references.get(name) ?? [],
      });
      this.#loaded.push({ view, name, party, amounts });
    });
    this.#start = { height: at.height, position: at.position + 1, party: 0 };
    return changes.size;
  }

  #eventOf({ view, name, party, amounts }: Loaded): EventOf<"addresses"> {
    const { api } = this.#options;
    const cursors = cursorsOf(api, `${view.cursor}:${party}`, view);
    const address = addressText(api, addressNamed(name));
    return { address, ...view, cursor: cursors.networkCursor, ...cursors, ...amounts };
  }
}
