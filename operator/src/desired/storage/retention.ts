/** Which members prune, and which start from a snapshot, by the spec alone. plan/storage/copies.ts may hold pruning. */
import type { NetworkSpec } from "../../api/network-spec.ts";
import { VALIDATOR_GROUP } from "../../api/network-spec.ts";
import type { Member } from "../names.ts";

type InGroup = Pick<Member, "group" | "role">;

/** 0 if the member keeps all blocks. */
export function retainBlocksOf(spec: NetworkSpec, { group, role }: InGroup): number {
  const groups = role === "Validator" ? spec.validators.groups : spec.fullNodes;
  const own = groups?.find(({ name }) => name === group);
  if (own !== undefined && "archive" in own && own.archive === true) return 0;
  return own?.template?.storage?.retainBlocks ?? spec.template.storage.retainBlocks ?? 0;
}

/** The retention of each group that is meant to have members. */
export function retentionsOf(spec: NetworkSpec): readonly number[] {
  const { groups = [] } = spec.validators;
  const voting = groups.filter(({ weight }) => weight > 0).map(({ name }) => name);
  return [
    ...(voting.length === 0 ? [VALIDATOR_GROUP] : voting).map((group) =>
      retainBlocksOf(spec, { group, role: "Validator" }),
    ),
    ...spec.fullNodes
      .filter(({ replicas }) => replicas !== 0)
      .map(({ name }) => retainBlocksOf(spec, { group: name, role: "FullNode" })),
  ];
}

/** The user has asked, by the chain's name, to give up its old blocks. */
export const discardsOldBlocks = (spec: NetworkSpec): boolean =>
  spec.discardOldBlocksOf === spec.chain.id;

/** Whether the member prunes only the blocks that an archive has. */
export const followsArchive = (spec: NetworkSpec, member: InGroup): boolean =>
  retainBlocksOf(spec, member) > 0 && !discardsOldBlocks(spec);

export const discardAdvice = (spec: NetworkSpec): string =>
  `To give up the old blocks permanently, set spec.discardOldBlocksOf to ${spec.chain.id}`;

/**
 * A member that would delete old blocks anyway does not sync them. In a party that joins later only an archive does,
 * because the partners may have pruned them.
 */
export function startFromOf(spec: NetworkSpec, member: InGroup): "Genesis" | "Snapshot" {
  const isValidator = member.role === "Validator";
  const group = isValidator ? undefined : spec.fullNodes.find(({ name }) => name === member.group);
  const startFrom = isValidator ? spec.validators.startFrom : group?.startFrom;
  const joinsLater = spec.consortium?.trustedBlock !== undefined && group?.archive !== true;
  return startFrom ?? (joinsLater || retainBlocksOf(spec, member) > 0 ? "Snapshot" : "Genesis");
}

/** Whether the member is meant to have every block from the first on. */
export const wantsAllBlocks = (spec: NetworkSpec, member: InGroup): boolean =>
  retainBlocksOf(spec, member) === 0 && startFromOf(spec, member) === "Genesis";
