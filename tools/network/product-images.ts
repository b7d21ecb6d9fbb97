// The product's two images. The tag is a hash of all input files, so a changed source gives a new tag,
// and an unchanged image is neither rebuilt nor rolled out again.

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { contentKey, keyOfFiles } from "../cluster/content-key.ts";
import { type ImageSpec, inputFiles } from "../cluster/images/build-image.ts";

const ROOT = join(import.meta.dirname, "../..");

/** Repository and tag are separate, as charts and specs take them. */
export interface ProductImage {
  readonly spec: ImageSpec;
  readonly repository: string;
  readonly tag: string;
}

interface Recipe {
  readonly repository: string;
  readonly dockerfile: string;
}

const NODE: Recipe = {
  repository: "timecoin/timed",
  dockerfile: "node/Dockerfile",
};

const OPERATOR: Recipe = {
  repository: "timecoin/operator",
  dockerfile: "operator/Dockerfile",
};

export const nodeImage = (): ProductImage => productImage(NODE, ROOT);
/** Of this checkout, or of another one. */
export const operatorImage = (checkout = ROOT): ProductImage => productImage(OPERATOR, checkout);

function productImage({ repository, dockerfile }: Recipe, root: string): ProductImage {
  const inputs = copiedBy(join(root, dockerfile));
  const files = inputFiles(root, [dockerfile, ...inputs]);
  const key = contentKey({
    files: keyOfFiles(Object.fromEntries(files.map((name) => [name, join(root, name)]))),
  });
  const version = productVersion(root);
  const tag = `${version}-${key.slice(0, 12)}`;
  return {
    repository,
    tag,
    spec: {
      image: `${repository}:${tag}`,
      root,
      dockerfile,
      inputs,
      buildArgs: { VERSION: version, REVISION: lastCommitOf(root, [dockerfile, ...inputs]) },
    },
  };
}

/** The paths that a Dockerfile copies from its build context. */
function copiedBy(dockerfile: string): string[] {
  const lines = readFileSync(dockerfile, "utf8").matchAll(/^COPY (?!--from)(.+) \S+$/gm);
  return [...lines].flatMap(([, sources = ""]) => sources.split(" "));
}

/**
 * The last commit that changed an input, so that an unchanged image keeps its label. It ends in "-dirty" if
 * the inputs have uncommitted changes, and is "unknown" outside a git checkout.
 */
function lastCommitOf(root: string, inputs: readonly string[]): string {
  const git = (...args: readonly string[]): string | undefined => {
    const result = spawnSync("git", ["-C", root, ...args, "--", ...inputs], { encoding: "utf8" });
    return result.status === 0 ? result.stdout.trim() : undefined;
  };
  const commit = git("log", "-1", "--format=%H");
  if (commit === undefined || commit === "") return "unknown";
  return git("status", "--porcelain") === "" ? commit : `${commit}-dirty`;
}

function productVersion(root: string): string {
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    version: string;
  };
  return manifest.version;
}

/** A path of the checkout. */
export const fromRoot = (...parts: readonly string[]): string => join(ROOT, ...parts);
