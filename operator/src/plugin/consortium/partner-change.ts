/**
 * What an entry changes in the nodes of a partner. Nothing proves who wrote an entry: names and node ids are public, so
 * any party can write one in the name of another.
 */
import { nodeIdIn, nodesOf, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";

export interface PartnerChange {
  readonly added: readonly string[];
  readonly moved: readonly { readonly from: string; readonly to: string }[];
  readonly dropped: readonly string[];
  /** The names of the validators among the added nodes. */
  readonly validators: readonly string[];
}

export function partnerChangeOf(known: readonly string[], entry: PartyEntry): PartnerChange {
  const byId = (nodes: readonly string[]) => new Map(nodes.map((node) => [nodeIdIn(node), node]));
  const [before, after] = [byId(known), byId(nodesOf(entry))];
  const isNew = (node: string) => !before.has(nodeIdIn(node));
  return {
    added: [...after.values()].filter(isNew),
    moved: known.flatMap((from) => {
      const to = after.get(nodeIdIn(from)) ?? from;
      return to === from ? [] : [{ from, to }];
    }),
    dropped: known.filter((node) => !after.has(nodeIdIn(node))),
    validators: entry.validators
      .filter((each) => nodesOf({ ...entry, validators: [each], peers: [] }).some(isNew))
      .map(({ name }) => name),
  };
}

/** The changes to nodes that the partner had. */
export const replacementsOf = ({ moved, dropped }: PartnerChange): readonly string[] => [
  ...moved.map(({ from, to }) => `moves node ${from} to ${to}`),
  ...dropped.map((node) => `drops node ${node}`),
];

export function changeLines(
  change: PartnerChange,
  party: string,
  isKnown: boolean,
): readonly string[] {
  const changes = [...change.added.map((node) => `adds node ${node}`), ...replacementsOf(change)];
  const lines = changes.map((each) => `the entry ${each}`);
  if (!isKnown || change.validators.length === 0) return lines;
  const warning = `warning: the existing partner ${party} gets new validators: ${change.validators.join(", ")}. Anyone can write an entry in its name, so confirm them with ${party}`;
  return [...lines, warning];
}
