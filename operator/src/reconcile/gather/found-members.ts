/** Members that neither the spec nor the roster names, and that are known by their StatefulSets. Called by gather.ts. */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { VALIDATOR_GROUP } from "../../api/network-spec.ts";
import type { NodeRole } from "../../api/node.ts";
import type { GenesisFacts, Roster } from "../../desired/context.ts";
import { MEMBER_LABEL, ROLE_LABEL, SIGNS_FOR_ANNOTATION } from "../../desired/labels.ts";
import { claimName, type Member, memberOf, podName } from "../../desired/names.ts";
import { withJoined } from "../../desired/roster.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { GenesisState } from "../../plan/facts.ts";
import { membersOf } from "../../plan/membership.ts";
import type { KeyCustody } from "../custody/key-custody.ts";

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

/**
 * The roster for a genesis that was restored without one; undefined where nobody has joined. It cannot be made while
 * the key of one who has is missing. Validators of the genesis that have left are on it, and scaling takes them off again.
 */
export async function foundRoster(
  custody: KeyCustody,
  network: TimeCoinNetwork,
  { genesis, live }: { readonly genesis: GenesisFacts; readonly live: Live },
): Promise<Roster | { readonly keyless: string } | undefined> {
  const joined = foundBeside(genesis.validators, live, "Validator").filter(({ name }) => {
    const claim = live.claims.get(claimName(network.name, name));
    return claim?.metadata.annotations?.[SIGNS_FOR_ANNOTATION] === genesis.hash;
  });
  if (joined.length === 0) return undefined;
  let { roster } = genesis;
  for (const member of joined) {
    const known = await custody.identityOf(network, member);
    if (known.state !== "Present" || known.identity.publicKey === undefined)
      return { keyless: member.name };
    const { publicKey, nodeID } = known.identity;
    roster = withJoined(roster, { name: member.name, publicKey, nodeID });
  }
  // Keys stay when their validators leave, so they show which numbers were used.
  for (let { nextNumber } = roster; ; nextNumber++) {
    const next = await custody.identityOf(
      network,
      memberOf(VALIDATOR_GROUP, nextNumber, "Validator"),
    );
    if (next.state === "Missing") return { ...roster, nextNumber };
  }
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
