// Builds an experiment in TypeScript, with the same fields as in YAML. e2e/scenarios/random.ts is an example. Pure.

import { orThrow } from "@timecoin/protocol/types/errors";
import type { ExperimentInput } from "./experiment.ts";
import { experimentOf } from "./parse-experiment.ts";

export type { ExperimentInput };

type StepInput = ExperimentInput["steps"][number];
export type FaultInput = StepInput["faults"][number];
type Settings<Kind extends keyof FaultInput> = NonNullable<FaultInput[Kind]>;

/** Fault constructors for a target. Example: `on({ count: 1 }).process("Kill")`. */
export function on(target: FaultInput["target"]) {
  const fault = (what: Omit<FaultInput, "target">): FaultInput => ({ target, ...what });
  return {
    process: (action: Settings<"process">["action"]) => fault({ process: { action } }),
    network: (network: Settings<"network">) => fault({ network }),
    latency: (latency: Settings<"latency">) => fault({ latency }),
    partition: (partition: Settings<"partition"> = {}) => fault({ partition }),
    clock: (skew: Settings<"clock">["skew"]) => fault({ clock: { skew } }),
    disk: (disk: Settings<"disk">) => fault({ disk }),
    dns: () => fault({ dns: { action: "Fail" } }),
    stress: (stress: Settings<"stress">) => fault({ stress }),
    byzantine: (behaviour: Settings<"byzantine">["behaviour"]) =>
      fault({ byzantine: { behaviour } }),
  };
}

export class ExperimentBuilder {
  readonly #settings: Omit<ExperimentInput, "steps">;
  readonly #steps: StepInput[] = [];

  /** @param settings all fields of an experiment except its steps. */
  constructor(settings: Omit<ExperimentInput, "steps"> = {}) {
    this.#settings = settings;
  }

  /**
   * Adds a step whose faults are active at the same time.
   * @param length a duration such as "20s".
   */
  step(
    name: string,
    length: string,
    faults: readonly FaultInput[],
    more: Pick<StepInput, "repeat" | "load" | "slo" | "change" | "upgrade"> = {},
  ): this {
    this.#steps.push({ name, for: length, faults: [...faults], ...more });
    return this;
  }

  /** @throws CodedError CHAOS_EXPERIMENT, naming the field, if the experiment is invalid. */
  build(): ExperimentInput {
    const experiment = { ...this.#settings, steps: [...this.#steps] };
    orThrow(experimentOf(experiment, "experiment"));
    return experiment;
  }
}
