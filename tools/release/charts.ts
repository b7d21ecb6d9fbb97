// Packages and pushes the charts with the pushed images as their defaults, and renders install.yaml from those packages.

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PRUNE_PROTECTION } from "@timecoin/operator/desired/keys/prune-protection";
import { parseDocument, stringify } from "yaml";
import { logPath } from "../cluster/cache.ts";
import { fromRoot } from "../network/product-images.ts";
import { run } from "../programs/run-command.ts";
import { digestIn, type Pushed, type Registry } from "./registry.ts";

export const CHARTS = ["timecoin-crds", "timecoin-operator", "timecoin-network"] as const;
export type Chart = (typeof CHARTS)[number];

/** `kubectl delete -f install.yaml` deletes this namespace, so it must not be one that holds keys. */
const INSTALL_NAMESPACE = "timecoin-system";
const TIMEOUT_MS = 120_000;

export interface ChartTarget {
  readonly helm: string;
  readonly registry: Registry;
  /** HOST/PATH of the charts. */
  readonly charts: string;
  readonly version: string;
}

export interface ChartFolders {
  /** For the changed copy of the chart. */
  readonly scratch: string;
  /** For its archive. */
  readonly files: string;
}

const httpFlag = ({ isPlainHttp }: Registry): string[] => (isPlainHttp ? ["--plain-http"] : []);

/** Whether the chart that a release pushes last is there. A release that failed earlier can be repeated. */
export async function isPublished({
  helm,
  registry,
  charts,
  version,
}: ChartTarget): Promise<boolean> {
  const chart = `oci://${charts}/timecoin-network`;
  const args = ["show", "chart", chart, "--version", version, ...httpFlag(registry)];
  return (await run(helm, args, { timeoutMs: TIMEOUT_MS, allowFailure: true })).exitCode === 0;
}

/** `defaults` has values by their dotted paths. Errors: RELEASE_CHART. */
export async function releaseChart(
  { helm, registry, charts, version }: ChartTarget,
  { scratch, files }: ChartFolders,
  chart: Chart,
  defaults: Readonly<Record<string, string>> = {},
): Promise<Pushed> {
  const copy = join(scratch, chart);
  cpSync(fromRoot("charts", chart), copy, { recursive: true });
  const values = parseDocument(readFileSync(join(copy, "values.yaml"), "utf8"));
  for (const [path, value] of Object.entries(defaults)) values.setIn(path.split("."), value);
  writeFileSync(join(copy, "values.yaml"), values.toString({ lineWidth: 0 }));
  const options = { timeoutMs: TIMEOUT_MS, logFile: logPath("release") };
  await run(helm, ["package", copy, "--app-version", version, "--destination", files], options);
  const archive = join(files, `${chart}-${version}.tgz`);
  const { stdout, stderr } = await run(
    helm,
    ["push", archive, `oci://${charts}`, ...httpFlag(registry)],
    { ...options, failure: { code: "RELEASE_CHART" } },
  );
  return {
    repository: `${charts}/${chart}`,
    tag: version,
    digest: digestIn(stdout + stderr),
  };
}

/** Writes install.yaml and its kustomization from the archives in `files`. */
export async function writeInstallFiles(
  { helm, version }: Pick<ChartTarget, "helm" | "version">,
  files: string,
): Promise<void> {
  const render = async (chart: Chart, ...values: string[]): Promise<string> => {
    const archive = join(files, `${chart}-${version}.tgz`);
    const args = ["template", chart, archive, "--namespace", INSTALL_NAMESPACE, ...values];
    const { stdout } = await run(helm, args, { timeoutMs: TIMEOUT_MS });
    // Helm does not manage these objects.
    return stdout.replaceAll(/^ +app\.kubernetes\.io\/managed-by: Helm\n/gm, "");
  };
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  const parts = [
    `# TimeCoin ${version}: the CRDs, and an operator for all namespaces.\n`,
    stringify({
      apiVersion: "v1",
      kind: "Namespace",
      // A prune must not delete what others have put into it, such as a network or a pull Secret.
      metadata: { name: INSTALL_NAMESPACE, labels, annotations: PRUNE_PROTECTION },
    }),
    await render("timecoin-crds"),
    await render("timecoin-operator", "--set-string", "watchNamespace=*"),
  ];
  writeFileSync(join(files, "install.yaml"), parts.join(""));
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    resources: ["install.yaml"],
  };
  writeFileSync(join(files, "kustomization.yaml"), stringify(kustomization));
}
