/** Reads the tasks and pods that work on the bucket, and at intervals the shipping pod's status and the keys. */

import { withBackupDefaults } from "../../../api/backup-spec.ts";
import type { KubeObject } from "../../../api/manifest.ts";
import { REENCRYPTED_ANNOTATION } from "../../../api/stored-keys.ts";
import { keysPodName } from "../../../desired/backup/keys-pod.ts";
import { loadPodName } from "../../../desired/backup/load-pod.ts";
import { formatSavedMembers } from "../../../desired/backup/saved-members.ts";
import { destinationOf, parseSources } from "../../../desired/backup/shipping.ts";
import { statePodName } from "../../../desired/copy/state-pod.ts";
import {
  BUCKET_LABEL,
  DESTINATION_ANNOTATION,
  LOAD_ANNOTATION,
  SOURCES_ANNOTATION,
} from "../../../desired/labels.ts";
import {
  bucketPodFactsOf,
  bucketPodsOf,
  storedBackupOf,
} from "../../../observe/backup/bucket-pods.ts";
import { askShipper, shippingPodOf } from "../../../observe/backup/shipping-pod.ts";
import { readKeysPod } from "../../../observe/backup/stored-keys.ts";
import { findPodRefusal, readPodAnnotation } from "../../../observe/deployment-facts.ts";
import { podAddressOf, podFactsOf } from "../../../observe/object-facts.ts";
import type { Observation } from "../../../observe/observation.ts";
import { runsOf } from "../../../observe/task/task-runs.ts";
import type {
  BucketFacts,
  KeysPodFacts,
  LoadPodFacts,
  ShippingObservation,
  ShippingProbe,
  StoredKeysFacts,
} from "../../../plan/backup/facts.ts";
import { keysDestinationOf } from "../../../plan/backup/stored-keys.ts";
import type { Facts } from "../../../plan/facts.ts";
import { awaitsCrd } from "../../../plan/facts.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { attempt } from "./attempt.ts";
import { findShippingDeployment, listShippingObjects } from "./shipping.ts";
import { readKeysDigest } from "./stored-keys.ts";

/** Between two probes of the shipping pod, unless an object changes. */
const PROBE_MS = 9_000;

export async function readBucketFacts(
  options: ReconcileOptions,
  observation: Observation,
  object: NetworkObject,
): Promise<BucketFacts> {
  const { reflectors } = options;
  const { network } = observation.facts;
  const others = [keysPodName(network.name), loadPodName(network.name), statePodName(network)];
  return {
    runs: runsOf(reflectors, network),
    restorePods: bucketPodsOf(reflectors, network).filter(({ name }) => !others.includes(name)),
    loadPod: readLoadPod(options, network),
    hasShippingObjects: listShippingObjects(options, network).length > 0,
    shipping: await readShipping(options, observation.facts),
    keys: await readStoredKeys(options, observation, object),
  };
}

function readLoadPod(
  { reflectors }: ReconcileOptions,
  { name, namespace }: Facts["network"],
): LoadPodFacts | undefined {
  const pod = reflectors.Pod.store.get(`${namespace}/${loadPodName(name)}`);
  if (pod?.metadata.labels?.[BUCKET_LABEL] !== name) return undefined;
  const { [LOAD_ANNOTATION]: intent = "", [SOURCES_ANNOTATION]: targets = "" } =
    pod.metadata.annotations ?? {};
  return { ...bucketPodFactsOf(pod), intent, targets: parseSources(targets) };
}

async function readShipping(
  options: ReconcileOptions,
  { network, genesis, leftovers, nowMs }: Facts,
): Promise<ShippingObservation | undefined> {
  const spec = network.spec.backup && withBackupDefaults(network.spec.backup);
  if (spec?.continuous === undefined) return undefined;
  const destination = destinationOf(network, spec.bucket);
  const pod = shippingPodOf(options.reflectors, network, destination);
  const deployment = findShippingDeployment(options, network);
  const inputs = JSON.stringify([
    [network.generation, awaitsCrd(network), leftovers.length],
    genesis.state === "Present" && formatSavedMembers(genesis.genesis, network),
    [deployment, pod].map((each) => each?.metadata.resourceVersion),
  ]);
  const known = options.shippingChecks.get(network.uid);
  const last = known?.probe.destination === destination ? known : undefined;
  const isRecent = last?.probe.inputs === inputs && Math.abs(nowMs - last.probe.atMs) < PROBE_MS;
  return {
    deployment: deployment && {
      hasDestination: readPodAnnotation(deployment, DESTINATION_ANNOTATION) === destination,
      sources: parseSources(readPodAnnotation(deployment, SOURCES_ANNOTATION)),
      podRefusal: findPodRefusal(deployment),
    },
    pod: pod && podFactsOf(pod),
    probe: isRecent
      ? last.probe
      : { atMs: nowMs, destination, inputs, ...(await askPod(options, pod)) },
    last,
  };
}

async function askPod(
  options: ReconcileOptions,
  pod: KubeObject | undefined,
): Promise<Pick<ShippingProbe, "response" | "fullBackup">> {
  const address = pod && podFactsOf(pod).running ? podAddressOf(pod) : undefined;
  const response =
    address === undefined ? undefined : await (options.askShipper ?? askShipper)(address);
  return { response, fullBackup: response?.fullBackup && storedBackupOf(response.fullBackup) };
}

async function readStoredKeys(
  options: ReconcileOptions,
  observation: Observation,
  object: NetworkObject,
): Promise<StoredKeysFacts | undefined> {
  const { facts } = observation;
  const { network, genesis } = facts;
  if (genesis.state !== "Present") return undefined;
  let pod: KeysPodFacts | undefined;
  let digest: string | undefined;
  const fault = await attempt(options, observation, "check the stored keys", async () => {
    pod = await readKeysPod(options, network);
    if (keysDestinationOf(network) !== undefined)
      digest = await readKeysDigest(options, facts, genesis.genesis, object);
  });
  const reencrypted = object.metadata.annotations?.[REENCRYPTED_ANNOTATION];
  return { pod, digest, fault: fault?.message, reencrypted };
}
