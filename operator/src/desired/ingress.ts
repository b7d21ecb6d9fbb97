/** The Ingress for RPC, if the spec asks for one. */
import type { Manifest } from "../api/manifest.ts";
import { annotated, type BuildContext, ownedUnless } from "./context.ts";
import { networkLabels } from "./labels.ts";
import { rpcServiceName } from "./names.ts";

export function rpcIngress(context: BuildContext): Manifest | undefined {
  const { network } = context;
  const { ingress } = network.spec.expose.rpc;
  if (ingress === undefined) return undefined;
  const { host, className, tlsSecretName, annotations } = ingress;
  const name = rpcServiceName(network.name);
  const backend = { service: { name, port: { name: "rpc" } } };
  const manifest: Manifest = {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: {
      name,
      namespace: network.namespace,
      labels: networkLabels(network.name),
      ...ownedUnless(false, context),
    },
    spec: {
      ...(className === "" ? {} : { ingressClassName: className }),
      ...(tlsSecretName === "" ? {} : { tls: [{ hosts: [host], secretName: tlsSecretName }] }),
      rules: [{ host, http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }],
    },
  };
  return annotated(manifest, annotations);
}
