// A copy of a validator's pod, with its node key, its key reference and a copy of its data. It has none of the
// operator's labels, so the operator leaves it alone.

import type { KubeAccess } from "../../tools/network/kube-access.ts";

export const SECOND_NODE = "second-node";
const labels = { app: SECOND_NODE };

interface PodSpec {
  readonly containers: readonly { readonly image: string }[];
  readonly volumes: readonly { readonly name: string }[];
}

/** The operator's policies would keep it from the signer and the peers. */
const ADMIT = {
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name: SECOND_NODE },
  spec: {
    podSelector: { matchExpressions: [{ key: "timecoin.dev/member", operator: "Exists" }] },
    ingress: [{ from: [{ podSelector: { matchLabels: labels } }] }],
  },
};

/** The chain must be halted, so that the data does not change while it is copied. */
export async function startSecondNode(kube: KubeAccess, pod: string): Promise<void> {
  const original = await kube.find("pod", pod);
  if (original === undefined) throw new Error(`there is no pod ${pod}`);
  const { containers, volumes } = original["spec"] as unknown as PodSpec;
  const copy = {
    name: "copy",
    image: containers[0]?.image,
    command: ["cp", "-r", "/original/.", "/data"],
    volumeMounts: [
      { name: "original", mountPath: "/original", readOnly: true },
      { name: "data", mountPath: "/data" },
    ],
  };
  const renamed = volumes.map((one) => (one.name === "data" ? { ...one, name: "original" } : one));
  await kube.apply(ADMIT);
  await kube.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: SECOND_NODE, labels, annotations: original.metadata.annotations },
    spec: {
      ...original.spec,
      initContainers: [copy],
      volumes: [...renamed, { name: "data", emptyDir: {} }],
    },
  });
}
