// Whether a node's last block is the chain's last block. A node that is cut off has no new block, just like a node of a
// halted chain, and its sync state stays `caughtUp`. Only its links show the difference.

import { reasonOf } from "@timecoin/protocol/types/errors";
import type { LastBlock } from "@timecoin/sdk/node/backup";
import { type SourceOptions, type SourceStatus, statusOf } from "./source.ts";

/** A last block that is at most this old needs no further check. */
export const FRESH_MS = 10_000;

export const BEHIND_ACTION =
  "Reconnect the node to its peers, or pass a node that follows the chain as --from.";

/**
 * Why the chain may have later blocks than the node; undefined if it has none.
 * @param seenAtMs when that block was the node's last.
 */
export async function whyBehind(
  source: SourceOptions,
  { height, blockTime }: LastBlock,
  seenAtMs = Date.now(),
): Promise<string | undefined> {
  const ageMs = seenAtMs - Date.parse(blockTime);
  if (ageMs <= FRESH_MS) return undefined;
  const doubt = await statusOf(source).then(
    (status) => doubtIn(status, ageMs),
    (error: unknown) => `its status is unknown: ${reasonOf(error)}`,
  );
  return (
    doubt && `node ${source.from.origin} ends at block ${height} of ${blockTime}, and ${doubt}`
  );
}

function doubtIn(status: SourceStatus, ageMs: number): string | undefined {
  const { sync, validators, peers, self, emptyBlockIntervalMs } = status;
  if (sync.state !== "caughtUp") return "has not caught up with its peers";
  if (ageMs <= FRESH_MS + emptyBlockIntervalMs) return undefined;
  // Every validator has one vote.
  const unreached = validators.count - peers.validators - Number(self.validator);
  return unreached >= validators.quorum
    ? `has no link to ${unreached} of ${validators.count} validators, which can make blocks without it`
    : undefined;
}
