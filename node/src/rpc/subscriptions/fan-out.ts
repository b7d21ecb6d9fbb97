// Serves subscribers in turn, after whatever caused their events. It yields to the rest of the node after each slice,
// and takes a bounded share of the thread. When that share is used up, a subscriber's next turn carries several events
// for the price of one system call.

import { TokenBucket } from "@timecoin/runtime/pure/token-bucket";
import type { Topic } from "@timecoin/sdk/node/subscription-schema";
import type { Subscriber } from "./subscriber.ts";

const SLICE_MS = 2;
/** CPU time: a quarter of the thread. The burst covers one event for a few thousand subscribers. */
const SHARE_MS_PER_SEC = 250;
const BURST_MS = 150;

export interface FanOutOptions {
  readonly subscribers: () => Iterable<Subscriber>;
  readonly monotonicMs: () => number;
  readonly cpuMs: () => number;
}

export class FanOut {
  readonly #options: FanOutOptions;
  readonly #share: TokenBucket;
  readonly #changed = new Set<Topic>();
  /** In the order of their turns. */
  readonly #due = new Set<Subscriber>();
  #isScheduled = false;

  constructor(options: FanOutOptions) {
    this.#options = options;
    this.#share = new TokenBucket(SHARE_MS_PER_SEC, BURST_MS, options.monotonicMs());
  }

  /** Takes constant time, so a commit may call it. */
  changed(topic: Topic): void {
    this.#changed.add(topic);
    this.#schedule(0);
  }

  add(subscriber: Subscriber): void {
    this.#due.add(subscriber);
    this.#schedule(0);
  }

  #schedule(delayMs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    if (delayMs === 0) setImmediate(() => this.#serveSlice());
    else setTimeout(() => this.#serveSlice(), delayMs).unref();
  }

  #serveSlice(): void {
    const { subscribers, monotonicMs, cpuMs } = this.#options;
    const startCpuMs = cpuMs();
    if (this.#changed.size > 0) {
      for (const one of subscribers()) if (one.hasAny(this.#changed)) this.#due.add(one);
      this.#changed.clear();
    }
    const endMs = monotonicMs() + SLICE_MS;
    for (const subscriber of this.#due) {
      this.#due.delete(subscriber);
      subscriber.serve();
      if (monotonicMs() >= endMs) break;
    }
    const waitMs = this.#share.take(cpuMs() - startCpuMs, monotonicMs());
    this.#isScheduled = false;
    if (this.#due.size > 0 || waitMs > 0) this.#schedule(waitMs);
  }
}
