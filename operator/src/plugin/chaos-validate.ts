/** `chaos validate`: checks an experiment file as far as that is possible without a cluster, and shows its plan. */
import { readExperimentOrSchedule } from "@timecoin/chaos/experiment-file";
import { previewLines, previewOf } from "@timecoin/chaos/plan/preview";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { MAX_CHAOS_NAME } from "../api/chaos.ts";
import { whyPauseTooLong } from "../plan/permits/experiments.ts";
import type { Output } from "./output.ts";

export interface ChaosValidation {
  readonly validators: number;
  readonly seed?: number;
}

export async function validateChaos(
  file: string,
  { validators, seed }: ChaosValidation,
): Promise<Output> {
  const experiment = await readExperimentOrSchedule(file, seed);
  const refusal =
    experiment.name.length > MAX_CHAOS_NAME
      ? `the name must have at most ${MAX_CHAOS_NAME} characters`
      : whyPauseTooLong(experiment.spec);
  if (refusal !== undefined) throw new CodedError("CHAOS_EXPERIMENT", `${file}: ${refusal}`);
  const preview = orThrow(
    previewOf(experiment, { validators, seed, place: "Cluster" }),
    `${file}: `,
  );
  return { value: preview, lines: previewLines(preview) };
}
