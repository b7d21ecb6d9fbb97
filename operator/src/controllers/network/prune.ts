/**
 * Deletes what the spec no longer asks for.
 *
 * - Full nodes: the StatefulSet, the TimeCoinNode and, by policy, the claim once its pod is gone. Key Secrets stay, so
 * a group that returns has the same identities. One that may have the last copy of the old blocks keeps running.
 * - Validators: only the TimeCoinNode of a former member, which is harmless to recreate. scale.ts removes
 * the rest step by step.
 * - The network: its Ingress, the policy for RPC clients, budgets without members, and the TimeCoinGroup of a removed group.
 */

import { hasRpcPolicy } from "../../desired/access/rpc-access.ts";
import { MEMBER_LABEL, ROLE_LABEL } from "../../desired/labels.ts";
import {
  fullNodeBudgetName,
  groupName,
  keptBudgetName,
  podName,
  rpcServiceName,
} from "../../desired/names.ts";
import { isNotFound } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";
import { childrenOf, type WatchedKind } from "../../observe/stores.ts";
import { isVoter } from "../../plan/facts.ts";
import { isAtRisk } from "../../plan/keys/at-risk.ts";
import { lostMembers } from "../../plan/keys/custody.ts";
import type { NetworkView } from "../shared/build.ts";
import { wouldLoseClaim } from "../shared/guards.ts";
import type { NetworkObject, ReconcileOptions } from "../shared/options.ts";
import type { Work } from "./apply.ts";

const PRUNED = ["StatefulSet", "TimeCoinNode", "PersistentVolumeClaim"] as const;

export async function prune(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: Work,
): Promise<void> {
  const names = new Set(view.facts.members.map(({ member }) => member.name));
  for (const kind of PRUNED) {
    if (decision.storage.keepsRemoved && kind !== "TimeCoinNode") continue;
    for (const child of childrenOf(options.reflectors, kind, view.facts.network).values()) {
      if (!isLeftOver(kind, child, names) || !mayGo(view, kind, child)) continue;
      const member = child.metadata.labels?.[MEMBER_LABEL] ?? "";
      if (kind === "StatefulSet" && (await wouldLoseClaim(options, view, member))) continue;
      await remove(options, kind, { child, object });
    }
  }
  await pruneShared(options, view, object);
}

/** Prunes the objects that a network has at most one of. */
async function pruneShared(
  options: ReconcileOptions,
  { facts, live }: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const { network, members } = facts;
  const groups = network.spec.fullNodes.map(({ name }) => groupName(network.name, name));
  const unwanted = [
    ...[...live.groups.keys()]
      .filter((name) => !groups.includes(name))
      .map((name) => ["TimeCoinGroup", name] as const),
    ...(members.some((member) => isVoter(member) && isAtRisk(facts, member))
      ? []
      : [["PodDisruptionBudget", keptBudgetName(network.name)] as const]),
    ...(members.some(({ member }) => member.role === "FullNode")
      ? []
      : [["PodDisruptionBudget", fullNodeBudgetName(network.name)] as const]),
    ...(network.spec.expose.rpc.ingress === undefined
      ? [["Ingress", rpcServiceName(network.name)] as const]
      : []),
    ...(hasRpcPolicy(network.spec.expose.rpc)
      ? []
      : [["NetworkPolicy", rpcServiceName(network.name)] as const]),
  ];
  for (const [kind, name] of unwanted) {
    const child = childrenOf(options.reflectors, kind, network).get(name);
    if (child !== undefined) await remove(options, kind, { child, object });
  }
}

function isLeftOver(
  kind: WatchedKind,
  { metadata }: KubeObject,
  names: ReadonlySet<string>,
): boolean {
  if (metadata.deletionTimestamp !== undefined) return false;
  if (metadata.labels?.[ROLE_LABEL] !== "FullNode" && kind !== "TimeCoinNode") return false;
  return !names.has(metadata.labels?.[MEMBER_LABEL] ?? "");
}

function mayGo({ facts, live }: NetworkView, kind: WatchedKind, child: KubeObject): boolean {
  if (kind !== "PersistentVolumeClaim") return true;
  // While the genesis or validator claims are missing, a full node's claim may be the last copy of the chain.
  if (facts.genesis.state !== "Present" || lostMembers(facts).length > 0) return false;
  const { network } = facts;
  if (network.spec.template.storage.deletionPolicy !== "Delete") return false;
  const member = child.metadata.labels?.[MEMBER_LABEL] ?? "";
  return !live.pods.has(podName(network.name, member));
}

/** Deletes only the version that was read: a concurrent change causes a conflict instead. */
export async function remove(
  { http, events, losses }: ReconcileOptions,
  kind: WatchedKind,
  { child, object }: { readonly child: KubeObject; readonly object: NetworkObject },
): Promise<void> {
  const { name = "", namespace, uid = "", resourceVersion } = child.metadata;
  const ref = { kind: KINDS[kind], name, ...(namespace === undefined ? {} : { namespace }) };
  const version = resourceVersion === undefined ? {} : { resourceVersion };
  losses.mean(uid);
  try {
    await http.delete(ref, { uid, ...version, propagation: "Background" });
  } catch (error) {
    if (isNotFound(error)) return;
    throw error;
  }
  const note = `removed ${kind} ${name}: the network no longer needs it`;
  events.record({ regarding: object, type: "Normal", reason: "Removed", action: "Prune", note });
}
