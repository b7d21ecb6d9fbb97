// Builds the cluster's programs from the Go module proxy. Missing programs are built together, and cached in a
// folder named by the recipe's hash. Programs that come from conda-forge, PATH or a release are not built.
// The server programs are needed only if no image registry is reachable.
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../../programs/progress.ts";
import { cachedFolder, cachePath, disposableFolder, logPath } from "../cache.ts";
import { contentKey, keyOfFiles } from "../content-key.ts";
import { versions } from "../versions.ts";
import { corednsSource, goModOf, writeKubernetesModule, writeModule } from "./go-module.ts";
import { runGo } from "./go-toolchain.ts";

/** Each program's main package. */
const packages = {
  "kube-apiserver": "k8s.io/kubernetes/cmd/kube-apiserver",
  "kube-controller-manager": "k8s.io/kubernetes/cmd/kube-controller-manager",
  "kube-scheduler": "k8s.io/kubernetes/cmd/kube-scheduler",
  "kube-proxy": "k8s.io/kubernetes/cmd/kube-proxy",
  kubelet: "k8s.io/kubernetes/cmd/kubelet",
  kubeadm: "k8s.io/kubernetes/cmd/kubeadm",
  kubectl: "k8s.io/kubernetes/cmd/kubectl",
  etcd: "go.etcd.io/etcd/server/v3",
  coredns: "./coredns",
  "local-path-provisioner": "github.com/rancher/local-path-provisioner",
  "kube-network-policies": "sigs.k8s.io/kube-network-policies/cmd",
  kind: "sigs.k8s.io/kind",
  helm: "helm.sh/helm/v3/cmd/helm",
} as const;

export type Program = keyof typeof packages;

/** All that a node image from packages needs. */
export const nodePrograms = Object.keys(packages).filter(
  (name): name is Program => name !== "kind" && name !== "helm",
);

/** Where these programs are, built or fetched. */
export interface NodePrograms {
  /** Such as "1.34.4". kubeadm asks for images with this tag. */
  readonly kubernetesVersion: string;
  readonly pathOf: (name: Program) => string;
  /** The oldest supported kubeadm asks for other tags of etcd, CoreDNS and pause. */
  readonly isOldest?: boolean;
}

/** Detects only a hang. On a busy machine, a ten-minute build can take an hour. */
export const buildTimeoutMs = 14_400_000;
const log = "programs";

/** Kubernetes' programs get their version from the linker. */
function ldflagsOf(kubernetes: string): string {
  const [major = "", minor = ""] = kubernetes.split(".");
  const values = { gitVersion: `v${kubernetes}`, gitMajor: major, gitMinor: minor };
  const versionFlags = ["component-base/version", "client-go/pkg/version"].flatMap((part) =>
    Object.entries(values).map(([name, value]) => `-X k8s.io/${part}.${name}=${value}`),
  );
  return ["-s", "-w", ...versionFlags].join(" ");
}
const ldflags = ldflagsOf(versions.kubernetes);
/** Inlining takes about a third of the compiler's time. Only Go's standard library keeps it. */
export const gcflags = ["-gcflags=all=-dwarf=false -l", "-gcflags=std=-dwarf=false"];

/** Where the programs of this recipe are. */
function programFolder(): string {
  const key = contentKey({
    goMod: goModOf([]),
    coredns: keyOfFiles({ "main.go": corednsSource }),
    packages: JSON.stringify(packages),
    gcflags,
    ldflags,
    platform: [process.platform, process.arch],
  });
  return cachePath(join("programs", key));
}

/** The path of a program that was built before, if any. */
export function builtProgram(name: Program): string | undefined {
  const path = join(programFolder(), name);
  return existsSync(path) ? path : undefined;
}

/** Builds the missing programs and returns their folder. Errors: CLUSTER_GO_*. */
export async function ensurePrograms(
  progress: Progress,
  names: readonly Program[],
): Promise<string> {
  const missing = names.filter((name) => builtProgram(name) === undefined);
  if (missing.length > 0) {
    using source = disposableFolder("programs");
    await buildAll(progress, source.path, missing);
  }
  return programFolder();
}

async function buildAll(
  progress: Progress,
  source: string,
  names: readonly Program[],
): Promise<void> {
  const what = names.length === 1 ? (names[0] ?? "") : `${names.length} programs`;
  const groups = buildGroups(names);
  let total = 0;
  await progress.step("programs", `fetching the sources of ${what}`, async () => {
    await writeModule(source);
    for (const group of groups) total += await countPackages(source, group);
  });
  const compiled = lineCounter(logPath(log));
  const share = () => Math.min(0.99, compiled() / total);
  await progress.step(
    "programs",
    `building ${what} with Go, once`,
    async () => {
      for (const group of groups) await build(source, group);
    },
    share,
  );
}

/**
 * One build for all programs keeps every core busy to the end. The provisioner is built separately: it imports
 * a library under an old spelling of its name, and Go refuses to mix the two spellings.
 */
export function buildGroups(names: readonly Program[]): Program[][] {
  const isApart = (name: Program) => name === "local-path-provisioner";
  const groups = [names.filter((name) => !isApart(name)), names.filter(isApart)];
  return groups.filter((group) => group.length > 0);
}

/** Fetches every module that the programs need. Returns the number of packages to compile. */
async function countPackages(source: string, names: readonly Program[]): Promise<number> {
  const paths = names.map((name) => packages[name]);
  const args = ["list", "-mod=mod", "-deps", "-f", "{{.ImportPath}}", ...paths];
  const { stdout } = await runGo({ cwd: source, timeoutMs: buildTimeoutMs, log, args });
  return stdout.split("\n").length;
}

async function build(source: string, names: readonly Program[]): Promise<void> {
  const output = join(source, "output");
  mkdirSync(output, { recursive: true });
  const flags = ["-v", "-mod=mod", ...gcflags, "-ldflags", ldflags, "-o", `${output}/`];
  const paths = names.map((name) => packages[name]);
  const args = ["build", ...flags, ...paths];
  await runGo({ cwd: source, timeoutMs: buildTimeoutMs, log, args });
  for (const name of names) {
    renameSync(join(output, outputName(packages[name])), join(programFolder(), name));
  }
}

/** The name that Go gives a package's binary: the last part of its path that is not a version. */
export function outputName(path: string): string {
  const parts = path.split("/").filter((part) => !/^v\d+$/.test(part));
  return parts.at(-1) ?? "";
}

/** Counts the lines appended to a log. Go prints one for each package that it compiles. */
function lineCounter(path: string): () => number {
  const before = existsSync(path) ? statSync(path).size : 0;
  return () => {
    const added = existsSync(path) ? readFileSync(path).subarray(before) : Buffer.alloc(0);
    return added.toString("utf8").split("\n").length - 1;
  };
}

/** The path of a kube-apiserver of any version, built once. Errors: CLUSTER_GO_*. */
export async function buildApiServer(progress: Progress, kubernetes: string): Promise<string> {
  const name = "kube-apiserver";
  const { path } = await cachedFolder("programs", `${name}-${kubernetes}`, async (to) => {
    await progress.step("programs", `building ${name} ${kubernetes} with Go, once`, async () => {
      await writeKubernetesModule(to, kubernetes);
      const flags = ["-mod=mod", ...gcflags, "-ldflags", ldflagsOf(kubernetes), "-o", name];
      const args = ["build", ...flags, packages[name]];
      await runGo({ cwd: to, timeoutMs: buildTimeoutMs, log, args });
    });
  });
  return join(path, name);
}

/** Copies the files of kind's own node image out of kind's Go module. */
export async function ensureKindFiles(progress: Progress): Promise<string> {
  const { path } = await cachedFolder("programs", `kind-files-${versions.kind}`, async (to) => {
    await progress.step(
      "programs",
      `fetching the node files of kind ${versions.kind}`,
      async () => {
        using source = disposableFolder("kind-files");
        await writeModule(source.path);
        const module = `sigs.k8s.io/kind@v${versions.kind}`;
        const args = ["mod", "download", "-json", module];
        const { stdout } = await runGo({ cwd: source.path, timeoutMs: 300_000, log, args });
        const { Dir } = JSON.parse(stdout) as { Dir: string };
        cpSync(join(Dir, "images/base/files"), to, { recursive: true });
      },
    );
  });
  return path;
}
