// Builds and pushes the two images. Each platform is built by the engine's own builder and pushed as VERSION-ARCH.
// The tag VERSION is always an index of those, also for a single platform.

import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { disposableFolder, logPath } from "../cluster/cache.ts";
import { docker, dockerBuild, hasBuildx, imageKey } from "../cluster/docker.ts";
import { buildImage } from "../cluster/images/build-image.ts";
import { baseImageNames } from "../cluster/versions.ts";
import type { ProductImage } from "../network/product-images.ts";
import { ToolingError } from "../programs/coded-error.ts";
import type { Progress } from "../programs/progress.ts";
import { lastLines } from "../programs/run-command.ts";
import { digestIn, type Pushed, type Registry } from "./registry.ts";

export const PLATFORMS = ["linux/amd64", "linux/arm64"] as const;
export type Platform = (typeof PLATFORMS)[number];

const NODE_ARCH: Readonly<Record<Platform, string>> = {
  "linux/amd64": "x64",
  "linux/arm64": "arm64",
};
const TIMEOUT_MS = 600_000;

export interface ImageTarget {
  readonly registry: Registry;
  readonly version: string;
  readonly platforms: readonly Platform[];
}

export interface PushedImage extends Pushed {
  /** The name on this engine of the image for the first platform. */
  readonly local: string;
}

/** The platforms that the builder can build, or exactly `required`. Errors: RELEASE_PLATFORM. */
export async function choosePlatforms(
  progress: Progress,
  required: readonly Platform[] | undefined,
): Promise<Platform[]> {
  const chosen: Platform[] = [];
  for (const platform of new Set(required ?? PLATFORMS)) {
    const reason = await obstacleTo(platform);
    if (reason === undefined) chosen.push(platform);
    else if (required === undefined) progress.log("images", `not for ${platform}: ${reason}`);
    else throw cannotBuild(platform, reason);
  }
  if (chosen.length === 0) throw cannotBuild(PLATFORMS.join(", "), "the builder can build neither");
  progress.log("images", `for ${chosen.join(" and ")}`);
  if (await hasLocalBase()) {
    progress.log(
      "images",
      "WARNING: their base was made on this machine. It holds this machine's mirrors and certificate authorities, so do not publish them",
    );
  }
  return chosen;
}

const hasLocalBase = async (): Promise<boolean> =>
  (await imageKey(baseImageNames.node)) !== undefined;

async function nativePlatform(): Promise<string> {
  const format = "{{.Server.Os}}/{{.Server.Arch}}";
  return (await docker(["version", "--format", format], { timeoutMs: 30_000 })).stdout.trim();
}

async function obstacleTo(platform: Platform): Promise<string | undefined> {
  if (platform === (await nativePlatform())) return undefined;
  if (await hasLocalBase()) return "the base image was made on this machine, for its platform only";
  if (!(await hasBuildx())) return "docker buildx is not installed";
  // A builder may label a base of another platform as the requested one, so the probe asks Node itself.
  const check = ["node", "-e", `require("assert").equal(process.arch, "${NODE_ARCH[platform]}")`];
  using context = disposableFolder("platform");
  const dockerfile = `FROM ${baseImageNames.node}\nRUN ${JSON.stringify(check)}\n`;
  writeFileSync(join(context.path, "Dockerfile"), dockerfile);
  const options = { timeoutMs: TIMEOUT_MS, allowFailure: true };
  const { exitCode, stderr } = await dockerBuild(["--platform", platform, context.path], options);
  return exitCode === 0
    ? undefined
    : `the builder cannot run it (${lastLines(stderr, 1).join("")})`;
}

function cannotBuild(platform: string, reason: string): ToolingError {
  return new ToolingError({
    code: "RELEASE_PLATFORM",
    thing: platform,
    place: "the container engine",
    reason,
  });
}

/** Errors: CLUSTER_IMAGE_BUILD, CLUSTER_IMAGE_PUSH. */
export async function releaseImage(
  progress: Progress,
  product: ProductImage,
  { registry, version, platforms }: ImageTarget,
): Promise<PushedImage> {
  const repository = `${registry.prefix}/${basename(product.repository)}`;
  const native = await nativePlatform();
  const failure = { code: "CLUSTER_IMAGE_PUSH" } as const;
  const options = { timeoutMs: TIMEOUT_MS, logFile: logPath("release"), failure };
  const parts: string[] = [];
  const locals: string[] = [];
  for (const platform of platforms) {
    const suffix = `-${basename(platform)}`;
    // The native image is the one that the tests have built and run.
    const spec =
      platform === native
        ? product.spec
        : { ...product.spec, platform, image: product.spec.image + suffix };
    await buildImage(progress, spec);
    const part = `${repository}:${version}${suffix}`;
    await progress.step("images", `pushing ${part}`, async () => {
      await docker(["tag", spec.image, part], options);
      try {
        await docker(["push", part], options);
      } finally {
        await docker(["image", "rm", part], options);
      }
    });
    parts.push(part);
    locals.push(spec.image);
  }
  const index = `${repository}:${version}`;
  const insecure = registry.isPlainHttp ? ["--insecure"] : [];
  // An interrupted release may have left its draft of the index.
  await docker(["manifest", "rm", index], { ...options, allowFailure: true });
  await docker(["manifest", "create", ...insecure, index, ...parts], options);
  const { stdout } = await docker(["manifest", "push", "--purge", ...insecure, index], options);
  return { repository, tag: version, digest: digestIn(stdout), local: locals[0] ?? "" };
}

/** Copies files out of a local image. It starts no container, so the image's platform does not matter. */
export async function copyFromImage(
  image: string,
  paths: readonly string[],
  folder: string,
): Promise<void> {
  const options = { timeoutMs: 120_000 };
  const container = (await docker(["create", image], options)).stdout.trim();
  try {
    for (const path of paths) await docker(["cp", `${container}:${path}`, folder], options);
  } finally {
    await docker(["rm", "--volumes", container], options);
  }
}
