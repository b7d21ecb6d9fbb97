// What does not follow the rows of layers.ts yet, import by import. Looked at by layers.test.ts, too: one that is gone
// must go from here.

/** Imports against the rules that still stand, each with its reason. An import that is gone must go from here, too. */
export const EXCEPTIONS: readonly {
  readonly from: string;
  readonly to: string;
  readonly why: string;
}[] = [
  {
    from: "node/src/adapters/level-store/audit.ts",
    to: "node/src/ledger/state-root.ts",
    why: "a store checks the state root of what it opens",
  },
  {
    from: "node/src/ops/ops-app.ts",
    to: "node/src/adapters/metrics.ts",
    why: "the operations port serves what the adapter has counted",
  },
  {
    from: "node/src/ledger/failed-slots.ts",
    to: "node/src/consensus/proposer.ts",
    why: "the leader rule belongs to both",
  },
  {
    from: "node/src/ledger/validator-state.ts",
    to: "node/src/consensus/proposer.ts",
    why: "the same",
  },
  {
    from: "node/src/daemon/build-version.ts",
    to: "node/src/cli/version.ts",
    why: "both programs print one version",
  },
  {
    from: "node/src/daemon/run-command.ts",
    to: "node/src/devnet/node-process.ts",
    why: "the daemon tells the devnet that started it where it listens",
  },
  {
    from: "node/src/devnet/devnet-report.ts",
    to: "node/src/cli/print.ts",
    why: "tables are printed alike by both programs",
  },
];
