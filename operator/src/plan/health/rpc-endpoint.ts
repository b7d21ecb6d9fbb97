/** Whether the RPC Service has a pod to send clients to. */
import type { ConditionState } from "../../api/condition.ts";
import { servesRpc } from "../../desired/access/rpc-servers.ts";
import { rpcServiceName } from "../../desired/names.ts";
import type { Facts } from "../facts.ts";
import { whatFails } from "./failing.ts";

/**
 * From when no member that serves runs, until one is ready. A running pod that misses a probe does not count: if it
 * stays unready, it is reported as failing.
 */
export function noRpcEndpoint(facts: Facts): ConditionState | undefined {
  const { name, spec, status } = facts.network;
  const servers = facts.members.filter(({ member }) => servesRpc(spec, member));
  const wasReported = status.conditions?.some(({ reason }) => reason === "NoRpcEndpoint") === true;
  const hasOne = servers.some(
    ({ pod }) => pod?.deleting === false && (pod.ready || (pod.running && !wasReported)),
  );
  if (hasOne) return undefined;
  const [first] = servers;
  const why = first ? whatFails(facts, first) : "spec.expose.rpc.servedBy selects no member";
  const message = `Service ${rpcServiceName(name)} has no endpoint: ${why}`;
  return { status: "False", reason: "NoRpcEndpoint", message };
}
