/**
 * Carries out the steps of plan/keys/first-start.ts. The recipient of a first start is recorded on the claim before it
 * gets the grant. That write names the claim's version, so it also proves that the claim is still the first one.
 */

import { firstStartToken } from "@timecoin/runtime/daemon/first-start";
import { FIRST_START_ANNOTATION, NOT_BACKED_UP } from "../../../desired/labels.ts";
import { claimName, type Member } from "../../../desired/names.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isConflict, isNotFound } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { FirstStartStep } from "../../../plan/actions.ts";
import type { Decision } from "../../../plan/decision.ts";
import { usesSigner } from "../../../plan/signers/signer-state.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";

const PARALLEL = 16;

/** The object has changed since the plan saw it, so the next reconcile decides again. */
function unlessOutdated(error: unknown): void {
  if (!isConflict(error) && !isNotFound(error)) throw error;
}

export async function grantFirstStarts(
  options: ReconcileOptions,
  view: NetworkView,
  { firstStarts }: Decision,
): Promise<void> {
  await eachLimited(firstStarts, PARALLEL, (step) =>
    grant(options, view, step).catch(unlessOutdated),
  );
}

async function grant(
  options: ReconcileOptions,
  view: NetworkView,
  step: FirstStartStep,
): Promise<void> {
  const { member: name, nonce } = step;
  const subject = view.facts.members.find((each) => each.member.name === name);
  if (subject === undefined || !view.workloads.has(name)) return;
  const { member } = subject;
  const { collector, custody } = options;
  // The only grant must not go to a process that has ended since its last response.
  const status = await collector.statusNow(view.key, member.name);
  if (status?.firstStartNonce !== nonce) return;
  using keys = await custody.open(view.facts.network, member);
  // The token is derived from a secret that the node has.
  const key = usesSigner(subject) ? keys?.node : keys?.validator;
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

export async function removeRestoredPods(
  { http, actionLog }: ReconcileOptions,
  { key, facts: { network } }: NetworkView,
  { removePods }: Decision,
): Promise<void> {
  const { namespace } = network;
  await eachLimited(removePods, PARALLEL, async ({ name, uid }) => {
    await http.evict({ namespace, name }, { uid }).catch(unlessOutdated);
    const reason = "it was restored, and must not run";
    actionLog.did("removed a pod", { network: key, object: `Pod ${name}`, reason });
  });
}

/** A pod with `--init` that must run until its turn in a rollout is kept out of backups. */
export async function labelInitPods(
  { http }: ReconcileOptions,
  {
    facts: {
      network: { namespace },
      members,
    },
    live,
  }: NetworkView,
): Promise<void> {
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
