// Loads local images into the nodes of a kind cluster. Each node's containerd keeps the image's id
// as a label, so nodes that already have the image are skipped.
import { join } from "node:path";
import { ToolingError } from "../../programs/coded-error.ts";
import type { Progress } from "../../programs/progress.ts";
import { disposableFolder, logPath } from "../cache.ts";
import { docker, imageId } from "../docker.ts";

const idLabel = "timecoin.dev/image-id";
const options = { timeoutMs: 300_000, logFile: logPath("load-image") };

/** containerd's name for a docker image, with explicit registry and tag. */
export function fullImageName(image: string): string {
  const [first = "", ...rest] = image.split("/");
  const isRegistry = rest.length > 0 && /[.:]|^localhost$/.test(first);
  const path = isRegistry ? image : `docker.io/${rest.length === 0 ? "library/" : ""}${image}`;
  return /:[^/]+$/.test(path) ? path : `${path}:latest`;
}

interface LocalImage {
  readonly name: string;
  readonly id: string;
}

/**
 * Loads the images into every node that lacks one of them. They share one archive, so a common base is copied
 * once. Errors: CLUSTER_IMAGE_MISSING, RUN_*.
 */
export async function loadIntoNodes(
  progress: Progress,
  names: readonly string[],
  nodes: readonly string[],
): Promise<void> {
  const images = await Promise.all(names.map(localImage));
  const lacking: string[] = [];
  for (const node of nodes) {
    const held = await Promise.all(images.map((image) => holds(node, image)));
    if (held.includes(false)) lacking.push(node);
  }
  if (lacking.length === 0) return;
  const target = lacking.length === 1 ? "1 node" : `${lacking.length} nodes`;
  await progress.step("images", `loading ${names.join(" and ")} into ${target}`, async () => {
    using scratch = disposableFolder("load");
    const archive = join(scratch.path, "image.tar");
    await docker(["save", "-o", archive, ...names], options);
    // Two at a time: unpacking keeps one core busy.
    for (let index = 0; index < lacking.length; index += 2) {
      const pair = lacking.slice(index, index + 2);
      await Promise.all(pair.map(async (node) => await importInto(node, archive, images)));
    }
  });
}

async function localImage(image: string): Promise<LocalImage> {
  const id = await imageId(image);
  if (id === undefined) throw imageMissing(image);
  return { name: fullImageName(image), id };
}

const ctr = (node: string) => ["exec", "-i", node, "ctr", "-n", "k8s.io", "images"];

async function holds(node: string, { name, id }: LocalImage): Promise<boolean> {
  const filter = `name==${name},labels."${idLabel}"==${id}`;
  const result = await docker([...ctr(node), "ls", "-q", filter], options);
  return result.stdout.trim() !== "";
}

async function importInto(
  node: string,
  archive: string,
  images: readonly LocalImage[],
): Promise<void> {
  await docker([...ctr(node), "import", "--snapshotter=overlayfs", "-"], {
    ...options,
    inputFile: archive,
  });
  for (const { name, id } of images)
    await docker([...ctr(node), "label", name, `${idLabel}=${id}`], options);
}

function imageMissing(image: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_IMAGE_MISSING",
    thing: image,
    place: "the container engine",
    reason: "no local image has this name",
  });
}
