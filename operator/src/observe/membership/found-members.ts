/** Members that neither the spec nor the roster names, and that are known by their StatefulSets. */

import { GroupSpecSchema } from "../../api/group.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { VALIDATOR_GROUP } from "../../api/network-spec.ts";
import type { NodeRole } from "../../api/node.ts";
import type { GenesisFacts, Roster } from "../../desired/context.ts";
import {
  GROUP_LABEL,
  KEY_NUMBER_ANNOTATION,
  MEMBER_LABEL,
  ROLE_LABEL,
  SIGNS_FOR_ANNOTATION,
} from "../../desired/labels.ts";
import { withGroups, withJoined, withKey } from "../../desired/membership/roster.ts";
import {
  claimName,
  groupName,
  type Member,
  memberOf,
  podName,
  validatorNamed,
  workloadName,
} from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import type { GenesisState } from "../../plan/facts.ts";
import { membersOf } from "../../plan/membership/members.ts";
import type { KeyCustody } from "../keys/key-custody.ts";
import { objectIn, textIn } from "../object-facts.ts";

type Live = Readonly<
  Record<"statefulSets" | "claims" | "pods" | "groups", ReadonlyMap<string, KubeObject>>
>;

/** The group's size according to its TimeCoinGroup. If that object is lost, the group keeps its current members. */
export function scaleOf(
  { name }: Pick<TimeCoinNetwork, "name">,
  group: string,
  live: Live,
): number {
  const reported = GroupSpecSchema.safeParse(live.groups.get(groupName(name, group))?.spec).data;
  if (reported !== undefined) return Math.max(1, reported.replicas);
  const own = foundBeside([], live, "FullNode").filter((member) => member.group === group);
  return (own.at(-1)?.index ?? 0) + 1;
}

/** A full node that was removed from the spec stays a member while stopping its pod would destroy its claim. */
export function membersNow(
  network: TimeCoinNetwork,
  genesis: GenesisState,
  live: Live,
): readonly Member[] {
  const members = membersOf(network, genesis, (group) => scaleOf(network, group, live)).map(
    (member) => (genesis.state === "Present" ? member : withGroupOfClaim(network, member, live)),
  );
  const kept = foundBeside(members, live, "FullNode").filter(
    ({ name }) =>
      live.pods.has(podName(network.name, name)) &&
      live.claims.get(claimName(network.name, name))?.metadata.deletionTimestamp !== undefined,
  );
  return [...members, ...kept];
}

/** Without a genesis there is no roster. The claim of a chain that has begun is then the only record of the group. */
function withGroupOfClaim(network: TimeCoinNetwork, member: Member, { claims }: Live): Member {
  const claim = claims.get(claimName(network.name, member.name))?.metadata;
  if (member.role !== "Validator" || claim === undefined) return member;
  const chain =
    network.status.chain?.genesisHash ?? claim.annotations?.[SIGNS_FOR_ANNOTATION] ?? "";
  return chain === "" ? member : validatorNamed(member.name, claim.labels?.[GROUP_LABEL]);
}

/**
 * Reconstructs the roster of a genesis that was restored without one; undefined if no validator has joined, has a group
 * or has rotated its key. It fails while the key of such a validator is missing. Genesis validators that have left are
 * included, and scaling removes them again.
 */
export async function foundRoster(
  custody: KeyCustody,
  network: TimeCoinNetwork,
  { genesis, live }: { readonly genesis: GenesisFacts; readonly live: Live },
): Promise<Roster | { readonly keyless: Member } | undefined> {
  const joined = foundBeside(genesis.roster.validators, live, "Validator").filter(({ name }) => {
    const claim = live.claims.get(claimName(network.name, name));
    return claim?.metadata.annotations?.[SIGNS_FOR_ANNOTATION] === genesis.hash;
  });
  const changed = [...genesis.roster.validators.map(({ name }) => validatorNamed(name)), ...joined]
    .map((member) => ({
      ...member,
      keyNumber: keyNumberIn(live.statefulSets.get(workloadName(network.name, member.name))),
    }))
    .filter(
      ({ name, keyNumber }) => keyNumber !== undefined || joined.some((each) => each.name === name),
    );
  if (changed.length === 0) return withGroupsOfClaims(network, genesis.roster, live);
  let { roster } = genesis;
  for (const member of changed) {
    const known = await custody.identityOf(network, member);
    if (known.state !== "Present" || known.identity.publicKey === undefined)
      return { keyless: member };
    const { publicKey, nodeID } = known.identity;
    const entry = { name: member.name, publicKey, nodeID, keyNumber: member.keyNumber };
    const isNew = joined.some(({ name }) => name === member.name);
    roster = isNew ? withJoined(roster, entry) : withKey(roster, entry);
  }
  // Keys stay when their validators leave, so they show which numbers were used.
  for (let { nextNumber } = roster; ; nextNumber++) {
    const next = await custody.identityOf(
      network,
      memberOf(VALIDATOR_GROUP, nextNumber, "Validator"),
    );
    if (next.state === "Missing")
      return { ...(withGroupsOfClaims(network, roster, live) ?? roster), nextNumber };
  }
}

function keyNumberIn(statefulSet: KubeObject | undefined): number | undefined {
  const metadata = objectIn(objectIn(statefulSet?.spec, "template"), "metadata");
  const number = Number(textIn(objectIn(metadata, "annotations"), KEY_NUMBER_ANNOTATION));
  return Number.isInteger(number) && number >= 2 ? number : undefined;
}

function withGroupsOfClaims(network: TimeCoinNetwork, roster: Roster, { claims }: Live) {
  const members = roster.validators.map(({ name }) =>
    validatorNamed(name, claims.get(claimName(network.name, name))?.metadata.labels?.[GROUP_LABEL]),
  );
  return withGroups(roster, members);
}

export function foundBeside(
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
