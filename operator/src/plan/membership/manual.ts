/** `membership.mode: Manual`: the operator sends no request of a validator, and says which one a person must send. */
import type { ConditionState } from "../../api/condition.ts";
import type { Facts } from "../facts.ts";
import type { ScaleStep } from "./scaling.ts";

const COMMANDS = {
  Register: "register --key PAYER --validator-key FILE --node-key FILE",
  Begin: "ready --key PAYER --validator-key FILE",
  Exit: "exit --key PAYER --validator-key FILE",
} as const;

const STATES = {
  Register: "is not known to the chain. If it is the right key",
  Begin: "is registered. To let it vote",
  Exit: "is to leave. To remove it from the validator set permanently",
} as const;

/**
 * With `membership.mode: Manual` the operator sends no validator request. Returns the one that the user must send;
 * undefined if the operator takes the step itself.
 */
export function manualStep(facts: Facts, step: ScaleStep | undefined): ConditionState | undefined {
  if (facts.network.spec.validators.membership.mode !== "Manual") return undefined;
  if (step === undefined || step.kind === "Add" || step.kind === "Remove") return undefined;
  const identity = facts.members.find(({ member }) => member.name === step.member)?.identity;
  const key = identity?.state === "Present" ? `key ${identity.identity.keyHash}` : "the key";
  return {
    status: "True",
    reason: step.kind === "Exit" ? "AwaitingExit" : "AwaitingRegistration",
    message: `${key} of ${step.member} ${STATES[step.kind]}, run: time-cli validator ${COMMANDS[step.kind]}`,
  };
}
