// Large sets need longer waits than small ones (docs/design/consensus.md#large-sets). When each of n validators sends a
// few frames to each other one, the work grows with n², and validators that share a machine need seconds for it. A node
// that reacts sooner with still more frames keeps the network overloaded permanently.

/** With more links to validators than this, periodic messages are sent less often. */
export const MANY_LINKS = 30;
/** From this size on, `voteRelay: auto` relays if links are fast. */
export const RELAY_VALIDATORS = 10;
const MS_PER_LINK = 1;
/** That of 100 validators. Larger sets do not fit on one machine. */
const MAX_MS = 10_000;
const MAX_LARGE_BLOCK_MS = 12_000;

export const isLargeSet = ({ length }: { readonly length: number }): boolean =>
  length - 1 > MANY_LINKS;

/** The time that is granted to one such exchange: 16 ms for 4 validators, 256 ms for 16, 2.5 s for 50. */
export const allToAllMs = ({ length }: { readonly length: number }): number =>
  Math.min(MAX_MS, MS_PER_LINK * length ** 2);

/** After this long without a frame a link counts as silent, and no further link is expected. */
export const quietMs = (set: { readonly length: number }): number => 4 * allToAllMs(set);

/** The extra time that a large block may need. Its cap is lower, because any leader can claim it. */
export const largeBlockMs = (set: { readonly length: number }): number =>
  Math.min(MAX_LARGE_BLOCK_MS, quietMs(set));
