// An in-memory network that connects MemoryTransports. Frames are delivered by the scheduler after the hook's delay, so
// one seed gives one order of events. A link is FIFO like TCP, unless `reorder` is set. Frames are lost whole, and a
// cut link ends on both sides.

import { invariant } from "@timecoin/protocol/types/errors";

/** The part of a transport that the hub needs. */
interface Listener {
  readonly address: string;
}

/** The timers that deliver frames, usually those of a virtual clock. */
export interface Scheduler {
  monotonicMs(): number;
  nowMs(): number;
  startTimer(delayMs: number, fire: () => void): { cancel(): void };
}

export interface MemoryHubOptions {
  readonly scheduler: Scheduler;
  /** One-way delay of a frame in ms, or undefined: it is lost. Also asked, with no frame, for a dial. */
  readonly delayMs?: (
    from: string,
    to: string,
    frame: Uint8Array | undefined,
  ) => number | undefined;
  /** The bandwidth of a link in bytes per millisecond. Undefined means no limit. */
  readonly bytesPerMs?: (from: string, to: string) => number | undefined;
  /** True: a frame may overtake an earlier one of its link. Default false. */
  readonly reorder?: boolean;
}

/** One direction between two nodes. It outlives their links. */
export interface Route {
  readonly from: string;
  readonly to: string;
  /** When the last frame arrives, to keep the order. */
  lastArrivalMs: number;
  /** When the last frame has left, if bandwidth is limited. */
  freeAtMs: number;
}

export class MemoryHub {
  readonly scheduler: Scheduler;
  readonly #delayMs: NonNullable<MemoryHubOptions["delayMs"]>;
  readonly #bytesPerMs: NonNullable<MemoryHubOptions["bytesPerMs"]>;
  readonly #reorder: boolean;
  /** By address: a node that is stopped is not there. */
  readonly #listening = new Map<string, Listener>();
  /** By from, then by to. */
  readonly #routes = new Map<string, Map<string, Route>>();

  constructor(options: MemoryHubOptions) {
    this.scheduler = options.scheduler;
    this.#delayMs = options.delayMs ?? (() => 1);
    this.#bytesPerMs = options.bytesPerMs ?? (() => undefined);
    this.#reorder = options.reorder ?? false;
  }

  attach(transport: Listener): void {
    invariant(!this.#listening.has(transport.address), "one transport an address");
    this.#listening.set(transport.address, transport);
  }

  detach(transport: Listener): void {
    if (this.#listening.get(transport.address) === transport) {
      this.#listening.delete(transport.address);
    }
  }

  at(address: string): Listener | undefined {
    return this.#listening.get(address);
  }

  /** The route from one node to another. A sender of many frames should keep it. */
  route(from: string, to: string): Route {
    const routes = this.#routes.get(from) ?? new Map<string, Route>();
    const known = routes.get(to);
    if (known !== undefined) return known;
    const route = { from, to, lastArrivalMs: 0, freeAtMs: 0 };
    this.#routes.set(from, routes.set(to, route));
    return route;
  }

  /** Calls `arrive` once the frame has left and the link's delay is over, unless the hook drops it. */
  carry(route: Route, frame: Uint8Array | undefined, arrive: () => void): void {
    const delayMs = this.#delayMs(route.from, route.to, frame);
    if (delayMs === undefined) return;
    const nowMs = this.scheduler.monotonicMs();
    const leftMs = frame === undefined ? nowMs : this.#sentAtMs(route, frame.length);
    const arrivalMs = Math.max(leftMs + delayMs, this.#reorder ? 0 : route.lastArrivalMs);
    route.lastArrivalMs = arrivalMs;
    this.scheduler.startTimer(arrivalMs - nowMs, arrive);
  }

  /** What has not left yet; 0 on a link without a limit. */
  waitingBytes(route: Route): number {
    const waitMs = route.freeAtMs - this.scheduler.monotonicMs();
    return waitMs <= 0 ? 0 : Math.floor(waitMs * (this.#bytesPerMs(route.from, route.to) ?? 0));
  }

  /** When the last byte of a frame that is sent now leaves: after those that wait before it. */
  #sentAtMs(route: Route, sizeBytes: number): number {
    const nowMs = this.scheduler.monotonicMs();
    const bytesPerMs = this.#bytesPerMs(route.from, route.to);
    if (bytesPerMs === undefined) return nowMs;
    route.freeAtMs = Math.max(nowMs, route.freeAtMs) + sizeBytes / bytesPerMs;
    return route.freeAtMs;
  }
}
