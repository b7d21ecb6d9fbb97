// Builds an image from a Dockerfile and an explicit list of inputs. Only those inputs are sent to the
// builder and hashed into the content key. So an unchanged image is never rebuilt, and an unlisted file
// can neither end up in the image nor trigger a build.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { ToolingError } from "../../programs/coded-error.ts";
import type { Progress } from "../../programs/progress.ts";
import { disposableFolder, logPath } from "../cache.ts";
import { contentKey, keyOfFiles } from "../content-key.ts";
import { dockerBuild, imageId, imageKey, keyLabel } from "../docker.ts";
import { hostBuildSettings } from "./host-settings.ts";

const maxFiles = 20_000;
const buildTimeoutMs = 900_000;
const skippedFolders = new Set(["node_modules", "dist", "coverage", ".git"]);

export interface ImageSpec {
  /** Repository and tag, e.g. `timecoin/node:dev`. */
  readonly image: string;
  /** The folder that `inputs` and `dockerfile` are relative to. */
  readonly root: string;
  readonly dockerfile: string;
  /** Files and folders that the build reads; node_modules and dist below them are left out. */
  readonly inputs: readonly string[];
  /** A stage of the Dockerfile; the last one by default. */
  readonly target?: string | undefined;
  /** Such as linux/arm64, if it is not the engine's own. It needs buildx. */
  readonly platform?: string | undefined;
  readonly buildArgs?: Readonly<Record<string, string>> | undefined;
}

/** The files below the inputs, relative to the root, sorted. Errors: CLUSTER_IMAGE_INPUT. */
export function inputFiles(root: string, inputs: readonly string[]): string[] {
  const found: string[] = [];
  const visit = (path: string): void => {
    if (statSync(path).isFile()) found.push(relative(root, path));
    else {
      for (const entry of readdirSync(path)) {
        if (!skippedFolders.has(entry)) visit(join(path, entry));
      }
    }
    if (found.length > maxFiles) throw inputFailure(root, `more than ${maxFiles} files`);
  };
  for (const input of inputs) {
    const path = join(root, input);
    if (!existsSync(path)) throw inputFailure(path, "it does not exist");
    visit(path);
  }
  return [...new Set(found)].sort();
}

/** Builds the image, unless it is up to date. Errors: CLUSTER_IMAGE_BUILD, _INPUT. */
export async function buildImage(progress: Progress, spec: ImageSpec): Promise<void> {
  const files = inputFiles(spec.root, [spec.dockerfile, ...spec.inputs]);
  const [bases, existing, existingKey] = await Promise.all([
    baseIds(spec),
    imageId(spec.image),
    imageKey(spec.image),
  ]);
  const key = contentKey({
    files: keyOfFiles(Object.fromEntries(files.map((name) => [name, join(spec.root, name)]))),
    target: spec.target ?? "",
    buildArgs: JSON.stringify(spec.buildArgs ?? {}),
    bases,
    ...(spec.platform === undefined ? {} : { platform: spec.platform }),
  });
  if (existing !== undefined && existingKey === key) return;
  await progress.step("images", `building ${spec.image}`, async () => {
    using scratch = disposableFolder("build");
    for (const name of files) {
      mkdirSync(dirname(join(scratch.path, name)), { recursive: true });
      cpSync(join(spec.root, name), join(scratch.path, name));
    }
    await build(spec, scratch.path, key);
  });
}

export async function buildImages(progress: Progress, specs: readonly ImageSpec[]): Promise<void> {
  for (const spec of specs) await buildImage(progress, spec);
}

/** Local images that the Dockerfile starts from: a new base means a new build. */
async function baseIds(spec: ImageSpec): Promise<string[]> {
  const ids: string[] = [];
  for (const name of baseNames(readFileSync(join(spec.root, spec.dockerfile), "utf8"))) {
    ids.push((await imageId(name)) ?? name);
  }
  return ids;
}

/** The names after FROM, except stages of the same file. */
export function baseNames(dockerfile: string): string[] {
  const stages = new Set<string>();
  const names: string[] = [];
  for (const line of dockerfile.split("\n")) {
    const match = /^FROM\s+(?:--\S+\s+)*(\S+)(?:\s+AS\s+(\S+))?\s*$/i.exec(line.trim());
    if (match?.[1] === undefined) continue;
    if (!stages.has(match[1]) && match[1] !== "scratch") names.push(match[1]);
    if (match[2] !== undefined) stages.add(match[2]);
  }
  return [...new Set(names)];
}

async function build(spec: ImageSpec, context: string, key: string): Promise<void> {
  const log = logPath(`image-${spec.image.replace(/[^a-z0-9.-]+/gi, "-")}`);
  const args = ["--network", "host", "-f", join(context, spec.dockerfile)];
  const host = await hostBuildSettings();
  args.push("-t", spec.image, "--label", `${keyLabel}=${key}`, ...host.args);
  if (spec.target !== undefined) args.push("--target", spec.target);
  if (spec.platform !== undefined) args.push("--platform", spec.platform);
  for (const [name, value] of Object.entries(spec.buildArgs ?? {})) {
    args.push("--build-arg", `${name}=${value}`);
  }
  await dockerBuild([...args, context], {
    timeoutMs: buildTimeoutMs,
    logFile: log,
    env: host.env,
    failure: {
      code: "CLUSTER_IMAGE_BUILD",
      action: `Read ${log}, fix ${spec.dockerfile} or its inputs, then run the same command again.`,
    },
  });
}

function inputFailure(place: string, reason: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_IMAGE_INPUT",
    thing: "an input of the image",
    place,
    reason,
  });
}
