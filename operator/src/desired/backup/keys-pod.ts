/** The pod that uploads the encrypted keys, and the ConfigMap that hands them to it. Neither has a plaintext key. */
import type { Manifest } from "../../api/manifest.ts";
import { ownerOf } from "../../api/network.ts";
import { haveSameKeys, type KeysUpload } from "../../api/stored-keys.ts";
import type { BuildContext } from "../context.ts";
import { NOT_BACKED_UP } from "../labels.ts";
import { CONFIG_FOLDER } from "../member/paths.ts";
import { configMount, type Mount } from "../task/one-shot-pod.ts";
import { imageOf, pinned } from "../upgrade/member-image.ts";
import { type BucketAccess, bucketArgs } from "./bucket.ts";
import { bucketPod } from "./bucket-pods.ts";

/** On the pod: what it uploads. The status takes it once the pod has succeeded. */
export const UPLOAD_ANNOTATION = "timecoin.dev/keys-upload";
export const KEYS_FILE = "keys.age";
const DEADLINE_SECONDS = 600;

/** With one name, only one upload runs at a time. */
export const keysPodName = (network: string): string => `${network}-store-keys`;

/** Each upload has its own, because a kubelet may still have the content of an earlier one. */
export const keysConfigMapName = (network: string, { digest, storedAt }: KeysUpload): string =>
  `${keysPodName(network)}-${digest.slice(0, 10)}-${storedAt.replaceAll(/\D/g, "")}`;

/** What `timed backup store-keys` needs to upload the file in this ConfigMap. */
export const storeKeysCommand = (
  series: string,
  configMap: string,
): { readonly flags: readonly string[]; readonly mounts: readonly Mount[] } => ({
  flags: [`--file=${CONFIG_FOLDER}/${KEYS_FILE}`, `--series=${series}`],
  mounts: [configMount({ configMap: { name: configMap } })],
});

export const keysFileOf = (metadata: Manifest["metadata"], base64: string): Manifest => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { ...metadata, labels: NOT_BACKED_UP },
  immutable: true,
  binaryData: { [KEYS_FILE]: base64 },
});

export function keysPod(
  context: BuildContext,
  access: BucketAccess,
  { genesisHash, upload }: { readonly genesisHash: string; readonly upload: KeysUpload },
): Manifest {
  const { network } = context;
  const last = network.status.storedKeys?.last;
  // Only a file with the same keys is replaced. An older image would refuse a flag, and ignores the variable.
  const replaced = last && haveSameKeys(last, upload) ? last.file : undefined;
  const { flags, mounts } = storeKeysCommand(network.uid, keysConfigMapName(network.name, upload));
  const pod = bucketPod(context, access, {
    name: keysPodName(network.name),
    owner: ownerOf(network),
    image: pinned(network, imageOf(network, "keys")),
    args: [...bucketArgs("store-keys", access, genesisHash), ...flags],
    env: replaced === undefined ? [] : [{ name: "TIMED_REPLACES", value: replaced }],
    annotations: { [UPLOAD_ANNOTATION]: JSON.stringify(upload) },
    mounts,
  });
  return { ...pod, spec: { ...pod.spec, activeDeadlineSeconds: DEADLINE_SECONDS } };
}

/** The pod owns it, so it is deleted with the pod. */
export const keysConfigMap = (
  { network }: BuildContext,
  upload: KeysUpload,
  { podUid, base64 }: { readonly podUid: string; readonly base64: string },
): Manifest => {
  const owner = { apiVersion: "v1", kind: "Pod", name: keysPodName(network.name), uid: podUid };
  const name = keysConfigMapName(network.name, upload);
  return keysFileOf({ name, namespace: network.namespace, ownerReferences: [owner] }, base64);
};
