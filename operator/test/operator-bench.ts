/**
 * The operator's reconcile on the fake API server and the pretended cluster, one pass at a time: no
 * timers, no controller, so that a test decides when a pass runs, when the world moves, and when the
 * operator is replaced by a new one.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { verifyPossessionNative } from "@timecoin/protocol/crypto/keys";
import { logFormat } from "@timecoin/runtime/log-format";
import { pino } from "pino";
import type { Condition } from "../src/api/condition.ts";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { networkReconcile } from "../src/controllers/network/reconcile.ts";
import { type ReconcileOptions, reconcileOptionsOf } from "../src/controllers/shared/options.ts";
import { type Clock, systemClock } from "../src/kube/clock.ts";
import type { Reconcile } from "../src/kube/controller/controller.ts";
import { keyOf } from "../src/kube/controller/store.ts";
import type { EventInput } from "../src/kube/events.ts";
import type { KubeHttp } from "../src/kube/http.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject, ObjectRef } from "../src/kube/types.ts";
import { NodeCollector, type NodeProbe } from "../src/observe/collector.ts";
import {
  isWatchedByLabel,
  makeReflectors,
  type Reflectors,
  WATCHED,
} from "../src/observe/stores.ts";
import { type NetworkFields, networkObject } from "./facts-fixture.ts";
import type { Verb } from "./fake-apiserver/faults.ts";
import type { Row } from "./fake-apiserver/object-table.ts";
import { FakeApiServer } from "./fake-apiserver/server.ts";
import { clientOf, hurried, NAMESPACE, silent } from "./kube-harness.ts";
import { VirtualClock } from "./kube-virtual-clock.ts";
import { PretendedCluster } from "./pretended-cluster.ts";

const WRITES = new Set(["create", "apply", "applyStatus", "mergePatch", "delete", "evict"]);
type Write = "create" | "apply" | "applyStatus" | "mergePatch" | "delete" | "evict";

const MANAGED_BY = "app.kubernetes.io/managed-by";

/** What a network may own. */
export const OWNED = [
  "StatefulSet",
  "TimeCoinNode",
  "TimeCoinGroup",
  "Service",
  "ServiceAccount",
  "PodDisruptionBudget",
  "NetworkPolicy",
  "ConfigMap",
  "PersistentVolumeClaim",
  "Secret",
] as const satisfies readonly (keyof typeof KINDS)[];
/** Tells a hang; a busy machine takes a fraction of it. */
const CATCH_UP_MS = 60_000;
const PASS_MS = 10;

const versionsOf = (objects: readonly KubeObject[]): string =>
  objects
    .map((each) => `${keyOf(each)}@${each.metadata.resourceVersion}`)
    .toSorted()
    .join();

export class Crash extends Error {}

/** For objects that a real cluster made, instead of the pretended one. */
export interface BenchOptions {
  readonly namespace?: string;
  readonly probe?: NodeProbe;
  readonly epochMs?: () => number;
}

export class OperatorBench {
  readonly fake: FakeApiServer;
  readonly cluster: PretendedCluster;
  readonly events: EventInput[] = [];
  /** The lines of the log so far. */
  readonly lines: Readonly<Record<string, unknown>>[] = [];
  readonly logger = pino(logFormat("info"), {
    write: (line: string) => this.lines.push(JSON.parse(line) as Record<string, unknown>),
  });
  /** The time by which refused acts are tried again: it stands until a test moves it. */
  readonly pauses = new VirtualClock();
  /** Writes of all passes so far. */
  writes = 0;
  /** The pass is cut off at this write: undefined for never. */
  crashAt: number | undefined;
  /** This operator dies before the write after so many. Below 0 it is dead, until `restart`. */
  writesLeft = Number.POSITIVE_INFINITY;
  /** Called with the name of an object before the operator reads it from the API server. */
  beforeGet: (name: string) => void = () => undefined;
  /** Moves with the passes. By the real clock a busy machine would make the answers of members too old. */
  #passedMs = 0;
  #aheadMs = 0;
  #stop = new AbortController();
  #reflectors: Reflectors;
  #options: ReconcileOptions;
  /** By their builders. As in production, a controller lives as long as its operator. */
  #controllers = new WeakMap<object, Reconcile>();
  readonly #namespace: string;
  readonly #probe: NodeProbe;
  readonly #epochMs: () => number;

  private constructor(fake: FakeApiServer, options: BenchOptions) {
    this.fake = fake;
    this.cluster = new PretendedCluster(fake);
    this.#namespace = options.namespace ?? NAMESPACE;
    this.#probe = options.probe ?? this.cluster;
    this.#epochMs = options.epochMs ?? (() => Date.now());
    [this.#reflectors, this.#options] = this.#operator();
  }

  static async start(options: BenchOptions = {}): Promise<OperatorBench> {
    return new OperatorBench(await FakeApiServer.start(), options);
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.fake.close();
  }

  /** Ends this operator and starts another, which knows nothing but what the API server holds. */
  restart(): void {
    this.writesLeft = Number.POSITIVE_INFINITY;
    this.#stop.abort();
    this.#stop = new AbortController();
    this.#controllers = new WeakMap();
    [this.#reflectors, this.#options] = this.#operator();
  }

  /** Puts a network in, or changes its spec. */
  applyNetwork(fields: NetworkFields = {}): void {
    const wanted = networkObject(fields);
    const { name } = wanted.metadata;
    const row = this.fake.table.row(KINDS.TimeCoinNetwork, this.#namespace, name);
    const before = row?.object;
    const generation = (before?.metadata.generation ?? 0) + 1;
    const metadata = {
      ...wanted.metadata,
      creationTimestamp: rfc3339(Date.now()),
      generation,
    };
    const object: KubeObject = { ...before, ...wanted, metadata: before?.metadata ?? metadata };
    const next = { ...object, metadata: { ...object.metadata, generation } };
    const ownership = row?.ownership ?? new Map();
    this.fake.table.put({ kind: KINDS.TimeCoinNetwork, object: next, ownership });
  }

  /** Deletes the network and applies it again at once: the same name, another UID. */
  reapplyNetwork(fields: NetworkFields = {}): void {
    this.remove("TimeCoinNetwork", fields.name ?? "demo");
    this.applyNetwork(fields);
    this.change("TimeCoinNetwork", fields.name ?? "demo", (network) => ({
      ...network,
      metadata: { ...network.metadata, uid: randomUUID() },
    }));
  }

  /** Removes an object, whatever holds it. */
  remove(kind: keyof typeof KINDS, name: string): void {
    this.fake.table.remove(this.#row(kind, name));
  }

  /** An object that is being deleted while something holds it, as a pod holds its claim. */
  markDeleted(kind: keyof typeof KINDS, name: string): void {
    const deletionTimestamp = rfc3339(Date.now());
    this.change(kind, name, (object) => ({
      ...object,
      metadata: { ...object.metadata, deletionTimestamp, finalizers: ["kubernetes.io/held"] },
    }));
  }

  /** What garbage collection does with what a deleted network owned, one object after the other. */
  async collect(networkUid: string): Promise<void> {
    for (const kind of OWNED) {
      for (const name of this.names(kind)) {
        const owners = this.object(kind, name)?.metadata.ownerReferences ?? [];
        if (!owners.some(({ uid }) => uid === networkUid)) continue;
        if (kind === "StatefulSet") this.remove("Pod", `${name}-0`);
        this.remove(kind, name);
        await this.pass();
      }
    }
  }

  /** Passes and beats until the operator has done what the spec asks for. */
  async settle(name = "demo", limit = 400): Promise<void> {
    for (let i = 0; i < limit; i++) {
      this.cluster.turn();
      await this.pass(name);
      const { generation } = this.object("TimeCoinNetwork", name)?.metadata ?? {};
      const { status, observedGeneration } = this.condition("Progressing", name);
      if (status === "False" && observedGeneration === generation) return;
    }
    throw new Error(`still busy: ${this.condition("Progressing", name).message}`);
  }

  /** Puts another state of an object there, past all rules and owners. */
  change(kind: keyof typeof KINDS, name: string, to: (object: KubeObject) => KubeObject): void {
    const row = this.#row(kind, name);
    this.fake.table.put({ ...row, object: to(row.object) });
  }

  /** The API server answers these calls with 403 from now on. */
  forbid(verb: Verb, path: RegExp): void {
    const fault = { type: "status", status: 403, reason: "Forbidden" } as const;
    this.fake.faults.inject({ verb, path, times: Number.POSITIVE_INFINITY }, fault);
  }

  /** The network was created long ago: every ttl is over. */
  makeOld(): void {
    this.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      metadata: { ...network.metadata, creationTimestamp: rfc3339(0) },
    }));
  }

  /** Time passes for the whole operator: the answers of members age, too. */
  elapse(ms: number): void {
    this.#passedMs += ms;
  }

  /** Time passes for what the operator remembers. */
  later(ms: number): void {
    this.#aheadMs += ms;
  }

  /** An object as somebody else makes it. */
  async createForeign(kind: keyof typeof KINDS, object: KubeObject): Promise<void> {
    await clientOf(this.fake).create(KINDS[kind], object);
  }

  /** A change as somebody else makes it, as a merge patch. */
  async patchForeign(kind: keyof typeof KINDS, name: string, patch: JsonObject): Promise<void> {
    const ref = { kind: KINDS[kind], namespace: this.#namespace, name };
    await clientOf(this.fake).mergePatch(ref, patch);
  }

  /** One pass over the network on caches that have caught up; the number of writes that it made. */
  async pass(name = "demo"): Promise<number> {
    await this.#caughtUp();
    this.#passedMs += PASS_MS;
    const before = this.writes;
    const reconcile = networkReconcile(this.#options);
    const signal = this.#stop.signal;
    await reconcile(`${this.#namespace}/${name}`, { signal, logger: silent });
    await this.#options.collector.askRound(`${this.#namespace}/${name}`);
    return this.writes - before;
  }

  /** One pass of another controller of this operator. */
  async passOf(build: (options: ReconcileOptions) => Reconcile, name: string): Promise<void> {
    await this.#caughtUp();
    const reconcile = this.#controllers.get(build) ?? build(this.#options);
    this.#controllers.set(build, reconcile);
    await reconcile(`${this.#namespace}/${name}`, {
      signal: this.#stop.signal,
      logger: silent,
    });
  }

  /** Passes and beats until two passes in a row wrote nothing; throws after `limit`. */
  async converge(name = "demo", limit = 80): Promise<void> {
    let quiet = 0;
    for (let i = 0; i < limit; i++) {
      this.cluster.turn();
      quiet = (await this.pass(name)) === 0 ? quiet + 1 : 0;
      if (quiet === 2) return;
    }
    throw new Error(`still writing after ${limit} passes`);
  }

  object(kind: keyof typeof KINDS, name: string): KubeObject | undefined {
    return this.fake.table.row(KINDS[kind], this.#namespace, name)?.object;
  }

  names(kind: keyof typeof KINDS): string[] {
    return this.fake.table.all(KINDS[kind]).map((object) => object.metadata.name ?? "");
  }

  /** One condition of the network. */
  condition(type: string, name = "demo"): Omit<Condition, "type" | "lastTransitionTime"> {
    const status = this.object("TimeCoinNetwork", name)?.status ?? {};
    const conditions = status["conditions"] as readonly Condition[];
    const found = conditions.find((each) => each.type === type);
    if (found === undefined) throw new Error(`no condition ${type}`);
    return found;
  }

  #row(kind: keyof typeof KINDS, name: string): Row {
    const row = this.fake.table.row(KINDS[kind], this.#namespace, name);
    if (row === undefined) throw new Error(`no ${kind} ${name}`);
    return row;
  }

  /** Waits until the caches hold what the API server has of this operator's. */
  async #caughtUp(): Promise<void> {
    for (const kind of WATCHED) {
      const isWatched = ({ metadata, spec }: KubeObject): boolean =>
        kind === "Node"
          ? spec?.["unschedulable"] === true
          : !isWatchedByLabel(kind) || metadata.labels?.[MANAGED_BY] === "timecoin-operator";
      const wanted = versionsOf(this.fake.table.all(KINDS[kind]).filter(isWatched));
      const deadlineMs = performance.now() + CATCH_UP_MS;
      const cache = this.#reflectors[kind];
      const isThere = () => versionsOf(cache.store.all()) === wanted;
      // The operator goes on while the list of nodes fails.
      while (kind === "Node" ? !(cache.listFails || (cache.synced && isThere())) : !isThere()) {
        if (performance.now() > deadlineMs) throw new Error(`the cache of ${kind} never caught up`);
        await setImmediate();
      }
    }
  }

  #operator(): [Reflectors, ReconcileOptions] {
    const unlimited = { clock: hurried, ratePerSecond: 10_000, burst: 10_000 };
    const http = this.#counted(
      clientOf(this.fake, { ...unlimited, transport: this.fake.transport }),
    );
    const base = { clock: systemClock, random: Math.random, logger: silent };
    const reflectors = makeReflectors({ http, namespace: undefined, ...base });
    for (const reflector of Object.values(reflectors)) void reflector.run(this.#stop.signal);
    const clock: Clock = {
      ...systemClock,
      epochMs: this.#epochMs,
      monotonicMs: () => this.#passedMs,
    };
    const monotonicMs = () => this.#passedMs + this.#aheadMs;
    const memory: Clock = { ...clock, monotonicMs };
    const options = reconcileOptionsOf(
      {
        http,
        reflectors,
        clock,
        collector: new NodeCollector({
          clock,
          probe: this.#probe,
          onChange: () => undefined,
        }),
        events: { record: (event) => this.events.push(event) },
        observer: { planned: () => undefined, forgotten: () => undefined },
        operator: { namespace: "timecoin-system", clusterDomain: "cluster.local" },
        operatorClass: "default",
        isPossessed: verifyPossessionNative,
        randomBytes: (sizeBytes) => new Uint8Array(randomBytes(sizeBytes)),
      },
      { logger: this.logger, pauses: this.pauses, memory },
    );
    return [reflectors, options];
  }

  /** Counts writes, and ends the operator right after the one that `crashAt` names. */
  #counted(http: KubeHttp): KubeHttp {
    const note = async (result: Promise<unknown>): Promise<unknown> => {
      const value = await result;
      this.writes += 1;
      if (this.crashAt !== undefined && this.writes >= this.crashAt) throw new Crash();
      return value;
    };
    return new Proxy(http, {
      get: (target, property) => {
        if (property === "get") {
          return (ref: ObjectRef) => {
            this.beforeGet(ref.name);
            return target.get(ref);
          };
        }
        if (!WRITES.has(String(property))) {
          const value: unknown = Reflect.get(target, property);
          return typeof value === "function" ? value.bind(target) : value;
        }
        const verb = target[property as Write].bind(target) as (
          ...args: unknown[]
        ) => Promise<unknown>;
        return (...args: unknown[]) =>
          --this.writesLeft < 0 ? Promise.reject(new Crash()) : note(verb(...args));
      },
    });
  }
}
