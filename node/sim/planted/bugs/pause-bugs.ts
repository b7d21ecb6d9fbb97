// A planted bug that never halts the chain, but pauses it for longer than the formula allows.

import { bug, edit, ofPauses, type PlantedBug } from "../planted-bug.ts";

const WAITS = "driver/timing/round-waits.ts";

/** With f validators down, one late proposal then stops a loaded chain for over 10 s. */
export const LATE_PROPOSAL_BUG: PlantedBug = ofPauses(
  bug(
    "a collector keeps mixed prevotes, and payments postpone the rebroadcast",
    edit("driver/gossip/vote-relay.ts", "if (!this.#collectors.serves(round)) return;", "return;"),
    edit(
      WAITS,
      "if (!this.#isRelayed(round)) return 2 * voteMs;",
      `if (this.#options.core.proposalIn(round)?.block.transactions.length) return 10_000;
       if (!this.#isRelayed(round)) return 2 * voteMs;`,
    ),
  ),
);
