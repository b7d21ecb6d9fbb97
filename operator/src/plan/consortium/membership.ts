/** Where a party is in joining or leaving its chain (docs/design/parties.md#joining). */
import type { NetworkSpec } from "../../api/network-spec.ts";
import { type ChainState, type Facts, isValidator, type MemberFacts, STALE_MS } from "../facts.ts";
import { validResponse } from "../health/health.ts";
import { isKeyLost } from "../keys/lost-keys.ts";

export const isLeaving = ({ consortium }: NetworkSpec): boolean => consortium?.leaving === true;

const OUTSIDE: ReadonlySet<ChainState> = new Set(["New", "Left", "Ejected"]);

/** Below the height at which a validator joined, its key is New. So that state counts only on a current list. */
function leavingWait(facts: Facts): string | undefined {
  const { network, members } = facts;
  const unsure = members.find(({ chainState }) => chainState === "New");
  if (!isLeaving(network.spec) || unsure === undefined) return undefined;
  return doubtAboutVote(facts, unsure);
}

/** A member that is still syncing reports an old validator list, which lacks later joins and rotated keys. */
export function doubtAboutVote(facts: Facts, { member }: MemberFacts): string | undefined {
  if (facts.members.some((each) => each.confirmsList && validResponse(facts, each, STALE_MS)))
    return undefined;
  return `${member.name} may still have a vote: no member has caught up with the chain`;
}

/** Whether the party was asked to leave, and the chain no longer counts on any of its validators. */
export const hasLeft = (facts: Facts): boolean =>
  isLeaving(facts.network.spec) &&
  leavingWait(facts) === undefined &&
  facts.members.filter(isValidator).every(({ chainState }) => OUTSIDE.has(chainState));

export const LEFT_TEXT =
  "this party has left the chain, and the network can be deleted. Keep the key of the bonds' owner: they return to it once evidence has expired";

/** What a party waits for before its validators can join or leave; undefined if nothing. */
export const syncWait = (facts: Facts): string | undefined =>
  trustWait(facts) ?? firstSyncWait(facts) ?? leavingWait(facts);

function trustWait({ members }: Facts): string | undefined {
  const waiting = members.find(({ pod }) => pod?.awaitsTrust);
  if (waiting === undefined) return undefined;
  return `${waiting.member.name} needs a trusted block to sync (TRUST_OLD). Set spec.consortium.trustedBlock to a recent block that two partners confirm`;
}

/** What a party that joins later waits for while none of its members has a block; undefined afterwards. */
function firstSyncWait(facts: Facts): string | undefined {
  const { network, members } = facts;
  const block = network.spec.consortium?.trustedBlock;
  if (block === undefined || (network.status.chain?.height ?? 0) > 0) return undefined;
  if (members.some(({ response }) => (response?.height ?? 0) > 0)) return undefined;
  // Only a replacement can sync if every member has lost its key.
  if (members.length > 0 && members.every((each) => isKeyLost(facts, each))) return undefined;
  return `the members sync from the partners, and trust block ${Number.parseInt(block, 10)}. If they log TRUST_OLD, join again with a newer invitation`;
}
