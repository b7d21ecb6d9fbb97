/** Carries out what plan/signers/propose.ts has decided. Nothing here deletes a key, in a Secret or in Vault. */

import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { NODE_KEY_FILE } from "../../../desired/keys/keys-secret.ts";
import { type Member, podName, signerAdminName, signerName } from "../../../desired/names.ts";
import {
  SIGNER_ADMIN_FILE,
  signerAccount,
  signerClaim,
  signerPolicy,
  signerSecret,
  signerService,
  signerWorkload,
} from "../../../desired/signers/signer.ts";
import { SIGNER_IDENTITY_FILE } from "../../../desired/signers/signer-pod.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isBudgetRefusal, isConflict, isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { YOUNG_KEY_MS } from "../../../observe/keys/key-age.ts";
import { podFactsOf } from "../../../observe/object-facts.ts";
import { signerTargetOf } from "../../../observe/signers/signer-admin.ts";
import { signerFactsOf } from "../../../observe/signers/signer-facts.ts";
import { type ChildKind, SIGNER_KINDS } from "../../../observe/stores.ts";
import type { SignerFacts } from "../../../plan/facts.ts";
import type { PodFacts } from "../../../plan/pod-facts.ts";
import { isSignerOutdated, isSignerWritten } from "../../../plan/signers/signer-state.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { comparedSigner } from "../../shared/build-signers.ts";
import { createSecret } from "../../shared/member-keys.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";

const PARALLEL = 8;
/** If the new claim does not help, its volume was not the cause. */
const NEW_CLAIM_MS = 600_000;

interface Subject {
  readonly member: Member;
  readonly object: NetworkObject;
}

/** Creates and updates the signers' objects. It stops no pod, except for a suspension. */
export async function keepSigners(
  options: ReconcileOptions,
  view: NetworkView,
  { decision: { signers }, object }: Work,
): Promise<void> {
  if (signers === undefined || signers.keep.length === 0) return;
  const context = contextOf(options, view);
  const subjects = view.facts.members.filter(({ member }) => signers.keep.includes(member.name));
  if (subjects.some(({ signer }) => signer?.ids === undefined))
    await keepSecret(options, view, signerAdminName(context.network.name), [SIGNER_ADMIN_FILE]);
  await eachLimited(subjects, PARALLEL, async ({ member, signer }) => {
    if (signer === undefined) return;
    await keepSurroundings(options, view, { member, object }, signer);
    const workload = view.signerWorkloads.get(member.name);
    if (workload !== undefined && signers.applyWorkloads.includes(member.name))
      await applyOne(options, object, workload.statefulSet);
    if (signers.serve.includes(member.name)) await serve(options, view, member.name);
  });
}

/** The signer of the next validator, which needs a key before it becomes a member. */
export async function startNewcomersSigner(
  options: ReconcileOptions,
  view: NetworkView,
  subject: Subject,
): Promise<SignerFacts> {
  const { member, object } = subject;
  const { network } = view.facts;
  const { ids, problem } = await options.signers.idsOf(network, member.name, YOUNG_KEY_MS);
  if (problem !== undefined) throw new TerminalError(problem);
  const found = { ...signerFactsOf(network.name, member.name, view.live), ids };
  await keepSurroundings(options, view, subject, found);
  if (ids === undefined) return found;
  const wanted = signerWorkload(contextOf(options, view), { member, ids, restarts: {} });
  await applyOne(options, object, wanted.statefulSet);
  const signer = comparedSigner(found, wanted, view.live, options.manifests);
  if (isSignerOutdated(signer) && isSignerWritten(signer))
    await evictSigner(options, view, signer.pod);
  return signer;
}

/** All that the signer's pod needs. The policy comes first, so that the pod is never without it. */
async function keepSurroundings(
  options: ReconcileOptions,
  view: NetworkView,
  { member, object }: Subject,
  { ids, pod, claim }: SignerFacts,
): Promise<void> {
  const context = contextOf(options, view);
  const { name } = context.network;
  const build = options.manifests.of(context, member.name);
  await applyOne(options, object, build(signerPolicy, member, pod?.vaultAddress));
  await applyOne(options, object, build(signerService, member));
  await applyOne(options, object, build(signerAccount, member));
  if (ids === undefined)
    await keepSecret(options, view, signerName(name, member.name), [
      SIGNER_IDENTITY_FILE,
      NODE_KEY_FILE,
    ]);
  // A claim's size and class are final.
  if (claim === undefined) await applyOne(options, object, signerClaim(context, member));
}

async function keepSecret(
  options: ReconcileOptions,
  view: NetworkView,
  name: string,
  fileNames: readonly string[],
): Promise<void> {
  const { http, backoff, randomBytes, actionLog } = options;
  const { namespace, uid } = view.facts.network;
  await backoff.run({ what: `create Secret ${namespace}/${name}`, intent: uid }, async () => {
    if ((await readIfThere(http, { kind: KINDS.Secret, namespace, name })) !== undefined) return;
    const files = fileNames.map((file) => [file, formatSeed(randomBytes(32))] as const);
    if (await createSecret(http, signerSecret(contextOf(options, view), name, files)))
      actionLog.did("made keys", {
        network: view.key,
        object: `Secret ${name}`,
        reason: "it was missing",
      });
  });
}

/** The hash is that of the network's genesis, never one that a node names. */
async function serve(
  { signers, actionLog }: ReconcileOptions,
  { key, facts }: NetworkView,
  member: string,
): Promise<void> {
  if (facts.genesis.state !== "Present") return;
  const genesisHash = facts.genesis.genesis.hash;
  const served = await signers.request(signerTargetOf(facts, member), {
    method: "serve",
    genesisHash,
  });
  if (served.ok && served.value.changed)
    actionLog.did("switched a signer", {
      network: key,
      member,
      reason: `the chain is ${genesisHash} now`,
    });
}

/** Stops the outdated signers that no node uses, and deletes what is no longer needed. */
export async function retireSigners(
  options: ReconcileOptions,
  view: NetworkView,
  { decision: { signers }, object }: Work,
): Promise<void> {
  if (signers === undefined) return;
  const { network, members } = view.facts;
  const removeIfThere = async (kind: ChildKind, name: string) => {
    const child = view.live.signers.get(`${kind} ${name}`);
    if (child !== undefined && child.metadata.deletionTimestamp === undefined)
      await remove(options, kind, { child, object });
  };
  for (const { member, pod, signer } of members.filter((each) =>
    signers.evict.includes(each.member.name),
  )) {
    // A node that has started since the plan saw it may be signing.
    const now = await nodePodNow(options, view, member.name);
    if (now?.running !== true || (now.uid === pod?.uid && pod.running))
      await evictSigner(options, view, signer?.pod);
  }
  for (const member of signers.replaceClaims) {
    const turn = `claim of the signer of ${network.uid}/${member}`;
    if (!options.pace.isDue(turn, NEW_CLAIM_MS)) continue;
    await removeIfThere("PersistentVolumeClaim", signerName(network.name, member));
    options.pace.note(turn);
  }
  for (const member of signers.removeWorkloads)
    await removeIfThere("StatefulSet", signerName(network.name, member));
  for (const member of signers.remove) {
    if ((await nodePodNow(options, view, member))?.signer !== undefined) continue;
    for (const kind of SIGNER_KINDS) await removeIfThere(kind, signerName(network.name, member));
  }
}

async function nodePodNow(
  { http }: ReconcileOptions,
  { facts: { network } }: NetworkView,
  member: string,
): Promise<PodFacts | undefined> {
  const name = podName(network.name, member);
  const pod = await readIfThere(http, { kind: KINDS.Pod, namespace: network.namespace, name });
  return pod && podFactsOf(pod);
}

async function evictSigner(
  { http, actionLog }: ReconcileOptions,
  { key, facts }: NetworkView,
  pod: PodFacts | undefined,
): Promise<void> {
  if (pod === undefined) return;
  try {
    await http.evict({ namespace: facts.network.namespace, name: pod.name }, { uid: pod.uid });
  } catch (error) {
    if (isNotFound(error) || isConflict(error) || isBudgetRefusal(error)) return;
    throw error;
  }
  actionLog.did("evicted a pod", {
    network: key,
    object: `Pod ${pod.name}`,
    reason: "the signer is outdated",
  });
}
