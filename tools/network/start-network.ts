// What `npm start` does on a ready cluster: it installs the operator, applies the quickstart network,
// sends one payment, and prints the next steps. Every step is idempotent.

import { readFileSync } from "node:fs";
import { parse } from "yaml";
import type { Cluster } from "../cluster/cluster.ts";
import { stallMsOf } from "../cluster/cluster-stages.ts";
import { formatFailure, ToolingError } from "../programs/coded-error.ts";
import { formatElapsed, type Progress } from "../programs/progress.ts";
import { Faucet } from "./faucet.ts";
import { KubeAccess } from "./kube-access.ts";
import { NetworkHandle, RPC_PORT } from "./network-handle.ts";
import { ensureOperator, type InstalledProduct, OPERATOR_NAMESPACE } from "./operator-release.ts";
import { fromRoot } from "./product-images.ts";

export const QUICKSTART_NAMESPACE = "timecoin";
const ALLOCATION = "1000000";

interface QuickstartSpec {
  metadata: { name: string };
  spec: {
    image: object;
    chain: { genesis?: { create?: { allocations?: unknown } } };
  };
}

/** The network of e2e/networks/quickstart.yaml, with this build's image and a funded faucet. */
function quickstart(product: InstalledProduct, faucet: Faucet): QuickstartSpec {
  const object = parse(
    readFileSync(fromRoot("e2e/networks/quickstart.yaml"), "utf8"),
  ) as QuickstartSpec;
  const create = {
    ...object.spec.chain.genesis?.create,
    allocations: faucet.allocations(ALLOCATION),
  };
  object.spec.image = { ...object.spec.image, ...product };
  object.spec.chain.genesis = { ...object.spec.chain.genesis, create };
  return object;
}

export interface AppliedNetwork {
  readonly network: NetworkHandle;
  readonly faucet: Faucet;
}

/** Installs the operator and applies the quickstart network, unless they are up to date. */
export async function applyNetwork(cluster: Cluster, progress: Progress): Promise<AppliedNetwork> {
  const kube = new KubeAccess(cluster, QUICKSTART_NAMESPACE);
  const name = "quickstart";
  const [product, faucet] = await Promise.all([
    ensureOperator(cluster, progress),
    kube.ensureNamespace().then(async () => await Faucet.ensure(kube, name)),
  ]);
  const network = new NetworkHandle(kube, name);
  await progress.step("network", `applying e2e/networks/quickstart.yaml`, async () => {
    const made = quickstart(product, faucet);
    // The chain of a running network is immutable, so keep the one that an earlier version created.
    const [genesis, found] = await Promise.all([
      kube.find("configmap", `${name}-genesis`),
      kube.find("tcn", name),
    ]);
    const before = genesis === undefined ? undefined : found;
    const { chain = made.spec.chain } = before?.spec ?? {};
    const spec = { ...made.spec, chain };
    if (await applyOrSetImage(kube, { ...made, spec })) return;
    progress.log("network", `you have changed ${name} with kubectl, so only its image is updated`);
  });
  return { network, faucet };
}

/** Returns false if the manifest would undo a change of the user's, such as `kubectl scale`. Only the image is set then. */
export async function applyOrSetImage(
  kube: Pick<KubeAccess, "apply" | "run">,
  manifest: { readonly metadata: { name: string }; readonly spec: { image: object } },
): Promise<boolean> {
  try {
    await kube.apply(manifest);
    return true;
  } catch (error) {
    if (!formatFailure(error).includes("--force-conflicts")) throw error;
  }
  const patch = JSON.stringify({ spec: { image: manifest.spec.image } });
  await kube.run(["patch", "tcn", manifest.metadata.name, "--type=merge", "-p", patch]);
  return false;
}

/** Waits for the network, shows that a payment becomes final, and prints the next steps. */
export async function showNetwork(
  { network, faucet }: AppliedNetwork,
  progress: Progress,
): Promise<void> {
  const { kube, name } = network;
  await progress.step("network", "waiting until it is Quorate", async () => {
    await untilQuorate(network);
    await network.waitForCondition("Ready", "True", stallMsOf(kube.cluster));
  });
  await progress.step("network", "waiting until all members run this build", async () => {
    await network.waitForCondition("Progressing", "False", stallMsOf(kube.cluster));
  });
  await progress.step("network", "sending 1 TIME and waiting for finality", async () => {
    const payment = await faucet.send(network, Faucet.newAddress(), "1");
    progress.log(
      "network",
      `transaction ${payment.txid} is final in block ${payment.height}, ${formatElapsed(payment.finalAfterMs)} after it was sent`,
    );
  });
  const { stdout } = await kube.run(["get", "tcn"]);
  console.log(`\n${stdout.trimEnd()}\n`);
  console.log(nextSteps(kube.cluster, name));
}

/** Waits until blocks are decided. Fails at once with the operator's message if it refuses the spec. */
async function untilQuorate(network: NetworkHandle): Promise<void> {
  const { kube, name } = network;
  const refusal = await kube.waitFor(`${name}: Quorate=True`, stallMsOf(kube.cluster), async () => {
    const quorate = await network.condition("Quorate");
    if (quorate?.status === "True") return { done: undefined };
    const refused = await network.refusal();
    return refused === undefined ? { waiting: quorate?.message ?? "no status" } : { done: refused };
  });
  if (refusal === undefined) return;
  throw new ToolingError({
    code: "NETWORK_REFUSED",
    thing: `network ${name}`,
    place: kube.namespace,
    reason: refusal,
  });
}

function nextSteps(cluster: Cluster, name: string): string {
  const flags = `--kubeconfig ${cluster.kubeconfigPath} --context ${cluster.context} -n ${QUICKSTART_NAMESPACE}`;
  return [
    "What to do next (k is short for the cluster's own kubectl, kt for kubectl timecoin):",
    `  alias k='${cluster.kubectlPath} ${flags}'`,
    `  alias kt='KUBECTL=${cluster.kubectlPath} ${fromRoot("operator/bin/kubectl-timecoin")} ${flags}'`,
    `  kt console ${name}                        prints the URL of the web console`,
    `  kt status ${name}                         members and margin; kt --help has more`,
    "  k get tcn,tcnode,pods                        the network, its members, their pods",
    `  k describe tcn ${name}                   conditions and events: what it does and why it waits`,
    `  k port-forward svc/${name}-rpc ${RPC_PORT}       then: npm run -s time-cli -- get-blockchain-info`,
    `  k patch tcn ${name} --type=merge -p '{"spec":{"fullNodes":[{"name":"rpc","replicas":2}]}}'`,
    "  k apply -f e2e/scenarios/leader-crash.yaml   an experiment; `k get tcx -w` shows its verdict",
    ...(cluster.isKind
      ? ["  npm run down                                 removes everything that npm start created"]
      : removalSteps(cluster, name)),
  ].join("\n");
}

/** `npm run down` never touches the user's own cluster. */
function removalSteps(
  { helmPath, kubeconfigPath, context }: Cluster,
  name: string,
): readonly string[] {
  const flags = `--kubeconfig ${kubeconfigPath} --kube-context ${context} -n ${OPERATOR_NAMESPACE}`;
  return [
    "To remove the network, its data and keys, and the operator, which serves all namespaces (its CRDs stay):",
    `  k delete tcx --all; k delete tcn ${name}`,
    `  k delete pvc,configmap,secret -l timecoin.dev/network=${name}`,
    `  k delete secret/${name}-faucet networkpolicy/api-server-proxy`,
    `  ${helmPath} ${flags} uninstall timecoin-operator timecoin-crds`,
  ];
}
