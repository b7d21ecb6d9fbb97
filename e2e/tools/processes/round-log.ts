// When real daemons entered rounds and committed blocks, read from their debug logs. All of them share the machine's
// clock, so view changes can be measured with it (packages/chaos/src/verdict/view-changes.ts).

import type { RoundEntry } from "@timecoin/chaos/verdict/view-changes";
import { z } from "zod";

const NewRound = z.object({
  time: z.string(),
  message: z.literal("newRound"),
  height: z.int(),
  round: z.int(),
});

const Committed = z.object({
  time: z.string(),
  message: z.literal("block committed"),
  height: z.int(),
});

/** A node committed a block. */
export interface Commit {
  readonly height: number;
  readonly atMs: number;
}

/** The commits in one node's log, in its order. */
export function commitsOf(log: string): readonly Commit[] {
  return log.split("\n").flatMap((line) => {
    if (!line.includes('"block committed"')) return [];
    const parsed = Committed.safeParse(jsonOf(line));
    if (!parsed.success) return [];
    return [{ height: parsed.data.height, atMs: Date.parse(parsed.data.time) }];
  });
}

/** When the node last wrote that it committed `height`, in Unix ms; undefined if it never did. */
export function committedAtMs(log: string, height: number): number | undefined {
  return commitsOf(log).findLast((commit) => commit.height === height)?.atMs;
}

/** The entries in one node's log, in its order. */
export function roundEntriesOf(node: number, log: string): readonly RoundEntry[] {
  return log.split("\n").flatMap((line) => {
    if (!line.includes('"newRound"')) return [];
    const parsed = NewRound.safeParse(jsonOf(line));
    if (!parsed.success) return [];
    const { height, round, time } = parsed.data;
    return [{ node, height, round, atMs: Date.parse(time) }];
  });
}

/** A process killed while it wrote leaves half a line. */
function jsonOf(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
