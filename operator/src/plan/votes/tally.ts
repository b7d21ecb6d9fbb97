/** The arithmetic of a vote on a member. Every party's operator, and the plugin, show the same figures. */

import type { VoteStatus } from "../../api/votes-spec.ts";

export type Share = NonNullable<VoteStatus["shares"]>[number];

/** Each party's share after these changes. A party that `parties` lacks comes last. */
export function sharesAfter(
  parties: readonly { readonly name: string; readonly validators: number }[],
  changes: readonly { readonly kind: VoteStatus["kind"]; readonly party: string }[],
): Share[] {
  const sizes = new Map(parties.map(({ name, validators }) => [name, validators]));
  for (const { kind, party } of changes)
    sizes.set(party, Math.max(0, (sizes.get(party) ?? 0) + (kind === "Admit" ? 1 : -1)));
  const total = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  return Array.from(sizes, ([party, validators]) => ({
    party,
    validators,
    percent: Math.round((100 * validators) / Math.max(1, total)),
  }));
}

interface Voters {
  readonly name: string;
  readonly validators: readonly { readonly publicKey: string }[];
}

export type Tally = Pick<VoteStatus, "approvals" | "missing" | "missingFrom">;

/** @param approvers the keys of the validators that approve. */
export function tallyOf(
  parties: readonly Voters[],
  approvers: readonly string[],
  quorum: number,
): Tally {
  const missing = Math.max(0, quorum - approvers.length);
  const missingFrom = parties
    .filter(({ validators }) => validators.some(({ publicKey }) => !approvers.includes(publicKey)))
    .map(({ name }) => name);
  return { approvals: approvers.length, missing, missingFrom: missing === 0 ? [] : missingFrom };
}
