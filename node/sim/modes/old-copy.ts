// When an old copy of a machine's disk may be restored. A node detects that from its own signatures in the blocks
// that it catches up on. If no block has one, it cannot know, and its key may sign twice.

import type { Machine } from "../world/machine.ts";

/** Whether a block that all of `honest` have contains a signature that the machine made during the run. */
export function isWitnessed({ store, options }: Machine, honest: readonly Machine[]): boolean {
  const { index, history, chain } = options;
  const lowest = Math.min(...honest.map(({ height }) => height));
  // A block holds the certificate of the one before it.
  for (let height = history.length + 2; height <= lowest; height++) {
    const signers = store.block(height)?.block.lastCommit?.signers ?? [];
    // Signer indices shift once a validator has left the set.
    if (signers.length === chain.set.length && signers[index] === true) return true;
  }
  return false;
}
