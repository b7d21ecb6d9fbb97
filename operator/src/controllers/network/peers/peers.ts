/**
 * Keeps the peers file, the Services of the exposed members and their policy. None of it waits for a genesis, a quorum
 * or a permit: a halted chain may need just this change to continue.
 */
import type { Manifest } from "../../../api/manifest.ts";
import { intentOf, withIntentHash } from "../../../desired/intent-hash.ts";
import { MEMBER_LABEL, PEERS_ANNOTATION } from "../../../desired/labels.ts";
import { peerServiceName, peersName, podName } from "../../../desired/names.ts";
import { peerService, peersPolicy } from "../../../desired/peers/peer-access.ts";
import { hasPeersFile, peersConfigMap } from "../../../desired/peers/peers-file.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { childrenOf } from "../../../observe/stores.ts";
import { restoreSpecFault } from "../../../plan/backup/restore.ts";
import { type OwnPeers, ownPeersOf, partnerPeersOf } from "../../../plan/peers/peers.ts";
import { membersToWrite } from "../../../plan/validation/spec-checks.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";

const PARALLEL_WRITES = 8;
const MAX_NAMED_FAULTS = 3;

/** False if the peers file was refused and does not exist, so that no new pod could start. */
export async function keepPeers(
  options: ReconcileOptions,
  view: NetworkView,
  { object, refusals }: Work,
): Promise<boolean> {
  const { facts, live } = view;
  const { name, spec } = facts.network;
  const file = live.configMaps.get(peersName(name));
  // Both would connect external nodes to the restored validators.
  if (restoreSpecFault(facts) !== undefined) return true;
  const own = ownPeersOf({ ...facts, members: membersToWrite(facts) });
  const partners = partnerPeersOf(spec, own.peers);
  let isApplied = true;
  if (hasPeersFile(spec) || (file !== undefined && isFileMounted(view))) {
    const wanted = withIntentHash(
      peersConfigMap(contextOf(options, view), own.peers, partners.peers),
    );
    isApplied = await refusals.isDone(applyOne(options, object, wanted));
    if (file !== undefined && intentOf(file) === intentOf(wanted))
      await refusals.isDone(refreshPods(options, view, intentOf(wanted) ?? ""));
  } else if (file !== undefined) {
    await refusals.isDone(remove(options, "ConfigMap", { child: file, object }));
  }
  await refusals.isDone(keepPolicy(options, view, { own, object }));
  await refusals.isDone(keepServices(options, view, { own, object }));
  await refusals.isDone(refuse([...own.faults, ...partners.faults]));
  return isApplied || file !== undefined;
}

function refuse(faults: readonly string[]): Promise<void> {
  if (faults.length === 0) return Promise.resolve();
  const more = faults.length - MAX_NAMED_FAULTS;
  const named = [...faults.slice(0, MAX_NAMED_FAULTS), ...(more > 0 ? [`And ${more} more`] : [])];
  return Promise.reject(new TerminalError(`${named.join(". ")}. All other addresses apply`));
}

const mounts = (object: KubeObject, network: string): boolean =>
  JSON.stringify(object.spec).includes(`"name":"${peersName(network)}"`);

/** After the spec has dropped the file, the members need it until they have restarted. */
const isFileMounted = ({ facts, live }: NetworkView): boolean =>
  [...live.statefulSets.values(), ...live.pods.values()].some((each) =>
    mounts(each, facts.network.name),
  );

/**
 * A kubelet refreshes a ConfigMap's files about once a minute, or when the pod changes. The pods are annotated only
 * after the operator's watch has delivered the ConfigMap, so that the kubelet's has most likely done so, too.
 */
async function refreshPods(
  { http }: ReconcileOptions,
  { facts, live }: NetworkView,
  version: string,
): Promise<void> {
  const { name: network, namespace } = facts.network;
  const outdated = facts.members
    .flatMap(({ member }) => live.pods.get(podName(network, member.name)) ?? [])
    .filter(({ metadata }) => metadata.annotations?.[PEERS_ANNOTATION] !== version)
    .filter((pod) => pod.metadata.deletionTimestamp === undefined && mounts(pod, network));
  const patch = { metadata: { annotations: { [PEERS_ANNOTATION]: version } } };
  await eachLimited(outdated, PARALLEL_WRITES, async ({ metadata: { name = "" } }) => {
    try {
      await http.mergePatch({ kind: KINDS.Pod, namespace, name }, patch);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  });
}

interface Exposure {
  readonly own: OwnPeers;
  readonly object: NetworkObject;
}

async function keepPolicy(
  options: ReconcileOptions,
  view: NetworkView,
  { own, object }: Exposure,
): Promise<void> {
  const { network } = view.facts;
  const exposed = own.peers
    .filter(({ member, address }) => address !== undefined || own.refused.has(member.name))
    .map(({ member }) => member);
  const policy = peersPolicy(contextOf(options, view), exposed);
  if (policy !== undefined) return await applyOne(options, object, withIntentHash(policy));
  const policies = childrenOf(options.reflectors, "NetworkPolicy", network);
  const child = policies.get(peersName(network.name));
  if (child !== undefined) await remove(options, "NetworkPolicy", { child, object });
}

/** A Service whose node port another member needs is deleted first. Otherwise two members could never swap ports. */
async function keepServices(
  options: ReconcileOptions,
  view: NetworkView,
  { own, object }: Exposure,
): Promise<void> {
  const { network, members, genesis } = view.facts;
  const context = contextOf(options, view);
  const wanted = own.peers.flatMap(({ member, address }) =>
    address === undefined ? [] : withIntentHash(peerService(context, member, address)),
  );
  // Without a readable genesis, the validators that joined later are unknown.
  const knowsMembers = genesis.state === "Present" || network.status.chain === undefined;
  const released = new Set<string>();
  for (const [name, child] of childrenOf(options.reflectors, "Service", network)) {
    const member = child.metadata.labels?.[MEMBER_LABEL] ?? "";
    if (name !== peerServiceName(network.name, member) || own.refused.has(member)) continue;
    if (child.metadata.deletionTimestamp !== undefined) continue;
    const isWanted = wanted.some(({ metadata }) => metadata.name === name);
    const mayBeMember = !knowsMembers && !members.some((each) => each.member.name === member);
    if ((isWanted || mayBeMember) && !holdsPortOfAnother(child, wanted)) continue;
    await remove(options, "Service", { child, object });
    released.add(name);
  }
  // The deletion of a released Service triggers the reconcile that creates it again.
  const due = wanted.filter(({ metadata }) => !released.has(metadata.name));
  await eachLimited(due, PARALLEL_WRITES, (service) => applyOne(options, object, service));
}

function nodePortOf({ spec }: KubeObject | Manifest): unknown {
  const ports = spec?.["ports"] as readonly { readonly nodePort?: unknown }[] | undefined;
  return ports?.[0]?.nodePort;
}

function holdsPortOfAnother(service: KubeObject, wanted: readonly Manifest[]): boolean {
  const port = nodePortOf(service);
  const others = wanted.filter(({ metadata }) => metadata.name !== service.metadata.name);
  return port !== undefined && others.some((other) => nodePortOf(other) === port);
}
