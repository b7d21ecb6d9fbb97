// release.rehearsal: a signed release into a registry on loopback, and then the commands of docs/operations/install.md
// on a new cluster, first with Helm and then with plain YAML.

import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { delimiter, isAbsolute, join } from "node:path";
import { logPath, scratchFolder } from "../../tools/cluster/cache.ts";
import {
  type Cluster,
  deleteCluster,
  ensureCluster,
  givenCluster,
} from "../../tools/cluster/cluster.ts";
import { docker } from "../../tools/cluster/docker.ts";
import { ensurePackages } from "../../tools/cluster/packages/apt-packages.ts";
import { ensureCondaPrograms } from "../../tools/cluster/packages/conda-programs.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/progress.ts";
import { type RunResult, run } from "../../tools/run-command.ts";
import { type Benchmark, type Measurement, seconds } from "../benchmark.ts";
import { PageReader } from "./page-reader.ts";
import { type ReleaseHost, startReleaseHost } from "./release-host.ts";

const CLUSTER = "rehearsal";
const NODE = `${CLUSTER}-control-plane`;
const CONDA_TOOLS = { cosign: "3.0.4", actionlint: "1.7.12" };
const TARGET_MS = 20 * 60_000;
const LIMIT = { timeoutMs: 900_000 };

interface Stage {
  readonly progress: Progress;
  readonly folder: string;
  readonly host: ReleaseHost;
  /** Finds the tools, and trusts the registry. Nothing in it leads into the checkout's sources. */
  readonly env: Readonly<Record<string, string>>;
  readonly check: (what: string, holds: boolean) => void;
}

export const RELEASE_REHEARSAL: Benchmark = {
  name: "release.rehearsal",
  target: "a final payment with Helm and with plain YAML, and no key lost, in under 20 minutes",
  what: "a signed release into a registry on loopback, then only the install page's commands on a new cluster",
  measure: rehearse,
};

async function rehearse(say: (line: string) => void): Promise<Measurement> {
  // The page uninstalls the CRDs, which would delete every network of a user's cluster.
  if (givenCluster(process.env) !== undefined)
    throw new Error("unset KUBE_CONTEXT: the rehearsal makes its own cluster");
  const startedMs = performance.now();
  const progress = new Progress();
  const checks: { readonly what: string; readonly holds: boolean }[] = [];
  const check = (what: string, holds: boolean): void => {
    checks.push({ what, holds });
    say(`${holds ? "ok" : "FAILED"}: ${what}`);
  };
  await using cleanUp = new AsyncDisposableStack();
  const folder = scratchFolder("rehearsal");
  cleanUp.defer(() => rmSync(folder, { recursive: true, force: true }));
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
  const stage = { progress, folder, host, env, check };

  const workflows = await run("actionlint", [], {
    ...LIMIT,
    env,
    cwd: fromRoot(),
    allowFailure: true,
  });
  check(`actionlint accepts the workflows ${workflows.stdout}`.trim(), workflows.exitCode === 0);
  const summary = await publish(stage);
  await host.switchToTls();
  await withPlainYaml(stage, await withHelm(stage));

  const elapsedMs = performance.now() - startedMs;
  const failed = checks.filter(({ holds }) => !holds).map(({ what }) => what);
  return {
    figure: `${checks.length - failed.length} of ${checks.length} checks in ${seconds(elapsedMs)}`,
    pass: failed.length === 0 && elapsedMs < TARGET_MS,
    detail: [summary, ...failed.map((what) => `failed: ${what}`)].join("; "),
    tables: { checks, steps: progress.timings },
  };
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
async function publish({ progress, folder, host, env, check }: Stage): Promise<string> {
  const passphrase = randomBytes(16).toString("hex");
  const options = { ...LIMIT, cwd: folder, env: { ...env, COSIGN_PASSWORD: passphrase } };
  await run("cosign", ["generate-key-pair"], options);
  await run("cosign", ["generate-key-pair", "--output-key-prefix", "other"], options);
  const args = [
    "--registry",
    `${host.registry}/timecoin`,
    "--key",
    "cosign.key",
    "--out",
    host.files,
  ];
  const command = [
    "--prefix",
    fromRoot(),
    "run",
    "--silent",
    "release",
    "--",
    ...args,
    "--base-url",
    host.downloads,
  ];
  const refusal = async (COSIGN_PASSWORD: string): Promise<string> =>
    (
      await run("npm", command, {
        ...options,
        env: { ...env, COSIGN_PASSWORD },
        allowFailure: true,
      })
    ).stderr;

  check(
    "a wrong passphrase is refused first",
    (await refusal("wrong")).startsWith("error RELEASE_SIGN"),
  );
  const logFile = logPath("rehearsal");
  const { stdout } = await progress.step(
    "release",
    "npm run release",
    (): Promise<RunResult> => run("npm", command, { ...options, logFile }),
  );
  check(
    "the same version is refused a second time",
    (await refusal(passphrase)).startsWith("error RELEASE_EXISTS"),
  );
  const logs = [logFile, logPath("release")].map((path) => readFileSync(path, "utf8"));
  check("no log has the passphrase", !logs.join().includes(passphrase));
  const sums = readFileSync(join(host.files, "SHA256SUMS"), "utf8");
  const unlisted = readdirSync(host.files).filter((name) => !sums.includes(`  ${name}\n`));
  check(
    "the checksums list every file but the signature's own",
    unlisted.toSorted().join() === "SHA256SUMS,SHA256SUMS.sigstore.json,cosign.pub",
  );
  return stdout.slice(0, stdout.indexOf("\n"));
}

/** A new reader who has followed the page up to the choice between Helm and plain YAML. */
async function arrive(
  { progress, folder, host, env }: Stage,
  namespace: string,
): Promise<PageReader> {
  const { version } = JSON.parse(readFileSync(fromRoot("package.json"), "utf8")) as {
    readonly version: string;
  };
  const variables = {
    VERSION: version,
    REGISTRY: `${host.registry}/timecoin`,
    MIRROR: `${host.registry}/mirror-${namespace}`,
    DOWNLOADS: host.downloads,
    PUBLIC_KEY: join(folder, "cosign.pub"),
    NAMESPACE: namespace,
  };
  const reader = new PageReader({
    progress,
    folder: join(folder, namespace),
    env: { ...env, ...variables },
  });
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
const OPERATOR_IMAGE =
  "kubectl get deployments -A -l app.kubernetes.io/name=timecoin-operator -o jsonpath='{..image}'";
/** The key Secrets and claims of four validators, the treasury and the genesis. */
const KEPT_OBJECTS = 10;

async function withHelm(stage: Stage): Promise<PageReader> {
  const { check, folder } = stage;
  const reader = await arrive(stage, "with-helm");
  const images = await docker(
    ["exec", NODE, "ctr", "--namespace=k8s.io", "images", "list", "--quiet"],
    LIMIT,
  );
  check(
    "the cluster has no TimeCoin image or CRD",
    !/\/(timed|operator)[:@]|\.timecoin\.dev$/m.test(images.stdout + (await reader.shell(CRDS))),
  );
  const otherKey = `cosign verify --key '${join(folder, "other.pub")}' --insecure-ignore-tlog "$REGISTRY/operator:$VERSION"`;
  check(
    "another key does not verify the image",
    (await reader.shell(`${otherKey} || echo refused`)) === "refused\n",
  );
  await reader.follow("Install the operator with Helm");
  await reader.follow("Start a network with Helm");
  check("Helm: a payment is final", isPaid(await reader.follow("Make a payment"), 10));
  await upgradeAndUninstall(stage, reader, "Helm");
  return reader;
}

async function withPlainYaml(stage: Stage, earlier: PageReader): Promise<void> {
  const { check } = stage;
  const reader = await arrive(stage, "with-yaml");
  await reader.follow("Install the operator with plain YAML");
  await earlier.follow("Start a network with plain YAML");
  check(
    "the uninstalled chain continues, with its first payment",
    isPaid(await earlier.follow("Make a payment"), 20),
  );
  await earlier.follow("Uninstall", 3);
  await reader.follow("Start a network with plain YAML");
  check("plain YAML: a payment is final", isPaid(await reader.follow("Make a payment"), 10));
  await upgradeAndUninstall(stage, reader, "plain YAML");
}

async function upgradeAndUninstall(
  { check }: Stage,
  reader: PageReader,
  way: "Helm" | "plain YAML",
): Promise<void> {
  const block = way === "Helm" ? 0 : 1;
  const [members, kept] = [await reader.shell(MEMBERS), await reader.shell(KEPT)];
  await reader.follow("Upgrade the operator", block);
  await reader.follow("Use your own registry");
  await reader.follow("Use your own registry", block + 1);
  check(
    `${way}: the operator runs from the mirror, by digest`,
    /\/mirror-[\w-]+\/operator:.*@sha256:/.test(await reader.shell(OPERATOR_IMAGE)),
  );
  check(
    `${way}: the new operator pod replaced no member`,
    members !== "" && (await reader.shell(MEMBERS)) === members,
  );
  await reader.follow("Uninstall");
  const saved = await reader.shell(
    "cat keys-*.yaml | grep -c -E '^ +(validator|treasury|genesis).json:'",
  );
  check(`${way}: four keys, the treasury and the genesis are saved`, Number(saved) === 6);
  await reader.follow("Uninstall", block + 1);
  const left = (await reader.shell(CRDS)) + (await reader.shell(OPERATOR_IMAGE));
  check(
    `${way}: the uninstall leaves no CRD or operator`,
    !left.includes("timecoin") && !left.includes("operator"),
  );
  const isWhole = kept.trim().split("\n").length === KEPT_OBJECTS;
  check(
    `${way}: the uninstall keeps keys, claims and genesis`,
    isWhole && (await reader.shell(KEPT)) === kept,
  );
}

/** Whether the page's output reports a final payment, and this balance of the recipient. */
function isPaid(output: string, balanceTime: number): boolean {
  const balance = new RegExp(`^satoshi: +${balanceTime * 1e8}$`, "m");
  return /^final: +true$/m.test(output) && balance.test(output);
}
