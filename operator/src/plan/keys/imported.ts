/** Validator keys that the user imports, and the operator never creates (docs/design/custody.md#imported-keys). */
import type { ConditionState } from "../../api/condition.ts";
import { nextStep } from "../../api/next-steps.ts";
import type { GenesisFacts, Identity } from "../../desired/context.ts";
import { keysName } from "../../desired/names.ts";
import { type Facts, isValidator } from "../facts.ts";

export const importsKeys = ({ spec }: Facts["network"]): boolean =>
  spec.validators.keys.source === "Import";

/** Which Secret is missing, and the command that creates it. */
export const howToImport = ({ name, namespace }: Facts["network"], member: string): string =>
  `Secret ${keysName(name, { name: member })} is not there. Stop every other node that has this key, then run: kubectl timecoin import ${name} ${member} -n ${namespace} --validator-key FILE --node-key FILE`;

/** Why a Secret does not fit what the genesis says of its validator key; undefined if it does. */
export function nodeKeyFault(
  validators: GenesisFacts["validators"],
  { publicKey, nodeID }: Identity,
): string | undefined {
  const entry = validators.find((each) => each.publicKey === publicKey);
  if (entry === undefined || entry.nodeID === nodeID) return undefined;
  return `has the node key of ${nodeID}, and the genesis names node ${entry.nodeID} for its validator key`;
}

/** The check of Accepted for a network that has no genesis yet. Later a missing key is a lost one. */
export function keysImported({ network, genesis, members }: Facts): ConditionState | undefined {
  if (!importsKeys(network) || genesis.state !== "Missing") return undefined;
  const missing = members.filter((each) => isValidator(each) && each.identity.state === "Missing");
  const [first] = missing;
  if (first === undefined) return undefined;
  const message = `keys to import: ${missing.length}. ${howToImport(network, first.member.name)}`;
  const nextSteps = [nextStep(network, "ImportKey", { member: first.member.name })];
  return { status: "False", reason: "KeyMissing", message, nextSteps };
}
