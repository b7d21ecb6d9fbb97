/** Performs the action that steps.ts has chosen. Each is idempotent: what already exists counts as done. */

import type { Manifest } from "../../api/manifest.ts";
import { reservationName } from "../../api/reservation.ts";
import type { TimeCoinTask } from "../../api/task.ts";
import type { BuildContext } from "../../desired/context.ts";
import { memberManifests } from "../../desired/desired.ts";
import { LAST_HASH_ANNOTATION } from "../../desired/labels.ts";
import { claimName, keysName, withNextKey, workloadName } from "../../desired/names.ts";
import { createsKeysInVault } from "../../desired/signers/vault-key.ts";
import { TerminalError } from "../../kube/controller/controller.ts";
import { isAlreadyExists, isConflict, isNotFound } from "../../kube/errors.ts";
import { KINDS } from "../../kube/kinds.ts";
import { FIELD_MANAGER } from "../../observe/drift/drift.ts";
import { signingKeysOf } from "../../observe/keys/signing-keys.ts";
import { signerTargetOf } from "../../observe/signers/signer-admin.ts";
import { claimSizeFor } from "../../plan/backup/claim-size.ts";
import { FRESH_MS, type MemberFacts } from "../../plan/facts.ts";
import { validResponse } from "../../plan/health/health.ts";
import { nextKeyFault } from "../../plan/keys/next-key.ts";
import { lacksSigner, usesSigner } from "../../plan/signers/signer-state.ts";
import { contextOf, type NetworkView } from "../shared/build.ts";
import { deleteClaim, refuseStaleDecision, wouldLoseClaim } from "../shared/guards.ts";
import { createKeysInVault, createMemberKeys } from "../shared/member-keys.ts";
import { sendRequest } from "../shared/member-requests.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import { releasePod } from "../shared/release-pod.ts";
import { openTreasury } from "../shared/treasury.ts";
import { bucketWorker } from "./bucket-worker.ts";
import { performMove } from "./move-acts.ts";
import type { TaskAction } from "./steps.ts";
import { backupClaim, readerPod, workerPod } from "./worker-pod.ts";

const unless =
  (...ignored: readonly ((error: unknown) => boolean)[]) =>
  (error: unknown): undefined => {
    if (!ignored.some((is) => is(error))) throw error;
  };

/** Returns the note for an Event, if there is one. */
export async function perform(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
  act: TaskAction,
): Promise<string | undefined> {
  const { http } = options;
  const { namespace } = task;
  if (act.kind === "RemoveWorker") {
    const { name, uid } = act.worker;
    await http.evict({ namespace, name }, { uid }).catch(unless(isNotFound, isConflict));
    return undefined;
  }
  if (act.kind === "ReleaseWorker") {
    await releasePod(options, view, act.worker).catch(unless(isNotFound, isConflict));
    return undefined;
  }
  if (act.kind === "Move") return await performMove(options, view, task, act.move);
  if (act.kind === "NoteHash") return await recordHash(options, task, act.lastHash);
  if (act.kind === "EndChain") {
    const { configMap } = act;
    const created = await http.create(KINDS.ConfigMap, configMap).catch(unless(isAlreadyExists));
    return created && `ended the chain: created ConfigMap ${configMap.metadata.name}`;
  }
  if (act.kind === "CheckBucket" || act.kind === "CopyFromBucket") {
    const work = { subject: act.subject, isCheck: act.kind === "CheckBucket" };
    return await start(options, await bucketWorker(options, view, task, work));
  }
  return await performOnMember(options, view, task, act);
}

type MemberAction = Exclude<
  Extract<TaskAction, { readonly subject: MemberFacts }>,
  { readonly kind: "CheckBucket" | "CopyFromBucket" }
>;

async function performOnMember(
  options: ReconcileOptions,
  view: NetworkView,
  task: TimeCoinTask,
  act: MemberAction,
): Promise<string | undefined> {
  const { http } = options;
  const context = contextOf(options, view);
  const { name: network, namespace } = context.network;
  const { member } = act.subject;
  const name = claimName(network, member.name);
  switch (act.kind) {
    case "MakeKey":
      return await makeNextKey(options, context, act.subject);
    case "Rotate":
      return await rotate(options, view, act.subject);
    case "MakeBackupClaim": {
      const claim = backupClaim(context, task, act.subject);
      const created = await http
        .create(KINDS.PersistentVolumeClaim, claim)
        .catch(unless(isAlreadyExists));
      return created && `created claim ${claim.metadata.name} for the backup`;
    }
    case "DeleteClaim":
      refuseStaleDecision(options, view, member.name);
      await deleteClaim(options, { namespace, name, uid: task.status.plan?.deletesClaim ?? "" });
      return `deleted claim ${name}`;
    case "MakeClaim": {
      const size = claimSizeFor(view.facts, act.subject, task.status.backup);
      const { claim } = memberManifests(context, member, "", size);
      await http.apply(KINDS.PersistentVolumeClaim, claim, { fieldManager: FIELD_MANAGER });
      return `created claim ${name}, empty`;
    }
    case "CheckBackup":
    case "StartWorker": {
      const { config, keyReference } = view.workloads.get(member.name) ?? {};
      if (config === undefined) throw new TerminalError(`the key of ${member.name} is missing`);
      const { identity } = act.subject;
      const publicKey = identity.state === "Present" ? identity.identity.publicKey : undefined;
      const isCheck = act.kind === "CheckBackup";
      const work = { ...act, member, config, keyReference, publicKey, isCheck };
      if (keyReference !== undefined) await rewindSigners(options, view, task, member.name);
      return await start(options, workerPod(context, task, work));
    }
    case "CountOwners":
    case "ReadClaim":
      return await start(
        options,
        readerPod(context, task, act.subject, act.kind === "CountOwners"),
      );
    case "ScaleDown":
      return await scaleDown(options, view, member.name);
  }
}

async function makeNextKey(
  options: ReconcileOptions,
  context: BuildContext,
  subject: MemberFacts,
): Promise<string | undefined> {
  const { network } = context;
  const next = withNextKey(subject.member);
  using keys = await options.custody.open(network, subject.member);
  if (keys === undefined) return undefined;
  const secret = `created Secret ${keysName(network.name, next)}`;
  if (!createsKeysInVault(network.spec))
    return (await createMemberKeys(options, context, next, keys.node.seed))
      ? `${secret} with the new key`
      : undefined;
  const isCreated = await createKeysInVault(
    options,
    context,
    { ...subject, member: next },
    keys.node,
  );
  return isCreated ? `${secret}, which names the new key in Vault` : undefined;
}

/**
 * Part of an approved recovery. It precedes the pod that lets the stopped node sign, so it is never repeated after a
 * new signature. The other validators without a sign state do not sign yet, and stay guarded at the open height.
 */
async function rewindSigners(
  { signers, actionLog }: ReconcileOptions,
  { key, facts }: NetworkView,
  { name, status: { plan } }: TimeCoinTask,
  stopped: string,
): Promise<void> {
  if (plan?.signedUpTo === undefined) return;
  const { genesisHash, signedUpTo, members } = plan;
  const waiting = facts.members
    .filter(
      (each) =>
        usesSigner(each) &&
        !lacksSigner(each) &&
        validResponse(facts, each, FRESH_MS)?.isStateLost === true,
    )
    .map(({ member }) => member.name)
    .filter((member) => !members.includes(member));
  for (const member of [stopped, ...waiting]) {
    const height = member === stopped ? signedUpTo : signedUpTo + 1;
    const result = await signers.request(signerTargetOf(facts, member), {
      method: "rewind",
      genesisHash,
      height,
    });
    if (!result.ok)
      throw new TerminalError(`the signer of ${member} cannot be rewound: ${result.reason}`);
    if (result.value.changed)
      actionLog.did("rewound a signer", {
        network: key,
        member,
        reason: `task ${name} lets it sign above height ${height}`,
      });
  }
}

async function start({ http }: ReconcileOptions, pod: Manifest): Promise<string | undefined> {
  const created = await http.create(KINDS.Pod, pod).catch(unless(isAlreadyExists));
  return created && `started pod ${pod.metadata.name}`;
}

async function scaleDown(
  options: ReconcileOptions,
  view: NetworkView,
  member: string,
): Promise<string | undefined> {
  if (await wouldLoseClaim(options, view, member)) return undefined;
  const { name: network, namespace } = view.facts.network;
  const ref = { kind: KINDS.StatefulSet, namespace, name: workloadName(network, member) };
  await options.http.mergePatch(ref, { spec: { replicas: 0 } });
  return `stopped ${member}, whose key is lost`;
}

async function recordHash({ http }: ReconcileOptions, task: TimeCoinTask, hash: string) {
  const { namespace, spec } = task;
  const name = spec.backup?.claimName ?? "";
  const metadata = { annotations: { [LAST_HASH_ANNOTATION]: hash } };
  await http.mergePatch({ kind: KINDS.PersistentVolumeClaim, namespace, name }, { metadata });
  return `recorded on claim ${name} that the last block of its backup has the hash ${hash}`;
}

/** The new key is read back from its Secret before it is sent, so the chain never gets a key that is not stored. */
async function rotate(
  options: ReconcileOptions,
  view: NetworkView,
  subject: MemberFacts,
): Promise<string | undefined> {
  const { member, identity } = subject;
  const { custody, collector } = options;
  const { network, genesis } = view.facts;
  const context = contextOf(options, view);
  const client = collector.clientOf(view.key);
  if (client === undefined || genesis.state !== "Present" || identity.state !== "Present") return;
  const { publicKey = "" } = identity.identity;
  const next = withNextKey(member);
  const known = await custody.identityOf(network, next);
  if (known.state !== "Present") return;
  const key = { genesisHash: genesis.genesis.hash, fingerprint: known.identity.keyHash };
  if (options.reflectors.TimeCoinKeyReservation.store.get(reservationName(key)) !== undefined)
    throw new TerminalError(
      `another member has reserved the key in Secret ${keysName(network.name, next)}: kubectl get tckey ${reservationName(key)}`,
    );
  using keys = await signingKeysOf(options, view.facts, member);
  using fresh = await signingKeysOf(options, view.facts, next);
  if (keys === undefined || fresh === undefined) return undefined;
  const treasury = await openTreasury(options, context);
  try {
    // The reads above take time. If the Secret changed meanwhile, the next reconcile reports it.
    const now = await custody.identityOf(network, next, 0);
    const isSame = now.state === "Present" && now.identity.keyHash === key.fingerprint;
    if (!isSame || nextKeyFault(view.facts, subject, now) !== undefined) return undefined;
    const txid = await sendRequest(client, {
      kind: "Rotate",
      publicKey,
      keys,
      newKey: fresh.validator,
      treasury,
      genesis: genesis.genesis,
    });
    return txid && `sent the new key of ${member.name} to the chain: transaction ${txid}`;
  } finally {
    treasury.key.seed.fill(0);
  }
}
