// The images that a newcomer's engine pulls, made from those of this machine: Node's as it is, and the node
// image of kind with a pod network inside, as the official one has.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import { withCacheLock } from "../../../tools/cluster/cache-lock.ts";
import { keyLabel } from "../../../tools/cluster/docker.ts";
import { ensureEngine } from "../../../tools/cluster/engine.ts";
import { buildImage, storageImageNames } from "../../../tools/cluster/packages/component-images.ts";
import { makeFromPackages } from "../../../tools/cluster/packages/from-packages.ts";
import { cniConflist } from "../../../tools/cluster/packages/pod-network.ts";
import { baseImageNames } from "../../../tools/cluster/versions.ts";
import type { Progress } from "../../../tools/programs/progress.ts";

/** An image without our label is one that we did not build. */
const unlabelled = `LABEL ${keyLabel}=`;
/** Node's official image has no certificate store and knows nothing of this machine. */
const plainNode = [
  `FROM ${baseImageNames.node}`,
  "RUN rm -rf /etc/ssl/certs /usr/local/share/ca-certificates",
  "ENV NODE_EXTRA_CA_CERTS= NPM_CONFIG_REGISTRY=",
  unlabelled,
];
/** What the first node of a cluster gets of the pod network. */
const firstSubnet = "10.244.0.0/23";

/**
 * As in the official image, a pod writes the node's CNI configuration. If the file existed from the start,
 * DNS and storage would start before kube-proxy, and lose 30 s on their first call.
 */
function podNetworkManifest(): string {
  const name = "pod-network";
  const labels = { app: name };
  const script = 'printf %s "$CONFIG" > /net.d/new && mv /net.d/new /net.d/10-pods.conflist';
  const container = {
    name,
    image: storageImageNames.helper,
    command: ["sh", "-c", `${script} && exec sleep infinity`],
    env: [{ name: "CONFIG", value: cniConflist(firstSubnet) }],
    volumeMounts: [{ name, mountPath: "/net.d" }],
  };
  const spec = {
    hostNetwork: true,
    tolerations: [{ operator: "Exists" }],
    containers: [container],
    volumes: [{ name, hostPath: { path: "/etc/cni/net.d" } }],
  };
  return stringify({
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace: "kube-system" },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
}

export interface OfficialImages {
  readonly node: string;
  readonly kindNode: string;
}

/** Local names of both. */
export async function makeOfficialImages(progress: Progress): Promise<OfficialImages> {
  const images = { node: "timecoin-official/node:1", kindNode: "timecoin-official/kind-node:1" };
  const kindNode = await withCacheLock(progress, async () => {
    await ensureEngine(progress, true);
    return await makeFromPackages(progress, { yes: true, images: [] });
  });
  using scratch = disposableFolder("official");
  await buildImage(images.node, scratch.path, plainNode);
  const files = join(scratch.path, "files");
  mkdirSync(join(files, "kind/manifests"), { recursive: true });
  writeFileSync(join(files, "kind/manifests/default-cni.yaml"), podNetworkManifest());
  await buildImage(images.kindNode, scratch.path, [
    `FROM ${kindNode}`,
    "COPY files/ /",
    unlabelled,
  ]);
  return images;
}
