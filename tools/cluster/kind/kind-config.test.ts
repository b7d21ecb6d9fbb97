// Snapshots of kind's configuration.
import { describe, expect, it } from "vitest";
import { kindConfig } from "./kind-config.ts";

describe("kindConfig", () => {
  it("describes a control plane and two workers", () => {
    expect(kindConfig({ workers: 2 })).toBe(`kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking:
  podSubnet: 10.244.0.0/16
kubeadmConfigPatches:
  - |
    kind: KubeletConfiguration
    maxPods: 300
    serializeImagePulls: false
  - |
    kind: ClusterConfiguration
    controllerManager:
      extraArgs:
        node-cidr-mask-size: "23"
        kube-api-qps: "100"
        kube-api-burst: "200"
nodes:
  - role: control-plane
  - role: worker
  - role: worker
`);
  });

  it("describes a single node", () => {
    expect(kindConfig({ workers: 0 }).match(/role: /g)).toHaveLength(1);
  });
});
