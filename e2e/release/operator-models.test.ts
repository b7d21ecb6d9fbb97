// The operator against its models (operator/test/model): the pure plan against StatefulSets, budget, evictions and chain,
// and the controllers against losses and restores. Then faults are planted, and the model must notice each.

import { describe, expect, it } from "vitest";
import { resultOf } from "../../tools/programs/run-command.ts";
import { GUARDS, PARTY_GUARDS, RESTORE_FAULTS } from "./operator/planted-faults.ts";
import { takeShare, workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
interface Model {
  readonly name: string;
  /** With its first arguments. */
  readonly program: readonly string[];
  /** What the program counts, and how many a whole run has. */
  readonly unit: "states" | "histories";
  readonly count: number;
  readonly faults: Readonly<Record<string, readonly (string | readonly string[])[]>>;
  /** Matches the failures that count as noticing a fault. */
  readonly noticed: RegExp;
}

type Trial = Record<Model["unit"], number> & { readonly failure: string };

const PLANNER = { unit: "states", count: 1_000_000, noticed: /./ } as const;

const MODELS: readonly Model[] = [
  {
    ...PLANNER,
    name: "the plan of one party",
    program: ["operator/test/model/trial.ts", "one"],
    faults: GUARDS,
  },
  {
    ...PLANNER,
    name: "the plans of several parties",
    program: ["operator/test/model/trial.ts", "parties"],
    faults: PARTY_GUARDS,
  },
  {
    name: "losses and restores",
    program: ["operator/test/model/restore-trial.ts"],
    unit: "histories",
    count: 300,
    faults: RESTORE_FAULTS,
    noticed: /twice|unasked/,
  },
];

describe.each(MODELS)("the model of $name", ({ program, unit, count, faults, noticed }) => {
  const runTrial = (...args: readonly string[]) =>
    resultOf<Trial>([...program, ...args], console.error);

  it("has no violation", async () => {
    const wanted = Math.ceil(count * SCALE);
    const trial = await runTrial(`${wanted}`);
    expect(trial.failure).toBe("");
    expect(trial[unit]).toBeGreaterThanOrEqual(wanted);
  });

  it.each(takeShare(Object.entries(faults), SCALE))(
    'notices the fault planted for "%s"',
    async (_, replacements) => {
      // The trial ends at its first failure.
      expect((await runTrial(`${count}`, ...replacements.flat())).failure).toMatch(noticed);
    },
  );
});
