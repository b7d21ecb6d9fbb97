// Records what an operator has left in a namespace of a real cluster: the custom resources with their status, the objects
// made for them, and the members' responses. All keys in a recording are throwaway keys.

import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { Cluster } from "../../tools/cluster/cluster.ts";
import { KubeAccess, type KubeJson } from "../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import type { InstalledProduct } from "../../tools/network/operator-release.ts";

export const WAIT_MS = 480_000;
export const API_VERSION = "timecoin.dev/v1alpha1";
const CONFIRMED = "timecoin.dev/confirm-deletion=true";
const KINDS = [
  "timecoinnetworks,timecoinnodes,timecoingroups,timecointasks,timecoinchaos,timecoinkeyreservations",
  "statefulsets,deployments,pods,persistentvolumeclaims,secrets,configmaps,services,serviceaccounts",
  "poddisruptionbudgets,networkpolicies,ingresses",
].join(",");

/** A release whose operator runs on a cluster. */
export interface InstalledRelease {
  readonly release: string;
  readonly checkout: string;
  readonly cluster: Cluster;
  readonly image: InstalledProduct;
}

/** Deletes the namespace if an earlier run has left it, and creates it. */
export async function emptyNamespace(cluster: Cluster, namespace: string): Promise<KubeAccess> {
  const kube = new KubeAccess(cluster, namespace);
  await deleteNamespace(kube);
  await kube.ensureNamespace();
  return kube;
}

export async function deleteNamespace(kube: KubeAccess): Promise<void> {
  // A Mainnet is deleted only with a confirmation.
  for (const { metadata } of await kube.list("tcn"))
    await kube.run(["annotate", "--overwrite", `tcn/${metadata.name}`, CONFIRMED]);
  const args = ["delete", "namespace", kube.namespace, "--ignore-not-found"];
  await kube.run(args, { timeoutMs: WAIT_MS });
}

export async function untilAtRest(network: NetworkHandle): Promise<void> {
  await network.waitForCondition("Ready", "True", WAIT_MS);
  await network.waitForRest(WAIT_MS);
}

export async function writeRecording(kube: KubeAccess, file: string): Promise<void> {
  const objects = await objectsIn(kube);
  const networks = objects.filter(({ kind }) => kind === "TimeCoinNetwork");
  const responses = await Promise.all(networks.map((network) => responsesOf(kube, network)));
  const members = Object.fromEntries(responses.flat());
  writeFileSync(file, gzipSync(JSON.stringify({ objects, members })));
}

async function objectsIn(kube: KubeAccess): Promise<readonly KubeJson[]> {
  const { stdout } = await kube.run(["get", KINDS, "--show-managed-fields", "-o", "json"]);
  const { items } = JSON.parse(stdout) as { items: readonly KubeJson[] };
  const networkSpecs = JSON.stringify(
    items.filter(({ kind }) => kind === "TimeCoinNetwork").map(({ spec }) => spec),
  );
  return items.filter(({ apiVersion, kind, metadata, spec }) =>
    kind === "TimeCoinKeyReservation"
      ? JSON.stringify(spec).includes(`"${kube.namespace}"`)
      : apiVersion === API_VERSION ||
        Object.keys(metadata.labels ?? {}).some((name) => name.startsWith("timecoin.dev/")) ||
        // An object of the user that a network refers to, such as the Secret of a bucket.
        networkSpecs.includes(`"name":"${metadata.name}"`),
  );
}

/** For each pod: the body of /status, and the responses to the RPC requests that a reconcile makes. */
async function responsesOf(
  kube: KubeAccess,
  { metadata: { name }, spec = {}, status = {} }: KubeJson,
): Promise<readonly (readonly [pod: string, responses: object])[]> {
  const { profile } = spec["chain"] as { readonly profile: string };
  const faucet = status["faucet"] as { readonly address: string } | undefined;
  const port = profile === "Mainnet" ? 24000 : 24100;
  const call = (method: string, ...params: readonly unknown[]) =>
    kube.rpc(name, port + 1, method, params);
  const rpc = {
    ...(faucet && { getbalance: await call("getbalance", faucet.address) }),
    getrules: await call("getrules"),
    getvalidators: await call("getvalidators"),
    getblockhash: await call("getblockhash", 1),
  };
  const pods = await new NetworkHandle(kube, name).pods();
  return await Promise.all(
    pods.map(async ({ metadata }) => {
      const body = await kube.proxyGet(`pods/${metadata.name}:${port + 3}`, "/status");
      return [metadata.name, { status: JSON.parse(body) as unknown, rpc }] as const;
    }),
  );
}
