// Pre-created volumes, as folders on kind's nodes. kind's provisioner starts a pod for each claim, and fifty
// of those take longer to start than fifty validators. `remove` deletes the volumes and folders.

import { docker } from "../../../tools/cluster/docker.ts";
import type { KubeAccess, KubeJson } from "../../../tools/network/kube-access.ts";

/** The StorageClass of the volumes. */
export const PREPARED_CLASS = "prepared";
const FOLDER = "/var/prepared-volumes";
const LABEL = "timecoin.dev/prepared-for";
const SIZE = "1Gi";

const isSchedulable = ({ spec }: KubeJson): boolean => {
  const { taints = [] } = (spec ?? {}) as { taints?: readonly { readonly effect: string }[] };
  return taints.every(({ effect }) => effect === "PreferNoSchedule");
};

const onNode = async (node: string, script: string): Promise<void> => {
  await docker(["exec", node, "sh", "-c", script], { timeoutMs: 60_000 });
};

/** A volume for a folder that exists on the node, and that non-root pods can write. */
function volumeOf(node: string, index: number, owner: string, className: string): object {
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: `${owner}-${node}-${index}`, labels: { [LABEL]: owner } },
    spec: {
      capacity: { storage: SIZE },
      accessModes: ["ReadWriteOnce"],
      persistentVolumeReclaimPolicy: "Retain",
      storageClassName: className,
      hostPath: { path: `${FOLDER}/${owner}/${index}`, type: "Directory" },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            {
              matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }],
            },
          ],
        },
      },
    },
  };
}

const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: PREPARED_CLASS },
  provisioner: "kubernetes.io/no-provisioner",
  volumeBindingMode: "WaitForFirstConsumer",
};

export class PreparedVolumes {
  readonly #kube: KubeAccess;
  readonly #nodes: readonly string[];

  private constructor(kube: KubeAccess, nodes: readonly string[]) {
    this.#kube = kube;
    this.#nodes = nodes;
  }

  /**
   * Creates `count` volumes on each schedulable node, for the claims in the namespace of `kube`. If `className` has a
   * provisioner, that serves the claims for which no such volume is free or large enough.
   */
  static async make(
    kube: KubeAccess,
    count: number,
    className = PREPARED_CLASS,
  ): Promise<PreparedVolumes> {
    const open = (await kube.list("nodes"))
      .filter(isSchedulable)
      .map(({ metadata }) => metadata.name);
    const volumes = new PreparedVolumes(kube, open);
    await volumes.remove();
    const folder = `${FOLDER}/${kube.namespace}`;
    for (const node of open) {
      await onNode(node, `for i in $(seq 0 ${count - 1}); do mkdir -m 0777 -p ${folder}/$i; done`);
    }
    const items = open.flatMap((node) =>
      Array.from({ length: count }, (_, index) => volumeOf(node, index, kube.namespace, className)),
    );
    await kube.apply({ apiVersion: "v1", kind: "List", items: [STORAGE_CLASS, ...items] });
    return volumes;
  }

  /** Removes all networks of the namespace, their claims, and the volumes with all data in them. */
  async remove(): Promise<void> {
    const { namespace } = this.#kube;
    // In this order: the claims of an existing network cannot be deleted.
    for (const kind of ["timecoinnetworks", "persistentvolumeclaims"]) {
      await this.#kube.run(["delete", kind, "--all"], { timeoutMs: 600_000 });
    }
    await this.#kube.run(["delete", "persistentvolumes", "-l", `${LABEL}=${namespace}`], {
      timeoutMs: 120_000,
    });
    for (const node of this.#nodes) await onNode(node, `rm -rf ${FOLDER}/${namespace}`);
  }
}
