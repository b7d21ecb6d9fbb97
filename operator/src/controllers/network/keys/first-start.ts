/**
 * Carries out the steps of plan/keys/first-start.ts. The recipient of a first start is recorded on the claim before it
 * gets the grant. That write names the claim's version, so it also proves that the claim is still the first one.
 */

import { firstStartToken } from "@timecoin/sdk/node/first-start";
import { firstStartPod } from "../../../desired/keys/first-start-pod.ts";
import { FIRST_START_ANNOTATION, NOT_BACKED_UP } from "../../../desired/labels.ts";
import { claimName, type Member } from "../../../desired/names.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isAlreadyExists, isConflict, isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { Decision, FirstStartStep } from "../../../plan/decision.ts";
import { FOR_A_POD } from "../../../plan/keys/first-start.ts";
import { usesSigner } from "../../../plan/signers/signer-state.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import { releasePod } from "../../shared/release-pod.ts";

const PARALLEL = 16;

/** The object has changed since the plan saw it, so the next reconcile decides again. */
function unlessOutdated(error: unknown): void {
  if (!isConflict(error) && !isNotFound(error) && !isAlreadyExists(error)) throw error;
}

export async function grantFirstStarts(
  options: ReconcileOptions,
  view: NetworkView,
  { firstStarts }: Decision,
): Promise<void> {
  await eachLimited(firstStarts, PARALLEL, (step) =>
    takeStep(options, view, step).catch(unlessOutdated),
  );
}

async function takeStep(
  options: ReconcileOptions,
  view: NetworkView,
  step: FirstStartStep,
): Promise<void> {
  const { member, claim } =
    view.facts.members.find((each) => each.member.name === step.member) ?? {};
  const config = view.workloads.get(step.member)?.config;
  if (member === undefined || claim === undefined || config === undefined) return;
  switch (step.kind) {
    case "Grant":
      return await grant(options, view, member, step.nonce);
    case "Stop":
      return await recordRecipient(options, view, member, FOR_A_POD);
    case "CreatePod": {
      const pod = firstStartPod(contextOf(options, view), member, { claimUid: claim.uid, config });
      await options.http.create(KINDS.Pod, pod);
      return;
    }
    case "ReleasePod":
      await recordRecipient(options, view, member, step.pod.uid);
      await releasePod(options, view, step.pod);
      logGrant(options, view, member);
  }
}

async function grant(
  options: ReconcileOptions,
  view: NetworkView,
  member: Member,
  nonce: string,
): Promise<void> {
  const { collector, custody } = options;
  // The only grant must not go to a process that has ended since its last response.
  const status = await collector.statusNow(view.key, member.name);
  if (status?.firstStartNonce !== nonce) return;
  using keys = await custody.open(view.facts.network, member);
  const isRemote = view.facts.members.some((each) => each.member === member && usesSigner(each));
  // The token is derived from a secret that the node has.
  const key = isRemote ? keys?.node : keys?.validator;
  if (key === undefined || !("seed" in key)) return;
  const token = firstStartToken(key.seed, { genesisHash: status.genesisHash, nonce });
  await recordRecipient(options, view, member, nonce);
  if (await collector.sendFirstStart(view.key, member.name, token)) logGrant(options, view, member);
}

/** @throws KubeError Conflict if the claim is not the one that the plan saw. */
async function recordRecipient(
  { http }: ReconcileOptions,
  { facts: { network }, live }: NetworkView,
  member: Member,
  recipient: string,
): Promise<void> {
  const name = claimName(network.name, member.name);
  const { uid, resourceVersion } = live.claims.get(name)?.metadata ?? {};
  const metadata = { uid, resourceVersion, annotations: { [FIRST_START_ANNOTATION]: recipient } };
  const ref = { kind: KINDS.PersistentVolumeClaim, namespace: network.namespace, name };
  await http.mergePatch(ref, { metadata });
}

function logGrant({ actionLog }: ReconcileOptions, { key }: NetworkView, { name }: Member): void {
  const reason = "the genesis names its claim, and its key has never signed";
  actionLog.did("granted the first start", { network: key, member: name, reason });
}

/** Removes the pods that the plan names. One with `--init` that must run until its turn is kept out of backups. */
export async function removeFirstStartPods(
  { http, actionLog }: ReconcileOptions,
  { key, facts: { network, members }, live }: NetworkView,
  { removePods }: Decision,
): Promise<void> {
  const { namespace } = network;
  await eachLimited(removePods, PARALLEL, async ({ name, uid }) => {
    await http.evict({ namespace, name }, { uid }).catch(unlessOutdated);
    const reason = "it has done its work, or must not run";
    actionLog.did("removed a pod", { network: key, object: `Pod ${name}`, reason });
  });
  const unlabelled = members
    .flatMap(({ pod }) => (pod?.hasInit === true ? [pod.name] : []))
    .filter((name) => {
      const { labels = {} } = live.pods.get(name)?.metadata ?? {};
      return Object.keys(NOT_BACKED_UP).some((label) => !(label in labels));
    });
  await eachLimited(unlabelled, PARALLEL, async (name) => {
    const patch = { metadata: { labels: NOT_BACKED_UP } };
    await http.mergePatch({ kind: KINDS.Pod, namespace, name }, patch).catch(unlessOutdated);
  });
}
