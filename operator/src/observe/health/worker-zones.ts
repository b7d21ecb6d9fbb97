/**
 * The zones of the workers that run validators. The Node store has only cordoned workers, so that it stays small in a
 * large cluster. So each worker is read by name, and remembered. A failed read fails no reconcile: the last known zone
 * stays. Bound: 5,000 workers.
 */
import type { Clock } from "../../kube/clock.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import { KubeError } from "../../kube/errors.ts";
import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { type Facts, isVoter } from "../../plan/facts.ts";
import { lruCache } from "../lru.ts";

const ZONE_LABEL = "topology.kubernetes.io/zone";
const MAX_REMEMBERED = 5_000;
/** A worker does not move, but it may be labelled by hand, or its name reused. */
const KNOWN_MS = 3_600_000;
const FAILED_MS = 300_000;
/** Leaves the rate limit to the writes while a large network starts. */
const READS_PER_RECONCILE = 8;

export interface WorkerZonesOptions {
  readonly http: Pick<KubeHttp, "get">;
  readonly clock: Clock;
}

export class WorkerZones {
  readonly #options: WorkerZonesOptions;
  readonly #known = lruCache<{ readonly zone: string; readonly untilMs: number }>(MAX_REMEMBERED);

  constructor(options: WorkerZonesOptions) {
    this.#options = options;
  }

  /** By worker; one without a known zone is absent. */
  async zonesOf({ members }: Pick<Facts, "members">): Promise<ReadonlyMap<string, string>> {
    const workers = [...new Set(members.filter(isVoter).flatMap(({ pod }) => pod?.nodeName || []))];
    const nowMs = this.#options.clock.monotonicMs();
    const due = workers.filter((name) => nowMs >= (this.#known.get(name)?.untilMs ?? nowMs));
    await eachLimited(due.slice(0, READS_PER_RECONCILE), READS_PER_RECONCILE, (name) =>
      this.#read(name, nowMs),
    );
    const zones = workers.map((name) => [name, this.#known.get(name)?.zone ?? ""] as const);
    return new Map(zones.filter(([, zone]) => zone !== ""));
  }

  async #read(name: string, nowMs: number): Promise<void> {
    try {
      const worker = await readIfThere(this.#options.http, { kind: KINDS.Node, name });
      const zone = worker?.metadata.labels?.[ZONE_LABEL] ?? "";
      this.#known.set(name, { zone, untilMs: nowMs + KNOWN_MS });
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      const zone = this.#known.get(name)?.zone ?? "";
      this.#known.set(name, { zone, untilMs: nowMs + FAILED_MS });
    }
  }
}
