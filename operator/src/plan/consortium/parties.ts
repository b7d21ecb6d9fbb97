/**
 * Groups the chain's validators by party. The chain knows no parties: a validator belongs to the partner whose entry in
 * spec.consortium has its node id. The rest are grouped by owner.
 */

import { nodeIdIn } from "../../api/consortium-spec.ts";
import type { PartyStatus } from "../../api/consortium-status.ts";
import type { ChainValidator, Facts } from "../facts.ts";

export interface Party extends Pick<PartyStatus, "name" | "kind"> {
  readonly validators: readonly ChainValidator[];
}

/** This party, its partners, then the others from the largest. Empty without spec.consortium or a validator list. */
export function partiesOf({ network, chain }: Facts): readonly Party[] {
  const { consortium } = network.spec;
  if (consortium === undefined || chain?.validators === undefined) return [];
  const { party, partners = [] } = consortium;
  const partnerOf = new Map(
    partners.flatMap(({ name, nodes }) => nodes.map((node) => [nodeIdIn(node), name] as const)),
  );
  const own = chain.validators.filter(({ member }) => member !== undefined);
  const others = chain.validators.filter(({ member }) => member === undefined);
  const unlisted = others.filter(({ nodeId }) => !partnerOf.has(nodeId));
  return [
    { name: party, kind: "Own", validators: own },
    ...partners.map(({ name }): Party => {
      const validators = others.filter(({ nodeId }) => partnerOf.get(nodeId) === name);
      return { name, kind: "Partner", validators };
    }),
    ...[...Map.groupBy(unlisted, ({ owner }) => owner)]
      .map(([name, validators]): Party => ({ name, kind: "Unlisted", validators }))
      .toSorted((a, b) => b.validators.length - a.validators.length),
  ];
}

/** How many of its validators approve the proposal with this id. */
export function approvalsOf({ chain }: Facts, { validators }: Party, id: string): number {
  const { approvals = [] } = chain?.rules?.proposals.find((each) => each.id === id) ?? {};
  return validators.filter(({ publicKey }) => approvals.some((by) => by.publicKey === publicKey))
    .length;
}

const MAX_NAMED = 8;

/** Names the other parties that have a validator whose approval is missing; "" if the parties are unknown. */
export function missingApprovalsText(facts: Facts, id: string): string {
  const names = partiesOf(facts)
    .filter((each) => each.kind !== "Own" && approvalsOf(facts, each, id) < each.validators.length)
    .map(({ name }) => name);
  if (names.length === 0) return "";
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : "";
  return `${names.slice(0, MAX_NAMED).join(", ")}${more}`;
}
