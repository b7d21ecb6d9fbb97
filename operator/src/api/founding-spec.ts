/** The fields of a network that founds its chain together with other parties (docs/design/parties.md#founding). */
import { ANYONE } from "@timecoin/protocol/consortium/party-entry";
import { z } from "zod";
import { AllocationSchema, addressText } from "./allocation-spec.ts";
import { atomic, type Rule, text } from "./schema-parts.ts";

export const GenesisAwaitedSchema = z
  .object({
    owner: addressText()
      .optional()
      .describe(
        "Address that receives the validators' bonds and rewards. Defaults to the treasury",
      ),
    allocations: z
      .array(AllocationSchema)
      .max(256)
      .default([])
      .describe("This party's initial coins. Except on Mainnet, its treasury also gets 4,140 TIME")
      .meta(atomic),
    admissionKey: text(
      64,
      new RegExp(`^([0-9a-f]{64}|${ANYONE}|vote)$`),
      `must be 64 lowercase hex digits, vote, or ${ANYONE}`,
    )
      .optional()
      .describe(
        `The public key that this party accepts as the chain's admission key, vote for a chain that admits by vote, or ${ANYONE} for a chain that anyone may join. Required together with from`,
      ),
    stateHash: text(64, /^[0-9a-f]{64}$/, "must be 64 lowercase hex digits")
      .optional()
      .describe(
        "The hash of the state that this party accepts from an earlier chain, as timed state create prints it. Without it, the genesis must inherit nothing",
      ),
  })
  .optional()
  .describe(
    "Set to found the chain with other parties. Until from is set, the operator starts no pod, and publishes this party's entry in the ConfigMap NETWORK-party. The genesis in from must have that entry",
  );

export const AWAITED = "has(self.chain.genesis.awaited)";

export const FOUNDING_RULES: readonly Rule[] = [
  {
    rule: `!${AWAITED} || has(self.consortium)`,
    message: "an awaited genesis needs consortium.party, the name of this party",
    fieldPath: ".chain.genesis.awaited",
  },
  {
    rule: `!${AWAITED} || !has(self.chain.genesis.from) || has(self.chain.genesis.awaited.admissionKey)`,
    message:
      "together with from, admissionKey must say who may admit validators; `kubectl timecoin consortium accept` sets both",
    fieldPath: ".chain.genesis.awaited",
  },
];
