/**
 * Labels and annotations of the pods that run to completion. An ordinary sidecar would keep such a pod running, so
 * Istio and Linkerd are asked for none, or for a native one, which ends with the pod.
 */
import type { NetworkSpec } from "../../api/network-spec.ts";

type Metadata = NetworkSpec["template"]["metadata"];

/** For a pod that opens no connection. */
export const NO_SIDECAR: Metadata = {
  labels: { "sidecar.istio.io/inject": "false" },
  annotations: { "linkerd.io/inject": "disabled" },
};

/** For a pod that calls the members. These annotations do not turn injection on. */
export const NATIVE_SIDECAR: Metadata = {
  labels: {},
  annotations: {
    "sidecar.istio.io/nativeSidecar": "true",
    "config.alpha.linkerd.io/proxy-enable-native-sidecar": "true",
    "config.beta.linkerd.io/proxy-enable-native-sidecar": "true",
  },
};

/** `sidecar` overrides `template`, whose mesh settings are meant for members. `platform.jobMetadata` overrides both. */
export function jobMetadata(spec: NetworkSpec, template: Metadata, sidecar: Metadata): Metadata {
  const own = spec.platform?.jobMetadata;
  return {
    labels: { ...template.labels, ...sidecar.labels, ...own?.labels },
    annotations: { ...template.annotations, ...sidecar.annotations, ...own?.annotations },
  };
}
