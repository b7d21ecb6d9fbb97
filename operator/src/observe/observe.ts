/**
 * The observe step: reads the stores, the key Secrets and the collector's last responses, and turns them into facts. It
 * writes nothing, builds no manifest and never waits for a node.
 */

import type { TimeCoinNetwork } from "../api/network.ts";
import { isHeldByTask } from "../api/task/task-permit.ts";
import { lacksTrust, vouchedIfAsked } from "../controllers/shared/asked-trust.ts";
import { workloadBuilder } from "../controllers/shared/build.ts";
import { hasFieldsToTake } from "../controllers/shared/restored-fields.ts";
import type { BuildContext, OperatorSettings } from "../desired/context.ts";
import { type Workload, withoutPod } from "../desired/desired.ts";
import { intentOf } from "../desired/intent-hash.ts";
import { CONFIG_ANNOTATION } from "../desired/labels.ts";
import {
  claimName,
  genesisName,
  keysName,
  type Member,
  podName,
  workloadName,
} from "../desired/names.ts";
import { portsOf } from "../desired/ports.ts";
import { formatRoster } from "../desired/roster.ts";
import type { Clock } from "../kube/clock.ts";
import type { KubeHttp } from "../kube/http.ts";
import type { KubeObject } from "../kube/types.ts";
import type {
  ChainState,
  ClaimFacts,
  Facts,
  GenesisState,
  IdentityFacts,
  MemberFacts,
  PodFacts,
  WorkloadFacts,
} from "../plan/facts.ts";
import { trustFor } from "../plan/health/trusted-block.ts";
import { isFirstClaim } from "../plan/keys/custody.ts";
import { heldDown } from "../plan/permits/experiments.ts";
import { claimsOf, genesisObjectOf } from "./by-name.ts";
import { chainFactsOf, chainStatesOf, currentKeysOf } from "./chain-facts.ts";
import type { CollectorTarget, NodeCollector } from "./collector.ts";
import { additionsTo, hasDrift, hasEditedImage, isStray } from "./drift.ts";
import { foundRoster, membersNow } from "./found-members.ts";
import type { GenesisReader } from "./genesis-reader.ts";
import { withHeldImages } from "./held-images.ts";
import { type Identities, identitiesOf, nextKeyHashOf } from "./identities.ts";
import { withKeptFences } from "./kept-fences.ts";
import type { KeyCustody } from "./key-custody.ts";
import type { NamespaceReader } from "./namespace-facts.ts";
import {
  checkFactsOf,
  claimFactsOf,
  isLeftover,
  nodeFactsOf,
  podAddressOf,
  podFactsOf,
  restartsOf,
  workerFactsOf,
  workloadFactsOf,
} from "./object-facts.ts";
import { withKeptPins, withoutPin } from "./pins.ts";
import { responseFactsOf } from "./response-facts.ts";
import { CHILD_KINDS, childrenOf, experimentsOn, type Reflectors, tasksOn } from "./stores.ts";

export interface ObserveOptions {
  readonly http: KubeHttp;
  readonly reflectors: Reflectors;
  readonly custody: KeyCustody;
  readonly genesisReader: GenesisReader;
  readonly namespaces: NamespaceReader;
  readonly collector: NodeCollector;
  readonly clock: Clock;
  readonly operator: OperatorSettings;
}

type Children = ReadonlyMap<string, KubeObject>;

export interface LiveObjects {
  readonly configMaps: Children;
  readonly statefulSets: Children;
  readonly claims: Children;
  readonly pods: Children;
  readonly nodes: Children;
  readonly groups: Children;
}

export interface NetworkView {
  readonly key: string;
  /** Monotonic: when the answers of the members were looked at. */
  readonly readAtMs: number;
  readonly genesisObject: KubeObject | undefined;
  readonly facts: Facts;
  readonly live: LiveObjects;
  /** By member name; only members that could run now. */
  readonly workloads: ReadonlyMap<string, Workload>;
}

/** With "Stores" only the caches are read: what they lack counts as missing, and no key is known. */
export async function gather(
  options: ObserveOptions,
  network: TimeCoinNetwork,
  from: "Stores" | "Everything",
): Promise<NetworkView> {
  const stored = liveObjects(options.reflectors, network);
  const genesisObject =
    from === "Stores"
      ? stored.configMaps.get(genesisName(network.name))
      : await genesisObjectOf(options.http, network, stored.configMaps);
  const genesis = await readGenesis(options, network, { object: genesisObject, live: stored });
  const members = membersNow(network, genesis, stored);
  const claims = await claimsOf(options.http, network, { members, known: stored.claims });
  const live = { ...stored, claims };
  const keys =
    from === "Stores"
      ? { identities: new Map<string, IdentityFacts>() }
      : await identitiesOf(options, network, members, live.pods);
  const leftovers = leftoversOf(options.reflectors, network);
  const key = `${network.namespace}/${network.name}`;
  const experiments = experimentsOn(options.reflectors, key);
  const tasks = tasksOn(options.reflectors, key);
  const held = withHeldImages(await options.namespaces.withFacts(network), members, live);
  const found = { network: held, genesis, live, ...keys, leftovers, experiments, tasks };
  return { genesisObject, ...factsFrom(options, found) };
}

async function readGenesis(
  { genesisReader, custody }: ObserveOptions,
  network: TimeCoinNetwork,
  { object, live }: { readonly object: KubeObject | undefined; readonly live: LiveObjects },
): Promise<GenesisState> {
  const found = { configMap: object, claims: live.claims };
  const state = genesisReader.read(network, found);
  if (state.state !== "Present" || genesisReader.lastOf(network)?.rosterText !== undefined)
    return state;
  const roster = await foundRoster(custody, network, { genesis: state.genesis, live });
  if (roster === undefined) return state;
  if (!("keyless" in roster))
    return genesisReader.read(network, { ...found, foundRoster: formatRoster(roster) });
  // With the first roster, scaling would give this member a new key and replace the pod that has the old one.
  const reason = `it has no roster, and Secret ${keysName(network.name, roster.keyless)} of a validator that has joined or changed its key is gone or damaged. Restore that Secret`;
  return { state: "Invalid", uid: state.genesis.uid, reason };
}

interface FactSources extends Pick<ObserveOptions, "clock" | "operator"> {
  readonly collector: Pick<NodeCollector, "responseOf" | "listOf" | "signedRecently">;
}

type Found = Pick<Facts, "network" | "genesis" | "leftovers"> &
  Partial<Pick<Facts, "experiments" | "tasks">> &
  Pick<ReadContext, "live" | keyof Identities>;

/** Derives the facts from objects that were already read, as the plugin does too. */
export function factsFrom(options: FactSources, found: Found): Omit<NetworkView, "genesisObject"> {
  const { genesis, live, leftovers, experiments = [], tasks = [] } = found;
  const network = withKeptFences(withKeptPins(found.network, live), live.statefulSets);
  const key = `${network.namespace}/${network.name}`;
  const members = membersNow(network, genesis, live);
  const workloads = wantedWorkloads({ network, operator: options.operator }, { ...found, members });
  for (const [name, wanted] of workloads)
    if (heldDown(network).includes(name) || isHeldByTask(network, name))
      workloads.set(name, withoutPod(wanted));
  const list = options.collector.listOf(key);
  const chainStates = chainStatesOf(genesis, list);
  const current = currentKeysOf(genesis, list);
  const read = { ...found, options, network, key, workloads, chainStates, current };
  const facts: Facts = {
    nowMs: options.clock.epochMs(),
    network,
    genesis,
    chain: chainFactsOf(genesis, list, (ageMs) => options.collector.signedRecently(key, ageMs)),
    refusal: undefined,
    members: members.map((member) => withoutPin(network, memberFacts(read, member))),
    checks: checkFactsOf(live.pods.values()),
    leftovers,
    experiments,
    tasks,
    workers: workerFactsOf(live.pods.values()),
  };
  return { key, readAtMs: options.clock.monotonicMs(), facts, live, workloads };
}

function leftoversOf(reflectors: Reflectors, network: TimeCoinNetwork): readonly string[] {
  return CHILD_KINDS.flatMap((kind) =>
    [...childrenOf(reflectors, kind, network).values()]
      .filter((child) => isLeftover(child, network))
      .map(({ metadata }) => `${kind} ${metadata.name}`),
  );
}

/** What the builders of desired/ build from. */
export const contextOf = (
  { operator }: Pick<ObserveOptions, "operator">,
  { facts }: NetworkView,
): BuildContext => ({ network: facts.network, operator });

function liveObjects(reflectors: Reflectors, network: TimeCoinNetwork): LiveObjects {
  return {
    configMaps: childrenOf(reflectors, "ConfigMap", network),
    statefulSets: childrenOf(reflectors, "StatefulSet", network),
    claims: childrenOf(reflectors, "PersistentVolumeClaim", network),
    pods: childrenOf(reflectors, "Pod", network),
    nodes: childrenOf(reflectors, "TimeCoinNode", network),
    groups: childrenOf(reflectors, "TimeCoinGroup", network),
  };
}

/** The workloads of all members whose identity is known and, for validators, is that of the roster. */
function wantedWorkloads(
  context: BuildContext,
  input: Identities & {
    readonly members: readonly Member[];
    readonly genesis: GenesisState;
    readonly live: LiveObjects;
  },
): Map<string, Workload> {
  const workloads = new Map<string, Workload>();
  if (input.genesis.state !== "Present") return workloads;
  const { genesis } = input.genesis;
  const build = workloadBuilder(context, genesis);
  for (const member of input.members) {
    const known = input.identities.get(member.name);
    if (known?.state !== "Present") continue;
    const entry = genesis.roster.validators.find(({ name }) => name === member.name);
    if (member.role === "Validator" && entry?.publicKey !== known.identity.publicKey) continue;
    const claim = claimOf(context.network, member, input.live);
    const isFirstStart = isFirstClaim(genesis, member, claim);
    const { network } = context;
    const statefulSet = input.live.statefulSets.get(workloadName(network.name, member.name));
    const restarts = restartsOf(statefulSet);
    const nextKeyHash = nextKeyHashOf(input.nextIdentities?.get(member.name), statefulSet);
    const wanted = vouchedIfAsked(network.name, member.name, input.live, (asksForTrust) => {
      const trust = trustFor(network, member, { genesis, claim, asksForTrust });
      return build({
        member,
        identity: known.identity,
        nextKeyHash,
        isFirstStart,
        trust,
        restarts,
      });
    });
    workloads.set(member.name, wanted);
  }
  return workloads;
}

function claimOf(
  network: Pick<TimeCoinNetwork, "name">,
  member: Member,
  live: LiveObjects,
): ClaimFacts | undefined {
  const claim = live.claims.get(claimName(network.name, member.name));
  return claim === undefined ? undefined : claimFactsOf(claim);
}

/** The pods that the collector asks from now on. */
export function targetsOf({ facts: { network, members }, live }: NetworkView): CollectorTarget[] {
  const { ops: port, rpc: rpcPort } = portsOf(network.spec.chain.profile);
  return members.flatMap(({ member }) => {
    const pod = live.pods.get(podName(network.name, member.name));
    const address = pod === undefined ? undefined : podAddressOf(pod);
    if (pod === undefined || address === undefined) return [];
    return [{ member: member.name, podUID: pod.metadata.uid ?? "", address, port, rpcPort }];
  });
}

interface ReadContext extends Identities {
  readonly options: FactSources;
  readonly network: TimeCoinNetwork;
  readonly key: string;
  readonly live: LiveObjects;
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly chainStates: ReadonlyMap<string, ChainState>;
  readonly current: ReadonlySet<string> | undefined;
}

function memberFacts(read: ReadContext, member: Member): MemberFacts {
  const { network, live } = read;
  const statefulSet = live.statefulSets.get(workloadName(network.name, member.name));
  const pod = live.pods.get(podName(network.name, member.name));
  const node = live.nodes.get(workloadName(network.name, member.name));
  const wanted = read.workloads.get(member.name);
  const identity = read.identities.get(member.name) ?? { state: "Unknown" };
  const mountsMadeAt = [
    identity.state === "Present" ? identity.createdAt : undefined,
    live.configMaps.get(genesisName(network.name))?.metadata.creationTimestamp,
  ];
  return {
    member,
    chainState: read.chainStates.get(member.name) ?? "Unknown",
    isKeyCurrent: read.current?.has(member.name),
    identity,
    nextIdentity: read.nextIdentities?.get(member.name),
    claim: claimOf(network, member, live),
    workload: statefulSet === undefined ? undefined : workload(statefulSet, wanted),
    wanted:
      wanted === undefined
        ? undefined
        : {
            intent: intentOf(wanted.statefulSet) ?? "",
            templateHash: wanted.templateHash,
          },
    pod: pod === undefined ? undefined : podFacts(pod, statefulSet, wanted, mountsMadeAt),
    ...responseFactsOf(
      read.options.collector.responseOf(read.key, member.name, pod?.metadata.uid ?? ""),
      read.options.clock.monotonicMs(),
    ),
    node: node === undefined ? undefined : nodeFactsOf(node),
  };
}

/** A workload that someone changed is as applied no longer, whatever its annotation says. */
function workload(statefulSet: KubeObject, wanted: Workload | undefined): WorkloadFacts {
  const additions = additionsTo(statefulSet).join(" and ");
  const facts = { ...workloadFactsOf(statefulSet), ...(additions === "" ? {} : { additions }) };
  if (wanted === undefined) return facts;
  const isAsApplied = !hasDrift(wanted.statefulSet, statefulSet) && !hasFieldsToTake(statefulSet);
  return isAsApplied ? facts : { ...facts, intent: "" };
}

function podFacts(
  pod: KubeObject,
  statefulSet: KubeObject | undefined,
  wanted: Workload | undefined,
  mountsMadeAt: readonly (string | undefined)[],
): PodFacts {
  const facts = podFactsOf(pod);
  const stray = lacksTrust(pod) || (statefulSet !== undefined && isStray(pod, statefulSet));
  // An annotation of a pod can be edited, and its next container starts with it.
  const config = pod.metadata.annotations?.[CONFIG_ANNOTATION];
  const edited = facts.templateHash === wanted?.templateHash && config !== wanted.config;
  // The kubelet reads an immutable Secret or ConfigMap once. A pod that crashes on a wrong one never sees the right one.
  const crashes = !facts.running && !facts.deleting && facts.restarts > 0;
  const stale = crashes && mountsMadeAt.some((time) => Date.parse(time ?? "") > facts.createdAtMs);
  return stray || edited || stale || hasEditedImage(pod) ? { ...facts, templateHash: "" } : facts;
}
