/**
 * The API server's base URL and, for each call, the current TLS and authentication options. client-node is used only
 * for kubeconfigs, exec plugins, OIDC and rotated token files, none of which a pod needs. Its agent has no keep-alive,
 * so it is replaced, except behind a proxy.
 */
import type { OutgoingHttpHeaders } from "node:http";
import { Agent, type RequestOptions } from "node:https";
import type { KubeConfig } from "@kubernetes/client-node";
import { Reloading, readCompleteText } from "@timecoin/runtime/reloading";
import { KubeError } from "../errors.ts";

export interface EndpointOptions extends RequestOptions {
  headers: OutgoingHttpHeaders;
}

export interface Endpoint {
  readonly server: URL;
  /** Headers, TLS material and agent for the next call; may read files or run an exec plugin. */
  requestOptions(): Promise<EndpointOptions>;
}

/** At most this many connections at once; each watch holds one. */
const MAX_SOCKETS = 128;
const TCP_KEEP_ALIVE_MS = 30_000;
/** As for kubectl, an intermediate authority is enough, without its root. */
const TRUST = { allowPartialTrustChain: true };

/** The endpoint of the current context of `config`. Throws Credentials if it has no cluster. */
export function kubeEndpoint(config: KubeConfig): Endpoint {
  const cluster = config.getCurrentCluster();
  if (cluster === null) {
    throw new KubeError({
      code: "Credentials",
      message: "the kubeconfig names no current cluster",
    });
  }
  const agents = new RotatingAgent();
  const server = new URL(cluster.server);
  // An HTTPS agent cannot reach a plain HTTP server, such as `kubectl proxy`.
  const direct = server.protocol === "https:" && (cluster.proxyUrl ?? "") === "";
  return {
    server,
    async requestOptions() {
      const headers: OutgoingHttpHeaders = {};
      const options = { headers, ...TRUST };
      await config.applyToHTTPSOptions(options);
      // A token file that ends in a newline would make an illegal header.
      const authorization = headers["Authorization"];
      if (typeof authorization === "string") headers["Authorization"] = authorization.trim();
      return direct ? { ...options, agent: agents.agentFor(options) } : options;
    },
  };
}

const ACCOUNT_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount";

/**
 * The endpoint of the pod's service account; undefined outside a pod. The kubelet rotates the files, so each call
 * rereads them.
 */
export function podEndpoint(
  environment: Readonly<Record<string, string | undefined>>,
  folder = ACCOUNT_FOLDER,
): Endpoint | undefined {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = "443" } = environment;
  if (host === undefined) return undefined;
  const agents = new RotatingAgent();
  const token = new Reloading({ read: () => readCompleteText(`${folder}/token`) });
  const authorities = new Reloading({ read: () => readCompleteText(`${folder}/ca.crt`) });
  return {
    server: new URL(`https://${host.includes(":") ? `[${host}]` : host}:${port}`),
    async requestOptions() {
      const headers = { Authorization: `Bearer ${token.current()}` };
      const options = { headers, ca: authorities.current(), ...TRUST };
      return { ...options, agent: agents.agentFor(options) };
    },
  };
}

/** One keep-alive agent for as long as the TLS material stays the same; a rotation starts a new one. */
class RotatingAgent {
  #agent: Agent | undefined;
  #material = "";

  agentFor(options: EndpointOptions): Agent {
    const { ca, cert, key, servername, rejectUnauthorized } = options;
    const material = JSON.stringify([ca, cert, key, servername, rejectUnauthorized].map(String));
    if (this.#agent === undefined || material !== this.#material) {
      this.#material = material;
      this.#agent = new Agent({
        keepAlive: true,
        keepAliveMsecs: TCP_KEEP_ALIVE_MS,
        maxSockets: MAX_SOCKETS,
        ...(ca === undefined ? {} : { ca }),
        ...(cert === undefined ? {} : { cert }),
        ...(key === undefined ? {} : { key }),
        ...(servername === undefined ? {} : { servername }),
        ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
      });
    }
    return this.#agent;
  }
}
