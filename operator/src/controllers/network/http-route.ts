/** Applies or removes the HTTPRoute. Whatever fails here shows in status.httpRoute, and holds up nothing else. */

import { reasonOf } from "@timecoin/protocol/types/errors";
import type { RouteStatus } from "../../api/access-status.ts";
import type { Manifest } from "../../api/manifest.ts";
import type { NetworkStatus } from "../../api/network-status.ts";
import { httpRoute } from "../../desired/access/rpc-access.ts";
import { intentOf, withIntentHash } from "../../desired/intent-hash.ts";
import { NETWORK_LABEL } from "../../desired/labels.ts";
import { rpcServiceName } from "../../desired/names.ts";
import { isNotFound, KubeError } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { describeRefusal, isRefusal } from "../../kube/refusal.ts";
import type { KubeObject } from "../../kube/types.ts";
import { refuseUnowned } from "../../observe/by-name.ts";
import { driftOf, FIELD_MANAGER } from "../../observe/drift/drift.ts";
import type { Observation } from "../../observe/observation.ts";
import type { RouteFacts } from "../../plan/access/facts.ts";
import { routeCheckMs } from "../../plan/access/propose.ts";
import { routeState, stateOfRoute } from "../../status/access-status.ts";
import { contextOf, type NetworkView } from "../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../shared/options.ts";
import { refuseForeign, reportRepair, type Work, whyApplied } from "./apply.ts";

const NO_KIND =
  "the cluster has no HTTPRoute of gateway.networking.k8s.io/v1. Install the Gateway API's CRDs and a controller, or use spec.expose.rpc.ingress";

const paceKey = (uid: string): string => `route of ${uid}`;

export function recallRoute(
  { routeChecks, pace }: ReconcileOptions,
  { facts: { network } }: Observation,
): RouteFacts | undefined {
  const last = routeChecks.get(network.uid);
  if (last?.generation !== network.generation) return undefined;
  return {
    status: last.status,
    isStale: pace.isDue(paceKey(network.uid), routeCheckMs(last.status)),
  };
}

/** Never throws. Returns the route's status, or undefined if there is no route. */
export async function performRouteAction(
  options: ReconcileOptions,
  view: NetworkView,
  work: Work,
): Promise<RouteStatus | undefined> {
  const { keepRoute, httpRoute: planned } = work.decision;
  if (keepRoute === undefined) return planned;
  const { uid, generation } = view.facts.network;
  const update = async (): Promise<RouteStatus | undefined> => {
    if (keepRoute === "Remove") return await removeRoute(options, view, work.object);
    const manifest = withIntentHash(httpRoute(contextOf(options, view), keepRoute));
    return stateOfRoute(keepRoute, await applyRoute(options, work.object, manifest));
  };
  const next = await update().catch((error: unknown) => describeFailure(error));
  options.routeChecks.set(uid, { generation, status: next });
  options.pace.note(paceKey(uid));
  return next;
}

function describeFailure(error: unknown): RouteStatus {
  // An apply creates a missing object, so its 404 is about the kind.
  if (isNotFound(error)) return routeState("NoGatewayAPI", NO_KIND);
  if (isRefusal(error)) return routeState("Refused", describeRefusal(error));
  return routeState(error instanceof KubeError ? "Pending" : "Refused", reasonOf(error));
}

async function applyRoute(
  options: ReconcileOptions,
  network: NetworkObject,
  manifest: Manifest,
): Promise<KubeObject> {
  const live = await refuseUnowned(options.http, manifest);
  if (live !== undefined) refuseForeign(live, network.metadata.uid ?? "");
  const isCurrent = live !== undefined && intentOf(live) === intentOf(manifest);
  const drift = isCurrent ? driftOf(manifest, live) : [];
  if (isCurrent && drift.length === 0) return live;
  const asOwner = { fieldManager: FIELD_MANAGER, force: live !== undefined };
  const applied = await options.http.apply(KINDS.HTTPRoute, manifest, asOwner);
  options.actionLog.did("applied an object", {
    network: `${network.metadata.namespace}/${network.metadata.name}`,
    object: `HTTPRoute ${manifest.metadata.name}`,
    reason: whyApplied(live, isCurrent),
  });
  if (isCurrent) reportRepair(options, network, { live, drift });
  return applied;
}

/** A route of that name that is not the network's stays. */
async function removeRoute(
  { http, events }: ReconcileOptions,
  { facts: { network } }: NetworkView,
  regarding: NetworkObject,
): Promise<undefined> {
  const name = rpcServiceName(network.name);
  const ref = { kind: KINDS.HTTPRoute, namespace: network.namespace, name };
  const { uid = "", labels } = (await readIfThere(http, ref))?.metadata ?? {};
  if (labels?.[NETWORK_LABEL] !== network.name) return undefined;
  await http.delete(ref, { uid, propagation: "Background" }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
  const note = `removed HTTPRoute ${name}: the network no longer needs it`;
  events.record({ regarding, type: "Normal", reason: "Removed", action: "Prune", note });
  return undefined;
}

/** Warns when a route begins to fail, and when clients begin to share the limits of one. */
export function recordAccess(
  { events }: ReconcileOptions,
  regarding: NetworkObject,
  { before, next }: Readonly<Record<"before" | "next", NetworkStatus>>,
): void {
  const warn = (reason: string, note: string): void =>
    events.record({ regarding, type: "Warning", reason, action: "Observe", note });
  const route = next.httpRoute;
  if (route?.ready === false && ![before.httpRoute?.reason, "Pending"].includes(route.reason))
    warn("RouteNotServed", route.message);
  if (next.sharedAddress !== undefined && before.sharedAddress === undefined)
    warn("SharedAddress", next.sharedAddress);
}
