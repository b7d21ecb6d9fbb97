/**
 * Nearly every reconcile builds the same manifests, which takes half of its CPU time. With 1,000 pods, searching them
 * for drift takes another eighth. So both results are cached. Bound: 2,000 results for each builder.
 */

import type { Manifest } from "../../api/manifest.ts";
import type { NetworkStatus } from "../../api/network-status.ts";
import type { BuildContext } from "../../desired/context.ts";
import type { KubeObject } from "../../kube/types.ts";
import { type Drift, driftOf } from "../../observe/drift/drift.ts";
import { sha256Of } from "../../observe/keys/genesis-reader.ts";
import { lruCache } from "../../observe/lru.ts";

const MAX_CACHED = 2_000;
/** A longer input is kept as its hash. */
const MAX_PLAIN_LENGTH = 1_000;

/** These fields of the status change often, and no cached builder gets them. */
const REPORTS: ReadonlySet<string> = new Set<keyof NetworkStatus>([
  "observedGeneration",
  "observedAt",
  "doing",
  "chain",
  "rules",
  "conditions",
  "nextSteps",
  "quorum",
  "validators",
  "signers",
  "groups",
  "storage",
  "backup",
  "restore",
  "consortium",
  "disruptions",
]);

interface Built {
  /** All inputs of the builder, as text. */
  readonly inputs: string;
  readonly result: unknown;
}

interface HashedContext {
  readonly context: BuildContext;
  readonly hash: string;
}

/** Calls a builder of desired/, unless its inputs are the same as last time. The inputs must be JSON values. */
export type CachedBuild = <Inputs extends readonly unknown[], Result>(
  builder: (context: BuildContext, ...inputs: Inputs) => Result,
  ...inputs: Inputs
) => Result;

/** The cache of one operator, whose settings never change. */
export class ManifestCache {
  /** By builder, and then by network and member. */
  readonly #built = new WeakMap<object, ReturnType<typeof lruCache<Built>>>();
  readonly #contexts = new WeakMap<BuildContext["network"], HashedContext>();
  /** The hashes of inputs that all members share, such as the genesis. */
  readonly #hashes = new WeakMap<object, string>();
  /** By live object, the intent that it last matched. A store replaces objects and never mutates them. */
  readonly #matched = new WeakMap<KubeObject, Manifest>();

  /** Builds the objects of this member. Without a member, it builds the objects that exist once per network. */
  of(given: BuildContext, member = ""): CachedBuild {
    const { context, hash } = this.#hashed(given);
    const id = `${context.network.uid}/${member}`;
    return (builder, ...values) => {
      const results = this.#built.get(builder) ?? lruCache<Built>(MAX_CACHED);
      const inputs = [hash, ...values.map((value) => this.#textOf(value))].join("\n");
      const known = results.get(id);
      if (known?.inputs === inputs) return known.result as ReturnType<typeof builder>;
      const result = builder(context, ...values);
      this.#built.set(builder, results.set(id, { inputs, result }));
      return result;
    };
  }

  driftOf(intent: Manifest, live: KubeObject): readonly Drift[] {
    if (this.#matched.get(live) === intent) return [];
    const drift = driftOf(intent, live);
    if (drift.length === 0) this.#matched.set(live, intent);
    return drift;
  }

  #textOf(value: unknown): string | undefined {
    if (typeof value !== "object" || value === null) return JSON.stringify(value);
    const text = this.#hashes.get(value) ?? JSON.stringify(value);
    if (text.length <= MAX_PLAIN_LENGTH) return text;
    this.#hashes.set(value, sha256Of(text));
    return this.#hashes.get(value);
  }

  #hashed({ network, operator }: BuildContext): HashedContext {
    const known = this.#contexts.get(network);
    if (known !== undefined) return known;
    const { name, namespace, uid, spec, holdsPruning } = network;
    const { heldImages = {}, namespaceFacts = {} } = network;
    const status: NetworkStatus = Object.fromEntries(
      Object.entries(network.status).filter(([field]) => !REPORTS.has(field)),
    );
    const lasting = {
      name,
      namespace,
      uid,
      spec,
      status,
      heldImages,
      holdsPruning,
      namespaceFacts,
    };
    const hash = sha256Of(JSON.stringify(lasting));
    const hashed = { context: { operator, network: lasting }, hash };
    this.#contexts.set(network, hashed);
    return hashed;
  }
}
