/** `declare-lost`: sets `keyLost` for a validator, so that the operator removes and replaces it. */
import { nextStep } from "../../api/next-steps.ts";
import { isVoid, newerKeyText } from "../../plan/keys/lost-keys.ts";
import { setMembers, storedMembers } from "../changes.ts";
import type { Dialog } from "../dialog.ts";
import { PluginError } from "../errors.ts";
import { networkPatch, type Output, printed } from "../output.ts";
import { conditionIn, memberNamed, type View } from "../view.ts";
import { checkValidator, clusterItems, validatorsOf } from "./cluster-keys.ts";

/** The operator reports that the chain no longer has the key in the validator's Secret. */
function hasReplacedKey({ network, members }: View, name: string): boolean {
  const subject = members.find((each) => each.name === name);
  return [conditionIn(subject, "Signing"), conditionIn(network.status, "Stalled")].some((each) =>
    each?.message.includes(newerKeyText(name)),
  );
}

/** Where the key may still be. The bucket has only the name of a key in Vault. */
function otherCopies({ network }: View, name: string, isInVault: boolean): string[] {
  const inPod = network.status.nextSteps?.find(
    ({ action, member }) => action === "CopyKey" && member === name,
  );
  const warnings = [];
  if (network.spec.backup?.keys !== undefined && !isInVault)
    warnings.push(
      `warning: the bucket may still have the key. First try to ${nextStep(network, "RestoreKeys").message}.`,
    );
  if (inPod !== undefined)
    warnings.push(
      `warning: the key is not lost yet, and the operator waits while a pod has it. You can ${inPod.message}.`,
    );
  if (warnings.length > 0) return warnings;
  return [
    "If a saved file or a running pod still has the key, restore the key instead (docs/incidents/deleted-objects.md#restore-a-missing-key).",
  ];
}

export async function declareLost(
  view: View,
  name: string,
  { print, yes }: { readonly print?: true; readonly yes?: true },
  dialog: Dialog,
): Promise<Output> {
  const { kubectl, network } = view;
  const items = await clusterItems(kubectl, network);
  // After a restore, a validator without a key may have no TimeCoinNode.
  const validator = validatorsOf(network, items)?.find((each) => each.name === name);
  if (validator === undefined && memberNamed(view, name).role !== "Validator")
    throw new PluginError("PLUGIN_USAGE", `${name} is a full node, which gets a new key by itself`);
  const key = validator && checkValidator(network, validator, items);
  if (key?.state === "Saved" && !hasReplacedKey(view, name))
    throw new PluginError(
      "PLUGIN_USAGE",
      `the key of ${name} is not lost: Secret ${key.secret} has it. If the key may be stolen, use rotate-key (docs/incidents/stolen-key.md)`,
    );
  if (isVoid(network, name))
    throw new PluginError(
      "PLUGIN_USAGE",
      `${name} has signed since its earlier keyLost, which is therefore void. Remove that keyLost from spec.validators.members, and run this command again`,
    );
  const listed = await storedMembers(view);
  const entry = { ...listed.find((each) => each.name === name), name, keyLost: true };
  const members = [...listed.filter((each) => each.name !== name), entry];
  if (print) return printed(networkPatch(network.name, { validators: { members } }));
  dialog.show([
    `The operator will remove ${name} from the chain permanently, and add a new validator.`,
    ...otherCopies(view, name, key?.state === "InVault"),
  ]);
  if (!(yes ?? (await dialog.confirm(`Declare the key of ${name} lost?`))))
    throw new PluginError("PLUGIN_NOT_CONFIRMED", `the key of ${name} is not declared lost`);
  await setMembers(view, listed, members);
  const message = `the key of ${name} is declared lost. To follow its replacement, run kubectl timecoin status ${network.name} -n ${network.namespace}`;
  return { value: { network: network.name, message }, lines: [`${network.name}: ${message}`] };
}
