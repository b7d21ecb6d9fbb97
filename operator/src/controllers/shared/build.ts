/**
 * Building the workloads took half of a reconcile, and nearly every reconcile builds the same ones. So the last
 * workload of each member is kept, by a hash of all that its builder was given. Bound: 2,000 members.
 */
import { LRUCache } from "lru-cache";
import type { BuildContext, GenesisFacts } from "../../desired/context.ts";
import { type Workload, workloadOf } from "../../desired/desired.ts";
import type { PodInput } from "../../desired/pod-template.ts";
import { sha256Of } from "../../observe/genesis-reader.ts";

const MAX_KEPT = 2_000;

const kept = new LRUCache<string, { readonly hash: string; readonly workload: Workload }>({
  max: MAX_KEPT,
});

/** `workloadOf` for the members of one network. The builders do not get the parts of the status that change all the time. */
export function workloadBuilder(
  { network, operator }: BuildContext,
  genesis: GenesisFacts,
): (input: Omit<PodInput, "genesis">) => Workload {
  const { observedAt: _at, chain: _chain, conditions: _conditions, ...lasting } = network.status;
  const { quorum: _quorum, validators: _validators, groups: _groups, ...status } = lasting;
  const { name, namespace, uid, spec, heldImages = {} } = network;
  const namespaceFacts = { assignedUser: network.namespaceFacts?.assignedUser };
  const context = {
    operator,
    network: { name, namespace, uid, spec, status, heldImages, namespaceFacts },
  };
  const shared = sha256Of(JSON.stringify([context, genesis]));
  return (input) => {
    const place = `${uid}/${input.member.name}`;
    const hash = sha256Of(shared + JSON.stringify(input));
    const known = kept.get(place);
    if (known?.hash === hash) return known.workload;
    const workload = workloadOf(context, { ...input, genesis });
    kept.set(place, { hash, workload });
    return workload;
  };
}
