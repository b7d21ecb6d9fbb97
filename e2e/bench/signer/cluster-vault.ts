// A Vault in a pod, as the guide prepares it: TLS, a Kubernetes login, and one policy that confines each signer to its
// own key. Its administrator comes through a port-forward.

import { linkSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { disposableFolder } from "../../tools/cluster/cache.ts";
import type { Cluster } from "../../tools/cluster/cluster.ts";
import { baseImageNames, versions } from "../../tools/cluster/versions.ts";
import type { KubeAccess } from "../../tools/network/kube-access.ts";
import { freePort } from "../../tools/processes/free-port.ts";
import { LoggedProgram } from "../../tools/processes/logged-program.ts";
import { ensureVault, vaultConfig, writeCertificate } from "../../tools/processes/vault.ts";
import { signerPolicy, VaultAdmin } from "../../tools/processes/vault-admin.ts";
import { Progress } from "../../tools/progress.ts";
import { until } from "../chaos/networks.ts";
import { WAIT_MS } from "../clusters/steps.ts";

const PORT = 8200;
const ADMIN_PORT = 8100;
const ROLE = "timecoin";
const metadata = { name: "vault", labels: { app: "vault" } };

/** For `spec.validators.signer.vault`, in the same namespace. */
export const VAULT_SPEC = {
  address: `https://vault:${PORT}`,
  role: ROLE,
  audience: "vault",
  caConfigMapRef: { name: "vault" },
};

export class ClusterVault extends VaultAdmin implements AsyncDisposable {
  readonly #forward: LoggedProgram;

  private constructor({ cluster, namespace }: KubeAccess, port: number) {
    super(`http://127.0.0.1:${port}`);
    const target = [
      "--kubeconfig",
      cluster.kubeconfigPath,
      "--context",
      cluster.context,
      "--namespace",
      namespace,
    ];
    this.#forward = new LoggedProgram("vault-forward", cluster.kubectlPath, [
      ...target,
      "port-forward",
      "pod/vault",
      `${port}:${ADMIN_PORT}`,
    ]);
  }

  /** Its objects are deleted with the namespace. */
  static async start(kube: KubeAccess): Promise<ClusterVault> {
    const items = [
      ...(await account(kube)),
      ...(await files()),
      ...server(await loadImage(kube.cluster)),
    ];
    await kube.apply({ apiVersion: "v1", kind: "List", items });
    await until(kube, "pod/vault", "Ready", WAIT_MS);
    await using starting = new AsyncDisposableStack();
    const vault = starting.use(new ClusterVault(kube, await freePort()));
    await vault.initialize();
    await vault.#admitSigners(kube.namespace);
    starting.move();
    return vault;
  }

  /** Without it the signers still read their keys, so they stay ready. */
  async allowSigning(isAllowed: boolean): Promise<void> {
    const { data } = await this.request<{ data: { accessor: string } }>("sys/auth/kubernetes");
    const own = `identity.entity.aliases.${data.accessor}.metadata.service_account`;
    const whole = signerPolicy(`timecoin.{{${own}_namespace}}.{{${own}_name}}.*`);
    const policy = isAllowed ? whole : whole.replace(/^path "transit\/sign.*/m, "");
    await this.request(`sys/policies/acl/${ROLE}`, { policy });
  }

  /** Of every version of every key, as hex. */
  async publicKeys(): Promise<readonly string[]> {
    const names = await this.request<{ data: { keys: string[] } }>("transit/keys?list=true");
    const found: string[] = [];
    for (const name of names.data.keys) {
      const { data } = await this.request<{
        data: { keys: Record<string, { public_key: string }> };
      }>(`transit/keys/${name}`);
      for (const { public_key } of Object.values(data.keys))
        found.push(Buffer.from(public_key, "base64").toString("hex"));
    }
    return found;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#forward.end("SIGKILL");
  }

  async #admitSigners(namespace: string): Promise<void> {
    await this.request("sys/auth/kubernetes", { type: "kubernetes" });
    await this.request("auth/kubernetes/config", {
      kubernetes_host: "https://kubernetes.default.svc",
    });
    await this.allowSigning(true);
    await this.request(`auth/kubernetes/role/${ROLE}`, {
      bound_service_account_names: "*-signer",
      bound_service_account_namespaces: namespace,
      audience: VAULT_SPEC.audience,
      token_policies: ROLE,
      token_no_default_policy: true,
      // So short that every signer renews its token and logs in again during a run.
      token_ttl: "30s",
      token_max_ttl: "60s",
    });
  }
}

/** The program needs no library, but the dynamic loader. The cluster already has the layers of this base. */
async function loadImage(cluster: Cluster): Promise<string> {
  using root = disposableFolder("vault-image");
  linkSync(await ensureVault(new Progress()), join(root.path, "vault"));
  writeFileSync(join(root.path, "Dockerfile"), `FROM ${baseImageNames.node}\nCOPY vault /vault\n`);
  const image = `timecoin/test-vault:${versions.condaVault}`;
  await cluster.buildImage({ image, root: root.path, dockerfile: "Dockerfile", inputs: ["vault"] });
  return await cluster.loadImage(image);
}

/** It may review the signers' tokens. */
async function account(kube: KubeAccess): Promise<readonly object[]> {
  const { namespace } = kube;
  const uid = (await kube.find("namespace", namespace))?.metadata.uid;
  const ownerReferences = [{ apiVersion: "v1", kind: "Namespace", name: namespace, uid }];
  const apiGroup = "rbac.authorization.k8s.io";
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    {
      apiVersion: `${apiGroup}/v1`,
      kind: "ClusterRoleBinding",
      metadata: { name: `vault-${uid}`, ownerReferences },
      roleRef: { apiGroup, kind: "ClusterRole", name: "system:auth-delegator" },
      subjects: [{ kind: "ServiceAccount", name: "vault", namespace }],
    },
  ];
}

async function files(): Promise<readonly object[]> {
  using folder = disposableFolder("vault-tls");
  const made = await writeCertificate(folder.path, "DNS:vault");
  const [cert, key] = [made.tls_cert_file, made.tls_key_file].map((path) =>
    readFileSync(path, "utf8"),
  );
  const config = vaultConfig("/data/vault", [
    { address: `127.0.0.1:${ADMIN_PORT}`, tls_disable: true },
    { address: `0.0.0.0:${PORT}`, tls_cert_file: "/config/cert", tls_key_file: "/config/key" },
  ]);
  return [
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      stringData: { cert, key, "config.json": config },
    },
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "ca.crt": cert } },
  ];
}

function server(image: string): readonly object[] {
  const container = {
    name: "vault",
    image,
    command: ["/vault", "server", "-config=/config/config.json"],
    env: [
      { name: "HOME", value: "/data" },
      { name: "AWS_EC2_METADATA_DISABLED", value: "true" },
    ],
    resources: { requests: { cpu: "100m" } },
    startupProbe: { tcpSocket: { port: PORT }, periodSeconds: 1, failureThreshold: 300 },
    volumeMounts: ["config", "data"].map((name) => ({ name, mountPath: `/${name}` })),
  };
  const volumes = [
    { name: "config", secret: { secretName: "vault" } },
    { name: "data", emptyDir: {} },
  ];
  const spec = {
    serviceAccountName: "vault",
    enableServiceLinks: false,
    containers: [container],
    volumes,
  };
  return [
    { apiVersion: "v1", kind: "Pod", metadata, spec },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: metadata.labels, ports: [{ port: PORT }] },
    },
  ];
}
