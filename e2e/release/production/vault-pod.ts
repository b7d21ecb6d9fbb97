// A Vault in a pod, as the guide prepares it: TLS, a Kubernetes login, and one policy that confines each signer to its
// own key. Its administrator comes through a port-forward.

import { readFileSync } from "node:fs";
import { disposableFolder } from "../../../tools/cluster/cache.ts";
import type { Cluster } from "../../../tools/cluster/cluster.ts";
import { versions } from "../../../tools/cluster/versions.ts";
import type { KubeAccess } from "../../../tools/network/kube-access.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { loadProgramImage, type ProgramPodOptions } from "../../bench/clusters/program-pod.ts";
import { freePort } from "../../harness/processes/free-port.ts";
import { LoggedProgram } from "../../harness/processes/logged-program.ts";
import { ensureVault, writeCertificate } from "../../harness/processes/vault.ts";
import { signerPolicy, VaultAdmin } from "../../harness/processes/vault-admin.ts";

const PORT = 8200;
export const ADMIN_PORT = 8100;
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

  private constructor({ cluster, namespace }: KubeAccess, pod: string, port: number) {
    super(`http://127.0.0.1:${port}`);
    const target = [
      "--kubeconfig",
      cluster.kubeconfigPath,
      "--context",
      cluster.context,
      "--namespace",
      namespace,
    ];
    this.#forward = new LoggedProgram(`${pod}-forward`, cluster.kubectlPath, [
      ...target,
      "port-forward",
      `pod/${pod}`,
      `${port}:${ADMIN_PORT}`,
    ]);
  }

  static async connect(kube: KubeAccess, pod: string): Promise<ClusterVault> {
    return new ClusterVault(kube, pod, await freePort());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#forward.end("SIGKILL");
  }

  async admitSigners(namespace: string, lifetime: object): Promise<void> {
    await this.request("sys/auth/kubernetes", { type: "kubernetes" });
    await this.request("auth/kubernetes/config", {
      kubernetes_host: "https://kubernetes.default.svc",
    });
    const { data } = await this.request<{ data: { accessor: string } }>("sys/auth/kubernetes");
    const own = `identity.entity.aliases.${data.accessor}.metadata.service_account`;
    const policy = signerPolicy(`timecoin.{{${own}_namespace}}.{{${own}_name}}.*`);
    await this.request(`sys/policies/acl/${ROLE}`, { policy });
    await this.request(`auth/kubernetes/role/${ROLE}`, {
      bound_service_account_names: "*-signer",
      bound_service_account_namespaces: namespace,
      audience: VAULT_SPEC.audience,
      token_policies: ROLE,
      token_no_default_policy: true,
      ...lifetime,
    });
  }
}

export async function vaultPodOptions(cluster: Cluster): Promise<ProgramPodOptions> {
  const image = await loadProgramImage(
    cluster,
    await ensureVault(new Progress()),
    versions.condaVault,
  );
  const command = ["/vault", "server", "-config=/config/config.json"];
  return { ...image, app: "vault", name: "vault", command, port: PORT };
}

export const vaultListeners = (adminHost: string): readonly object[] => [
  { address: `${adminHost}:${ADMIN_PORT}`, tls_disable: true },
  { address: `0.0.0.0:${PORT}`, tls_cert_file: "/config/cert", tls_key_file: "/config/key" },
];

/** It may review the signers' tokens. */
export async function vaultAccount(kube: KubeAccess): Promise<readonly object[]> {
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

export async function vaultFiles(host: string, config: string): Promise<readonly object[]> {
  using folder = disposableFolder("vault-tls");
  const made = await writeCertificate(folder.path, `DNS:${host}`);
  const [cert, key] = [made.tls_cert_file, made.tls_key_file].map((path) =>
    readFileSync(path, "utf8"),
  );
  const labels = { ...metadata.labels, "grant.timecoin.dev/demo": "true" };
  return [
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      stringData: { cert, key, "config.json": config },
    },
    {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { ...metadata, labels },
      data: { "ca.crt": cert },
    },
  ];
}
