// KubeAccess that reads over a kept-alive HTTPS connection. The tests poll several times a second, and each kubectl
// process costs 0.1 s of CPU. Writes still go through kubectl, as a user's do.

import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { parse } from "yaml";
import { KubeAccess, type KubeJson } from "../../tools/network/kube-access.ts";

const REQUEST_MS = 60_000;
const CORE = "api/v1";
const TIMECOIN = "apis/timecoin.dev/v1alpha1";

/** API prefix, plural, and the other names that kubectl accepts. kubectl reads the kinds that are not listed. */
const NAMESPACED_KINDS = [
  [CORE, "configmaps", "configmap"],
  [CORE, "events"],
  [CORE, "persistentvolumeclaims", "pvc"],
  [CORE, "pods", "pod"],
  [CORE, "secrets", "secret"],
  [CORE, "serviceaccounts"],
  [CORE, "services"],
  ["apis/apps/v1", "statefulsets", "statefulset"],
  ["apis/networking.k8s.io/v1", "networkpolicies"],
  ["apis/policy/v1", "poddisruptionbudgets", "pdb"],
  [TIMECOIN, "timecoinchaos", "tcx"],
  [TIMECOIN, "timecoinnetworks", "tcn"],
  [TIMECOIN, "timecoinnodes", "tcnode"],
];

/** The API server, or the pod behind its proxy, has responded with an error. */
export class ApiError extends Error {
  readonly status: number;

  constructor(path: string, status: number, body: string) {
    super(`${path}: HTTP ${status}: ${body}`);
    this.status = status;
  }
}

export class DirectAccess extends KubeAccess {
  #connection: ReturnType<typeof connectionOf> | undefined;

  override async find(kind: string, name: string): Promise<KubeJson | undefined> {
    const path = this.#pathOf(kind);
    if (path === undefined) return await super.find(kind, name);
    try {
      return JSON.parse(await this.request(`${path}/${name}`)) as KubeJson;
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return undefined;
      throw error;
    }
  }

  override async list(kinds: string, selector = ""): Promise<readonly KubeJson[]> {
    const lists = kinds.split(",").map(async (kind) => {
      const path = this.#pathOf(kind);
      if (path === undefined) return await super.list(kind, selector);
      const body = await this.request(`${path}?labelSelector=${encodeURIComponent(selector)}`);
      const list = JSON.parse(body) as { kind: string; items: readonly KubeJson[] };
      // The items of a built-in kind do not name it.
      return list.items.map((item) => ({ kind: list.kind.replace(/List$/, ""), ...item }));
    });
    return (await Promise.all(lists)).flat();
  }

  protected override async request(path: string, body?: string): Promise<string> {
    if (!this.cluster.isKind) return await super.request(path, body);
    this.#connection ??= connectionOf(this.cluster.kubeconfigPath);
    const { server, ...tls } = this.#connection;
    const method = body === undefined ? "GET" : "POST";
    const headers = { "content-type": "application/json" };
    const options = { ...tls, method, headers, signal: AbortSignal.timeout(REQUEST_MS) };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(new URL(path, server), options, resolve).on("error", reject).end(body);
    });
    const { statusCode = 0 } = response;
    const content = await text(response);
    if (statusCode !== 200) throw new ApiError(path, statusCode, content);
    return content;
  }

  #pathOf(kind: string): string | undefined {
    if (!this.cluster.isKind) return undefined;
    const [prefix, plural] = NAMESPACED_KINDS.find((names) => names.includes(kind)) ?? [];
    return prefix && `/${prefix}/namespaces/${this.namespace}/${plural}`;
  }
}

/** kind's kubeconfig has one cluster and one user, with the certificates inline. */
function connectionOf(kubeconfigPath: string) {
  const { clusters, users } = parse(readFileSync(kubeconfigPath, "utf8")) as {
    clusters: [{ cluster: Record<string, string> }];
    users: [{ user: Record<string, string> }];
  };
  const fields = { ...clusters[0].cluster, ...users[0].user };
  const decoded = (name: string) => Buffer.from(fields[name] ?? "", "base64").toString();
  return {
    server: fields["server"],
    ca: decoded("certificate-authority-data"),
    cert: decoded("client-certificate-data"),
    key: decoded("client-key-data"),
  };
}
