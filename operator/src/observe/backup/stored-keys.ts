/** Reads the objects that go into the encrypted file of keys, and the pod that uploads it. */

import { hash } from "node:crypto";
import { KeysStored } from "@timecoin/runtime/daemon/stored-keys";
import { parseJson } from "@timecoin/sdk/client/http";
import { isRestoreOpen } from "../../api/backup-spec.ts";
import { VALIDATOR_GROUP } from "../../api/network-spec.ts";
import {
  type KeysUpload,
  KeysUploadSchema,
  MAX_STORED_KEYS,
  revokedRecipientsOf,
  SPEC_DIGITS,
} from "../../api/stored-keys.ts";
import {
  keysConfigMapName,
  keysPodName,
  UPLOAD_ANNOTATION,
} from "../../desired/backup/keys-pod.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { portable, savedNames, savedSpec } from "../../desired/keys/saved-objects.ts";
import { ROSTER_ANNOTATION } from "../../desired/labels.ts";
import { keysName, type Member, validatorNamed, withNextKey } from "../../desired/names.ts";
import { eachLimited } from "../../kube/each-limited.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { JsonObject, KubeObject } from "../../kube/types.ts";
import type { KeysPodFacts } from "../../plan/backup/facts.ts";
import { keysDestinationOf } from "../../plan/backup/stored-keys.ts";
import type { Facts } from "../../plan/facts.ts";
import { isGranted, referenceId, referencesOf } from "../../plan/validation/grants.ts";
import { loadedFrom } from "../keys/key-custody.ts";
import { nodeContainerOf, objectIn, textIn } from "../object-facts.ts";
import type { ObserveOptions } from "../observation.ts";
import { bucketPodFactsOf } from "./bucket-pods.ts";

const PARALLEL_READS = 8;

type Network = Facts["network"];

/** The members, the former validators, and the next validator, whose key may be imported already. */
function keyOwners({ members }: Facts, { roster }: GenesisFacts): readonly Member[] {
  const numbered = Array.from({ length: roster.nextNumber + 1 }, (_, number) =>
    validatorNamed(`${VALIDATOR_GROUP}-${number}`),
  );
  const all = [...numbered, ...members.map(({ member }) => member)];
  return [...new Map(all.map((member) => [member.name, member])).values()];
}

/** Sorted by name. The operator cannot list Secrets, so it reads each name that a key may have. */
export async function readSavedObjects(
  { http }: ObserveOptions,
  facts: Facts,
  genesis: GenesisFacts,
): Promise<readonly KubeObject[]> {
  const { network } = facts;
  const found = new Map<string, KubeObject>();
  const named = new Set(referencesOf(network.spec).map(referenceId));
  const read = async (kind: "Secret" | "ConfigMap", name: string): Promise<boolean> => {
    const item = await readIfThere(http, { kind: KINDS[kind], namespace: network.namespace, name });
    if (item === undefined) return false;
    // The author of the spec chooses both these names and the recipients.
    const isRefused = named.has(referenceId({ kind, name })) && !isGranted(network, item);
    if (!isRefused) found.set(`${name} ${kind}`, portable(network.name, item));
    return true;
  };
  await eachLimited(keyOwners(facts, genesis), PARALLEL_READS, async (owner) => {
    let key: Member = { ...owner, keyNumber: undefined };
    // A retired key may have been deleted.
    const isRetired = (): boolean => (key.keyNumber ?? 1) < (owner.keyNumber ?? 1);
    while ((await read("Secret", keysName(network.name, key))) || isRetired())
      key = withNextKey(key);
  });
  const { secrets, configMaps } = savedNames(network);
  for (const name of secrets) await read("Secret", name);
  for (const name of configMaps) await read("ConfigMap", name);
  return [...found.keys()].toSorted().flatMap((id) => found.get(id) ?? []);
}

/** A restore that has not ended may be a rehearsal, whose spec must not pass for the newest one of the chain. */
export const specToStore = ({ status }: Network, object: KubeObject): JsonObject | undefined =>
  isRestoreOpen(status.restore) ? undefined : savedSpec(object);

/** The bucket's own credentials do not count. They may change each hour, and whoever reads the file has valid ones. */
export function digestOf(
  network: Network,
  items: readonly KubeObject[],
  spec: JsonObject | undefined,
): string {
  const credentials = network.spec.backup?.bucket.secretRef?.name;
  const contents = items
    .filter(({ kind, metadata }) => kind !== "Secret" || metadata.name !== credentials)
    .map((item) => {
      const { name, annotations } = item.metadata;
      return [name, annotations?.[ROSTER_ANNOTATION], item.data, ...revokedRecipientsOf(item)];
    });
  const ofKeys = hash("sha256", JSON.stringify([keysDestinationOf(network), contents]));
  const ofSpec = hash("sha256", JSON.stringify([spec, ofKeys]));
  return `${ofSpec.slice(0, SPEC_DIGITS)}${ofKeys.slice(SPEC_DIGITS)}`;
}

/** Of the validator keys among `items`. The members do not count: a Secret may be newer than the list of members. */
export function keyHashesIn(network: Network, items: readonly KubeObject[]): string[] {
  const member = validatorNamed(`${VALIDATOR_GROUP}-0`);
  return items
    .flatMap((item) => {
      const loaded = loadedFrom(item, { network, member });
      if (!loaded.ok) return [];
      loaded.keys[Symbol.dispose]();
      return loaded.identity.keyHash;
    })
    .slice(0, MAX_STORED_KEYS);
}

function fileStoredBy(pod: KubeObject): Pick<KeysUpload, "file"> {
  const end = objectIn(objectIn(nodeContainerOf(pod), "state"), "terminated");
  const report = KeysStored.safeParse(parseJson(textIn(end, "message")));
  return report.success ? { file: report.data.name } : {};
}

export async function readKeysPod(
  { http, reflectors }: ObserveOptions,
  { name: network, namespace, uid }: Network,
): Promise<KeysPodFacts | undefined> {
  const object = reflectors.Pod.store.get(`${namespace}/${keysPodName(network)}`);
  if (object === undefined) return undefined;
  const pod = bucketPodFactsOf(object);
  const text = object.metadata.annotations?.[UPLOAD_ANNOTATION] ?? "";
  const upload =
    pod.ownerUid === uid ? KeysUploadSchema.safeParse(parseJson(text)).data : undefined;
  if (upload === undefined || pod.hasStarted)
    return { ...pod, upload: upload && { ...upload, ...fileStoredBy(object) }, lacksFile: false };
  const name = keysConfigMapName(network, upload);
  const file = await readIfThere(http, { kind: KINDS.ConfigMap, namespace, name });
  return { ...pod, upload, lacksFile: file === undefined };
}
