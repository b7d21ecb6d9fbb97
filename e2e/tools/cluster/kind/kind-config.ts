// The configuration that kind gets. Pure; called by kind-cluster.ts.
import { stringify } from "yaml";

export interface KindShape {
  readonly workers: number;
  /**
   * Containers get their control groups without systemd. With systemd on cgroup v1, runc freezes a container to set
   * its limits. On a busy machine that fails ("unable to freeze"), and the pod does not start. The kubelet may also
   * never start, because its control group "has some missing paths".
   */
  readonly usesCgroupfs?: boolean;
}

/** The pod network of all nodes together: kind's default. */
export const podSubnet = "10.244.0.0/16";
const maxPods = 300;
/** A /23 per node: 510 addresses, so that 300 pods fit; the default /24 ends at 254. */
const nodeMaskBits = 23;

/**
 * Each controller may send 20 requests a second by default, so fifty StatefulSets wait for their pods where the
 * machine would not make them wait.
 */
const controllerRate = { "kube-api-qps": "100", "kube-api-burst": "200" };

const runcWithoutSystemd = `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
SystemdCgroup = false
`;

/** kind's cluster configuration as YAML. */
export function kindConfig({ workers, usesCgroupfs = false }: KindShape): string {
  const cgroups = usesCgroupfs ? { cgroupDriver: "cgroupfs" } : {};
  return stringify({
    kind: "Cluster",
    apiVersion: "kind.x-k8s.io/v1alpha4",
    networking: { podSubnet },
    ...(usesCgroupfs ? { containerdConfigPatches: [runcWithoutSystemd] } : {}),
    kubeadmConfigPatches: [
      stringify({ kind: "KubeletConfiguration", maxPods, serializeImagePulls: false, ...cgroups }),
      stringify({
        kind: "ClusterConfiguration",
        controllerManager: {
          extraArgs: { "node-cidr-mask-size": String(nodeMaskBits), ...controllerRate },
        },
      }),
    ],
    nodes: [
      { role: "control-plane" },
      ...Array.from({ length: workers }, () => ({ role: "worker" })),
    ],
  });
}
