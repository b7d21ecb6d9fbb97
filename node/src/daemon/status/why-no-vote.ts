// Why a validator key has no vote at the height in progress, for the status. What the chain says of it decides.

import type { Height } from "../../types/chain.ts";
import { type Member, NEVER } from "../../types/validator-state.ts";

/** `member`: what the chain knows of the key; `next`: the height in progress. */
export function whyNoVote(member: Member | undefined, next: Height): string {
  if (member === undefined) return "its validator key is none of the chain's validators";
  const { from, until, convictedAt } = member;
  if (convictedAt > 0)
    return `was ejected for signing two messages that exclude each other: the evidence is in block ${convictedAt}`;
  if (until <= next) return `its validator left: it votes no more from height ${until} on`;
  return from === NEVER
    ? "its validator is registered and not ready yet: send `time-cli validator ready`"
    : `its validator votes from height ${from} on`;
}
