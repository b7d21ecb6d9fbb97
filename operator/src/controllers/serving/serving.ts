/**
 * Which of several operators of one class serves a network (docs/design/operator.md#several-operators). An operator is
 * known by the namespace of its Lease, and the network's status names the one that serves it.
 *
 * Invariant: an operator writes for a network only within SERVES_MS of the last heartbeat under its name, and another
 * takes over only after it has seen none for TAKEOVER_MS. Each measures that on its own monotonic clock.
 */
import type { NetworkHead } from "../../api/network.ts";
import type { Clock } from "../../kube/clock.ts";

/** The status is written once a minute, so a separate renewal is needed only while a network cannot be observed. */
const RENEW_MS = 90_000;
const SERVES_MS = 120_000;
/** The difference to SERVES_MS lets a reconcile that has begun end. */
export const TAKEOVER_MS = 180_000;

export type Turn =
  | { readonly kind: "Serve"; readonly isRenewalDue: boolean }
  /** This operator must write its name first. `from` is the operator that has stopped. */
  | { readonly kind: "Record"; readonly from?: string | undefined }
  /** It has written its name, and the cache does not show that yet. */
  | { readonly kind: "Wait" }
  | { readonly kind: "StandBack"; readonly other: string };

interface Memory {
  readonly uid: string;
  heartbeat: string;
  heartbeatAtMs: number;
  /** The resourceVersion over which this operator last wrote its name. */
  recordedOver?: string;
  other?: string | undefined;
}

export interface ServingOptions {
  readonly namespace: string;
  readonly clock: Clock;
}

export class Serving {
  readonly namespace: string;
  readonly #options: ServingOptions;
  /** By the key of the network. */
  readonly #memories = new Map<string, Memory>();

  constructor(options: ServingOptions) {
    this.#options = options;
    this.namespace = options.namespace;
  }

  /** The number of networks that another operator serves. */
  get servedElsewhere(): number {
    return [...this.#memories.values()].filter(({ other }) => other !== undefined).length;
  }

  turnFor(network: NetworkHead): Turn {
    const memory = this.#memoryOf(network);
    if (memory.recordedOver === network.resourceVersion) return { kind: "Wait" };
    const quietMs = this.#quietMs(memory);
    const named = network.status.operator?.namespace ?? this.namespace;
    const other = named === this.namespace ? undefined : `the operator in namespace ${named}`;
    memory.other = other;
    if (other !== undefined)
      return quietMs < TAKEOVER_MS ? { kind: "StandBack", other } : { kind: "Record", from: other };
    if (network.status.operator === undefined || quietMs >= SERVES_MS) return { kind: "Record" };
    return { kind: "Serve", isRenewalDue: quietMs >= RENEW_MS };
  }

  /** This operator has written its name over this version of the network. */
  recorded(network: NetworkHead): void {
    this.#memoryOf(network).recordedOver = network.resourceVersion;
  }

  /** Whether what a deleted network has left is still another operator's to clean up. If not, it is forgotten. */
  isLeftToOther(key: string): boolean {
    const memory = this.#memories.get(key);
    if (memory?.other !== undefined && this.#quietMs(memory) < TAKEOVER_MS) return true;
    this.#memories.delete(key);
    return false;
  }

  #quietMs({ heartbeatAtMs }: Memory): number {
    return this.#options.clock.monotonicMs() - heartbeatAtMs;
  }

  #memoryOf({ namespace, name, uid, status }: NetworkHead): Memory {
    const { clock } = this.#options;
    const key = `${namespace}/${name}`;
    const times = [status.observedAt, status.operator?.renewedAt];
    const heartbeat = [status.operator?.namespace, ...times].join();
    const known = this.#memories.get(key);
    if (known?.uid === uid) {
      if (known.heartbeat !== heartbeat) known.heartbeatAtMs = clock.monotonicMs();
      known.heartbeat = heartbeat;
      return known;
    }
    // A new leader trusts the timestamps of its own installation, so that a failover needs no write.
    const ages = times.flatMap((time) =>
      time ? Math.abs(clock.epochMs() - Date.parse(time)) : [],
    );
    const ageMs = status.operator?.namespace === this.namespace ? Math.min(SERVES_MS, ...ages) : 0;
    const memory = { uid, heartbeat, heartbeatAtMs: clock.monotonicMs() - ageMs };
    this.#memories.set(key, memory);
    return memory;
  }
}
