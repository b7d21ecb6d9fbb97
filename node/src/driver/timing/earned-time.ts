// The extra time that a leader earns by delivering its block (docs/reference/protocol.md#within-a-round). Only
// transactions that match the signed proposal count, so a claim earns nothing.

/** The minimum rate, 128 KiB/s: a part of 16 KiB earns 125 ms. */
export const MIN_BYTES_PER_MS = (128 * 1024) / 1_000;
/** Leaders size their blocks for heights of 1 to 2 s, or for little more than T_propose has followed (block-target.ts). */
export const MAX_EARNED_MS = 3_000;

/** How much of an incomplete block has arrived. */
export interface Progress {
  /** Of the transactions that this node holds. */
  readonly heldBytes: number;
  /** When the proposal or its last new part arrived, on the monotonic clock. */
  readonly atMs: number;
}

/**
 * Until when an incomplete block is waited for. Earned time cannot be saved for a pause: the wait ends one T_propose
 * after the last progress.
 * @param dueAtMs when the wait would end without any progress.
 */
export function earnedUntilMs(dueAtMs: number, proposeMs: number, progress: Progress): number {
  const earnedMs = Math.min(progress.heldBytes / MIN_BYTES_PER_MS, MAX_EARNED_MS);
  return Math.max(dueAtMs, Math.min(dueAtMs + earnedMs, progress.atMs + proposeMs));
}
