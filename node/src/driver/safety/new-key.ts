// Proves that a key without a sign state has never signed, so that a joining validator votes from its first height on
// (docs/design/signing.md#new-keys). Every other key without a sign state waits (sign-hold.ts).
//
// Let H be the head, and S the set of height H + 2, which block H fixes. The key is new if
//   1. no set up to S contains it,
//   2. a quorum of S has each reported a height of at most H, at some time after this process started, and
//   3. block H is recent.
//
// Why such a key cannot have signed before this process started. Suppose that it has.
// - By 1 it signed at height H + 3 or above, so its node had committed block H + 2 before this start.
// - So a quorum of S precommitted that block before this start. A correct validator precommits at H + 2 only after
//   block H + 1 is durable, and from then on never reports a height below H + 1.
// - Two quorums of S share more than f, so a correct validator is in both. It reported at most H after it had H + 1.
//   That is a contradiction.
//
// The proof needs each report to be later than the start. It does not need the reports to be simultaneous, or to be
// the latest ones. That matters: on a busy chain the latest reports are always ahead of a distant follower. So the
// first report of each link counts, once the head has reached it. Links are authenticated and opened by this process,
// so no report from before the start can be replayed.
//
// A validator that has lost its blocks is not correct here, and counts towards f. Condition 3 limits that assumption to
// a present set: an old head names an old set, of which any number may have been wiped or may have left since.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import type { ChainState } from "../chain/chain-state.ts";
import type { PeerBook } from "../peers/peer-book.ts";

export interface NewKeyContext {
  readonly chain: Pick<ChainState, "head" | "mayHaveVoted" | "validatorsAt">;
  readonly peers: Pick<PeerBook, "firstClaimedUpTo">;
  readonly isHeadRecent: boolean;
}

/** False means "not proven". The response can change with every block and every new link. */
export function isKeyNew({ chain, peers, isHeadRecent }: NewKeyContext): boolean {
  if (!isHeadRecent || chain.mayHaveVoted) return false;
  const { height } = chain.head;
  const set = chain.validatorsAt(height + 2);
  const witnesses = peers.firstClaimedUpTo(set, height);
  return totalPowerOf(witnesses) >= quorumPower(totalPowerOf(set));
}
