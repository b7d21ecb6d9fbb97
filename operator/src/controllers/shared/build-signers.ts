/** The part of the build step that concerns signers. A signer whose keys are unknown gets no workload, and so stays as it is. */

import { nextKeyNumberOf } from "../../api/task-permit.ts";
import type { BuildContext } from "../../desired/context.ts";
import { intentOf } from "../../desired/intent-hash.ts";
import { signerName, workloadName } from "../../desired/names.ts";
import { type SignerWorkload, signerWorkload } from "../../desired/signers/signer.ts";
import type { SignerInput } from "../../desired/signers/signer-pod.ts";
import { createsKeysInVault } from "../../desired/signers/vault-key.ts";
import { restartsOf, templateHashOf } from "../../observe/object-facts.ts";
import type { LiveObjects, Observation } from "../../observe/observation.ts";
import {
  type Facts,
  isValidator,
  type MemberFacts,
  type SignerFacts,
  usableIdentity,
} from "../../plan/facts.ts";
import { keysToCreate } from "../../plan/keys/custody.ts";
import { canTakeKey, isInVault, usesSigner } from "../../plan/signers/signer-state.ts";
import { hasNeverStarted } from "../../plan/validation/spec-checks.ts";
import type { ManifestCache } from "./manifest-cache.ts";
import { hasFieldsToTake } from "./restored-fields.ts";

export function buildSigners(
  context: BuildContext,
  observation: Observation,
  cache: ManifestCache,
): Observation & { readonly signerWorkloads: ReadonlyMap<string, SignerWorkload> } {
  const { facts, live } = observation;
  const signerWorkloads = new Map<string, SignerWorkload>();
  if (facts.network.spec.validators.signer === undefined)
    return { ...observation, signerWorkloads };
  const members = facts.members.map((subject) => {
    const { member, signer } = subject;
    const keys = signer?.ids && keysToHold(facts, subject);
    if (signer?.ids === undefined || keys === undefined) return subject;
    const restarts = restartsOf(
      live.statefulSets.get(workloadName(facts.network.name, member.name)),
    );
    const stored = live.signers.get(`StatefulSet ${signerName(facts.network.name, member.name)}`);
    const storedHash = templateHashOf(stored);
    const input = { member, ids: signer.ids, ...keys, restarts, storedHash };
    const wanted = cache.of(context, member.name)(signerWorkload, input);
    signerWorkloads.set(member.name, wanted);
    return { ...subject, signer: comparedSigner(signer, wanted, live, cache) };
  });
  return { ...observation, facts: { ...facts, members }, signerWorkloads };
}

export function comparedSigner(
  signer: SignerFacts,
  { statefulSet, templateHash }: SignerWorkload,
  live: LiveObjects,
  cache: ManifestCache,
): SignerFacts {
  const found = live.signers.get(`StatefulSet ${statefulSet.metadata.name}`);
  const hasDrifted =
    found !== undefined && (cache.driftOf(statefulSet, found).length > 0 || hasFieldsToTake(found));
  return {
    ...signer,
    wanted: { intent: intentOf(statefulSet) ?? "", templateHash },
    workload: signer.workload && hasDrifted ? { ...signer.workload, intent: "" } : signer.workload,
  };
}

function keysToHold(
  facts: Facts,
  subject: MemberFacts,
): Pick<SignerInput, "identity" | "next"> | undefined {
  const { network, genesis } = facts;
  const { identity: own, nextIdentity: next } = subject;
  const hasVault = network.spec.validators.signer?.vault !== undefined;
  if (!hasVault && (isInVault(own) || isInVault(next))) return undefined;
  if (hasNeverStarted(facts)) {
    if (own.state === "Present") return { identity: own.identity };
    return createsKeysInVault(network.spec) && keysToCreate(facts).includes(subject)
      ? {}
      : undefined;
  }
  const identity =
    genesis.state === "Present" ? usableIdentity(genesis.genesis, subject) : undefined;
  if (identity === undefined) return undefined;
  if (nextKeyNumberOf(network, subject.member) === undefined) return { identity };
  return next?.state === "Present" ? { identity, next: next.identity } : undefined;
}

/** A node with a local key keeps it until its signer is ready, so a signer that cannot start or log in stops no validator. */
export function isToUseSigner(
  { network }: Facts,
  subject: MemberFacts,
  assumesSigners = false,
): boolean {
  const { identity, nextIdentity, workload, signer } = subject;
  if (isInVault(identity) || isInVault(nextIdentity)) return true;
  if (!isValidator(subject) || network.spec.validators.signer === undefined) return false;
  const hasLocalKey =
    workload !== undefined && workload.usesSigner !== true && !usesSigner(subject);
  return !hasLocalKey || assumesSigners || canTakeKey(signer);
}
