// Error codes of chaos experiments.

import { type ErrorEntry, entry } from "./error-entry.ts";

export const CHAOS_ERRORS = {
  CHAOS_EXPERIMENT: entry(
    "The experiment file has an unknown field or an invalid value. Nothing was started.",
    "Correct each listed field; docs/guides/testing/tutorial.md#write-an-experiment and docs/guides/testing/experiments.md#test-your-alerts show them.",
  ),
  CHAOS_TARGET: entry(
    "A fault of the experiment selects no member of this network.",
    "Name existing members, or select them by count, size or leader. Use --validators for a larger network.",
  ),
  CHAOS_QUORUM: entry(
    "The faults of a step affect more voting power than the network tolerates, so the chain may halt.",
    "Target fewer members at once, or set allowQuorumLoss: true if this is intended.",
  ),
  CHAOS_FAULT: entry(
    "A member failed to start or stop a fault.",
    "The message gives the reason, and the member's log has details. A fault that was started expires soon after its step.",
  ),
  CHAOS_ALERTS: entry(
    "The experiment's Prometheus cannot be reached, rejects its matchers, or has no working rule for an alert that it names. No fault was started.",
    "Check alerts.prometheus and the names against the Alerts page of that Prometheus. In a cluster, its NetworkPolicy must admit the runner.",
  ),
  CHAOS_COMMAND: entry(
    "The command of your application cannot be started. No fault was started.",
    "After --, name a program in PATH or the path of an executable file, and each argument as a word of its own. For pipes or variables, use sh -c '…'.",
  ),
  CHAOS_REPORT: entry(
    "A file to compare is damaged, is not the report of an experiment, or is too old to name its build and the figures of its steps.",
    "Name the directories that chaos run wrote. If a report is too old, run the experiment again with this release.",
  ),
  CHAOS_INCOMPARABLE: entry(
    "The reports differ in more than the two builds, or a run is named twice. Nothing was compared.",
    "Use separate runs of one experiment. To compare despite other settings, hardware or mixed builds, add --allow-differences.",
  ),
  LOAD_MAINNET: entry(
    "Load on Mainnet pays its fees with real coins. Nothing was paid.",
    "Use a testnet or a devnet, or accept the stated cost with --allow-mainnet.",
  ),
  LOAD_NOT_RETURNED: entry(
    "Coins may remain in the load accounts. They are not lost: only the payer's key controls those accounts.",
    "Once the chain produces blocks, run time-cli load --recover with the same --key and --seed.",
  ),
} as const satisfies Record<string, ErrorEntry>;
