/** The next steps after a request has failed because of the treasury. */

import { toHex } from "@timecoin/protocol/codec/hex";
import { advice, nextStep } from "../../../api/next-steps.ts";
import type { Treasury } from "../../../observe/keys/treasury-key.ts";
import type { Facts } from "../../../plan/facts.ts";
import { stepToSetRules } from "../../../plan/rules/parameters.ts";
import { ScaleRefusal } from "../../shared/scale-refusal.ts";

/** Returns any other error unchanged. */
export function withTreasuryAdvice(facts: Facts, treasury: Treasury, error: unknown): unknown {
  if (!(error instanceof ScaleRefusal)) return error;
  if (error.reason === "TreasuryEmpty") {
    const step = nextStep(facts.network, "FundTreasury", { value: treasury.address });
    return new ScaleRefusal(error.reason, error.message, [step]);
  }
  if (error.reason !== "AwaitingAdmission" || !isAdmittedByTreasury(facts)) return error;
  // A user who names another treasury may keep the first key outside the cluster, and admit validators by hand.
  if (facts.network.spec.validators.membership.treasurySecretRef !== undefined) return error;
  const { message, nextSteps } = advice(
    "only the key of an earlier treasury admits new validators, and its Secret is gone. A vote can give that right to the present treasury",
    stepToSetRules(facts, { admissionKey: toHex(treasury.key.publicKey) }),
  );
  return new ScaleRefusal("TreasuryMissing", message, nextSteps);
}

/** Whether the operator made the genesis with its treasury as the admission key, and no vote has changed that. */
function isAdmittedByTreasury({ network: { spec }, genesis, chain }: Facts): boolean {
  const { from, create } = spec.chain.genesis;
  const first = genesis.state === "Present" ? genesis.genesis.firstRules : undefined;
  if (first === undefined || first.version === 0) return false;
  const isChosen = (from ?? create.admissionKey ?? spec.rules?.admissionKey) !== undefined;
  return !isChosen && chain?.rules?.active.admissionKey === first.admissionKey;
}
