// The controllers against a model with signers, pruning, buckets, stored keys, parties, planned changes, and lost and
// stolen keys, whose user follows status.nextSteps (operator/test/model). TEST_FIRST_SEED chooses other histories.

import { availableParallelism } from "node:os";
import { expect, it } from "vitest";
import { resultOf } from "../../tools/programs/run-command.ts";
import { NEEDED_FEATURES, RECOVERY_FAULTS } from "./operator/planted-faults.ts";
import { takeShare, workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const HISTORIES = Math.ceil(500 * SCALE);
const FIRST_SEED = Number(process.env["TEST_FIRST_SEED"] ?? 1);
/** The rarest pairs of features have their effects in one of about 200 histories. */
const HISTORIES_FOR_ALL_PAIRS = 2_000;
/** Fewer histories are not worth the start of another process. */
const MIN_SHARE = 10;

/** A larger young generation saves two thirds of the time for garbage collection. */
const RECOVERY_TRIAL = [
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "operator/test/model/recovery-trial.ts",
];

interface RecoveryTrial {
  readonly histories: number;
  readonly pairs: { readonly valid: number; readonly covered: readonly number[] };
  readonly outcomes: Readonly<Record<string, number>>;
  readonly failures: readonly { readonly seed: number; readonly failure: string }[];
}

const runTrial = (...args: readonly string[]): Promise<RecoveryTrial> =>
  resultOf([...RECOVERY_TRIAL, ...args], console.error);

it(`has no violation of safety, endless wait or failing advice in ${HISTORIES} histories from seed ${FIRST_SEED}`, async () => {
  const seeds = Array.from({ length: HISTORIES }, (_, index) => FIRST_SEED + index);
  const processes = Math.min(availableParallelism(), Math.ceil(HISTORIES / MIN_SHARE));
  const shares = [...Map.groupBy(seeds, (seed) => seed % processes).values()];
  const trials = await Promise.all(shares.map((share) => runTrial(share.join())));
  expect(trials.flatMap(({ failures }) => failures)).toEqual([]);
  expect(trials.map(({ histories }) => histories)).toEqual(shares.map(({ length }) => length));
  expect(trials.some(({ outcomes }) => "Ready" in outcomes)).toBe(true);
  const covered = new Set(trials.flatMap(({ pairs }) => pairs.covered));
  console.error(`${covered.size} of ${trials[0]?.pairs.valid} valid pairs of features are covered`);
  if (HISTORIES >= HISTORIES_FOR_ALL_PAIRS) expect(covered.size).toBe(trials[0]?.pairs.valid);
});

it.each(takeShare(Object.entries(RECOVERY_FAULTS), SCALE))(
  'notices the planted fault "%s"',
  async (name, replacements) => {
    const selection = [`1-${HISTORIES_FOR_ALL_PAIRS}`, ...(NEEDED_FEATURES[name] ?? [])].join(":");
    const [found] = (await runTrial(selection, ...replacements.flat())).failures;
    // An exception does not count, because it may only show that the replacement is invalid code.
    expect(found?.failure).toMatch(/^(safety|wait|advice):/);
    // A trial of one seed logs its whole history.
    const withoutFault = await resultOf<RecoveryTrial>(
      [...RECOVERY_TRIAL, `${found?.seed}`],
      () => undefined,
    );
    expect(withoutFault.failures, "the same history without the fault").toEqual([]);
  },
);
