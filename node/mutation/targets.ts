// The modules in which a test must notice the removal of any guard: the consensus rules, certificate verification,
// whatever keeps a validator from double signing or the chain from forking, and the rules for timing and the vote relay.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Mutant, mutantsOf } from "./mutants.ts";

const ROOT = join(import.meta.dirname, "../..");

export interface Target {
  readonly file: string;
  /** The unit tests that judge its mutants: files, or folders. */
  readonly tests: readonly string[];
  /** The simulator runs it: scenarios and simulated runs judge its mutants too. */
  readonly isSimulated: boolean;
}

const CORE_TESTS = [
  "node/src/consensus/",
  "packages/protocol/src/crypto/certificate.test.ts",
  "packages/protocol/src/crypto/round-certificate.test.ts",
];

const inCore = (file: string): Target => ({ file, tests: CORE_TESTS, isSimulated: true });

const outside = (file: string, ...tests: readonly string[]): Target => ({
  file,
  tests,
  isSimulated: false,
});

/** A module of the driver and its tests, by their names below node/src/driver. */
const inDriver = (name: string, ...tests: readonly string[]): Target =>
  outside(`node/src/driver/${name}.ts`, ...tests.map((test) => `node/src/driver/${test}.test.ts`));

export const TARGETS: readonly Target[] = [
  ...[
    "tally",
    "lock",
    "fetch-polka",
    "evidence",
    "settle",
    "vote",
    "rounds",
    "commit",
    "receive-proposal",
    "propose",
    "apply-certificate",
    "apply-round-certificate",
    "round-certificate",
    "timeouts",
  ].map((name) => inCore(`node/src/consensus/${name}.ts`)),
  inCore("packages/protocol/src/ledger/proposer.ts"),
  inCore("packages/protocol/src/crypto/certificate.ts"),
  inCore("packages/protocol/src/crypto/round-certificate.ts"),
  outside(
    "packages/protocol/src/ledger/evidence.ts",
    "packages/protocol/src/ledger/evidence.test.ts",
  ),
  outside(
    "packages/protocol/src/ledger/failed-slots.ts",
    "packages/protocol/src/ledger/failed-slots.test.ts",
  ),
  outside(
    "packages/protocol/src/ledger/false-header.ts",
    "packages/protocol/src/ledger/false-header.test.ts",
  ),
  ...["rule-changes", "horizons", "late-precommits", "end-block"].map((name) =>
    outside(
      `packages/protocol/src/ledger/${name}.ts`,
      "packages/protocol/src/ledger/late-precommits.test.ts",
      "packages/protocol/src/ledger/rule-versions.test.ts",
      "packages/protocol/src/ledger/member-votes.test.ts",
      "packages/protocol/src/ledger/two-ledgers.test.ts",
    ),
  ),
  outside("node/src/adapters/signer/sign-guard.ts", "node/src/adapters/signer/file-signer.test.ts"),
  outside("node/src/driver/safety/sign-hold.ts", "node/src/driver/safety/sign-hold.test.ts"),
  outside("node/src/driver/safety/new-key.ts", "node/src/driver/safety/new-key.test.ts"),
  outside(
    "node/src/driver/safety/own-signatures.ts",
    "node/src/driver/safety/own-signatures.test.ts",
    "node/src/driver/safety/lost-memory.test.ts",
  ),
  outside(
    "packages/protocol/src/ledger/snapshot.ts",
    "packages/protocol/src/ledger/snapshot.test.ts",
    "packages/protocol/src/ledger/signer-counts.test.ts",
  ),
  outside(
    "node/src/driver/sync/snapshots/trusted-links.ts",
    "node/src/driver/sync/snapshots/byzantine-peers.test.ts",
    "node/src/driver/sync/snapshots/state-sync.test.ts",
    "node/src/driver/sync/snapshots/unreachable-snapshot.test.ts",
  ),
  outside(
    "node/src/driver/gossip/decided-votes.ts",
    "node/src/driver/gossip/decided-votes.test.ts",
  ),
  inDriver("gossip/vote-relay", "gossip/relay-rules"),
  inDriver("gossip/collectors", "gossip/collectors", "gossip/relay-rules"),
  inDriver("timing/pacing", "timing/pacing-rules"),
  inDriver("timing/live-leaders", "timing/absence-rules"),
  inDriver("timing/round-waits", "timing/round-waits"),
  inDriver("timing/earned-time", "timing/round-waits"),
  inDriver("timing/slow-leaders", "timing/slow-leaders"),
  inDriver("timing/vote-times", "timing/vote-times"),
  inDriver("timing/proposal-times", "timing/proposal-times"),
  inDriver("timing/leader-samples", "timing/proposal-times"),
  inDriver(
    "timing/position",
    "timing/proposal-times",
    "timing/absence-rules",
    "gossip/relay-rules",
  ),
  inDriver("timing/quorum-delay", "timing/timing"),
  inDriver("timing/timing", "timing/timing", "timing/proposal-times"),
];

/** All mutants of all targets. */
export const allMutants = (): readonly Mutant[] =>
  TARGETS.flatMap(({ file }) => mutantsOf(file, readFileSync(join(ROOT, file), "utf8")));

/** The target that the mutant is one of. */
export function targetOf({ file }: Mutant): Target {
  const target = TARGETS.find((known) => known.file === file);
  if (target === undefined) throw new Error(`${file} is no target`);
  return target;
}
