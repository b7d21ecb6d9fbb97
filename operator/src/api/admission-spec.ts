/**
 * The fields of a network's spec that control who may become and remain a validator (docs/design/rollouts.md#treasury).
 */
import { z } from "zod";
import { hex } from "./external-spec.ts";
import { mapByName, type Rule } from "./schema-parts.ts";

/** Fields of a new genesis. None has a default, because the API server would add it to existing networks. */
export const ADMISSION_FIELDS = {
  admissionKey: hex(64)
    .optional()
    .describe(
      "Public key that must sign the keys of each new validator. Defaults to the treasury's key",
    ),
  openToAll: z
    .boolean()
    .optional()
    .describe(
      "Anyone who locks a bond may join, without an admission. Two validators that join and stay silent halt a chain of four",
    ),
  maxSilentBlocks: z
    .int()
    .min(100)
    .max(100_000_000)
    .optional()
    .describe(
      "A validator that signs none of this many blocks is removed permanently, even if it is fenced. The operator replaces its own validators. If unset, none is removed",
    ),
};

export const OPEN_OR_ADMITTED: Rule = {
  rule: "!has(self.admissionKey) || !has(self.openToAll) || !self.openToAll",
  message: "a chain that is openToAll has no admissionKey: remove one of them",
};

export const AdmissionsSchema = z
  .array(
    z.object({
      name: z.string().min(1).max(32).describe("Name of the validator, e.g. val-4"),
      signature: hex(128).describe("The output of `time-cli validator admit` for its keys"),
    }),
  )
  .max(100)
  .optional()
  .describe(
    "Admissions of new validators, if the chain's admission key is not the treasury's key. The ScaleRefused condition says which one is needed",
  )
  .meta(mapByName);
