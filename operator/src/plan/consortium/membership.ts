/** Where a party is in joining or leaving its chain (docs/adr/0094). */
import type { NetworkSpec } from "../../api/network-spec.ts";
import { type ChainState, type Facts, isValidator } from "../facts.ts";

export const isLeaving = ({ consortium }: NetworkSpec): boolean => consortium?.leaving === true;

const OUTSIDE: ReadonlySet<ChainState> = new Set(["New", "Left", "Ejected"]);

/** Whether the party was asked to leave, and the chain no longer counts on any of its validators. */
export const hasLeft = ({ network, members }: Facts): boolean =>
  isLeaving(network.spec) &&
  members.filter(isValidator).every(({ chainState }) => OUTSIDE.has(chainState));

export const LEFT_TEXT =
  "this party has left the chain, and the network can be deleted. Keep the key of the bonds' owner: they return to it once evidence has expired";

/** What a party that joins later waits for while none of its members has a block; undefined afterwards. */
export function firstSyncWait({ network, members }: Facts): string | undefined {
  const block = network.spec.consortium?.trustedBlock;
  if (block === undefined || (network.status.chain?.height ?? 0) > 0) return undefined;
  if (members.some(({ response }) => (response?.height ?? 0) > 0)) return undefined;
  return `the members sync from the partners, and trust block ${Number.parseInt(block, 10)}. If they log TRUST_OLD, join again with a newer invitation`;
}
