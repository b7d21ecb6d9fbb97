/**
 * The observe step: reads the stores, the key Secrets and the collector's last responses, and turns them into facts. It
 * writes nothing, builds no manifest and never waits for a node.
 */

import type { TimeCoinNetwork } from "../api/network.ts";
import { FENCE_GATE } from "../desired/member/pod-template.ts";
import { formatRoster } from "../desired/membership/roster.ts";
import {
  claimName,
  genesisName,
  keysName,
  type Member,
  podName,
  transferName,
  workloadName,
} from "../desired/names.ts";
import { portsOf } from "../desired/ports.ts";
import type { KubeObject } from "../kube/types.ts";
import {
  type ChainState,
  type ClaimFacts,
  type Facts,
  type GenesisState,
  type IdentityFacts,
  isFirstClaim,
  type MemberFacts,
  type SignerFacts,
  type WorkloadFacts,
} from "../plan/facts.ts";
import { mustAwaitTrust, needsLightClient, trustedBlocksOf } from "../plan/health/trusted-block.ts";
import { findsNoData } from "../plan/keys/custody.ts";
import type { PodFacts } from "../plan/pod-facts.ts";
import { mustHoldPruning } from "../plan/storage/copies.ts";
import { withTestedImage } from "../plan/upgrade/tested-image.ts";
import { chainSearchOf } from "./backup/chain-search.ts";
import { withEnd } from "./backup/last-state.ts";
import { backupsOf, claimsOf, genesisObjectOf } from "./by-name.ts";
import { copyFactsOf } from "./copy/copy-facts.ts";
import { awaitsCordons, cordonsOf } from "./drain/cordons.ts";
import { additionsTo, hasEditedImage, isStray } from "./drift/drift.ts";
import type { ProofTask } from "./health/block-prover.ts";
import type { CollectedResponse, CollectorTarget, NodeCollector } from "./health/collector.ts";
import { judgeSource } from "./keys/genesis-source.ts";
import { type Identities, identitiesOf } from "./keys/identities.ts";
import { reservationsOf } from "./keys/reservations.ts";
import { bondOwnersOf } from "./membership/bond-owners.ts";
import {
  chainFactsOf,
  chainStatesOf,
  currentKeysOf,
  votedOutOf,
} from "./membership/chain-facts.ts";
import { foundBeside, foundRoster, membersNow } from "./membership/found-members.ts";
import { votesToFollow } from "./membership/member-history.ts";
import { isConfirmedBy, type KnownList } from "./membership/validator-list.ts";
import {
  checkFactsOf,
  isLeftover,
  lacksTrust,
  listIn,
  nodeFactsOf,
  objectIn,
  podAddressOf,
  podFactsOf,
  textIn,
  workerFactsOf,
  workloadFactsOf,
} from "./object-facts.ts";
import type { LiveObjects, Observation, ObserveOptions } from "./observation.ts";
import { readSigners } from "./signers/signer-facts.ts";
import { predatesGrowth, sizedClaimFactsOf, transferFactsOf } from "./storage/claim-facts.ts";
import { readFixedClasses } from "./storage/fixed-classes.ts";
import {
  CHILD_KINDS,
  childrenOf,
  experimentsOn,
  type Reflectors,
  signerObjectsOf,
  tasksOn,
} from "./stores.ts";
import { lastBucketRestoreOf, snapshotsOf } from "./task/task-runs.ts";
import { withHeldImages } from "./upgrade/held-images.ts";
import { withKnownTag } from "./upgrade/ignored-tag.ts";
import { withKeptPins, withoutPin } from "./upgrade/pins.ts";
import { withGrants } from "./validation/grants.ts";

/**
 * Everything that the plan needs. Undefined until the members and the cordons have been queried once: before that, a
 * new operator would take missing responses for an outage.
 */
export async function observeForPlan(
  options: ObserveOptions,
  network: TimeCoinNetwork,
  from: "Stores" | "Everything",
): Promise<Observation | undefined> {
  const observation = await observe(options, network, from);
  const { key } = observation;
  // The caches know no key, and so not every trace that makes the search needless.
  const chainSearch =
    from === "Stores" ? undefined : await chainSearchOf(options, observation.facts);
  const facts = { ...observation.facts, chainSearch };
  options.collector.track(key, targetsOf(observation), votesToFollow(facts));
  if (!options.collector.hasAsked(key) || awaitsCordons(options, network)) return undefined;
  const reservations = await reservationsOf(options, observation);
  const source = await judgeSource(options, facts);
  const cordons = await cordonsOf(options, observation);
  const zones = await options.workerZones.zonesOf(facts);
  const provenBlock = options.collector.proveBlocks(key, proofTaskOf(options, facts));
  const copy = await copyFactsOf(options, facts);
  const bondOwners = await bondOwnersOf(options, facts);
  const fixedClasses = await readFixedClasses(options.http, facts);
  const more = { reservations, ...source, copy, bondOwners, zones, provenBlock, ...cordons };
  return { ...observation, facts: { ...facts, ...more, fixedClasses } };
}

function proofTaskOf({ genesisReader }: ObserveOptions, facts: Facts): ProofTask | undefined {
  const genesis = genesisReader.lastOf(facts.network);
  if (genesis === undefined || !needsLightClient(facts)) return undefined;
  return { genesis, trusted: trustedBlocksOf(facts.network, genesis.hash) };
}

/** With "Stores" only the grants and the caches are read: what they lack counts as missing, and no key is known. */
export async function observe(
  options: ObserveOptions,
  written: TimeCoinNetwork,
  from: "Stores" | "Everything",
): Promise<Observation> {
  const network = await withGrants(options, written);
  const stored = liveObjects(options.reflectors, network);
  const genesisObject =
    from === "Stores"
      ? stored.configMaps.get(genesisName(network.name))
      : await genesisObjectOf(options.http, network, stored.configMaps);
  const genesis = await readGenesis(options, network, { object: genesisObject, live: stored });
  const members = membersNow(network, genesis, stored);
  const claims = await claimsOf(options.http, network, {
    members,
    known: stored.claims,
    hasGenesis: from === "Everything" && genesis.state === "Present",
  });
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
  const signers = await readSigners(options, { network, members, live }, from);
  const snapshots = snapshotsOf(options.reflectors, network);
  const runs = { snapshots, lastBucketRestore: lastBucketRestoreOf(options.reflectors, network) };
  const observation = factsFrom(options, { ...found, genesisObject, signers, ...runs });
  return from === "Stores" ? observation : await withBackup(options, observation);
}

async function withBackup({ http }: ObserveOptions, seen: Observation): Promise<Observation> {
  const { facts } = seen;
  if (facts.genesis.state !== "Missing" && !findsNoData(facts)) return seen;
  const [backup] = await backupsOf(http, facts.network);
  return { ...seen, facts: { ...facts, backup: backup?.metadata.name } };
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

interface FactSources extends Pick<ObserveOptions, "clock" | "parsedNodes"> {
  readonly collector: Pick<NodeCollector, "responseOf" | "listOf" | "signedRecently">;
}

type Found = Pick<Facts, "network" | "genesis" | "leftovers"> &
  Partial<
    Pick<Facts, "experiments" | "tasks" | "snapshots" | "lastBucketRestore"> &
      Pick<Observation, "genesisObject">
  > &
  Pick<ReadContext, "live" | "signers" | keyof Identities>;

/** Derives the facts from objects that were already read, as the plugin does too. */
export function factsFrom(options: FactSources, found: Found): Observation {
  const { genesis, genesisObject, live, leftovers, experiments = [], tasks = [] } = found;
  const network = withKeptFences(
    withTestedImage(withKeptPins(withKnownTag(withEnd(found.network, genesis, live), live), live)),
    live.statefulSets,
  );
  const key = `${network.namespace}/${network.name}`;
  const members = membersNow(network, genesis, live);
  const list = options.collector.listOf(key);
  const votedOut = votedOutOf(genesis, list, network.status);
  const chainStates = chainStatesOf(genesis, list, votedOut);
  const current = currentKeysOf(genesis, list);
  const read = { ...found, options, network, key, chainStates, votedOut, current, list };
  const others = [...found.signers].filter(([name]) => !members.some((each) => each.name === name));
  const facts: Facts = {
    nowMs: options.clock.epochMs(),
    network,
    genesis,
    chain: chainFactsOf(genesis, list, (ageMs) => options.collector.signedRecently(key, ageMs)),
    refusal: undefined,
    members: members.map((member) => withoutPin(network, memberFacts(read, member))),
    removedFullNodes: foundBeside(members, live, "FullNode").map(({ name }) => name),
    ...(others.length > 0 && { otherSigners: new Map(others) }),
    checks: checkFactsOf(live.pods.values()),
    leftovers,
    experiments,
    tasks,
    snapshots: found.snapshots,
    lastBucketRestore: found.lastBucketRestore,
    workers: workerFactsOf(live.pods.values()),
  };
  const held = mustHoldPruning(facts) ? { network: { ...network, holdsPruning: true } } : {};
  const readAtMs = options.clock.monotonicMs();
  return { key, readAtMs, facts: { ...facts, ...held }, live, genesisObject };
}

function leftoversOf(reflectors: Reflectors, network: TimeCoinNetwork): readonly string[] {
  const children = CHILD_KINDS.flatMap((kind) =>
    [...childrenOf(reflectors, kind, network)].map(
      ([name, child]) => [`${kind} ${name}`, child] as const,
    ),
  );
  return [...children, ...signerObjectsOf(reflectors, network)]
    .filter(([, child]) => isLeftover(child, network))
    .map(([text]) => text);
}

function liveObjects(reflectors: Reflectors, network: TimeCoinNetwork): LiveObjects {
  return {
    configMaps: childrenOf(reflectors, "ConfigMap", network),
    statefulSets: childrenOf(reflectors, "StatefulSet", network),
    claims: childrenOf(reflectors, "PersistentVolumeClaim", network),
    pods: childrenOf(reflectors, "Pod", network),
    nodes: childrenOf(reflectors, "TimeCoinNode", network),
    groups: childrenOf(reflectors, "TimeCoinGroup", network),
    signers: signerObjectsOf(reflectors, network),
  };
}

/** The pods that the collector is to probe. */
export function targetsOf({ facts: { network, members }, live }: Observation): CollectorTarget[] {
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
  readonly genesis: GenesisState;
  readonly signers: ReadonlyMap<string, SignerFacts>;
  readonly list: KnownList | undefined;
  readonly chainStates: ReadonlyMap<string, ChainState>;
  readonly votedOut: ReadonlySet<string>;
  readonly current: ReadonlySet<string> | undefined;
}

function memberFacts(read: ReadContext, member: Member): MemberFacts {
  const { network, live } = read;
  const statefulSet = live.statefulSets.get(workloadName(network.name, member.name));
  const pod = live.pods.get(podName(network.name, member.name));
  const claim = live.claims.get(claimName(network.name, member.name));
  const node = live.nodes.get(workloadName(network.name, member.name));

  const identity = read.identities.get(member.name) ?? { state: "Unknown" };
  const mountsMadeAt = [
    identity.state === "Present" ? identity.createdAt : undefined,
    live.configMaps.get(genesisName(network.name))?.metadata.creationTimestamp,
  ];
  const signer = read.signers.get(member.name);
  const claimFacts = claim && sizedClaimFactsOf(claim);
  const transfer = live.claims.get(transferName(network.name, member.name));
  const { genesis, network: owner, list, options } = read;
  const awaitsTrust =
    genesis.state === "Present" &&
    mustAwaitTrust(owner, member, { genesis: genesis.genesis, claim: claimFacts });
  const collected = options.collector.responseOf(read.key, member.name, pod?.metadata.uid ?? "");
  return {
    member,
    ...(isConfirmedBy(list, collected?.status) && { confirmsList: true }),
    chainState: read.chainStates.get(member.name) ?? "Unknown",
    ...(read.votedOut.has(member.name) && { isVotedOut: true }),
    isKeyCurrent: read.current?.has(member.name),
    identity,
    nextIdentity: read.nextIdentities?.get(member.name),
    claim: claimFacts,
    ...(signer && { signer }),
    ...(transfer && { transfer: transferFactsOf(transfer) }),
    workload: statefulSet && workloadFacts(statefulSet),
    wanted: undefined,
    pod: pod && podFacts(pod, statefulSet, mountsMadeAt, { claim: claimFacts, awaitsTrust }),
    ...responseFactsOf(
      collected,
      read.options.clock.monotonicMs(),
      isFirstClaim(read.genesis, member, claimFacts),
    ),
    node: node === undefined ? undefined : nodeFactsOf(node, read.options.parsedNodes),
  };
}

function workloadFacts(statefulSet: KubeObject): WorkloadFacts {
  const additions = additionsTo(statefulSet).join(" and ");
  return { ...workloadFactsOf(statefulSet), ...(additions === "" ? {} : { additions }) };
}

function podFacts(
  pod: KubeObject,
  statefulSet: KubeObject | undefined,
  mountsMadeAt: readonly (string | undefined)[],
  { claim, awaitsTrust }: { readonly claim: ClaimFacts | undefined; readonly awaitsTrust: boolean },
): PodFacts {
  const waits = awaitsTrust && lacksTrust(pod);
  const facts: PodFacts = { ...podFactsOf(pod), ...(waits && { awaitsTrust: true }) };
  const stray =
    (lacksTrust(pod) && !waits) || (statefulSet !== undefined && isStray(pod, statefulSet));
  // The kubelet reads an immutable Secret or ConfigMap once. A pod that crashes on a wrong one never sees the right one.
  const crashes = !facts.running && !facts.deleting && facts.restarts > 0;
  const stale = crashes && mountsMadeAt.some((time) => Date.parse(time ?? "") > facts.createdAtMs);
  const mustGo = stray || stale || hasEditedImage(pod, statefulSet) || facts.hasInit === true;
  return mustGo || predatesGrowth(facts, claim) ? { ...facts, templateHash: "" } : facts;
}

/**
 * A fenced validator stays fenced when the spec changes its state to Leave: its key must not sign again. It has two
 * entries in the result, `Leave` and `Stop`. Its StatefulSet is the record of its fence.
 */
export function withKeptFences(
  network: TimeCoinNetwork,
  statefulSets: ReadonlyMap<string, KubeObject>,
): TimeCoinNetwork {
  const { spec } = network;
  const { members } = spec.validators;
  const kept = members
    .filter(({ state }) => state === "Leave")
    .filter(({ name }) => hasFence(statefulSets.get(workloadName(network.name, name))))
    .map((entry) => ({ ...entry, state: "Stop" as const }));
  const validators = { ...spec.validators, members: [...members, ...kept] };
  return { ...network, spec: { ...spec, validators } };
}

function hasFence(statefulSet: KubeObject | undefined): boolean {
  const podSpec = objectIn(objectIn(statefulSet?.spec, "template"), "spec");
  return listIn(podSpec, "schedulingGates").some((gate) => textIn(gate, "name") === FENCE_GATE);
}

/** Converts a node's last response for the plan: times become ages at `nowMs` (monotonic). */
export function responseFactsOf(
  collected: CollectedResponse | undefined,
  nowMs: number,
  isOnFirstClaim = false,
): Pick<MemberFacts, "response" | "safety"> {
  if (collected === undefined) return { response: undefined, safety: undefined };
  const { status, safety, receivedAtMs, signedAtMs, aloneSinceMs } = collected;
  const ageMs = nowMs - collected.askedAtMs;
  return {
    response:
      status === undefined
        ? undefined
        : {
            ageMs,
            version: status.version,
            genesisHash: status.genesisHash,
            height: status.height,
            blockHash: status.blockHash,
            commitAgeMs:
              status.lastCommitAtMs === undefined
                ? undefined
                : Math.max(0, receivedAtMs - status.lastCommitAtMs),
            lastSignedHeight: status.lastSignedHeight,
            signsByOwnReport: status.signsByOwnReport,
            signedAgeMs: signedAtMs === undefined ? undefined : nowMs - signedAtMs,
            isCatchingUp: status.isCatchingUp,
            joining: status.joining,
            limitedPeer: status.limitedPeer,
            isStateLost: status.isStateLost && !isOnFirstClaim,
            ...(status.isStateLost &&
              isOnFirstClaim && { firstStartNonce: status.firstStartNonce }),
            firstHeight: collected.firstHeight ?? status.height,
            aloneMs: aloneSinceMs === undefined ? undefined : collected.askedAtMs - aloneSinceMs,
            rules: status.rules,
            turn: status.turn,
            signerProblem: status.signerProblem,
            lockedBlock: status.lockedBlock,
            ...status.storage,
            finality: collected.finality,
          },
    safety: safety === undefined ? undefined : { ageMs, ...safety },
  };
}
