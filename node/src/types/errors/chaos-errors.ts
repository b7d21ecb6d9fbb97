// Codes of chaos experiments.
// Part of the node's one catalogue: see types/errors.ts.

import { type ErrorEntry, entry } from "./error-entry.ts";

export const CHAOS_ERRORS = {
  CHAOS_EXPERIMENT: entry(
    "The experiment's file has an unknown field or a bad value. Nothing was started.",
    "Correct each listed field; docs/chaos/faults.md shows them all.",
  ),
  CHAOS_TARGET: entry(
    "A fault of the experiment hits no member of this network.",
    "Name members that there are, or choose them by count, size or leader; a larger network takes --validators.",
  ),
  CHAOS_QUORUM: entry(
    "The faults of a step take more voting power than the network tolerates, so the chain may stand still.",
    "Hit fewer members at once, or say that this is meant: allowQuorumLoss: true.",
  ),
  CHAOS_FAULT: entry(
    "A member did not begin or end a fault that it was told to.",
    "Read the reason in the message; the member's log has more. A fault that was begun ends by itself soon after its step.",
  ),
  LOAD_MAINNET: entry(
    "A load on Mainnet pays its fees with real coins. Nothing was paid.",
    "Use a testnet or a devnet, or accept the stated cost with --allow-mainnet.",
  ),
  LOAD_NOT_RETURNED: entry(
    "Coins may still be on the accounts of the load. They are not lost: only the payer's key opens those accounts.",
    "Once the chain makes blocks, run time-cli load --recover with the same --key and --seed.",
  ),
} as const satisfies Record<string, ErrorEntry>;
