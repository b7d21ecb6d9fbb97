// Builds everything that a cluster needs if no registry is reachable. Programs come from conda-forge if possible,
// and Go builds the rest. Images are built in parallel, since they mostly wait for network and disk.
import { join } from "node:path";
import type { Progress } from "../../programs/progress.ts";
import { buildImages, type ImageSpec } from "../images/build-image.ts";
import { findTool } from "../tools.ts";
import { versions } from "../versions.ts";
import { ensureBaseImages } from "./base-images.ts";
import { builtProgram, ensurePrograms, type NodePrograms, nodePrograms } from "./components.ts";
import {
  condaPrograms,
  ensureCondaPrograms,
  fetchCondaPrograms,
  fetchedProgram,
} from "./conda-programs.ts";
import { ensureNodeImage } from "./node-image.ts";

/** Typical seconds of each step on two idle cores. Steps that run in parallel with these are left out. */
const firstStart = (buildSeconds: number) => ({
  "programs: fetching the sources": 25,
  "programs: building": buildSeconds,
  "images: building the kind node image": 30,
  "cluster: creating": 15,
  "cluster: waiting": 25,
  "network: waiting until it is Quorate": 45,
});
const buildSeconds = { withKubernetes: 420, withoutKubernetes: 170 };

export interface PackagesRequest {
  /** Install packages without asking. */
  readonly yes: boolean;
  /** Images that will be loaded into the cluster. */
  readonly images: readonly ImageSpec[];
  /** The oldest supported Kubernetes, which only conda-forge provides. */
  readonly isOldest?: boolean;
}

/** Builds the base images, tools, requested images and node image. Returns the node image's name. */
export async function makeFromPackages(
  progress: Progress,
  request: PackagesRequest,
): Promise<string> {
  const [programs] = await Promise.all([
    ensureNodePrograms(progress),
    makeImages(progress, request),
  ]);
  const wanted =
    request.isOldest === true ? await withOldestKubernetes(progress, programs) : programs;
  return await ensureNodeImage(progress, wanted);
}

async function withOldestKubernetes(
  progress: Progress,
  others: NodePrograms,
): Promise<NodePrograms> {
  const [kubernetes] = versions.supported;
  const programs = nodePrograms.filter((name) => condaPrograms.includes(name));
  const what = `Kubernetes ${kubernetes}`;
  const parts = ["kubernetes-server", "kubernetes-node", "kubernetes-client"];
  const packages = Object.fromEntries(parts.map((name) => [name, kubernetes]));
  const folder = await ensureCondaPrograms(progress, { packages, programs, what });
  return {
    kubernetesVersion: kubernetes,
    isOldest: true,
    pathOf: (name) => (programs.includes(name) ? join(folder, name) : others.pathOf(name)),
  };
}

/** Fetches or builds the programs of a node, and kind and helm. */
export async function ensureNodePrograms(progress: Progress): Promise<NodePrograms> {
  // Keep using a Kubernetes that was already built, because switching would recreate the cluster.
  const isFetched = builtProgram("kubeadm") === undefined && (await fetchCondaPrograms(progress));
  const toBuild = nodePrograms.filter((name) => !(isFetched && condaPrograms.includes(name)));
  if (toBuild.some((name) => builtProgram(name) === undefined)) {
    progress.follow(firstStart(buildSeconds[isFetched ? "withoutKubernetes" : "withKubernetes"]));
  }
  for (const tool of ["kind", "helm"] as const) {
    const found = await findTool(progress, tool);
    if (found.path === undefined) toBuild.push(tool);
  }
  const built = await ensurePrograms(progress, toBuild);
  return {
    kubernetesVersion: isFetched ? versions.conda.kubernetes : versions.kubernetes,
    pathOf: (name) => (isFetched ? fetchedProgram(name) : undefined) ?? join(built, name),
  };
}

async function makeImages(progress: Progress, { yes, images }: PackagesRequest): Promise<void> {
  await ensureBaseImages(progress, yes);
  await buildImages(progress, images);
}
