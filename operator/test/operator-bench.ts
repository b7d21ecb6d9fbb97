/**
 * The operator's reconcilers on the fake API server and the fake cluster, without timers or a controller. A test
 * decides when a reconcile runs, when the cluster advances, and when the operator restarts.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { verifyPossessionNative } from "@timecoin/protocol/crypto/keys";
import { logFormat } from "@timecoin/runtime/log-format";
import { pino } from "pino";
import type { Condition } from "../src/api/condition.ts";
import { BEGIN_AGAIN_ANNOTATION } from "../src/api/network.ts";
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
import { NodeCollector, type NodeProbe } from "../src/observe/health/collector.ts";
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
import { FakeCluster } from "./fake-cluster.ts";
import { clientOf, hurried, NAMESPACE, silent } from "./kube-harness.ts";
import { VirtualClock } from "./kube-virtual-clock.ts";

const WRITES = new Set(["create", "apply", "applyStatus", "mergePatch", "delete", "evict"]);
type Write = "create" | "apply" | "applyStatus" | "mergePatch" | "delete" | "evict";

const MANAGED_BY = "app.kubernetes.io/managed-by";

/** What a network may own. */
export const OWNED = [
  "StatefulSet",
  "Deployment",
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
/** Detects a hang; even a busy machine needs a fraction of it. */
const CATCH_UP_MS = 60_000;
const RECONCILE_MS = 10;

const versionsOf = (objects: readonly KubeObject[]): string =>
  objects
    .map((each) => `${keyOf(each)}@${each.metadata.resourceVersion}`)
    .toSorted()
    .join();

export class Crash extends Error {}

/** Overrides for objects recorded from a real cluster. */
export interface BenchOptions {
  readonly namespace?: string;
  readonly operatorClass?: string;
  readonly operatorNamespace?: string;
  readonly operatorImage?: string;
  readonly probe?: NodeProbe;
  readonly epochMs?: () => number;
}

export class OperatorBench {
  readonly fake: FakeApiServer;
  readonly cluster: FakeCluster;
  readonly events: EventInput[] = [];
  /** The lines of the log so far. */
  readonly lines: Readonly<Record<string, unknown>>[] = [];
  readonly logger = pino(logFormat("info"), {
    write: (line: string) => this.lines.push(JSON.parse(line) as Record<string, unknown>),
  });
  /** The clock of the backoff after refused actions. It moves only when a test advances it. */
  readonly pauses = new VirtualClock();
  /** The total number of writes so far. */
  writes = 0;
  /** The operator crashes right after the write with this number. */
  crashAt: number | undefined;
  /** The operator crashes instead of making more writes than this. Below 0 it stays down until `restart`. */
  writesLeft = Number.POSITIVE_INFINITY;
  /** Called with the name of an object before the operator reads it from the API server. */
  beforeGet: (name: string) => void = () => undefined;
  /** The response of the shipping pod. */
  askShipper: NonNullable<ReconcileOptions["askShipper"]> = async () => undefined;
  /** The source of the operator's keys and nonces. */
  randomBytes = (sizeBytes: number): Uint8Array => new Uint8Array(randomBytes(sizeBytes));
  /** Advances with each reconcile. With the real clock, a busy machine would make the members' responses stale. */
  #elapsedMs = 0;
  #aheadMs = 0;
  #stop = new AbortController();
  #reflectors: Reflectors;
  #options: ReconcileOptions;
  /** By factory. As in production, a controller lives as long as its operator. */
  #controllers = new WeakMap<object, Reconcile>();
  /** By reflector, the API server's objects when it last caught up. */
  readonly #cached = new WeakMap<object, readonly KubeObject[]>();
  readonly #namespace: string;
  readonly #operatorClass: string;
  readonly #operatorNamespace: string;
  readonly #operatorImage: string | undefined;
  readonly #probe: NodeProbe;
  readonly #epochMs: () => number;

  private constructor(fake: FakeApiServer, options: BenchOptions) {
    this.fake = fake;
    this.cluster = new FakeCluster(fake);
    this.#namespace = options.namespace ?? NAMESPACE;
    this.#operatorClass = options.operatorClass ?? "default";
    this.#operatorNamespace = options.operatorNamespace ?? "timecoin-system";
    this.#operatorImage = options.operatorImage;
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

  /** Replaces the operator with a new one, which knows only what the API server holds. */
  restart(): void {
    this.writesLeft = Number.POSITIVE_INFINITY;
    this.#stop.abort();
    this.#stop = new AbortController();
    this.#controllers = new WeakMap();
    [this.#reflectors, this.#options] = this.#operator();
  }

  /** Creates a network, or changes its spec. */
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

  /** Annotates the network as its status advises. */
  askToBeginAgain(uid = this.object("TimeCoinNetwork", "demo")?.metadata.uid ?? ""): void {
    this.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      metadata: { ...network.metadata, annotations: { [BEGIN_AGAIN_ANNOTATION]: uid } },
    }));
  }

  /** Removes an object, ignoring finalizers. */
  remove(kind: keyof typeof KINDS, name: string): void {
    this.fake.table.remove(this.#row(kind, name));
  }

  /** Marks an object as deleted while a finalizer holds it, as a pod holds its claim. */
  markDeleted(kind: keyof typeof KINDS, name: string): void {
    const deletionTimestamp = rfc3339(Date.now());
    this.change(kind, name, (object) => ({
      ...object,
      metadata: { ...object.metadata, deletionTimestamp, finalizers: ["kubernetes.io/held"] },
    }));
  }

  /** Garbage-collects a deleted network's objects, reconciling after each one. */
  async collect(networkUid: string): Promise<void> {
    for (const kind of OWNED) {
      for (const name of this.names(kind)) {
        const owners = this.object(kind, name)?.metadata.ownerReferences ?? [];
        if (!owners.some(({ uid }) => uid === networkUid)) continue;
        if (kind === "StatefulSet") this.remove("Pod", `${name}-0`);
        this.remove(kind, name);
        await this.reconcile();
      }
    }
  }

  /** Advances the cluster and reconciles the network, `count` times. */
  async turns(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      this.cluster.turn();
      await this.reconcile();
    }
  }

  /** Reconciles and advances the cluster until the operator has applied the spec. */
  async settle(name = "demo", limit = 400): Promise<void> {
    for (let i = 0; i < limit; i++) {
      this.cluster.turn();
      await this.reconcile(name);
      const { generation } = this.object("TimeCoinNetwork", name)?.metadata ?? {};
      const { status, observedGeneration } = this.condition("Progressing", name);
      if (status === "False" && observedGeneration === generation) return;
    }
    throw new Error(`still busy: ${this.condition("Progressing", name).message}`);
  }

  /** Overwrites an object, bypassing validation and field ownership. */
  change(kind: keyof typeof KINDS, name: string, to: (object: KubeObject) => KubeObject): void {
    const row = this.#row(kind, name);
    this.fake.table.put({ ...row, object: to(row.object) });
  }

  /** The API server rejects these calls with 403 from now on. */
  forbid(verb: Verb, path: RegExp): void {
    const fault = { type: "status", status: 403, reason: "Forbidden" } as const;
    this.fake.faults.inject({ verb, path, times: Number.POSITIVE_INFINITY }, fault);
  }

  /** Backdates the network, so that any ttl has expired. */
  makeOld(): void {
    this.change("TimeCoinNetwork", "demo", (network) => ({
      ...network,
      metadata: { ...network.metadata, creationTimestamp: rfc3339(0) },
    }));
  }

  /** Advances the time of the whole operator, so the members' responses age too. */
  elapse(ms: number): void {
    this.#elapsedMs += ms;
  }

  /** Advances only the clock of the operator's own timers and debouncers. */
  later(ms: number): void {
    this.#aheadMs += ms;
  }

  /** Creates an object as another client. */
  async createForeign(kind: keyof typeof KINDS, object: KubeObject): Promise<void> {
    await clientOf(this.fake).create(KINDS[kind], object);
  }

  /** Merge-patches an object as another client. */
  async patchForeign(kind: keyof typeof KINDS, name: string, patch: JsonObject): Promise<void> {
    const ref = { kind: KINDS[kind], namespace: this.#namespace, name };
    await clientOf(this.fake).mergePatch(ref, patch);
  }

  /** Reconciles the network once the caches have caught up. Returns the number of writes. */
  async reconcile(name = "demo"): Promise<number> {
    await this.#caughtUp();
    this.#elapsedMs += RECONCILE_MS;
    const before = this.writes;
    const reconcile = networkReconcile(this.#options);
    const signal = this.#stop.signal;
    await reconcile(`${this.#namespace}/${name}`, { signal, logger: silent });
    await this.probe(name);
    return this.writes - before;
  }

  /** The operator probes the network's members once. */
  probe(name = "demo"): Promise<void> {
    return this.#options.collector.askRound(`${this.#namespace}/${name}`);
  }

  /** Runs one reconcile of another controller of this operator. */
  async reconcileWith(
    build: (options: ReconcileOptions) => Reconcile,
    name: string,
  ): Promise<void> {
    await this.#caughtUp();
    const reconcile = this.#controllers.get(build) ?? build(this.#options);
    this.#controllers.set(build, reconcile);
    await reconcile(`${this.#namespace}/${name}`, {
      signal: this.#stop.signal,
      logger: silent,
    });
  }

  /** Reconciles and advances the cluster until two reconciles in a row write nothing. Throws after `limit`. */
  async converge(name = "demo", limit = 80): Promise<void> {
    let quiet = 0;
    for (let i = 0; i < limit; i++) {
      this.cluster.turn();
      quiet = (await this.reconcile(name)) === 0 ? quiet + 1 : 0;
      if (quiet === 2) return;
    }
    throw new Error(`still writing after ${limit} reconciles`);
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

  /** Waits until the caches match the API server. */
  async #caughtUp(): Promise<void> {
    for (const kind of WATCHED) {
      const objects = this.fake.table.all(KINDS[kind]);
      const cache = this.#reflectors[kind];
      if (kind !== "Node" && this.#cached.get(cache) === objects) continue;
      const isWatched = (object: KubeObject): boolean =>
        cache.scope.keeps?.(object) ??
        (!isWatchedByLabel(kind) || object.metadata.labels?.[MANAGED_BY] === "timecoin-operator");
      const wanted = versionsOf(objects.filter(isWatched));
      const deadlineMs = performance.now() + CATCH_UP_MS;
      const isThere = () => versionsOf(cache.store.all()) === wanted;
      // The operator continues while listing nodes fails.
      while (kind === "Node" ? !(cache.listFails || (cache.synced && isThere())) : !isThere()) {
        if (performance.now() > deadlineMs) throw new Error(`the cache of ${kind} never caught up`);
        await setImmediate();
      }
      this.#cached.set(cache, objects);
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
      monotonicMs: () => this.#elapsedMs,
    };
    const monotonicMs = () => this.#elapsedMs + this.#aheadMs;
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
        operator: {
          namespace: this.#operatorNamespace,
          clusterDomain: "cluster.local",
          image: this.#operatorImage,
        },
        operatorClass: this.#operatorClass,
        isPossessed: verifyPossessionNative,
        connectSigner: this.cluster.signers.connect,
        askShipper: (address) => this.askShipper(address),
        randomBytes: (sizeBytes) => this.randomBytes(sizeBytes),
      },
      { logger: this.logger, pauses: this.pauses, memory },
    );
    return [reflectors, options];
  }

  /** Counts writes, and crashes the operator as `crashAt` and `writesLeft` say. */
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
