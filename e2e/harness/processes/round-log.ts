// When real daemons entered rounds and committed blocks, read from their debug logs. All of them share the machine's
// clock, so view changes can be measured with it (packages/chaos/src/verdict/view-changes.ts).

import type { RoundEntry } from "@timecoin/chaos/verdict/view-changes";
import { parseJson } from "@timecoin/sdk/client/http";
import { z } from "zod";

const AtHeight = z.object({ time: z.string(), message: z.string(), height: z.int() });
const InRound = AtHeight.extend({ round: z.int() });

/** The lines with this message, in the log's order. A process that is killed while it writes leaves half a line. */
function linesOf<T extends { message: string }>(
  log: string,
  message: string,
  schema: z.ZodType<T>,
): T[] {
  return log
    .split("\n")
    .filter((line) => line.includes(`"${message}"`))
    .flatMap((line) => schema.safeParse(parseJson(line)).data ?? [])
    .filter((line) => line.message === message);
}

/** The blocks that a node committed, with the time in Unix ms. */
export const commitsOf = (log: string): readonly { height: number; atMs: number }[] =>
  linesOf(log, "block committed", AtHeight).map(({ height, time }) => ({
    height,
    atMs: Date.parse(time),
  }));

/** When the node last logged that it committed `height`; undefined if it never did. */
export const committedAtMs = (log: string, height: number): number | undefined =>
  commitsOf(log).findLast((commit) => commit.height === height)?.atMs;

export function roundEntriesOf(node: number, log: string): readonly RoundEntry[] {
  const lines = linesOf(log, "newRound", InRound);
  return lines.map(({ height, round, time }) => ({ node, height, round, atMs: Date.parse(time) }));
}
