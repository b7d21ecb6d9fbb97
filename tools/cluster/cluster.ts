// The entry point for getting a Kubernetes cluster. `ensureCluster` detects what this machine has, and
// reports what it chose and why. With KUBE_CONTEXT and IMAGE_REPOSITORY it uses that cluster. Otherwise
// it creates a kind cluster, and never touches the user's kubeconfig or current context.
import { homedir } from "node:os";
import { join } from "node:path";
import { ToolingError } from "../programs/coded-error.ts";
import { Progress } from "../programs/progress.ts";
import { logPath, removeOldScratch } from "./cache.ts";
import { withCacheLock } from "./cache-lock.ts";
import { docker } from "./docker.ts";
import { ensureEngine, stopOwnEngine as stopEngine } from "./engine.ts";
import { buildImage, buildImages, type ImageSpec } from "./images/build-image.ts";
import { dockerHubFault, isOnDockerHub } from "./images/docker-hub.ts";
import { loadIntoNodes } from "./images/load-image.ts";
import { chooseImageSource, type ImageSource } from "./images/registry.ts";
import {
  deleteKindCluster,
  ensureKindCluster,
  type KindCluster,
  raiseWatchLimits,
  wasMadeHere,
} from "./kind/kind-cluster.ts";
import { kubectl } from "./kubectl.ts";
import { ensureBaseImages } from "./packages/base-images.ts";
import { ensureNodePrograms, makeFromPackages } from "./packages/from-packages.ts";
import { ensureTool } from "./tools.ts";
import { baseImageNames, versions } from "./versions.ts";

export const defaultClusterName = "timecoin";

export interface ClusterRequest {
  /** The kind cluster's name; default `timecoin`. */
  readonly name?: string | undefined;
  /** Workers in addition to the control plane. With 0, one node does everything. */
  readonly workers?: number | undefined;
  /** Uses the oldest supported Kubernetes. Give this cluster its own name. */
  readonly isOldest?: boolean | undefined;
  /** Creates an IPv6-only cluster. Give it its own name. */
  readonly isIpv6?: boolean | undefined;
  /** Install packages without asking. */
  readonly yes?: boolean | undefined;
  readonly progress?: Progress | undefined;
  /** Images to build and load while the cluster is being created. */
  readonly images?: readonly ImageSpec[] | undefined;
  /** Runs on a new kind cluster once it has those images. Its DNS and storage may still be starting. */
  readonly install?: ((cluster: Cluster) => Promise<void>) | undefined;
}

export interface Cluster {
  readonly name: string;
  readonly kubeconfigPath: string;
  readonly context: string;
  readonly kubectlPath: string;
  readonly helmPath: string;
  /** False for the user's own cluster, selected by KUBE_CONTEXT. */
  readonly isKind: boolean;
  readonly imageSource: ImageSource;
  /** Builds an image on this machine; an unchanged one is kept. */
  readonly buildImage: (spec: ImageSpec) => Promise<void>;
  /** Makes a local image available to pods and returns the name that pods use. */
  readonly loadImage: (image: string) => Promise<string>;
}

/** An engine and the base images, without a cluster: enough to build images. */
export async function ensureImageBuilder(
  request: Pick<ClusterRequest, "yes" | "progress"> = {},
): Promise<{
  readonly imageSource: ImageSource;
  readonly buildImage: (spec: ImageSpec) => Promise<void>;
}> {
  const progress = request.progress ?? new Progress();
  return {
    imageSource: await withCacheLock(progress, () => prepareBases(progress, request.yes ?? false)),
    // Test files that start together build an image once.
    buildImage: (spec) => withCacheLock(progress, () => buildImage(progress, spec)),
  };
}

/** Pulls the images of a kind cluster or, without a registry, builds its programs. `ensureCluster` does the rest. */
export async function fetchClusterParts(progress: Progress): Promise<void> {
  if (givenCluster(process.env) !== undefined) return;
  await withCacheLock(progress, async () => {
    const source = await chooseImageSource(progress, [baseImageNames.node, versions.kindNodeImage]);
    if (source === "packages") await ensureNodePrograms(progress);
  });
}

/** A cluster that is ready for pods. Errors: every CLUSTER_* code. */
export async function ensureCluster(request: ClusterRequest = {}): Promise<Cluster> {
  const progress = request.progress ?? new Progress();
  const workers = request.workers ?? 0;
  const given = givenCluster(process.env);
  return await withCacheLock(progress, async () => {
    removeOldScratch();
    if (given !== undefined) return await useGiven(progress, given, request.yes ?? false);
    return await makeKind(progress, { ...request, name: clusterName(request.name), workers });
  });
}

/** Deletes the kind cluster that this cache created. Returns whether there was one. */
export async function deleteCluster(
  name: string = defaultClusterName,
  progress: Progress = new Progress(),
): Promise<boolean> {
  return await withCacheLock(progress, async () => {
    if (!wasMadeHere(clusterName(name))) return false;
    // The cluster's containers still exist if the engine was stopped, for example by a reboot.
    await ensureEngine(progress, false);
    await deleteKindCluster(progress, clusterName(name));
    // kind leaves its network behind. Removing it fails harmlessly if another cluster uses it.
    await docker(["network", "rm", "kind"], { timeoutMs: 30_000, allowFailure: true });
    return true;
  });
}

/** Stops the engine that this cache started, under the cache's lock. Returns whether there was one. */
export async function stopOwnEngine(progress: Progress = new Progress()): Promise<boolean> {
  return await withCacheLock(progress, async () => await stopEngine(progress));
}

/** Ensures an engine and the base image of the product's images. */
async function prepareBases(progress: Progress, yes: boolean): Promise<ImageSource> {
  await ensureEngine(progress, yes);
  const source = await chooseImageSource(progress, [baseImageNames.node]);
  if (source === "packages") await ensureBaseImages(progress, yes);
  return source;
}

interface KindPlan extends ClusterRequest {
  readonly name: string;
  readonly workers: number;
}

async function makeKind(progress: Progress, plan: KindPlan): Promise<Cluster> {
  const { name, workers, yes = false, images = [], isOldest = false } = plan;
  const { kindNodeImage } = isOldest ? versions.oldest : versions;
  await ensureEngine(progress, yes);
  const official = [baseImageNames.node, kindNodeImage];
  // Build our images while kind's is still being pulled. A failed build is retried and reported below.
  let early: Promise<unknown> = Promise.resolve();
  const imageSource = await chooseImageSource(progress, official, (image) => {
    if (image === baseImageNames.node) early = Promise.allSettled([buildImages(progress, images)]);
  });
  const fromPackages = imageSource === "packages";
  if (fromPackages) await early;
  const nodeImage = fromPackages
    ? await makeFromPackages(progress, { yes, images, isOldest })
    : kindNodeImage;
  const tools = {
    kind: await ensureTool(progress, "kind"),
    kubectl: await ensureTool(progress, "kubectl"),
  };
  raiseWatchLimits(progress);
  const shape = {
    name,
    workers,
    tools,
    nodeImage,
    isIpv6: plan.isIpv6 ?? false,
    ownPodNetwork: fromPackages,
  };
  const built = fromPackages ? early : early.then(async () => await buildImages(progress, images));
  const helm = ensureTool(progress, "helm");
  const clusterOf = async ({ target, nodes }: KindCluster): Promise<Cluster> => ({
    ...target,
    name,
    helmPath: await helm,
    isKind: true,
    imageSource,
    buildImage: async (spec) => await buildImage(progress, spec),
    loadImage: async (image) => {
      await loadIntoNodes(progress, [image], nodes);
      return image;
    },
  });
  const prepare = async (made: KindCluster): Promise<void> => {
    await built;
    const names = images.map(({ image }) => image);
    await loadIntoNodes(progress, names, made.nodes);
    await plan.install?.(await clusterOf(made));
  };
  const [kind] = await Promise.all([
    ensureKindCluster(progress, { ...shape, prepare }),
    helm,
    built,
  ]);
  progress.log("cluster", `${name} is ready${kind.wasReused ? ", reused" : ""}`);
  return await clusterOf(kind);
}

interface GivenCluster {
  readonly context: string;
  readonly repository: string;
  readonly kubeconfigPath: string;
}

/** The cluster that the environment names, if any. Errors: CLUSTER_SETTING. */
export function givenCluster(
  env: Readonly<Record<string, string | undefined>>,
): GivenCluster | undefined {
  const context = env["KUBE_CONTEXT"] ?? "";
  const repository = (env["IMAGE_REPOSITORY"] ?? "").replace(/\/+$/, "");
  if (context === "" && repository === "") return undefined;
  if (context === "" || repository === "") {
    const missing = context === "" ? "KUBE_CONTEXT" : "IMAGE_REPOSITORY";
    throw invalid(missing, "KUBE_CONTEXT and IMAGE_REPOSITORY must be set together");
  }
  const fault = dockerHubFault(repository);
  if (fault !== undefined) throw invalid("IMAGE_REPOSITORY", fault);
  const kubeconfig = env["KUBECONFIG"] ?? "";
  return {
    context,
    repository,
    kubeconfigPath: kubeconfig === "" ? join(homedir(), ".kube", "config") : kubeconfig,
  };
}

async function useGiven(progress: Progress, given: GivenCluster, yes: boolean): Promise<Cluster> {
  const target = {
    kubectlPath: await ensureTool(progress, "kubectl"),
    kubeconfigPath: given.kubeconfigPath,
    context: given.context,
  };
  progress.log("cluster", `using the existing cluster KUBE_CONTEXT=${given.context}`);
  await kubectl(target, ["get", "--raw", "/readyz"], {
    timeoutMs: 30_000,
    failure: {
      code: "CLUSTER_UNREACHABLE" as const,
      action: `Check \`kubectl --context ${given.context} get nodes\`, then run the same command again.`,
    },
  });
  const imageSource = await prepareBases(progress, yes);
  return {
    ...target,
    name: given.context,
    helmPath: await ensureTool(progress, "helm"),
    isKind: false,
    imageSource,
    buildImage: async (spec) => await buildImage(progress, spec),
    loadImage: async (image) => await pushImage(progress, image, given.repository),
  };
}

/** On Docker Hub, `timecoin/timed` becomes `ACCOUNT/timecoin-timed`. */
export const pushedName = (repository: string, image: string): string =>
  `${repository}/${isOnDockerHub(repository) ? image.replaceAll("/", "-") : image}`;

async function pushImage(progress: Progress, image: string, repository: string): Promise<string> {
  const pushed = pushedName(repository, image);
  const options = {
    timeoutMs: 600_000,
    logFile: logPath("push"),
    failure: {
      code: "CLUSTER_IMAGE_PUSH" as const,
      action: `Log in to ${repository} (\`docker login\`), then run the same command again.`,
    },
  };
  await progress.step("images", `pushing ${pushed}`, async () => {
    await docker(["tag", image, pushed], options);
    await docker(["push", "--quiet", pushed], options);
  });
  return pushed;
}

/** A name that kind and file systems accept. Errors: CLUSTER_SETTING. */
export function clusterName(name: string | undefined): string {
  const chosen = name ?? defaultClusterName;
  if (!/^[a-z0-9][a-z0-9-]{0,39}$/.test(chosen)) {
    throw invalid(
      "--name",
      "a name has 1 to 40 characters of a-z, 0-9 and -, and must not start with -",
    );
  }
  return chosen;
}

function invalid(thing: string, reason: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_SETTING",
    thing,
    place: "the command line or environment",
    reason,
  });
}
