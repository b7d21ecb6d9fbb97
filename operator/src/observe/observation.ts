/** What the observe step works with, and what it returns. */

import type { Clock } from "../kube/clock.ts";
import type { KubeHttp } from "../kube/http.ts";
import type { KubeObject } from "../kube/types.ts";
import type { Facts } from "../plan/facts.ts";
import type { NodeCollector } from "./health/collector.ts";
import type { WorkerZones } from "./health/worker-zones.ts";
import type { GenesisReader } from "./keys/genesis-reader.ts";
import type { KeyCustody } from "./keys/key-custody.ts";
import type { NamespaceReader } from "./namespace-facts.ts";
import type { ParsedNodes } from "./object-facts.ts";
import type { SignerAdmin } from "./signers/signer-admin.ts";
import type { Reflectors } from "./stores.ts";

export interface ObserveOptions {
  readonly http: KubeHttp;
  readonly reflectors: Reflectors;
  readonly custody: KeyCustody;
  readonly signers: SignerAdmin;
  readonly genesisReader: GenesisReader;
  readonly namespaces: NamespaceReader;
  readonly workerZones: WorkerZones;
  readonly collector: NodeCollector;
  readonly clock: Clock;
  readonly parsedNodes: ParsedNodes;
}

type Children = ReadonlyMap<string, KubeObject>;

export interface LiveObjects {
  readonly configMaps: Children;
  readonly statefulSets: Children;
  readonly claims: Children;
  readonly pods: Children;
  readonly nodes: Children;
  readonly groups: Children;
  /** By "KIND NAME". */
  readonly signers: Children;
}

export interface Observation {
  /** "namespace/name" of the network. */
  readonly key: string;
  /** Monotonic: when the members' responses were read from the collector. */
  readonly readAtMs: number;
  readonly genesisObject: KubeObject | undefined;
  /** Without `wanted` and `refusal`, which need the manifests of the build step. */
  readonly facts: Facts;
  readonly live: LiveObjects;
}
