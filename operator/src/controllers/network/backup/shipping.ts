/** Applies or removes the objects of spec.backup.continuous. */

import { backupToken } from "@timecoin/sdk/node/backup";
import type { TimeCoinNetwork } from "../../../api/network.ts";
import type { Advice } from "../../../api/next-steps.ts";
import { tokenName, tokenSecret } from "../../../desired/backup/bucket-pods.ts";
import { formatSavedMembers } from "../../../desired/backup/saved-members.ts";
import {
  type ShippingSource,
  shippingName,
  shippingObjects,
} from "../../../desired/backup/shipping.ts";
import { MEMBERS_ANNOTATION } from "../../../desired/labels.ts";
import { keysName } from "../../../desired/names.ts";
import { imageOf, pinned } from "../../../desired/upgrade/member-image.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { accessTo } from "../../../observe/backup/bucket-secret.ts";
import { readPodAnnotation } from "../../../observe/deployment-facts.ts";
import { nodeContainerIn, objectIn } from "../../../observe/object-facts.ts";
import type { ChildKind } from "../../../observe/stores.ts";
import { childOf } from "../../../observe/stores.ts";
import type { ShippingJob } from "../../../plan/backup/actions.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";
import { attempt } from "./attempt.ts";

/** The policy goes last, so that it outlasts the pod. */
const KINDS_OF_SHIPPING = ["Deployment", "Service", "NetworkPolicy"] as const;
export const listShippingObjects = (
  { reflectors }: ReconcileOptions,
  network: TimeCoinNetwork,
): readonly { readonly kind: ChildKind; readonly child: KubeObject }[] =>
  KINDS_OF_SHIPPING.flatMap((kind) => {
    const child = childOf(reflectors[kind], network, shippingName(network.name));
    return child === undefined || child.metadata.deletionTimestamp ? [] : [{ kind, child }];
  });

export const findShippingDeployment = (
  { reflectors }: ReconcileOptions,
  network: TimeCoinNetwork,
): KubeObject | undefined => childOf(reflectors.Deployment, network, shippingName(network.name));

/** Remembers the plan's check for the next reconcile. Returns the refusal, if there is one and shipping is wanted. */
export async function performShippingActions(
  options: ReconcileOptions,
  view: NetworkView,
  { decision, object }: Work,
): Promise<Advice | undefined> {
  const { network } = view.facts;
  const { shippingCheck: check, startShipping, updateShipping } = decision;
  const job = startShipping ?? updateShipping;
  let fault: Advice | undefined;
  if (decision.removeShipping)
    fault = await attempt(options, view, "stop the shipping", async () => {
      for (const { kind, child } of listShippingObjects(options, network))
        await remove(options, kind, { child, object });
    });
  if (job !== undefined)
    fault = await attempt(options, view, "keep the shipping", () =>
      applyShipping(options, view, job, object),
    );
  if (check === undefined) options.shippingChecks.delete(network.uid);
  else
    options.shippingChecks.set(network.uid, { ...check, ...(fault && { fault: fault.message }) });
  return check && fault;
}

async function applyShipping(
  options: ReconcileOptions,
  view: NetworkView,
  { bucket, continuous, sources, checksTokens }: ShippingJob,
  object: NetworkObject,
): Promise<void> {
  const { network, genesis } = view.facts;
  if (genesis.state !== "Present") return;
  const deployment = findShippingDeployment(options, network);
  const access = await accessTo(options.http, network, bucket);
  if ("fault" in access) throw new TerminalError(access.fault);
  if (checksTokens) for (const source of sources) await keepToken(options, view, source);
  // A pod of operator 0.3.0 is not restarted only to name its image.
  const omitsImage =
    readPodAnnotation(deployment, MEMBERS_ANNOTATION) === formatSavedMembers(genesis.genesis) &&
    nodeContainerIn(objectIn(objectIn(deployment?.spec, "template"), "spec"))?.["image"] ===
      pinned(network, imageOf(network, "shipping"));
  const input = { continuous, access, genesis: genesis.genesis, sources, omitsImage };
  for (const manifest of shippingObjects(contextOf(options, view), input))
    await applyOne(options, object, manifest);
}

export async function keepToken(
  options: ReconcileOptions,
  view: NetworkView,
  { member: name, nodeID }: ShippingSource,
): Promise<void> {
  const { network, members } = view.facts;
  const { member } = members.find((each) => each.member.name === name) ?? {};
  const ref = { kind: KINDS.Secret, namespace: network.namespace };
  const stored = await readIfThere(options.http, { ...ref, name: tokenName(network.name, nodeID) });
  if (stored !== undefined || member === undefined) return;
  using keys = await options.custody.open(network, member);
  if (keys === undefined)
    throw new TerminalError(`Secret ${keysName(network.name, member)} is gone`);
  const secret = tokenSecret(contextOf(options, view), nodeID, backupToken(keys.node.seed));
  await createOnce(options, KINDS.Secret, secret);
}
