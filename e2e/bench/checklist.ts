// Collects the checks of a benchmark that judges outcomes, and turns them into figures.

import { isDeepStrictEqual } from "node:util";
import type { Control, Say, SmallRun } from "./benchmark.ts";
import { atLeast, exactly, type Figure, figure } from "./figure.ts";

/** Notes one check, and prints both values if they differ. `wanted` is `true` by default. */
export type Check = (what: string, actual: unknown, wanted?: unknown) => void;

const failedChecks = (count: number): Figure => figure("failed checks", count, exactly(0));

export class Checklist {
  readonly #say: Say;
  readonly #checks: { readonly check: string; readonly result: string }[] = [];
  #control: Control = { fault: "no control", figure: failedChecks(Number.NaN) };

  constructor(say: Say) {
    this.#say = say;
  }

  readonly check: Check = (what, actual, wanted = true) => {
    const result = isDeepStrictEqual(actual, wanted)
      ? "holds"
      : `FAILS: ${JSON.stringify(actual)} and not ${JSON.stringify(wanted)}`;
    this.#checks.push({ check: what, result });
    this.#say(`${what}: ${result}`);
  };

  /** Runs checks that must fail because of `fault`. They become the control, and are in no figure. */
  async control(fault: string, probe: (check: Check) => Promise<void> | void): Promise<void> {
    const list = new Checklist(() => undefined);
    await probe(list.check);
    this.#control = { fault, figure: failedChecks(list.#failed().length) };
  }

  /** The benchmark's own figures, followed by those of the checks. */
  result(figures: readonly Figure[], notes: readonly string[] = []): SmallRun {
    const failed = this.#failed();
    const all = figure("checks", this.#checks.length, atLeast(1));
    return {
      figures: [...figures, all, failedChecks(failed.length)],
      detail: [...notes, ...failed].join("; "),
      tables: { checks: this.#checks },
      control: this.#control,
    };
  }

  #failed(): readonly string[] {
    const failed = this.#checks.filter(({ result }) => result !== "holds");
    return failed.map(({ check, result }) => `${check}: ${result}`);
  }
}
