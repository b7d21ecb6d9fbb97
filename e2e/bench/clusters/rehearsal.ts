// release.rehearsal: a signed release into a registry on loopback, and then the commands of docs/start/install.md
// on a new cluster, first with Helm and then with plain YAML. The small form stops after Helm.
// Each round ends with the upgrade, the mirror and the uninstall of docs/guides/kubernetes/operator.md.

import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, isAbsolute, join } from "node:path";
import { disposableFolder, logPath } from "../../tools/cluster/cache.ts";
import { type Cluster, deleteCluster, ensureCluster } from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { ensurePackages } from "../../tools/cluster/packages/apt-packages.ts";
import { ensureCondaPrograms } from "../../tools/cluster/packages/conda-programs.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import { run } from "../../tools/run-command.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { type Check, Checklist } from "../checklist.ts";
import { below, exactly, figure, timed } from "../figure.ts";
import { BENCHMARK_CLUSTERS } from "../on-cluster.ts";
import { PageReader } from "./page-reader.ts";
import { type ReleaseHost, startReleaseHost } from "./release-host.ts";
import { demandKind } from "./steps.ts";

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
  readonly list: Checklist;
}

export const RELEASE_REHEARSAL: Benchmark = {
  name: "release.rehearsal",
  target: "a final payment with Helm and with plain YAML, and no key lost, in under 20 minutes",
  what: "a signed release into a registry on loopback, then only the install page's commands on a new cluster",
  measure: (say) => rehearse(say, true),
  small: (say) => rehearse(say, false),
};

async function rehearse(say: Say, hasPlainYaml: boolean): Promise<SmallRun> {
  demandKind("the install page removes the CRDs, which would delete every network of the cluster");
  const startedMs = performance.now();
  const progress = new Progress();
  const list = new Checklist(say);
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
  const env = { ...environmentOf(cluster, folder, tools), SSL_CERT_FILE: host.authorities };
  const stage = { progress, folder, host, env, list };

  const lint = await run("actionlint", [], { ...LIMIT, env, cwd: fromRoot(), allowFailure: true });
  list.check("actionlint accepts the workflows", lint.exitCode === 0 || lint.stdout);
  const summary = await publish(stage);
  await host.switchToTls();
  const reader = await withHelm(stage);
  if (hasPlainYaml) await withPlainYaml(stage, reader);
  const payments = progress.timings.filter(({ step }) => step.endsWith("Make a payment")).length;
  const figures = [
    figure("payments by the install page", payments, exactly(hasPlainYaml ? 3 : 1)),
    timed("whole rehearsal", (performance.now() - startedMs) / 60_000, below(20), "min"),
  ];
  const result = list.result(figures, [summary]);
  return { ...result, tables: { ...result.tables, steps: progress.timings } };
}

function environmentOf(cluster: Cluster, folder: string, tools: string): Record<string, string> {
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

/** Returns the release's own summary. */
async function publish({ progress, folder, host, env, list }: Stage): Promise<string> {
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
  list.check("a wrong passphrase is refused first", await refusal("wrong"), "RELEASE_SIGN");
  const logFile = logPath("rehearsal");
  const release = () => run("npm", command, { ...options, logFile });
  const { stdout } = await progress.step("release", "npm run release", release);
  list.check("the same version is refused again", await refusal(passphrase), "RELEASE_EXISTS");
  const logs = [logFile, logPath("release")].map((path) => readFileSync(path, "utf8"));
  list.check("no log has the passphrase", !logs.join().includes(passphrase));
  checkSums(list.check, host.files);
  writeFileSync(join(host.files, "stray"), "");
  await list.control("a stray file in the release", (check) => checkSums(check, host.files));
  return stdout.slice(0, stdout.indexOf("\n"));
}

function checkSums(check: Check, files: string): void {
  const sums = readFileSync(join(files, "SHA256SUMS"), "utf8");
  const unlisted = readdirSync(files).filter((name) => !sums.includes(`  ${name}\n`));
  const own = ["SHA256SUMS", "SHA256SUMS.sigstore.json", "cosign.pub"];
  check("the checksums list every file but the signature's own", unlisted.toSorted(), own);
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
  const { check } = stage.list;
  const reader = await arrive(stage, "with-helm");
  const listImages = ["exec", NODE, "ctr", "--namespace=k8s.io", "images", "list", "--quiet"];
  const present = (await docker(listImages, LIMIT)).stdout + (await reader.shell(CRDS));
  const ours = /\/(timed|operator)[:@]|\.timecoin\.dev$/m;
  check("the cluster has no TimeCoin image or CRD", !ours.test(present));
  const verify = `cosign verify --key '${join(stage.folder, "other.pub")}' --insecure-ignore-tlog "$REGISTRY/operator:$VERSION"`;
  check(
    "another key does not verify",
    await reader.shell(`${verify} || echo refused`),
    "refused\n",
  );
  await reader.follow("Install the operator with Helm");
  await reader.follow("Start a network with Helm");
  check("Helm: a payment is final", await balanceAfterPayment(reader), 10);
  await upgradeAndUninstall(check, reader, "Helm");
  return reader;
}

async function withPlainYaml(stage: Stage, earlier: PageReader): Promise<void> {
  const { check } = stage.list;
  const reader = await arrive(stage, "with-yaml");
  await reader.follow("Install the operator with plain YAML");
  await earlier.follow("Start a network with plain YAML");
  check("the uninstalled chain continues with its balance", await balanceAfterPayment(earlier), 20);
  await earlier.follow("Uninstall", 3);
  await reader.follow("Start a network with plain YAML");
  check("plain YAML: a payment is final", await balanceAfterPayment(reader), 10);
  await upgradeAndUninstall(check, reader, "plain YAML");
}

async function upgradeAndUninstall(check: Check, reader: PageReader, way: "Helm" | "plain YAML") {
  const block = way === "Helm" ? 0 : 1;
  const [members, kept] = [await reader.shell(MEMBERS), await reader.shell(KEPT)];
  check(`${way}: it has keys, claims and a genesis`, kept.trim().split("\n").length, KEPT_OBJECTS);
  await reader.follow("Upgrade the operator", block);
  await reader.follow("Use your own registry");
  await reader.follow("Use your own registry", block + 1);
  const images = await reader.shell(OPERATOR_IMAGES);
  const mirrored = images.match(/\/mirror-[\w-]+\/operator:\S*@sha256:/g) ?? [];
  check(`${way}: the operator and its runners use the mirror, by digest`, mirrored.length, 2);
  check(`${way}: it replaced no member`, members !== "" && (await reader.shell(MEMBERS)), members);
  await reader.follow("Uninstall");
  const count = `grep -c -E '^ +"(validator|treasury|genesis).json":' demo-keys.json`;
  check(`${way}: four keys, treasury and genesis are saved`, Number(await reader.shell(count)), 6);
  await reader.follow("Uninstall", block + 1);
  const left = (await reader.shell(CRDS)) + (await reader.shell(OPERATOR_IMAGES));
  check(`${way}: the uninstall leaves no CRD or operator`, !/timecoin|operator/.test(left));
  check(`${way}: the uninstall keeps keys, claims and genesis`, await reader.shell(KEPT), kept);
}

/** Pays as the page does. Returns the recipient's balance in TIME, or NaN if the payment is not final. */
async function balanceAfterPayment(reader: PageReader): Promise<number> {
  const output = await reader.follow("Make a payment");
  const balance = [...output.matchAll(/^satoshi: +(\d+)$/gm)].at(-1)?.[1];
  return /^final: +true$/m.test(output) ? Number(balance) / 1e8 : Number.NaN;
}
