// The queue of requests whose payments wait for the node's admission window to open.
// - Clients take turns, and so do the connections of a client, because the clients behind a proxy
//   that is not trusted count as one. A turn is one payment.
// - The payments of a connection keep their order. If one is refused, so are all that wait behind
//   it, which might spend its outputs.
// - A request waits at most `maxWaitMs`, however many payments it holds. One that ignores its
//   connection's time to retry waits longer, because each refusal brings the next request.
// - One payment is let through at a time, so the window is checked again after each.
// - A full queue refuses whoever asks for most, so a flood cannot keep a modest client out.

import type { Metrics } from "../ports.ts";
import { rotate } from "./rotate.ts";

/** A request takes a slot for each started 64 KiB of its body, which bounds the queue's memory. */
export const SLOT_CHARACTERS = 64 * 1024;
/** How often the queue looks for expired requests and closed connections, while it is not empty. */
const SWEEP_MS = 100;
/** A request that comes before its time to retry waits twice as long, but at most this much longer. */
export const EARLY_RETRY_MS = 2_000;

export type BusyReason = "full" | "timeout" | "disconnected" | "stopping" | "buffer";

export interface PaymentQueueOptions {
  readonly isOpen: () => boolean;
  /** The window opens at commits. Returns the function that unsubscribes. */
  readonly onCommit: (listener: () => void) => () => void;
  readonly stopping: AbortSignal;
  readonly maxWaitMs: number;
  readonly maxSlots: number;
  readonly maxSlotsPerAddress: number;
  readonly monotonicMs: () => number;
  readonly metrics: Metrics;
}

/** The queue's record of one HTTP request. The caller sets the first three fields. */
export interface Ticket {
  readonly address: string;
  /** Identifies the connection, and is aborted when it closes. */
  readonly connection: AbortSignal;
  readonly bodyCharacters: number;
  /** Set when the request first waits. */
  deadlineMs?: number;
  /** Once set, it applies to every later payment of the request. */
  refusal?: BusyReason;
  isQueued?: boolean;
  wake?: () => void;
}

interface Client {
  /** The requests of each connection, oldest first. The connection whose turn is next comes first. */
  readonly connections: Map<AbortSignal, Ticket[]>;
  slots: number;
}

export class PaymentQueue {
  readonly #options: PaymentQueueOptions;
  /** By address; the one whose turn is next comes first. */
  readonly #clients = new Map<string, Client>();
  /** Body characters that each connection has brought to the queue since it was last empty. */
  #demand = new WeakMap<AbortSignal, number>();
  /** The last refusal on each connection. A proxy's connection also carries other addresses. */
  readonly #retries = new WeakMap<AbortSignal, { address: string; atMs: number }>();
  /** The request whose payment is being admitted. */
  #served: Ticket | undefined;
  #slots = 0;
  #size = 0;
  #refused = 0;
  #stopWatching: (() => void) | undefined;

  constructor(options: PaymentQueueOptions) {
    this.#options = options;
  }

  /** Requests in the queue. A batch counts once. */
  get size(): number {
    return this.#size;
  }

  /** Calls refused since the start. */
  get refused(): number {
    return this.#refused;
  }

  /** Whether any payment may be submitted now. */
  get isClear(): boolean {
    return this.#size === 0 && this.#options.isOpen();
  }

  /** Whether a payment may be submitted now. `skipsQueue` is called only if it would have to wait. */
  mayPay({ address, connection }: Ticket, skipsQueue: () => boolean): boolean {
    if (this.isClear) return true;
    return this.#clients.get(address)?.connections.has(connection) !== true && skipsQueue();
  }

  /**
   * Resolves when the request's next payment may be submitted, or when `ticket.refusal` is set. The
   * turn lasts until the next `wait` or `leave` with this ticket.
   */
  wait(ticket: Ticket): Promise<void> {
    return new Promise((resolve) => {
      ticket.wake = resolve;
      if (this.#served === ticket) this.#served = undefined;
      if (ticket.isQueued !== true) this.#join(ticket);
      this.#serveNext();
    });
  }

  /** The request has no further payment for now. */
  leave(ticket: Ticket): void {
    if (ticket.isQueued !== true) return;
    this.#remove(ticket);
    this.#serveNext();
  }

  /** Refuses a request whose turn has come, and those that wait behind it on its connection. */
  refuse(ticket: Ticket, reason: BusyReason): void {
    ticket.refusal = reason;
    if (ticket.isQueued !== true) return;
    const waiting = this.#clients.get(ticket.address)?.connections.get(ticket.connection);
    this.#refuseAll(waiting ?? [], reason);
    this.#serveNext();
  }

  /** Counts calls that got RPC_BUSY. */
  countRefusals(reason: BusyReason, calls: number): void {
    this.#refused += calls;
    this.#options.metrics.count("rpc_payments_refused_total", { reason }, calls);
  }

  /** The client of a refused request should not send again for this long. */
  expectRetry({ address, connection }: Ticket, afterMs: number): void {
    this.#retries.set(connection, { address, atMs: this.#options.monotonicMs() + afterMs });
  }

  #waitMsOf({ address, connection }: Ticket, nowMs: number): number {
    const { maxWaitMs } = this.#options;
    const retry = this.#retries.get(connection);
    const isEarly = retry?.address === address && nowMs < retry.atMs;
    return maxWaitMs + (isEarly ? Math.min(maxWaitMs, EARLY_RETRY_MS) : 0);
  }

  #join(ticket: Ticket): void {
    const { monotonicMs, stopping } = this.#options;
    const { address, connection, bodyCharacters } = ticket;
    const nowMs = monotonicMs();
    ticket.deadlineMs ??= nowMs + this.#waitMsOf(ticket, nowMs);
    this.#demand.set(connection, this.#demandOf(connection) + bodyCharacters);
    if (stopping.aborted) return refuse(ticket, "stopping");
    if (ticket.deadlineMs <= nowMs) return refuse(ticket, "timeout");
    if (!this.#makeSpace(ticket)) return refuse(ticket, "full");
    const client: Client = this.#clients.get(address) ?? { connections: new Map(), slots: 0 };
    this.#clients.set(address, client);
    client.connections.set(connection, [...(client.connections.get(connection) ?? []), ticket]);
    this.#count(client, ticket, 1);
  }

  #remove(ticket: Ticket): void {
    const { address, connection } = ticket;
    const client = this.#clients.get(address);
    if (client === undefined) return;
    const rest = client.connections.get(connection)?.filter((other) => other !== ticket) ?? [];
    if (rest.length > 0) client.connections.set(connection, rest);
    else client.connections.delete(connection);
    if (client.connections.size === 0) this.#clients.delete(address);
    if (this.#served === ticket) this.#served = undefined;
    this.#count(client, ticket, -1);
  }

  #count(client: Client, ticket: Ticket, change: 1 | -1): void {
    ticket.isQueued = change === 1;
    client.slots += change * this.#slotsOf(ticket);
    this.#slots += change * this.#slotsOf(ticket);
    this.#size += change;
    this.#options.metrics.gauge("rpc_payments_waiting", this.#size);
    if (this.#size > 0) this.#stopWatching ??= this.#watch();
    else this.#stopWatching?.();
  }

  /** An empty queue has no timer and no listener. Returns the function that removes them. */
  #watch(): () => void {
    const { onCommit, stopping } = this.#options;
    const sweep = (): void => this.#sweep();
    const timer = setInterval(sweep, SWEEP_MS);
    const unsubscribe = onCommit(sweep);
    stopping.addEventListener("abort", sweep);
    return () => {
      clearInterval(timer);
      unsubscribe();
      stopping.removeEventListener("abort", sweep);
      this.#demand = new WeakMap();
      this.#stopWatching = undefined;
    };
  }

  #sweep(): void {
    const { monotonicMs, stopping } = this.#options;
    const nowMs = monotonicMs();
    for (const { connections } of this.#clients.values()) {
      for (const [connection, tickets] of connections) {
        if (stopping.aborted) this.#refuseAll(tickets, "stopping");
        else if (connection.aborted) this.#refuseAll(tickets, "disconnected");
        else if ((tickets[0]?.deadlineMs ?? 0) <= nowMs) this.#refuseAll(tickets, "timeout");
      }
    }
    this.#serveNext();
  }

  #serveNext(): void {
    if (this.#served !== undefined || this.#size === 0 || !this.#options.isOpen()) return;
    const client = rotate(this.#clients)?.[1];
    this.#served = client === undefined ? undefined : rotate(client.connections)?.[1][0];
    this.#served?.wake?.();
  }

  /**
   * Frees slots for a request by refusing others: those of the address with the most slots, from
   * its connection with the most demand. False if that would be the request's own connection.
   */
  #makeSpace(ticket: Ticket): boolean {
    const { maxSlots, maxSlotsPerAddress } = this.#options;
    const needed = this.#slotsOf(ticket);
    for (;;) {
      const own = this.#clients.get(ticket.address);
      const ownSlots = (own?.slots ?? 0) + needed;
      const isAddressFull = ownSlots > maxSlotsPerAddress;
      if (!isAddressFull && this.#slots + needed <= maxSlots) return true;
      const larger = isAddressFull ? undefined : this.#largestClient(ownSlots);
      const victims =
        larger === undefined
          ? this.#busiestConnection(own, this.#demandOf(ticket.connection))
          : this.#busiestConnection(larger, -1);
      if (victims === undefined) return false;
      this.#refuseAll(victims, "full");
    }
  }

  /** The client with the most slots, if it has more than `slots`. */
  #largestClient(slots: number): Client | undefined {
    let largest: Client | undefined;
    for (const client of this.#clients.values()) {
      if (client.slots > (largest?.slots ?? slots)) largest = client;
    }
    return largest;
  }

  /** The requests of the client's connection with the most demand, if it has more than `demand`. */
  #busiestConnection(client: Client | undefined, demand: number): readonly Ticket[] | undefined {
    let busiest: readonly Ticket[] | undefined;
    let most = demand;
    for (const [connection, tickets] of client?.connections ?? []) {
      const own = this.#demandOf(connection);
      if (own > most) [busiest, most] = [tickets, own];
    }
    return busiest;
  }

  #refuseAll(tickets: readonly Ticket[], reason: BusyReason): void {
    for (const ticket of tickets) {
      this.#remove(ticket);
      refuse(ticket, reason);
    }
  }

  #demandOf(connection: AbortSignal): number {
    return this.#demand.get(connection) ?? 0;
  }

  /** The largest body still fits into an empty queue. */
  #slotsOf({ bodyCharacters }: Ticket): number {
    const { maxSlots, maxSlotsPerAddress } = this.#options;
    return Math.min(Math.ceil(bodyCharacters / SLOT_CHARACTERS), maxSlots, maxSlotsPerAddress);
  }
}

function refuse(ticket: Ticket, reason: BusyReason): void {
  ticket.refusal = reason;
  ticket.wake?.();
}
