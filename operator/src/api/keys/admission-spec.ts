/** The fields of a network's spec that say who may become a validator, and who stays one (docs/adr/0064). */
import { z } from "zod";
import { mapByName, type Rule } from "../schema-parts.ts";
import { hex } from "./elsewhere-spec.ts";

/** Of a new genesis. None has a default: the API server would add it to the networks that exist. */
export const ADMISSION_FIELDS = {
  admissionKey: hex(64)
    .optional()
    .describe(
      "Public key that must sign the keys of each new validator. Without it: the key of the treasury",
    ),
  openToAll: z
    .boolean()
    .optional()
    .describe(
      "Whoever locks a bond may join, without an admission. Two who join and stay silent stop a chain of four",
    ),
  maxSilentBlocks: z
    .int()
    .min(100)
    .max(100_000_000)
    .optional()
    .describe(
      "A validator that has signed none of so many blocks leaves for good, also a fenced one. The operator replaces its own. Without it nobody has to leave",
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
      signature: hex(128).describe("What `time-cli validator admit` printed for its keys"),
    }),
  )
  .max(100)
  .optional()
  .describe(
    "Admissions of new validators, where the treasury's key is not the admission key of the chain. ScaleRefused says which is due",
  )
  .meta(mapByName);
