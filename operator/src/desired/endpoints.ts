/** The URLs of a network's RPC Service and Ingress, for its status. */
import type { NetworkStatus } from "../api/network-status.ts";
import type { BuildContext } from "./context.ts";
import { rpcServiceName } from "./names.ts";
import { portsOf } from "./ports.ts";

export function endpointsOf({
  name,
  namespace,
  spec,
}: BuildContext["network"]): NetworkStatus["endpoints"] {
  const rpc = `http://${rpcServiceName(name)}.${namespace}.svc:${portsOf(spec.chain.profile).rpc}`;
  const { ingress } = spec.expose.rpc;
  if (ingress === undefined) return { rpc };
  return { rpc, ingress: `${ingress.tlsSecretName === "" ? "http" : "https"}://${ingress.host}` };
}
