/**
 * The operator's caches: networks, experiments, tasks, key reservations, cordoned nodes, all NetworkPolicies
 * (namespace-facts.ts), and other kinds only if they carry its label. Secrets are not watched, because that would need
 * permission to list every Secret.
 */

import type { Logger } from "pino";
import { parseChaos, type TimeCoinChaos } from "../api/chaos.ts";
import { holderOf } from "../api/reservation.ts";
import { parseTask, type TimeCoinTask } from "../api/task.ts";
import { traitsOf } from "../api/task-traits.ts";
import {
  BUCKET_LABEL,
  FAUCET_LABEL,
  KEY_LABEL,
  MANAGED_BY,
  MANAGED_BY_LABEL,
  NETWORK_LABEL,
  NEXT_KEY_LABEL,
  RUNNER_LABEL,
  SIGNER_LABEL,
} from "../desired/labels.ts";
import type { Clock, Random } from "../kube/clock.ts";
import type { Source } from "../kube/controller/controller.ts";
import { Reflector } from "../kube/controller/reflector.ts";
import { ObjectStore } from "../kube/controller/store.ts";
import type { KubeHttp } from "../kube/http.ts";
import { KINDS } from "../kube/kinds.ts";
import type { KubeObject } from "../kube/types.ts";
import { isCordoned } from "./drain/drain-taints.ts";
import { objectIn, textIn } from "./object-facts.ts";
import { isRestored } from "./task/run-record.ts";

export const WATCHED = [
  "TimeCoinNetwork",
  "TimeCoinChaos",
  "TimeCoinTask",
  "TimeCoinNode",
  "TimeCoinGroup",
  "ConfigMap",
  "Service",
  "ServiceAccount",
  "PersistentVolumeClaim",
  "StatefulSet",
  "Deployment",
  "Pod",
  "PodDisruptionBudget",
  "NetworkPolicy",
  "Ingress",
  "TimeCoinKeyReservation",
  "Node",
] as const satisfies readonly (keyof typeof KINDS)[];

export type WatchedKind = (typeof WATCHED)[number];
export type ChildKind = Exclude<
  WatchedKind,
  "TimeCoinNetwork" | "TimeCoinChaos" | "TimeCoinTask" | "TimeCoinKeyReservation" | "Node"
>;
/** The operator creates objects of these kinds in the namespace of a network. */
export const isChildKind = (kind: WatchedKind): kind is ChildKind =>
  kind !== "TimeCoinNetwork" &&
  kind !== "TimeCoinChaos" &&
  kind !== "TimeCoinTask" &&
  kind !== "TimeCoinKeyReservation" &&
  kind !== "Node";
export const isWatchedByLabel = (kind: WatchedKind): boolean =>
  isChildKind(kind) && kind !== "NetworkPolicy";
/** What a network is made of. */
export const CHILD_KINDS = WATCHED.filter(isChildKind);
export type Reflectors = Readonly<Record<WatchedKind, Reflector>>;

export interface ReflectorInput {
  readonly http: Pick<KubeHttp, "list" | "watch">;
  /** One namespace, or all. */
  readonly namespace: string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export function makeReflectors(input: ReflectorInput): Reflectors {
  const { namespace, ...rest } = input;
  const entries = WATCHED.map((name) => {
    const scope = {
      kind: KINDS[name],
      ...(namespace === undefined || KINDS[name].clusterScoped ? {} : { namespace }),
      ...(isWatchedByLabel(name) ? { labelSelector: `${MANAGED_BY_LABEL}=${MANAGED_BY}` } : {}),
      ...(name === "Node" ? { keeps: isCordoned } : {}),
    };
    const keepsOwners = isChildKind(name) || name === "TimeCoinChaos";
    const store = new ObjectStore({
      labels: [
        NETWORK_LABEL,
        RUNNER_LABEL,
        FAUCET_LABEL,
        SIGNER_LABEL,
        BUCKET_LABEL,
        KEY_LABEL,
        NEXT_KEY_LABEL,
      ],
      keepsOwners,
    });
    return [name, new Reflector({ ...rest, scope, store })] as const;
  });
  return Object.fromEntries(entries) as Record<WatchedKind, Reflector>;
}

/** The caches that every reconcile needs. The Node cache is optional: it only shows cordons. */
export const neededCaches = (reflectors: Reflectors): readonly Reflector[] =>
  Object.values(reflectors).filter((each) => each !== reflectors.Node);

/** Every watched object leads to the key of its network. */
export function sourcesOf(reflectors: Reflectors): Source[] {
  return WATCHED.map((name) => ({
    reflector: reflectors[name],
    isOptional: !neededCaches(reflectors).includes(reflectors[name]),
    keysOf: isChildKind(name)
      ? name === "NetworkPolicy"
        ? (policy) => networksBeside(reflectors, policy)
        : networkKey
      : {
          TimeCoinNetwork: ownKey,
          TimeCoinChaos: targetKey,
          TimeCoinTask: taskKey,
          TimeCoinKeyReservation: holderKey,
          Node: () => reflectors.TimeCoinNetwork.store.all().flatMap(ownKey),
        }[name],
  }));
}

const ownKey = ({ metadata }: KubeObject) => [`${metadata.namespace}/${metadata.name}`];

function networkKey({ metadata }: KubeObject): readonly string[] {
  const network =
    metadata.labels?.[NETWORK_LABEL] ??
    metadata.labels?.[FAUCET_LABEL] ??
    metadata.labels?.[SIGNER_LABEL] ??
    metadata.labels?.[BUCKET_LABEL];
  return network === undefined ? [] : [`${metadata.namespace}/${network}`];
}

/** Any policy may restrict the egress of any network in its namespace. */
const networksBeside = (reflectors: Reflectors, { metadata }: KubeObject): readonly string[] =>
  reflectors.TimeCoinNetwork.store
    .all()
    .filter((network) => network.metadata.namespace === metadata.namespace)
    .flatMap(ownKey);

function holderKey(reservation: KubeObject): readonly string[] {
  const holder = holderOf(reservation);
  return holder === undefined ? [] : [`${holder.namespace}/${holder.network}`];
}

/** The network of an experiment, from when it is known until the verdict. */
function targetKey({ metadata, status = {} }: KubeObject): readonly string[] {
  const { network, verdict } = status;
  return typeof network === "string" && verdict === undefined
    ? [`${metadata.namespace}/${network}`]
    : [];
}

/** The experiments without a verdict on the network of this key. */
export const experimentsOn = (reflectors: Reflectors, key: string): readonly TimeCoinChaos[] =>
  reflectors.TimeCoinChaos.store
    .all()
    .filter((object) => targetKey(object).includes(key) && !isRestored(object))
    .flatMap((object) => parseChaos(object) ?? []);

function taskKey({ metadata, spec }: KubeObject): readonly string[] {
  const name = textIn(objectIn(spec, "networkRef"), "name");
  return name === "" ? [] : [`${metadata.namespace}/${name}`];
}

/**
 * The tasks on the network of this key that can be read and are not over. A Backup is left out: it has no permit, so
 * nothing may wait for it or rely on it.
 */
export const tasksOn = (reflectors: Reflectors, key: string): readonly TimeCoinTask[] =>
  reflectors.TimeCoinTask.store
    .all()
    .filter((object) => taskKey(object).includes(key) && !isRestored(object))
    .flatMap((object) => parseTask(object) ?? [])
    .filter((task) => "spec" in task)
    .filter(({ spec }) => traitsOf(spec).needsPermit);

/** The objects of one kind that belong to a network, by name, without those of its signers. */
export function childrenOf(
  reflectors: Reflectors,
  kind: ChildKind,
  network: { readonly name: string; readonly namespace: string },
): ReadonlyMap<string, KubeObject> {
  const labelled = reflectors[kind].store.byLabel(NETWORK_LABEL, network.name);
  const own = labelled.filter(
    ({ metadata }) =>
      metadata.namespace === network.namespace && metadata.labels?.[SIGNER_LABEL] === undefined,
  );
  return new Map(own.map((object) => [object.metadata.name ?? "", object]));
}

/** The object of this name, if it belongs to the network. */
export function childOf(
  { store }: Reflector,
  network: { readonly name: string; readonly namespace: string },
  name: string,
): KubeObject | undefined {
  const object = store.get(`${network.namespace}/${name}`);
  return object?.metadata.labels?.[NETWORK_LABEL] === network.name ? object : undefined;
}

/** The operator creates one of each for a signer, beside its Secret. */
export const SIGNER_KINDS = [
  "StatefulSet",
  "PersistentVolumeClaim",
  "Service",
  "NetworkPolicy",
  "ServiceAccount",
] as const;

/** The objects of a network's signers, by "KIND NAME". */
export const signerObjectsOf = (
  reflectors: Reflectors,
  network: { readonly name: string; readonly namespace: string },
): ReadonlyMap<string, KubeObject> =>
  new Map(
    [...SIGNER_KINDS, "Pod" as const].flatMap((kind) =>
      reflectors[kind].store
        .byLabel(SIGNER_LABEL, network.name)
        .filter(({ metadata }) => metadata.namespace === network.namespace)
        .map((object) => [`${kind} ${object.metadata.name}`, object] as const),
    ),
  );
