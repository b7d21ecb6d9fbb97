/**
 * The condition KeysSaved: which validator keys exist only in the cluster. No other condition depends on it. A save is
 * recorded on each key's Secret, so the record outlives the network and comes back with a restored key. With
 * spec.backup.keys, only the upload counts.
 */
import type { ConditionState } from "../api/condition.ts";
import type { StoredKeysStatus } from "../api/stored-keys.ts";
import { named } from "../api/wording.ts";
import { keysName, withNextKey } from "../desired/names.ts";
import { type Facts, isValidator } from "../plan/facts.ts";

export function keysSaved({ network, members }: Facts, stored?: StoredKeysStatus): ConditionState {
  if (stored !== undefined) {
    const { state: reason, message } = stored;
    return { status: reason === "Stored" ? "True" : "False", reason, message };
  }
  const { name, namespace, spec } = network;
  const keys = members
    .filter(isValidator)
    .flatMap(({ member, identity, nextIdentity }) => [
      { secret: keysName(name, member), key: identity },
      { secret: keysName(name, withNextKey(member)), key: nextIdentity },
    ])
    .flatMap(({ secret, key }) => (key?.state === "Present" ? [{ ...key, secret }] : []));
  if (keys.length === 0)
    return { status: "Unknown", reason: "NotApplicable", message: "no validator has a key" };
  // A network may have generated some keys before its source became Import.
  const imports = spec.validators.keys.source === "Import";
  const unsaved = keys
    .filter(({ isSaved, isGenerated }) => !isSaved && (isGenerated || !imports))
    .map(({ secret }) => secret);
  if (unsaved.length === 0)
    return {
      status: "True",
      reason: "Saved",
      message: "the validators' keys were saved or imported",
    };
  if (spec.chain.profile === "Devnet")
    return {
      status: "Unknown",
      reason: "NotApplicable",
      message: "some keys were never saved, which is usual for a Devnet",
    };
  const message = `${named(unsaved, "was", "were")} never saved outside the cluster. Run kubectl timecoin save-keys ${name} --file FILE -n ${namespace}`;
  return { status: "False", reason: "NeverSaved", message };
}
