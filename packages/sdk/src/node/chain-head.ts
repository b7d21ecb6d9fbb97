// Recognizes a restore from two heads of one network.

/** A chain's newest block. */
export interface Head {
  readonly height: number;
  readonly timeMs: number;
}

/** Block times never fall, so a node that merely lags has no block that is both lower and newer. */
export const hasReplaced = (head: Head, seen: Head): boolean =>
  head.height <= seen.height && head.timeMs > seen.timeMs;
