// Installs the operator with its own charts: first the CRDs, then the operator, and waits until it is
// ready. Installing again changes nothing unless an image or a chart has changed.

import { basename, join } from "node:path";
import { logPath } from "../cluster/cache.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { clusterStages, stallMsOf } from "../cluster/cluster-stages.ts";
import { contentKey, keyOfFiles } from "../cluster/content-key.ts";
import { helm } from "../cluster/helm.ts";
import { inputFiles } from "../cluster/images/build-image.ts";
import { kubectl } from "../cluster/kubectl.ts";
import type { Progress } from "../programs/progress.ts";
import { fromRoot, nodeImage, operatorImage, type ProductImage } from "./product-images.ts";

export const OPERATOR_NAMESPACE = "timecoin-system";

/** The node image's name and tag as pods of this cluster use them. */
export interface InstalledProduct {
  readonly repository: string;
  readonly tag: string;
}

/** Builds and loads both images, and installs the CRDs and the operator, from `checkout` if given. */
export async function installOperator(
  cluster: Cluster,
  progress: Progress,
  checkout: string = fromRoot(),
): Promise<InstalledProduct> {
  const install = async (chart: string, args: readonly string[]) =>
    await installChart({ cluster, progress }, join(checkout, "charts", chart), args);
  const provideBoth = async () =>
    [await provide(cluster, nodeImage()), await provide(cluster, operatorImage(checkout))] as const;
  const [, [product, image]] = await Promise.all([install("timecoin-crds", []), provideBoth()]);
  await install("timecoin-operator", [
    "--set-string",
    `image.repository=${image.repository},image.tag=${image.tag},watchNamespace=*`,
    "--wait",
    "--timeout",
    "1h",
  ]);
  return product;
}

/**
 * Like `installOperator`, but skips Helm if this operator is already running. That saves 4 s of a second start.
 * A hash of the charts and the image is kept on Helm's newest record of each release. Any later upgrade makes a
 * record without that hash, even an upgrade that fails.
 */
export async function ensureOperator(
  cluster: Cluster,
  progress: Progress,
): Promise<InstalledProduct> {
  const key = releaseKey();
  const [runs, product] = await Promise.all([
    runsRelease(cluster, key),
    provide(cluster, nodeImage()),
  ]);
  if (runs) {
    progress.log("helm", "the operator of this checkout is already running");
    return product;
  }
  await installOperator(cluster, progress);
  await inOwnNamespace(cluster, [
    "annotate",
    "secret",
    "-l",
    `${RECORDS},status=deployed`,
    "--overwrite",
    `${KEY}=${key}`,
  ]);
  return product;
}

/** Loads both images and installs the CRDs, for operators that the caller installs. */
export async function installWithoutOperator(cluster: Cluster, progress: Progress): Promise<void> {
  await installChart({ cluster, progress }, fromRoot("charts/timecoin-crds"), []);
  for (const image of [nodeImage(), operatorImage()]) await provide(cluster, image);
}

const KEY = "timecoin-release-key";
const CHARTS = ["timecoin-crds", "timecoin-operator"];
const RECORDS = `owner=helm,name in (${CHARTS.join(",")})`;
const CRDS = [
  "timecoinnetworks",
  "timecoinnodes",
  "timecoingroups",
  "timecoinchaos",
  "timecointasks",
  "timecoinkeyreservations",
];

function releaseKey(): string {
  const files = inputFiles(
    fromRoot(),
    CHARTS.map((chart) => `charts/${chart}`),
  );
  const charts = keyOfFiles(Object.fromEntries(files.map((name) => [name, fromRoot(name)])));
  return contentKey({ charts, image: operatorImage().tag });
}

/** Whether both releases have this key, the CRDs are there, and a pod of the operator is available. */
async function runsRelease(cluster: Cluster, key: string): Promise<boolean> {
  const read = async (objects: readonly string[], path: string): Promise<string> => {
    const args = ["get", ...objects, "--ignore-not-found", "-o", `jsonpath=${path}`];
    return await inOwnNamespace(cluster, args);
  };
  const fields = `{.metadata.labels.name} {.metadata.labels.version} {.metadata.annotations.${KEY}}`;
  const records = await read(["secret", "-l", RECORDS], `{range .items[*]}${fields};{end}`);
  if (!CHARTS.every((chart) => newestKey(records, chart) === key)) return false;
  const [plurals, available] = await Promise.all([
    read(["crd", ...CRDS.map((plural) => `${plural}.timecoin.dev`)], "{..spec.names.plural}"),
    read(["deployment", "timecoin-operator"], "{.status.availableReplicas}"),
  ]);
  return plurals === CRDS.join(" ") && Number(available) > 0;
}

/** The key on the newest record of a release. `records` is a list of "RELEASE VERSION KEY;". */
export function newestKey(records: string, release: string): string | undefined {
  return records
    .split(";")
    .map((record) => record.split(" "))
    .filter(([name]) => name === release)
    .toSorted((a, b) => Number(b[1]) - Number(a[1]))[0]?.[2];
}

async function inOwnNamespace(cluster: Cluster, args: readonly string[]): Promise<string> {
  const all = ["--namespace", OPERATOR_NAMESPACE, ...args];
  return (await kubectl(cluster, all, { timeoutMs: 30_000 })).stdout;
}

/** Builds the image and loads it into the cluster's nodes. */
async function provide(cluster: Cluster, { spec }: ProductImage): Promise<InstalledProduct> {
  await cluster.buildImage(spec);
  return splitImage(await cluster.loadImage(spec.image));
}

async function installChart(
  { cluster, progress }: { readonly cluster: Cluster; readonly progress: Progress },
  folder: string,
  args: readonly string[],
): Promise<void> {
  const chart = basename(folder);
  const log = logPath(`helm-${chart}`);
  await forgetKilled(cluster, chart);
  const action = `Read ${log} and \`kubectl -n ${OPERATOR_NAMESPACE} get pods,events\`, then run the same command again.`;
  const install = ["upgrade", "--install", chart, folder, "--create-namespace", ...args];
  await progress.step("helm", `installing ${chart}`, async () => {
    await helm({ cluster, namespace: OPERATOR_NAMESPACE }, install, {
      timeoutMs: stallMsOf(cluster),
      // On a new kind cluster, the operator's pod first waits for the node and its network.
      stages: clusterStages(cluster, cluster.isKind ? undefined : OPERATOR_NAMESPACE),
      logFile: log,
      failure: { code: "NETWORK_HELM", action },
    });
  });
}

/**
 * A killed helm leaves a pending record that blocks every later run. On our own kind cluster nobody else installs,
 * so the record is deleted. On the user's cluster another install may be running, so helm's error is shown instead.
 */
async function forgetKilled(cluster: Cluster, release: string): Promise<void> {
  if (!cluster.isKind) return;
  const pending = "status in (pending-install,pending-upgrade,pending-rollback)";
  const records = ["secret", "-l", `owner=helm,name=${release},${pending}`];
  await inOwnNamespace(cluster, ["delete", ...records]);
}

function splitImage(name: string): InstalledProduct {
  const at = name.lastIndexOf(":");
  return { repository: name.slice(0, at), tag: name.slice(at + 1) };
}
