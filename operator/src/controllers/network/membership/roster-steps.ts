/**
 * The steps that change the roster (docs/design/rollouts.md#scaling). A newcomer's key is created before its entry,
 * so after a crash in between the next reconcile finds that key and continues. A validator that has left loses its
 * entry last, once nothing of it runs.
 */

import { VALIDATOR_GROUP } from "../../../api/network-spec.ts";
import { named } from "../../../api/wording.ts";
import type { GenesisFacts, Roster } from "../../../desired/context.ts";
import { ROSTER_ANNOTATION } from "../../../desired/labels.ts";
import {
  formatRoster,
  withJoined,
  withoutMember,
  withRecalled,
} from "../../../desired/membership/roster.ts";
import {
  claimName,
  genesisName,
  keysName,
  namedGroupOf,
  podName,
  validatorNamed,
  workloadName,
} from "../../../desired/names.ts";
import { createsKeysInVault } from "../../../desired/signers/vault-key.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { isConflict } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { ScaleStep } from "../../../plan/actions.ts";
import type { Decision } from "../../../plan/decision.ts";
import { importsKeys } from "../../../plan/keys/imported.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { deleteClaim, unlessGone, wouldLoseClaim } from "../../shared/guards.ts";
import { createFirstKeysInVault, createMemberKeys } from "../../shared/member-keys.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { prepareImported } from "../keys/imported-newcomer.ts";
import { startNewcomersSigner } from "../signers/signers.ts";

/**
 * Creates or finds the key of the next number, and adds it to the roster. Returns the name of the new member, or
 * undefined if a later reconcile must continue.
 */
export async function addValidator(
  options: ReconcileOptions,
  view: NetworkView,
  genesis: GenesisFacts,
  {
    group,
    isGuest,
    object,
  }: Extract<ScaleStep, { kind: "Add" }> & { readonly object: NetworkObject },
): Promise<string | undefined> {
  const { network } = view.facts;
  const member = validatorNamed(`${VALIDATOR_GROUP}-${genesis.roster.nextNumber}`, group);
  const context = contextOf(options, view);
  let isMade = false;
  if (!createsKeysInVault(network.spec)) {
    isMade = !importsKeys(network) && (await createMemberKeys(options, context, member));
  } else if ((await options.custody.identityOf(network, member, 0)).state === "Missing") {
    const signer = await startNewcomersSigner(options, view, { member, object });
    isMade = await createFirstKeysInVault(options, context, { member, signer });
    if (!isMade) return undefined;
  }
  // A Secret that is there already may have been imported before the spec went back to Generate.
  if (!isMade) await prepareImported(options, view, { member, genesis, object });
  const known = await options.custody.identityOf(network, member);
  if (known.state !== "Present" || known.identity.publicKey === undefined) {
    const reason = known.state === "Damaged" ? known.reason : "cannot be read";
    throw new TerminalError(`Secret ${keysName(network.name, member)} ${reason}; delete it`);
  }
  const { publicKey, nodeID } = known.identity;
  const entry = { name: member.name, publicKey, nodeID, group: namedGroupOf(member), isGuest };
  const isWritten = await writeRoster(options, view, withJoined(genesis.roster, entry));
  return isWritten ? member.name : undefined;
}

/** Deletes the workload, then the claim by policy, then the roster entry. That may take several reconciles. */
export async function removeValidator(
  options: ReconcileOptions,
  view: NetworkView,
  { genesis, name }: { readonly genesis: GenesisFacts; readonly name: string },
): Promise<"Removed" | "Stopping"> {
  const { network } = view.facts;
  const { namespace } = network;
  const workload = { kind: KINDS.StatefulSet, namespace, name: workloadName(network.name, name) };
  const statefulSet = await readIfThere(options.http, workload);
  if (statefulSet !== undefined) {
    if (await wouldLoseClaim(options, view, name)) return "Stopping";
    const { uid = "" } = statefulSet.metadata;
    await unlessGone(options.http.delete(workload, { uid, propagation: "Background" }));
    return "Stopping";
  }
  const pod = { kind: KINDS.Pod, namespace, name: podName(network.name, name) };
  if ((await readIfThere(options.http, pod)) !== undefined) return "Stopping";
  if (network.spec.template.storage.deletionPolicy === "Delete") {
    await deleteClaim(options, { namespace, name: claimName(network.name, name) });
  }
  const isWritten = await writeRoster(options, view, withoutMember(genesis.roster, name));
  return isWritten ? "Removed" : "Stopping";
}

export async function recallValidators(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: { readonly decision: Decision; readonly object: NetworkObject },
): Promise<void> {
  const { genesis } = view.facts;
  const { entries } = decision.recallValidators ?? {};
  if (entries === undefined || genesis.state !== "Present") return;
  if (!(await writeRoster(options, view, withRecalled(genesis.genesis.roster, entries)))) return;
  const names = entries.map(({ name }) => name);
  options.events.record({
    regarding: object,
    type: "Warning",
    reason: "ExitUndone",
    action: "Restore",
    note: `${named(names, "is a member", "are members")} again, because the restored chain is older than the exit`,
  });
}

/**
 * Returns false if the ConfigMap has changed since it was read, by another operator or by an earlier action of this
 * reconcile. That change triggers the next reconcile, which plans with the new roster.
 */
export async function writeRoster(
  { http }: ReconcileOptions,
  { facts: { network }, genesisObject }: NetworkView,
  roster: Roster,
): Promise<boolean> {
  const ref = {
    kind: KINDS.ConfigMap,
    namespace: network.namespace,
    name: genesisName(network.name),
  };
  const metadata = {
    resourceVersion: genesisObject?.metadata.resourceVersion ?? "",
    annotations: { [ROSTER_ANNOTATION]: formatRoster(roster) },
  };
  try {
    await http.mergePatch(ref, { metadata });
    return true;
  } catch (error) {
    if (isConflict(error)) return false;
    throw error;
  }
}
