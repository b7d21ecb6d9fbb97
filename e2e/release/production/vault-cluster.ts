// Three Vault servers with Raft storage, in their own namespace. As with Vault's Helm chart, each server labels its own
// pod, and the Service vault-active selects the active server.

import type { Cluster } from "../../../tools/cluster/cluster.ts";
import { KubeAccess } from "../../../tools/network/kube-access.ts";
import { until } from "../../bench/chaos/networks.ts";
import { programPod, programService } from "../../bench/clusters/program-pod.ts";
import { WAIT_MS } from "../../bench/clusters/steps.ts";
import { raftConfig } from "../../harness/processes/vault.ts";
import { activeOf, formCluster, type VaultAdmin } from "../../harness/processes/vault-admin.ts";
import {
  ADMIN_PORT,
  ClusterVault,
  VAULT_SPEC,
  vaultAccount,
  vaultFiles,
  vaultListeners,
  vaultPodOptions,
} from "./vault-pod.ts";

const NAMESPACE = "vault";
const PODS = ["vault-0", "vault-1", "vault-2"] as const;
const HOST = `vault-active.${NAMESPACE}.svc`;
export const VAULT_CLUSTER_SPEC = { ...VAULT_SPEC, address: `https://${HOST}:8200` };

export interface VaultAccess {
  readonly secrets: VaultAdmin["secrets"];
  /** The certificate that signers must trust, as PEM. */
  readonly authority: string;
}

/** Starts the servers, and admits the signers of the namespace of `signers`. */
export async function startVaultCluster(signers: KubeAccess): Promise<VaultAccess> {
  const kube = new KubeAccess(signers.cluster, NAMESPACE);
  await kube.ensureNamespace();
  await kube.run(["delete", "pods", "--all"]);
  await kube.apply({ apiVersion: "v1", kind: "List", items: await objectsOf(kube) });
  for (const pod of PODS) await until(kube, `pod/${pod}`, "Ready", WAIT_MS);
  const leader = String((await kube.find("pod", PODS[0]))?.status?.["podIP"]);
  await using first = await ClusterVault.connect(kube, PODS[0]);
  await using second = await ClusterVault.connect(kube, PODS[1]);
  await using third = await ClusterVault.connect(kube, PODS[2]);
  await first.initialize();
  await first.admitSigners(signers.namespace, { token_ttl: "1h" });
  await formCluster(first, [second, third], `http://${leader}:${ADMIN_PORT}`);
  const authority = (await kube.find("configmap", "vault"))?.data?.["ca.crt"] ?? "";
  return { secrets: first.secrets, authority };
}

/** Runs `work` as the administrator, with all servers unsealed. */
export async function withVaultServers<T>(
  cluster: Cluster,
  { secrets }: VaultAccess,
  work: (servers: readonly VaultAdmin[]) => Promise<T>,
): Promise<T> {
  await using held = new AsyncDisposableStack();
  const servers: VaultAdmin[] = [];
  for (const pod of PODS) {
    const server = held.use(await ClusterVault.connect(new KubeAccess(cluster, NAMESPACE), pod));
    server.secrets = secrets;
    servers.push(server);
  }
  await Promise.all(servers.map((server) => server.unseal()));
  return await work(servers);
}

/** Permanently deletes a member's transit key. */
export async function deleteKeyOf(member: string, servers: readonly VaultAdmin[]): Promise<void> {
  const vault = await activeOf(servers);
  const { data } = await vault.request<{ data: { keys: string[] } }>("transit/keys?list=true");
  for (const name of data.keys.filter((key) => key.includes(`-${member}-signer.`))) {
    await vault.request(`transit/keys/${name}/config`, { deletion_allowed: true });
    await vault.request(`transit/keys/${name}`, undefined, "DELETE");
  }
}

async function objectsOf(kube: KubeAccess): Promise<readonly object[]> {
  const options = await vaultPodOptions(kube.cluster);
  const config = raftConfig("/data", vaultListeners("0.0.0.0"), {
    service_registration: { kubernetes: { namespace: NAMESPACE } },
  });
  const addresses = {
    VAULT_API_ADDR: "https://$(POD_IP):8200",
    VAULT_CLUSTER_ADDR: "https://$(POD_IP):8201",
  };
  const apiGroup = "rbac.authorization.k8s.io";
  const rbac = { apiVersion: `${apiGroup}/v1`, metadata: { name: "vault" } };
  return [
    ...(await vaultAccount(kube)),
    {
      ...rbac,
      kind: "Role",
      rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get", "update", "patch"] }],
    },
    {
      ...rbac,
      kind: "RoleBinding",
      roleRef: { apiGroup, kind: "Role", name: "vault" },
      subjects: [{ kind: "ServiceAccount", name: "vault", namespace: NAMESPACE }],
    },
    ...(await vaultFiles(HOST, config)),
    ...PODS.map((name) =>
      programPod({ ...options, name, env: { ...addresses, VAULT_K8S_POD_NAME: name } }),
    ),
    programService("vault-active", options.port, { "vault-active": "true" }),
  ];
}
