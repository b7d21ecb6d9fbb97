/** What the status reports of access to RPC: the state of the HTTPRoute, and an address that many clients may share. */

import { z } from "zod";
import { MAX_ACCESS_MESSAGE, type RouteReason, type RouteStatus } from "../api/access-status.ts";
import type { NetworkSpec } from "../api/network-spec.ts";
import type { NetworkStatus } from "../api/network-status.ts";
import { trafficPolicyOf } from "../desired/access/rpc-access.ts";
import { servesRpc } from "../desired/access/rpc-servers.ts";
import type { Facts } from "../plan/facts.ts";

type Route = NonNullable<NetworkSpec["expose"]["rpc"]["httpRoute"]>;

export const routeState = (reason: RouteReason, message: string): RouteStatus => ({
  ready: reason === "Accepted",
  reason,
  message: message.slice(0, MAX_ACCESS_MESSAGE),
});

const Parent = z.object({
  parentRef: z.object({
    name: z.string(),
    namespace: z.string().optional(),
    sectionName: z.string().optional(),
  }),
  conditions: z.array(
    z.object({
      type: z.string(),
      status: z.string(),
      reason: z.string(),
      message: z.string().default(""),
      observedGeneration: z.int().optional(),
    }),
  ),
});
const Reported = z.object({ parents: z.array(Parent) }).catch({ parents: [] });

interface LiveRoute {
  readonly metadata: { readonly namespace?: string; readonly generation?: number };
  readonly status?: unknown;
}

/** What the controllers of its Gateways have written into the route's status, for its current generation. */
export function stateOfRoute({ host, parentRefs }: Route, live: LiveRoute): RouteStatus {
  const { namespace: own, generation } = live.metadata;
  const nameOf = (ref: Route["parentRefs"][number]): string =>
    `Gateway ${ref.namespace ?? own}/${ref.name}${ref.sectionName ? ` (${ref.sectionName})` : ""}`;
  const { parents } = Reported.parse(live.status);
  const gateways = parentRefs.map(nameOf);
  const states = gateways.flatMap((gateway) => {
    const conditions = parents
      .filter(({ parentRef }) => nameOf(parentRef) === gateway)
      .flatMap((parent) => parent.conditions)
      .filter(({ observedGeneration = generation }) => observedGeneration === generation);
    const fault = conditions.find(
      ({ type, status }) => ["Accepted", "ResolvedRefs"].includes(type) && status === "False",
    );
    if (fault !== undefined) {
      const cause = fault.message === "" ? fault.reason : `${fault.reason}: ${fault.message}`;
      const next = "Check the hostname and allowedRoutes of its listeners";
      return routeState("NotAccepted", `${gateway} does not serve the route (${cause}). ${next}`);
    }
    if (conditions.some(({ type, status }) => type === "Accepted" && status === "True")) return [];
    const next = "If this lasts, check that it exists and that its controller runs";
    return routeState("Pending", `${gateway} has not accepted the route yet. ${next}`);
  });
  return states[0] ?? routeState("Accepted", `${host} is served by ${gateways.join(", ")}`);
}

/** Any client can send the header, so the advice to trust an address is conditional. */
function sharedAddressOf({ network: { spec }, members }: Facts): string | undefined {
  const { rpc } = spec.expose;
  const limited = members.flatMap(({ member, response }) =>
    response?.limitedPeer && servesRpc(spec, member)
      ? [{ ...response.limitedPeer, name: member.name }]
      : [],
  );
  const peer = limited.find(({ forwards }) => forwards) ?? limited[0];
  if (peer === undefined) return undefined;
  const seen = `${peer.name} has refused requests from ${peer.address}, which counts as one client`;
  if (peer.forwards)
    return `${seen} and sends X-Forwarded-For. If it is your proxy, add its range to spec.expose.rpc.trustedProxies`;
  if (rpc.type === "ClusterIP" || trafficPolicyOf(rpc) === "Local") return undefined;
  return `${seen}. If it is a worker, set spec.expose.rpc.externalTrafficPolicy to Local, so that the Service keeps the addresses of clients`;
}

export function accessStatus(
  facts: Facts,
  httpRoute: RouteStatus | undefined,
): Pick<NetworkStatus, "httpRoute" | "sharedAddress"> {
  const sharedAddress = sharedAddressOf(facts);
  return { ...(httpRoute && { httpRoute }), ...(sharedAddress && { sharedAddress }) };
}
