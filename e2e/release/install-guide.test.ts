// A signed release into a registry on loopback, and then the commands of docs/start/install.md
// on a new cluster, first with Helm and then with plain YAML.
// Each round ends with the upgrade, the mirror and the uninstall of docs/guides/kubernetes/operator.md.

import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, isAbsolute, join } from "node:path";
import { expect, it } from "vitest";
import { disposableFolder, logPath } from "../../tools/cluster/cache.ts";
import { type Cluster, deleteCluster, ensureCluster } from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { ensurePackages } from "../../tools/cluster/packages/apt-packages.ts";
import { ensureCondaPrograms } from "../../tools/cluster/packages/conda-programs.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { BENCHMARK_CLUSTERS } from "../bench/on-cluster.ts";
import { PageReader } from "./install/page-reader.ts";
import { type ReleaseHost, startReleaseHost } from "./install/release-host.ts";

const CLUSTER = BENCHMARK_CLUSTERS.rehearsal;
const NODE = `${CLUSTER}-control-plane`;
const CONDA_TOOLS = { cosign: "3.0.4", actionlint: "1.7.12" };
const LIMIT = { timeoutMs: 900_000 };

interface Stage {
  readonly progress: Progress;
  readonly folder: string;
  readonly host: ReleaseHost;
  /** Finds the tools, and trusts the registry. Nothing in it leads into the checkout's sources. */
  readonly env: Readonly<Record<string, string>>;
}

it("publishes a signed release, from which the install page leads to a final payment", async () => {
  const progress = new Progress();
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(disposableFolder("rehearsal")).path;
  const packages = ["docker-registry", "skopeo", "curl", "openssl"];
  await ensurePackages(progress, { purpose: "to rehearse a release", packages, yes: true });
  const tools = await ensureCondaPrograms(progress, {
    packages: CONDA_TOOLS,
    programs: Object.keys(CONDA_TOOLS),
    what: "cosign and actionlint",
  });
  await deleteCluster(CLUSTER, progress);
  cleanUp.defer(async () => void (await deleteCluster(CLUSTER, progress)));
  const cluster = await ensureCluster({ name: CLUSTER, yes: true, progress });
  const host = await startReleaseHost(folder, cleanUp);
  await host.serveInNode(NODE);
  const env = { ...buildEnvironment(cluster, folder, tools), SSL_CERT_FILE: host.authorities };
  const stage = { progress, folder, host, env };

  const lint = await run("actionlint", [], { ...LIMIT, env, cwd: fromRoot(), allowFailure: true });
  expect.soft(lint.exitCode === 0 || lint.stdout, "actionlint accepts the workflows").toBe(true);
  await publish(stage);
  await host.switchToTls();
  const reader = await withHelm(stage);
  await withPlainYaml(stage, reader);
});

function buildEnvironment(cluster: Cluster, folder: string, tools: string): Record<string, string> {
  const bin = join(folder, "bin");
  mkdirSync(bin);
  const programs = { node: process.execPath, kubectl: cluster.kubectlPath, helm: cluster.helmPath };
  for (const [name, path] of Object.entries(programs)) {
    if (isAbsolute(path)) symlinkSync(path, join(bin, name));
  }
  const system = (process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((path) => !path.startsWith(fromRoot()));
  return {
    PATH: [bin, tools, ...system].join(delimiter),
    KUBECONFIG: cluster.kubeconfigPath,
    KUBECACHEDIR: join(folder, "kube-cache"),
    HELM_CACHE_HOME: join(folder, "helm-cache"),
  };
}

async function publish({ progress, folder, host, env }: Stage): Promise<void> {
  const passphrase = randomBytes(16).toString("hex");
  const options = { ...LIMIT, cwd: folder, env: { ...env, COSIGN_PASSWORD: passphrase } };
  await run("cosign", ["generate-key-pair"], options);
  await run("cosign", ["generate-key-pair", "--output-key-prefix", "other"], options);
  const command = ["--prefix", fromRoot(), "run", "--silent", "release", "--"];
  command.push("--registry", `${host.registry}/timecoin`, "--key", "cosign.key");
  command.push("--out", host.files, "--base-url", host.downloads);
  const refusal = async (COSIGN_PASSWORD: string): Promise<string | undefined> => {
    const tried = { ...options, env: { ...env, COSIGN_PASSWORD }, allowFailure: true };
    return /^error (\w+)/.exec((await run("npm", command, tried)).stderr)?.[1];
  };
  expect
    .soft(await refusal("wrong"), "a wrong passphrase is refused first")
    .toEqual("RELEASE_SIGN");
  const logFile = logPath("rehearsal");
  const release = () => run("npm", command, { ...options, logFile });
  await progress.step("release", "npm run release", release);
  expect
    .soft(await refusal(passphrase), "the same version is refused again")
    .toEqual("RELEASE_EXISTS");
  const logs = [logFile, logPath("release")].map((path) => readFileSync(path, "utf8"));
  expect.soft(!logs.join().includes(passphrase), "no log has the passphrase").toBe(true);
  const sums = readFileSync(join(host.files, "SHA256SUMS"), "utf8");
  const unlisted = readdirSync(host.files).filter((name) => !sums.includes(`  ${name}\n`));
  const own = ["SHA256SUMS", "SHA256SUMS.sigstore.json", "cosign.pub"];
  expect
    .soft(unlisted.toSorted(), "the checksums list every file but the signature's own")
    .toEqual(own);
}

/** A new reader who has followed the page up to the choice between Helm and plain YAML. */
async function arrive(
  { progress, folder, host, env }: Stage,
  namespace: string,
): Promise<PageReader> {
  const { version } = JSON.parse(readFileSync(fromRoot("package.json"), "utf8")) as {
    version: string;
  };
  const variables = {
    VERSION: version,
    REGISTRY: `${host.registry}/timecoin`,
    MIRROR: `${host.registry}/mirror-${namespace}`,
    DOWNLOADS: host.downloads,
    PUBLIC_KEY: join(folder, "cosign.pub"),
    NAMESPACE: namespace,
  };
  const options = { progress, folder: join(folder, namespace), env: { ...env, ...variables } };
  const reader = new PageReader(options);
  await reader.follow("Download the release");
  await reader.follow("Verify the signatures");
  await reader.follow("Install the plugin and time-cli");
  await reader.follow("Make a wallet");
  return reader;
}

const CRDS = "kubectl get crds -o name";
const MEMBERS = `kubectl -n "$NAMESPACE" get pods -l timecoin.dev/network=demo -o jsonpath='{..metadata.uid}'`;
const KEPT = `kubectl -n "$NAMESPACE" get secrets,pvc,configmaps -o custom-columns=:.metadata.name,:.metadata.uid,:.metadata.deletionTimestamp |
  awk '$1 ~ /^demo-.*(keys|data|treasury|genesis)$/ { print $1, $2, $3 }'`;
/** The operator's own image, and the image that it gives to runners. */
const OPERATOR_IMAGES = `kubectl get deployments -A -l app.kubernetes.io/name=timecoin-operator \\
  -o jsonpath='{..image} {..env[?(@.name=="TIMECOIN_OPERATOR_IMAGE")].value}'`;
/** The key Secrets and claims of four validators, the treasury and the genesis. */
const KEPT_OBJECTS = 10;

async function withHelm(stage: Stage): Promise<PageReader> {
  const reader = await arrive(stage, "with-helm");
  const listImages = ["exec", NODE, "ctr", "--namespace=k8s.io", "images", "list", "--quiet"];
  const present = (await docker(listImages, LIMIT)).stdout + (await reader.shell(CRDS));
  const ours = /\/(timed|operator)[:@]|\.timecoin\.dev$/m;
  expect.soft(!ours.test(present), "the cluster has no TimeCoin image or CRD").toBe(true);
  const verify = `cosign verify --key '${join(stage.folder, "other.pub")}' --insecure-ignore-tlog "$REGISTRY/operator:$VERSION"`;
  expect
    .soft(await reader.shell(`${verify} || echo refused`), "another key does not verify")
    .toEqual("refused\n");
  await reader.follow("Install the operator with Helm");
  await reader.follow("Start a network with Helm");
  expect.soft(await balanceAfterPayment(reader), "Helm: a payment is final").toEqual(10);
  await upgradeAndUninstall(reader, "Helm");
  return reader;
}

async function withPlainYaml(stage: Stage, earlier: PageReader): Promise<void> {
  const reader = await arrive(stage, "with-yaml");
  await reader.follow("Install the operator with plain YAML");
  await earlier.follow("Start a network with plain YAML");
  expect
    .soft(await balanceAfterPayment(earlier), "the uninstalled chain continues with its balance")
    .toEqual(20);
  await earlier.follow("Uninstall", 3);
  await reader.follow("Start a network with plain YAML");
  expect.soft(await balanceAfterPayment(reader), "plain YAML: a payment is final").toEqual(10);
  await upgradeAndUninstall(reader, "plain YAML");
}

async function upgradeAndUninstall(reader: PageReader, way: "Helm" | "plain YAML") {
  const block = way === "Helm" ? 0 : 1;
  const [members, kept] = [await reader.shell(MEMBERS), await reader.shell(KEPT)];
  expect
    .soft(kept.trim().split("\n").length, `${way}: it has keys, claims and a genesis`)
    .toEqual(KEPT_OBJECTS);
  await reader.follow("Upgrade the operator", block);
  await reader.follow("Use your own registry");
  await reader.follow("Use your own registry", block + 1);
  const images = await reader.shell(OPERATOR_IMAGES);
  const mirrored = images.match(/\/mirror-[\w-]+\/operator:\S*@sha256:/g) ?? [];
  expect
    .soft(mirrored.length, `${way}: the operator and its runners use the mirror, by digest`)
    .toEqual(2);
  expect
    .soft(members !== "" && (await reader.shell(MEMBERS)), `${way}: it replaced no member`)
    .toEqual(members);
  await reader.follow("Uninstall");
  const count = `grep -c -E '^ +"(validator|treasury|genesis).json":' demo-keys.json`;
  expect
    .soft(Number(await reader.shell(count)), `${way}: four keys, treasury and genesis are saved`)
    .toEqual(6);
  await reader.follow("Uninstall", block + 1);
  const left = (await reader.shell(CRDS)) + (await reader.shell(OPERATOR_IMAGES));
  expect
    .soft(!/timecoin|operator/.test(left), `${way}: the uninstall leaves no CRD or operator`)
    .toBe(true);
  expect
    .soft(await reader.shell(KEPT), `${way}: the uninstall keeps keys, claims and genesis`)
    .toEqual(kept);
}

/** Pays as the page does. Returns the recipient's balance in TIME, or NaN if the payment is not final. */
async function balanceAfterPayment(reader: PageReader): Promise<number> {
  const output = await reader.follow("Make a payment");
  const balance = [...output.matchAll(/^satoshi: +(\d+)$/gm)].at(-1)?.[1];
  return /^final: +true$/m.test(output) ? Number(balance) / 1e8 : Number.NaN;
}
