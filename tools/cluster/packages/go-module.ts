// The Go module in which all programs of the cluster are built. With one module, each shared library has one
// version, and is fetched and compiled once. Its go.mod is written from versions.ts. Go resolves the
// remaining versions and verifies every checksum.
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { versions } from "../versions.ts";
import { copyWritable, runGo } from "./go-toolchain.ts";

const kubernetesModule = "k8s.io/kubernetes";
const requirements = {
  [kubernetesModule]: versions.kubernetes,
  "go.etcd.io/etcd/server/v3": versions.etcd,
  "github.com/coredns/coredns": versions.coredns,
  "github.com/rancher/local-path-provisioner": versions.localPathProvisioner,
  "sigs.k8s.io/kind": versions.kind,
  "helm.sh/helm/v3": versions.helm,
  "sigs.k8s.io/kube-network-policies": versions.kubeNetworkPolicies,
  ...versions.kubeNetworkPoliciesLibraries,
};

/**
 * Modules that are built from a patched copy, because they do not work with the shared library versions.
 * The patch removes what matches `dropped` from `file`.
 * CoreDNS sets an option to its default value, and newer libraries have removed that option.
 * The policy agent requires other library versions, but also compiles with ours.
 */
const CHANGED = [
  {
    module: "github.com/coredns/coredns",
    version: versions.coredns,
    folder: "coredns-source",
    file: "plugin/kubernetes/object/informer.go",
    dropped: /^\s*RetryOnError:.*\n/m,
  },
  {
    module: "sigs.k8s.io/kube-network-policies",
    version: versions.kubeNetworkPolicies,
    folder: "kube-network-policies-source",
    file: "go.mod",
    dropped: /^require \([^)]*^\)\n/gm,
  },
] as const;

/** Our main package for CoreDNS. */
export const corednsSource = join(import.meta.dirname, "coredns/main.go");

/** The modules that a go.mod requires at v0.0.0: parts of Kubernetes, which are released as v0.MINOR.PATCH. */
export function placeholderModules(goMod: string): string[] {
  return [...goMod.matchAll(/^\s*(?:require\s+)?(\S+) v0\.0\.0(?:\s|$)/gm)].map(
    (match) => match[1] ?? "",
  );
}

const replacements = (parts: readonly string[], kubernetes: string): string[] =>
  parts.map((name) => `replace ${name} => ${name} ${kubernetes.replace(/^1\./, "v0.")}`);

/** Kubernetes' own parts in this version. It leaves an empty module in the folder. */
async function partsOf(folder: string, kubernetes: string): Promise<string[]> {
  // `go list` works only inside a module, and we need its output to write ours.
  writeFileSync(join(folder, "go.mod"), "module timecoin.dev/empty\n\ngo 1.24.0\n");
  const args = ["list", "-m", "-f", "{{.GoMod}}", `${kubernetesModule}@v${kubernetes}`];
  const known = await runGo({ cwd: folder, timeoutMs: 300_000, log: "programs", args });
  return placeholderModules(readFileSync(known.stdout.trim(), "utf8"));
}

/** Writes a module that has nothing but one version of Kubernetes into an empty folder. Errors: CLUSTER_GO_*. */
export async function writeKubernetesModule(folder: string, kubernetes: string): Promise<void> {
  const replaced = replacements(await partsOf(folder, kubernetes), kubernetes);
  const lines = [`require ${kubernetesModule} v${kubernetes}`, ...replaced, ""];
  appendFileSync(join(folder, "go.mod"), lines.join("\n"));
}

/** The go.mod, with the released versions of Kubernetes' own parts. */
export function goModOf(parts: readonly string[]): string {
  return [
    "module timecoin.dev/cluster",
    "",
    "go 1.24.0",
    "",
    "require (",
    ...Object.entries(requirements).map(([module, version]) => `\t${module} v${version}`),
    ")",
    "",
    ...CHANGED.map(({ module, folder }) => `replace ${module} => ./${folder}`),
    ...replacements(parts, versions.kubernetes),
    "",
  ].join("\n");
}

/** Writes the module into an empty folder. Errors: CLUSTER_GO_*. */
export async function writeModule(folder: string): Promise<void> {
  const parts = await partsOf(folder, versions.kubernetes);
  const options = { cwd: folder, timeoutMs: 300_000, log: "programs" };
  for (const { module, version, folder: copy, file, dropped } of CHANGED) {
    const args = ["mod", "download", "-json", `${module}@v${version}`];
    const { Dir } = JSON.parse((await runGo({ ...options, args })).stdout) as { Dir: string };
    copyWritable(Dir, join(folder, copy));
    const changed = join(folder, copy, file);
    writeFileSync(changed, readFileSync(changed, "utf8").replace(dropped, ""));
  }
  writeFileSync(join(folder, "go.mod"), goModOf(parts));
  mkdirSync(join(folder, "coredns"));
  cpSync(corednsSource, join(folder, "coredns/main.go"));
}
