// Names the validators behind a fork (docs/reference/protocol.md#forks). Two verified commit certificates for
// different blocks at one height mean that more than f validators broke the protocol.
// - Same round: every validator that signed both is guilty. There are at least f + 1 of them.
// - Different rounds: the certificates prove nobody guilty. A validator that signed both has changed its lock. That
//   is allowed with a PoLC for the second block, so each such validator must be asked for its PoLC.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { type Certificate, PRECOMMIT } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Conflict } from "@timecoin/protocol/types/fork";
import { isNil } from "./tally.ts";

/** Do the two commit one height to different blocks? Both are verified commit certificates. */
export function isConflict(a: Certificate, b: Certificate): boolean {
  return (
    isCommit(a) && isCommit(b) && a.height === b.height && !equalBytes(a.blockHash, b.blockHash)
  );
}

/** Does it make a block final? */
export const isCommit = ({ type, blockHash }: Certificate): boolean =>
  type === PRECOMMIT && !isNil(blockHash);

/**
 * The culprits or suspects of a conflict. The order of the two certificates does not matter.
 * @throws InvariantError unless isConflict() holds and both are of the same validator set.
 */
export function analyseConflict(a: Certificate, b: Certificate): Conflict {
  invariant(isConflict(a, b), "two commits of one height for different blocks");
  invariant(a.signers.length === b.signers.length, "one height has one validator set");
  const both: number[] = [];
  for (let i = 0; i < a.signers.length; i++) {
    if (a.signers[i] === true && b.signers[i] === true) both.push(i);
  }
  return a.round === b.round
    ? { kind: "sameRound", culprits: both }
    : { kind: "crossRound", suspects: both };
}
