// Planted bugs that show only if features come together: pruning with catch-up and the choice of peers, or distance
// with load.

import { bug, edit, ofStorage, type PlantedBug } from "../planted-bug.ts";

const UPKEEP = "daemon/sync/chain-upkeep.ts";
const SIGNERS = "daemon/status/recent-signers.ts";
const DIALLER = "adapters/ws-transport/addresses/dialler.ts";

export const STORAGE_BUGS: readonly PlantedBug[] = [
  bug(
    "a node whose peers have pruned its next block dials no archive",
    edit("driver/sync/pruned-peers.ts", "&& search();", "&& false;"),
  ),
  bug(
    "a search for blocks keeps its first links",
    edit(DIALLER, "if (isAtLimit()) this.#endTrial(isInUse, nowMs);", ""),
  ),
  bug(
    "a lost block is requested only from linked peers",
    edit("driver/sync/block-repair.ts", "this.#options.search();", ""),
  ),
  bug(
    "a joining node learns no addresses",
    edit("driver/sync/snapshots/state-sync.ts", "learn(message.addresses,", "learn([],"),
  ),
  bug(
    "the status ignores late precommits",
    edit("daemon/status/late-signers.ts", "if (lateMs > MAX_LATE_MS) continue;", "continue;"),
  ),
  bug(
    "a late signer counts for three heights only",
    edit(SIGNERS, "if (late === undefined) return false;", "return false;"),
  ),
  bug("turns ignore late precommits", edit("daemon/status/chain-turns.ts", ", ...late]", "]")),
  bug(
    "a validator counts as signing after its link has closed",
    edit(SIGNERS, "signedHeight <= unlinkedHeight", "signedHeight === 0"),
  ),
  bug(
    "a snapshot holds pruning back for a whole catch-up",
    edit(UPKEEP, "if (isOld) this.#caughtUpHeight = height;", ""),
  ),
  bug(
    "a snapshot is offered after its block is pruned",
    edit(UPKEEP, "snapshots.expire(this.#expiredHeight);", ""),
  ),
].map(ofStorage);
