/** Keeps the objects of spec.backup.continuous, and asks their pod how far it is. */
import { backupToken } from "@timecoin/sdk/node/backup";
import type { BackupSpec, BackupStatus, ContinuousSpec } from "../../../api/backup-spec.ts";
import type { Advice } from "../../../api/next-steps.ts";
import { tokenName, tokenSecret } from "../../../desired/backup/bucket-pods.ts";
import { formatSavedMembers } from "../../../desired/backup/saved-members.ts";
import {
  destinationOf,
  parseSources,
  type ShippingSource,
  shippingName,
  shippingObjects,
} from "../../../desired/backup/shipping.ts";
import {
  DESTINATION_ANNOTATION,
  MEMBERS_ANNOTATION,
  SOURCES_ANNOTATION,
} from "../../../desired/labels.ts";
import { keysName } from "../../../desired/names.ts";
import { imageOf, pinned } from "../../../desired/upgrade/member-image.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { accessTo } from "../../../observe/backup/bucket-secret.ts";
import { askShipper, shippingPodOf } from "../../../observe/backup/shipping-pod.ts";
import {
  listIn,
  nodeContainerIn,
  objectIn,
  podAddressOf,
  podFactsOf,
  textIn,
} from "../../../observe/object-facts.ts";
import { childOf } from "../../../observe/stores.ts";
import {
  memberWithoutPod,
  type ShippingFacts,
  shippingRecord,
  shippingSourcesOf,
  whyNotShipYet,
  whySilent,
} from "../../../plan/backup/shipping.ts";
import { createOnce } from "../../shared/bucket-objects.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions, ShippingCheck } from "../../shared/options.ts";
import { applyOne, type Work } from "../apply.ts";
import { remove } from "../prune.ts";
import { attempt } from "./attempt.ts";

/** The policy goes last, so that it outlasts the pod. */
const KINDS_OF_SHIPPING = ["Deployment", "Service", "NetworkPolicy"] as const;
/** Between two checks, unless an object changes. Each reads a Secret and calls the pod. */
const CHECK_MS = 9_000;
/** A StatefulSet creates a pod at once, unless the pod is refused. */
const REFUSED_POD_MS = 30_000;

export interface ShippingWork extends Work {
  readonly spec: BackupSpec;
  readonly continuous: ContinuousSpec;
  /** With the results of the Backup tasks. */
  readonly status: BackupStatus;
  /** Nothing may be written. */
  readonly isIdle: boolean;
}

const deploymentOf = ({ reflectors }: ReconcileOptions, { facts: { network } }: NetworkView) =>
  childOf(reflectors.Deployment, network, shippingName(network.name));

const annotationOf = (deployment: KubeObject | undefined, name: string): string =>
  textIn(
    objectIn(objectIn(objectIn(deployment?.spec, "template"), "metadata"), "annotations"),
    name,
  );

/** Returns the refusal, if there is one. */
export function removeShipping(
  options: ReconcileOptions,
  view: NetworkView,
  { object }: Work,
): Promise<Advice | undefined> {
  const { network } = view.facts;
  return attempt(options, view, "stop the shipping", async () => {
    for (const kind of KINDS_OF_SHIPPING) {
      const child = childOf(options.reflectors[kind], network, shippingName(network.name));
      if (child !== undefined && child.metadata.deletionTimestamp === undefined)
        await remove(options, kind, { child, object });
    }
  });
}

export async function keepShipping(
  options: ReconcileOptions,
  view: NetworkView,
  work: ShippingWork,
): Promise<ShippingCheck> {
  const { facts } = view;
  const { network, genesis, nowMs } = facts;
  const destination = destinationOf(network, work.spec.bucket);
  const pod = shippingPodOf(options.reflectors, network, destination);
  const deployment = deploymentOf(options, view);
  const isRunning = annotationOf(deployment, DESTINATION_ANNOTATION) === destination;
  const wait = isRunning ? undefined : whyNotShipYet(facts, work.spec, work.status);
  const inputs = JSON.stringify([
    [network.generation, work.isIdle, wait],
    genesis.state === "Present" && formatSavedMembers(genesis.genesis, network),
    [deployment, pod].map((each) => each?.metadata.resourceVersion),
  ]);
  const known = options.shippingChecks.get(network.uid);
  const last = known?.destination === destination ? known : undefined;
  if (last?.inputs === inputs && Math.abs(nowMs - last.seen.atMs) < CHECK_MS) return last;

  const podless = memberWithoutPod(facts)?.member.name;
  const podlessSinceMs = podless === undefined ? undefined : (last?.podlessSinceMs ?? nowMs);
  const yields = nowMs - (podlessSinceMs ?? nowMs) >= REFUSED_POD_MS;
  const hold = yields ? `${podless} gets no pod, so shipping leaves it its share of a quota` : wait;
  const seen = await askPod(options, view, { pod, hold });
  const isSilent = seen.response === undefined;
  let fault: Advice | undefined;
  if (!work.isIdle && yields) fault = await removeShipping(options, view, work);
  if (!work.isIdle && hold === undefined)
    fault = await attempt(options, view, "keep the shipping", () =>
      applyShipping(options, view, { ...work, isSilent }),
    );
  const record = shippingRecord(facts, last?.record ?? work.status, seen);
  const check = { inputs, destination, podlessSinceMs, seen, record, fault };
  options.shippingChecks.set(network.uid, check);
  return check;
}

async function askPod(
  options: ReconcileOptions,
  view: NetworkView,
  { pod, hold }: { readonly pod: KubeObject | undefined; readonly hold: string | undefined },
): Promise<ShippingFacts> {
  const address = pod && podFactsOf(pod).running ? podAddressOf(pod) : undefined;
  const ask = options.askShipper ?? askShipper;
  const refusal = listIn(deploymentOf(options, view)?.status, "conditions").find(
    (each) => each["type"] === "ReplicaFailure" && each["status"] === "True",
  );
  return {
    atMs: view.facts.nowMs,
    response: address === undefined ? undefined : await ask(address),
    silence: hold ?? whySilent(pod && podFactsOf(pod), textIn(refusal, "message")),
  };
}

async function applyShipping(
  options: ReconcileOptions,
  view: NetworkView,
  { spec, continuous, object, isSilent }: ShippingWork & { readonly isSilent: boolean },
): Promise<void> {
  const { network, genesis } = view.facts;
  const deployment = deploymentOf(options, view);
  // A new pod would lack a refused pull Secret.
  if (deployment !== undefined && network.grants?.refusal !== undefined) return;
  const current = parseSources(annotationOf(deployment, SOURCES_ANNOTATION));
  const sources = shippingSourcesOf(view.facts, current);
  if (genesis.state !== "Present" || sources.length === 0) return;
  const access = await accessTo(options.http, network, spec.bucket);
  if ("fault" in access) throw new TerminalError(access.fault);
  // A pod does not start without its tokens.
  if (isSilent || sources !== current)
    for (const source of sources) await keepToken(options, view, source);
  // A pod of operator 0.3.0 is not restarted only to name its image.
  const omitsImage =
    annotationOf(deployment, MEMBERS_ANNOTATION) === formatSavedMembers(genesis.genesis) &&
    nodeContainerIn(objectIn(objectIn(deployment?.spec, "template"), "spec"))?.["image"] ===
      pinned(network, imageOf(network, "shipping"));
  const input = { continuous, access, genesis: genesis.genesis, sources, omitsImage };
  for (const manifest of shippingObjects(contextOf(options, view), input))
    await applyOne(options, object, manifest);
}

async function keepToken(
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
