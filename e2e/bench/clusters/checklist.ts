// The checks of a benchmark that judges outcomes. It passes if all of them hold.

import { type Measurement, type Say, seconds } from "../benchmark.ts";

/** Notes one check. `fault` is what was found instead; "" if it holds. */
export type Check = (what: string, fault: string) => void;

export const differs = (actual: unknown, wanted: unknown): string =>
  JSON.stringify(actual) === JSON.stringify(wanted)
    ? ""
    : `${JSON.stringify(actual)} and not ${JSON.stringify(wanted)}`;

export class Checklist {
  readonly #say: Say;
  readonly #startMs = performance.now();
  readonly #checks: { readonly check: string; readonly result: string }[] = [];

  constructor(say: Say) {
    this.#say = say;
  }

  readonly check: Check = (what, fault) => {
    const result = fault === "" ? "holds" : `FAILS: ${fault}`;
    this.#checks.push({ check: what, result });
    this.#say(`${this.#elapsed()}: ${what}: ${result}`);
  };

  /** `programs` names the versions of the outside programs. */
  measurement(programs: string): Measurement {
    const checks = this.#checks;
    const held = checks.filter(({ result }) => result === "holds").length;
    return {
      figure: `${held} of ${checks.length} checks hold`,
      pass: held === checks.length,
      detail: `${programs}; ${this.#elapsed()}`,
      tables: { checks },
    };
  }

  #elapsed(): string {
    return seconds(performance.now() - this.#startMs);
  }
}
