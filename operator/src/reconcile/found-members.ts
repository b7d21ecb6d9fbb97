/** Members that neither the spec nor the roster names, and that are known by their StatefulSets. Called by gather.ts. */
import type { TimeCoinNetwork } from "../api/network.ts";
import type { NodeRole } from "../api/node.ts";
import { MEMBER_LABEL, ROLE_LABEL } from "../desired/labels.ts";
import { claimName, type Member, memberOf, podName } from "../desired/names.ts";
import type { KubeObject } from "../kube/types.ts";
import type { GenesisState } from "../plan/facts.ts";
import { membersOf } from "../plan/membership.ts";

type Live = Readonly<Record<"statefulSets" | "claims" | "pods", ReadonlyMap<string, KubeObject>>>;

/** A full node that the spec has dropped stays a member while its claim would go with its pod. */
export function membersNow(
  network: TimeCoinNetwork,
  genesis: GenesisState,
  live: Live,
): readonly Member[] {
  const members = membersOf(network, genesis);
  const kept = foundBeside(members, live, "FullNode").filter(
    ({ name }) =>
      live.pods.has(podName(network.name, name)) &&
      live.claims.get(claimName(network.name, name))?.metadata.deletionTimestamp !== undefined,
  );
  return [...members, ...kept];
}

function foundBeside(
  known: readonly Pick<Member, "name">[],
  live: Live,
  role: NodeRole,
): readonly Member[] {
  return [...live.statefulSets.values()]
    .flatMap(({ metadata: { labels = {} } }) => {
      const [, group, index] = /^(\w+)-(\d+)$/.exec(labels[MEMBER_LABEL] ?? "") ?? [];
      return group === undefined || labels[ROLE_LABEL] !== role
        ? []
        : [memberOf(group, Number(index), role)];
    })
    .filter(({ name }) => !known.some((each) => each.name === name))
    .toSorted((a, b) => a.index - b.index);
}
