// Explains, for /status, why a validator key has no vote at the current height.

import type { Height } from "@timecoin/protocol/types/chain";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";

/** `member`: the chain's record of the key; `next`: the current height. */
export function whyNoVote(member: Member | undefined, next: Height): string {
  if (member === undefined) return "its validator key is not in the chain's validator set";
  const { from, until, convictedAt } = member;
  if (convictedAt > 0)
    return `was ejected for signing two conflicting messages: the evidence is in block ${convictedAt}`;
  if (until <= next) return `its validator left: it stopped voting at height ${until}`;
  return from === NEVER
    ? "its validator is registered and not ready yet: send `time-cli validator ready`"
    : `its validator votes from height ${from} on`;
}
