// Builds kind's cluster configuration.
import { stringify } from "yaml";

export interface KindShape {
  readonly workers: number;
  /** Pods and Services have IPv6 addresses only. */
  readonly isIpv6?: boolean;
  /**
   * Containers get their control groups without systemd. With systemd on cgroup v1, runc freezes a container to set
   * its limits. On a busy machine that fails ("unable to freeze"), and the pod does not start. The kubelet may also
   * never start, because its control group "has some missing paths".
   */
  readonly usesCgroupfs?: boolean;
}

/** The pod network of the whole cluster: kind's default. */
export const podSubnet = "10.244.0.0/16";
/** Global addresses, as clouds give them to pods. This range is reserved for documentation. */
export const ipv6PodSubnet = "2001:db8:244::/56";
const maxPods = 300;
/** A /23 per node: 510 addresses, so that 300 pods fit; the default /24 ends at 254. */
const nodeMaskBits = 23;

/**
 * By default each controller may send 20 requests a second. That limit, rather than the machine, would
 * delay the pods of fifty StatefulSets.
 */
const controllerRate = { "kube-api-qps": "100", "kube-api-burst": "200" };

const runcWithoutSystemd = `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
SystemdCgroup = false
`;

/** kind's cluster configuration as YAML. */
export function kindConfig({ workers, isIpv6 = false, usesCgroupfs = false }: KindShape): string {
  const cgroups = usesCgroupfs ? { cgroupDriver: "cgroupfs" } : {};
  return stringify({
    kind: "Cluster",
    apiVersion: "kind.x-k8s.io/v1alpha4",
    networking: isIpv6
      ? { ipFamily: "ipv6", podSubnet: ipv6PodSubnet, apiServerAddress: "127.0.0.1" }
      : { podSubnet },
    ...(usesCgroupfs ? { containerdConfigPatches: [runcWithoutSystemd] } : {}),
    kubeadmConfigPatches: [
      stringify({ kind: "KubeletConfiguration", maxPods, serializeImagePulls: false, ...cgroups }),
      stringify({
        kind: "ClusterConfiguration",
        controllerManager: {
          extraArgs: {
            "node-cidr-mask-size": String(isIpv6 ? 64 : nodeMaskBits),
            ...controllerRate,
          },
        },
      }),
    ],
    nodes: [
      { role: "control-plane" },
      ...Array.from({ length: workers }, () => ({ role: "worker" })),
    ],
  });
}
