// The network of tests and benchmarks: four validators with requests small enough for two cores.

import type { InstalledProduct } from "../../../tools/network/operator-release.ts";

export const SMALL_TEMPLATE = {
  resources: { requests: { cpu: "50m", memory: "96Mi" }, limits: { memory: "512Mi" } },
  storage: { size: "1Gi" },
};

/** `changes` replace whole fields of the spec. */
export function smallNetwork(
  name: string,
  product: InstalledProduct,
  changes: object = {},
): object {
  return {
    apiVersion: "timecoin.dev/v1alpha1",
    kind: "TimeCoinNetwork",
    metadata: { name },
    spec: {
      image: { repository: product.repository, tag: product.tag },
      chain: { id: name, profile: "Devnet" },
      validators: { replicas: 4 },
      template: SMALL_TEMPLATE,
      ...changes,
    },
  };
}
