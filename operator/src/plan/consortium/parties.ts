/**
 * Groups the chain's validators by party. The chain knows no parties: a validator belongs to the partner whose entry in
 * spec.consortium has its node id, or else whose validator has the same owner. The rest are grouped by owner.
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
  const byNodeId = new Map(
    partners.flatMap(({ name, nodes }) => nodes.map((node) => [nodeIdIn(node), name] as const)),
  );
  const own = chain.validators.filter(({ member }) => member !== undefined);
  const others = chain.validators.filter(({ member }) => member === undefined);
  const listed = others.filter(({ nodeId }) => byNodeId.has(nodeId));
  const byOwner = new Map(listed.map(({ owner, nodeId }) => [owner, byNodeId.get(nodeId)]));
  const partnerOf = ({ nodeId, owner }: ChainValidator) =>
    byNodeId.get(nodeId) ?? byOwner.get(owner);
  const unlisted = others.filter((each) => partnerOf(each) === undefined);
  return [
    { name: party, kind: "Own", validators: own },
    ...partners.map(({ name }): Party => {
      const validators = others.filter((each) => partnerOf(each) === name);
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

/** A sentence about the other parties that approve something else than this proposal; "" if none does. */
export function rivalsText(facts: Facts, id: string): string {
  const rivals = (facts.chain?.rules?.proposals ?? []).filter((each) => each.id !== id);
  const names = partiesOf(facts)
    .filter(({ kind }) => kind !== "Own")
    .filter((party) => rivals.some((rival) => approvalsOf(facts, party, rival.id) > 0))
    .map(({ name }) => name);
  if (names.length === 0) return "";
  return `. Another proposal has the approval of ${names.slice(0, MAX_NAMED).join(", ")}: compare your spec.rules`;
}

const MAX_NAMED = 8;

/** Names the other parties that have a validator whose approval is missing; "" if the parties are unknown. */
export function missingApprovalsText(facts: Facts, id: string): string {
  const names = partiesOf(facts)
    .filter((each) => each.kind !== "Own" && approvalsOf(facts, each, id) < each.validators.length)
    .map(({ name }) => name);
  return namesText(names);
}

export function namesText(names: readonly string[]): string {
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : "";
  return `${names.slice(0, MAX_NAMED).join(", ")}${more}`;
}
