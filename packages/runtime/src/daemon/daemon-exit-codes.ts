// The exit codes of `timed`, documented in docs/reference/cli.md. A supervisor may restart on 1 and
// 70. On 2, 71, 72 and 73, a restart does not help until someone intervenes.

import type { ErrorCode } from "@timecoin/protocol/types/errors";

export const DAEMON_EXITS = {
  stopped: { number: 0, meaning: "Stopped on request." },
  refused: { number: 1, meaning: "The start was refused; code, reason and next step are printed." },
  usage: { number: 2, meaning: "The command line is not valid." },
  fatal: {
    number: 70,
    meaning:
      "The running node could not continue safely, or a shutdown step failed or timed out. Its log says which. It may be restarted.",
  },
  halted: {
    number: 71,
    meaning:
      "The node saw two certified blocks at one height, or a certified block that its ledger rejects. It has just halted, or a halt marker prevents the start (`timed halt show`).",
  },
  untrusting: {
    number: 72,
    meaning: "A new node has no recent trusted block (`TRUST_OLD`): pass --trust or --old-trust.",
  },
  outdated: {
    number: 73,
    meaning:
      "The chain's next block follows rules that this release lacks (`RULES_UNSUPPORTED`). Start a newer release on the same data.",
  },
  interrupted: { number: 130, meaning: "Interrupted twice: exited immediately." },
} as const satisfies Record<string, { number: number; meaning: string }>;

const HALTED: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  "CHAIN_FORKED",
  "STATE_DIVERGED",
  "NODE_HALTED",
]);

/** The exit code for an error code, if it has a specific one. */
export function exitFor(code: ErrorCode, otherwise: number): number {
  if (code === "CLI_USAGE") return DAEMON_EXITS.usage.number;
  if (code === "TRUST_OLD") return DAEMON_EXITS.untrusting.number;
  if (code === "RULES_UNSUPPORTED") return DAEMON_EXITS.outdated.number;
  return HALTED.has(code) ? DAEMON_EXITS.halted.number : otherwise;
}
