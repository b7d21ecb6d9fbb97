/**
 * The HTTPRoute of spec.expose.rpc.httpRoute. It is created only once status.httpRoute exists, and that status stays
 * until the route is deleted. So no route is forgotten, and a network that never had one makes no request.
 */

import type { RouteStatus } from "../../api/access-status.ts";
import type { Proposal } from "../decision.ts";
import type { Situation } from "../situation.ts";

const CHECK_MS = 30_000;
/** While it is not accepted, or its kind is missing. */
const WAITING_MS = 5_000;

/** The cluster may lack the route's kind, so the route is read at intervals instead of being watched. */
export function routeCheckMs(status: RouteStatus | undefined): number {
  if (status === undefined) return Number.POSITIVE_INFINITY;
  return status.ready ? CHECK_MS : WAITING_MS;
}

const PENDING: RouteStatus = {
  ready: false,
  reason: "Pending",
  message: "the route is created once the spec is applied",
};

export function proposeRoute({ facts: { network, route: last } }: Situation): Proposal {
  const { httpRoute: wanted } = network.spec.expose.rpc;
  const { httpRoute: stored } = network.status;
  if (stored === undefined) return wanted ? report(PENDING) : {};
  if (last?.isStale === false) return report(last.status);
  return { ...report(stored), actions: { keepRoute: wanted ?? "Remove" } };
}

const report = (httpRoute: RouteStatus | undefined): Proposal => ({
  state: { httpRoute },
  requeueAfterMs: routeCheckMs(httpRoute),
});
