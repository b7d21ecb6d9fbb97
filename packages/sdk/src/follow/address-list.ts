// A reader's position in the payments of many addresses, with the list of those addresses. Each new stream gets the
// whole list, and a running one gets what is added.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { ListedPayment } from "../node/payment-schema.ts";
import {
  ADDRESSES_PER_MESSAGE,
  type EventOf,
  MAX_ADDRESSES,
  type SubscribeParams,
} from "../node/subscription-schema.ts";
import type { EventStream } from "./event-stream.ts";
import { classifyPayment } from "./report-payment.ts";
import {
  isBeyond,
  type PaymentsStart,
  type Position,
  type Progress,
  progressTo,
} from "./subscribe.ts";

type Stream = EventStream<"addresses">;

interface Upload {
  readonly stream: Stream;
  /** How many addresses the stream has got. */
  sent: number;
  /** A node takes one message of addresses at a time. */
  last: Promise<void>;
}

export class AddressList implements Position<"addresses", ListedPayment | Progress> {
  readonly #addresses: string[] = [];
  readonly #known = new Set<string>();
  #start: PaymentsStart = { fromHeight: 0 };
  #upload: Upload | undefined;

  /** @throws as add(). */
  constructor(addresses: readonly string[]) {
    this.#append(addresses);
  }

  from(start: PaymentsStart): this {
    this.#start = start;
    return this;
  }

  /**
   * Resolves when the stream follows them, or has ended. The next stream begins at an event that the node sent before
   * that, so neither can miss a later payment.
   * @throws CodedError SDK_USAGE if they are too many.
   */
  async add(addresses: readonly string[]): Promise<void> {
    this.#append(addresses);
    const upload = this.#upload;
    if (upload === undefined) return;
    upload.last = upload.last.then(() =>
      upload.sent < this.#addresses.length ? this.#sendRest(upload) : undefined,
    );
    await upload.last;
  }

  params(): SubscribeParams & { readonly topic: "addresses" } {
    return { topic: "addresses", ...this.#start };
  }

  async begin(stream: Stream): Promise<void> {
    await stream.opened();
    const upload: Upload = { stream, sent: 0, last: Promise.resolve() };
    upload.last = this.#sendRest(upload);
    this.#upload = upload;
    await upload.last;
  }

  advance(event: EventOf<"addresses">): ListedPayment | undefined {
    if (!isBeyond(event, this.#start) || !this.#known.has(event.address)) return undefined;
    this.#start = { after: event.cursor };
    return classifyPayment(event, event.address, this.#known);
  }

  pass(cursor: string): Progress | undefined {
    const progress = progressTo(cursor, this.#start);
    if (progress !== undefined) this.#start = { after: cursor };
    return progress;
  }

  #append(addresses: readonly string[]): void {
    const added = new Set(addresses.filter((address) => !this.#known.has(address)));
    if (this.#known.size + added.size > MAX_ADDRESSES)
      throw new CodedError("SDK_USAGE", `an iterator follows at most ${MAX_ADDRESSES} addresses`);
    for (const address of added) {
      this.#known.add(address);
      this.#addresses.push(address);
    }
  }

  async #sendRest(upload: Upload): Promise<void> {
    for (let more = true; more;) {
      const addresses = this.#addresses.slice(upload.sent, upload.sent + ADDRESSES_PER_MESSAGE);
      upload.sent += addresses.length;
      more = upload.sent < this.#addresses.length;
      if (!(await upload.stream.request("addaddresses", { addresses, more }))) return;
    }
  }
}
