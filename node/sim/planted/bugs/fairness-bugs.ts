// Planted bugs that let a Byzantine validator, or mere distance, cost an honest one its pay or its turns, or the chain
// its pace. They show only in fair runs.

import { bug, edit, ofFairness, type PlantedBug } from "../planted-bug.ts";

export const FAIRNESS_BUGS: readonly PlantedBug[] = [
  bug(
    "a validator that decides before its precommit signs none",
    edit("driver/driver.ts", "gossip.decidedPrecommits.committed(certified.certificate);", ""),
  ),
  bug(
    "a leader gets extra time without delivering its block",
    edit(
      "driver/timing/round-waits.ts",
      "if (progress === undefined) return dueAtMs;",
      "if (progress === undefined) return dueAtMs + 5_000;",
    ),
  ),
  bug(
    "a withheld commit or block is left to catch-up",
    edit("driver/gossip/commit-fetch.ts", "if (links.length === 0) return;", "return;"),
  ),
  bug(
    "a distant validator does not ask for the blocks of a leader that leaves it out",
    edit("driver/gossip/withheld-blocks.ts", "if (!isDistant || ", "if (true || "),
  ),
  bug(
    "a round does not wait for distant voters",
    edit("driver/timing/round-waits.ts", "const MAX_VOTER_MS = 500;", "const MAX_VOTER_MS = 0;"),
  ),
  bug(
    "a leader is not shown the payment for which the others have begun",
    edit("driver/transactions/tx-flow.ts", "this.#forwarding.began(height);", ";"),
  ),
].map(ofFairness);
