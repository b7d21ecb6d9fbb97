/** Leader election on virtual time: one Lease, an unreliable network, and candidates. */
import { type Clock, sleep } from "../src/kube/clock.ts";
import { KubeError, type KubeErrorCode } from "../src/kube/errors.ts";
import { LeaderElector } from "../src/kube/lease.ts";
import type { KubeObject } from "../src/kube/types.ts";
import type { VirtualClock } from "./kube-virtual-clock.ts";

/** One Lease behind a network that delays calls, refuses them, or loses their responses. */
export class LeaseServer {
  lease: KubeObject | undefined;
  readonly #clock: VirtualClock;
  #version = 0;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  /** The client of one elector. */
  through(network: FlakyNetwork) {
    const call = async (act: () => KubeObject) => {
      const { delayMs, fate } = network.next();
      await sleep(this.#clock, delayMs);
      if (fate === "refused") throw failure("Network");
      const response = act();
      await sleep(this.#clock, delayMs);
      if (fate === "responseLost") throw failure("Timeout");
      return response;
    };
    return {
      get: () => call(() => this.#found()),
      create: (_: unknown, lease: KubeObject) => call(() => this.#created(lease)),
      replace: (_: unknown, lease: KubeObject) => call(() => this.#replaced(lease)),
    };
  }

  /** A renewal arrives after its sender has given up on it. */
  lateRenewal(): void {
    this.#stored(this.#found());
  }

  #found(): KubeObject {
    if (this.lease === undefined) throw failure("NotFound");
    return this.lease;
  }

  #created(lease: KubeObject): KubeObject {
    if (this.lease !== undefined) throw failure("AlreadyExists");
    return this.#stored(lease);
  }

  #replaced(lease: KubeObject): KubeObject {
    if (this.#found().metadata.resourceVersion !== lease.metadata.resourceVersion)
      throw failure("Conflict");
    return this.#stored(lease);
  }

  #stored(lease: KubeObject): KubeObject {
    const metadata = { ...lease.metadata, uid: "lease", resourceVersion: String(++this.#version) };
    this.lease = { ...lease, metadata };
    return this.lease;
  }
}

const failure = (code: KubeErrorCode) => new KubeError({ code, message: code });

export interface Delivery {
  readonly delayMs: number;
  readonly fate: "arrives" | "refused" | "responseLost";
}

export class FlakyNetwork {
  /** The outcomes of successive calls, repeated in a cycle. While `cut`, every call is refused. */
  readonly #deliveries: readonly Delivery[];
  #at = 0;
  cut = false;

  constructor(deliveries: readonly Delivery[] = [{ delayMs: 1, fate: "arrives" }]) {
    this.#deliveries = deliveries;
  }

  next(): Delivery {
    if (this.cut) return { delayMs: 1, fate: "refused" };
    return (
      this.#deliveries[this.#at++ % this.#deliveries.length] ?? { delayMs: 0, fate: "arrives" }
    );
  }
}

export class Candidate {
  readonly network: FlakyNetwork;
  readonly elector: LeaderElector;
  readonly log: string[] = [];
  warnings = 0;
  readonly #stop = new AbortController();
  readonly done: Promise<string>;

  constructor(
    identity: string,
    server: LeaseServer,
    options: { clock: Clock; network?: FlakyNetwork },
  ) {
    this.network = options.network ?? new FlakyNetwork();
    this.elector = new LeaderElector({
      http: server.through(this.network),
      namespace: "chain",
      name: "operator",
      identity,
      clock: options.clock,
      random: () => 0.5,
      logger: { warn: () => void this.warnings++ },
      onStarted: () => this.log.push("started"),
      onLost: () => this.log.push("lost"),
    });
    this.done = this.elector.run(this.#stop.signal);
  }

  stop(): void {
    this.#stop.abort();
  }
}
