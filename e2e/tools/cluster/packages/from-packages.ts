// Everything for a cluster where no registry answers, made at once: Go builds the programs on all cores,
// and beside it the images are made, which wait for network and disk most of the time.
// Called by cluster.ts.
import type { Progress } from "../../progress.ts";
import { buildImages, type ImageSpec } from "../build-image.ts";
import { findTool } from "../tools.ts";
import { ensureBaseImages } from "./base-images.ts";
import { builtProgram, ensurePrograms, nodePrograms, type Program } from "./components.ts";
import { ensureNodeImage } from "./node-image.ts";

/** Steps with their seconds on two idle cores; what is beside them takes no time of its own. */
const firstStart = {
  "programs: fetching": 25,
  "programs: building": 420,
  "images: making the kind node image": 30,
  "cluster: creating": 15,
  "cluster: waiting": 25,
  "network: waiting until it is Quorate": 45,
};

export interface PackagesRequest {
  /** Install packages without asking. */
  readonly yes: boolean;
  /** Images that will be loaded into the cluster. */
  readonly images: readonly ImageSpec[];
}

/** The name of the node image; base images, tools and the request's images are there as well. */
export async function makeFromPackages(
  progress: Progress,
  request: PackagesRequest,
): Promise<string> {
  if (nodePrograms.some((name) => builtProgram(name) === undefined)) progress.follow(firstStart);
  const [programs] = await Promise.all([buildPrograms(progress), makeImages(progress, request)]);
  return await ensureNodeImage(progress, programs);
}

async function buildPrograms(progress: Progress): Promise<string> {
  const names: Program[] = [...nodePrograms];
  for (const tool of ["kind", "helm"] as const) {
    const found = await findTool(progress, tool);
    if (found.path === undefined) names.push(tool);
  }
  return await ensurePrograms(progress, names);
}

async function makeImages(progress: Progress, { yes, images }: PackagesRequest): Promise<void> {
  await ensureBaseImages(progress, yes);
  await buildImages(progress, images);
}
