/**
 * Which validator keys exist only in the cluster, and what a new Mainnet needs before its first start
 * (docs/design/backups.md#a-new-mainnet). A chain that has started never waits for any of it.
 */
import type { ConditionState } from "../../api/condition.ts";
import { advice, nextStep } from "../../api/next-steps.ts";
import { named } from "../../api/wording.ts";
import { keysName, withNextKey } from "../../desired/names.ts";
import { keyStorageWait, keysDestinationOf } from "../backup/stored-keys.ts";
import { type Facts, isFirstClaim, isValidator } from "../facts.ts";
import { isShared } from "./external-validators.ts";

/** The Secrets of the validators' keys, each with whether it was saved to a file or imported. */
export function validatorSecrets({
  network: { name, spec },
  members,
}: Facts): readonly { readonly secret: string; readonly isSaved: boolean }[] {
  // A network may have generated some keys before its source became Import.
  const imports = spec.validators.keys.source === "Import";
  return members
    .filter(isValidator)
    .flatMap(({ member, identity, nextIdentity }) => [
      { secret: keysName(name, member), key: identity },
      { secret: keysName(name, withNextKey(member)), key: nextIdentity },
    ])
    .flatMap(({ secret, key }) =>
      key?.state === "Present"
        ? { secret, isSaved: key.isSaved === true || (imports && key.isGenerated !== true) }
        : [],
    );
}

/** Undefined if all were saved. */
export function neverSaved(facts: Facts): string | undefined {
  const unsaved = validatorSecrets(facts).flatMap(({ secret, isSaved }) => (isSaved ? [] : secret));
  if (unsaved.length === 0) return undefined;
  return `${named(unsaved, "was", "were")} never saved outside the cluster`;
}

/** For a network without a genesis. A chain that others run too has copies with them. */
export function missingBackupFault({ network }: Facts): string | undefined {
  const { chain, backup, allowNoBackup } = network.spec;
  if (chain.profile !== "Mainnet" || backup !== undefined || allowNoBackup || isShared(network))
    return undefined;
  return "a new Mainnet needs spec.backup, or its chain is lost with the cluster (docs/guides/kubernetes/backup.md#back-up-to-a-bucket). To run it without a bucket, set spec.allowNoBackup to true";
}

/** No validator has run, and no member has a workload. The first workload therefore ends every wait. */
function isUnstartedMainnet({ network, genesis, members }: Facts): boolean {
  const validators = members.filter(isValidator);
  return (
    network.spec.chain.profile === "Mainnet" &&
    validators.length > 0 &&
    validators.every(({ member, claim }) => isFirstClaim(genesis, member, claim)) &&
    members.every(({ workload }) => workload === undefined)
  );
}

const WAIT = "a new Mainnet starts once its keys are saved";

/** A check of Accepted. */
export function firstKeysSaved(facts: Facts): ConditionState | undefined {
  if (!isUnstartedMainnet(facts)) return undefined;
  const { network, members } = facts;
  const reason = "KeysNotSaved";
  if (keysDestinationOf(network) === undefined) {
    const cause = neverSaved(facts);
    if (cause === undefined) return undefined;
    const steps = [nextStep(network, "SaveKeys")];
    return { status: "False", reason, ...advice(`${WAIT}, and ${cause}`, ...steps) };
  }
  const isStored = members
    .filter(isValidator)
    .every(({ member, identity }) => keyStorageWait(facts, member.name, identity) === undefined);
  if (isStored) return undefined;
  const { state, message: cause = "an upload starts" } = network.status.storedKeys ?? {};
  const message = `${WAIT}: ${cause}`;
  if (state !== "StoreFailed") return { status: "Unknown", reason, message };
  const nextSteps = [nextStep(network, "RepairBucket"), nextStep(network, "CorrectSpec")];
  return { status: "False", reason, message, nextSteps };
}
