// Turns the options of a release into a plan. Everything that can be refused is refused here, before the long work.

import { accessSync, constants, mkdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { parse } from "yaml";
import { engineInfo } from "../cluster/docker.ts";
import { findTool } from "../cluster/tools.ts";
import { fromRoot } from "../network/product-images.ts";
import { reasonOf, ToolingError } from "../programs/coded-error.ts";
import type { Progress } from "../programs/progress.ts";
import { CHARTS, isPublished } from "./charts.ts";
import { PLATFORMS, type Platform } from "./images.ts";
import { chartsPathOf, parseRegistry, type Registry, reachRegistry } from "./registry.ts";
import { openSigningKey, type SigningKey } from "./signatures.ts";

export interface ReleaseOptions {
  readonly registry: string;
  readonly out?: string | undefined;
  readonly key?: string | undefined;
  readonly platforms?: string | undefined;
  readonly baseUrl?: string | undefined;
  readonly overwrite: boolean;
  readonly flat: boolean;
  /** Where the user typed the command. Relative paths start there. */
  readonly cwd: string;
}

export interface ReleasePlan {
  readonly version: string;
  readonly registry: Registry;
  /** HOST/PATH of the charts. */
  readonly charts: string;
  readonly out: string;
  readonly helm: string;
  readonly key: SigningKey | undefined;
  /** Nothing: those that the builder can build. */
  readonly platforms: readonly Platform[] | undefined;
  readonly baseUrl: string | undefined;
}

/** Errors: RELEASE_INPUT, RELEASE_REGISTRY, RELEASE_SIGN, RELEASE_EXISTS, CLUSTER_ENGINE_MISSING, CLUSTER_TOOL_MISSING. */
export async function planRelease(
  progress: Progress,
  options: ReleaseOptions,
): Promise<ReleasePlan> {
  const { baseUrl, cwd } = options;
  const prefix = parseRegistry(options.registry);
  const charts = chartsPathOf(prefix, options.flat);
  const platforms = options.platforms?.split(",").map(platformOf);
  if (baseUrl !== undefined && !/^https?:\/\/[^\s?#@]+$/.test(baseUrl)) {
    throw invalid(
      "--base-url",
      "expected the http or https address of a folder, without credentials",
    );
  }
  const version = releaseVersion();
  const registry = await reachRegistry(prefix);
  const key = options.key === undefined ? undefined : await openSigningKey(options.key, cwd);
  if ((await engineInfo()) === undefined) {
    throw new ToolingError({
      code: "CLUSTER_ENGINE_MISSING",
      thing: "docker",
      place: "this machine",
      reason: "it is not on PATH, or its engine does not respond",
    });
  }
  const helm = await findHelm(progress);
  if (!options.overwrite && (await isPublished({ helm, registry, charts, version }))) {
    throw new ToolingError({
      code: "RELEASE_EXISTS",
      thing: `version ${version}`,
      place: prefix,
      reason: "it was released before",
    });
  }
  const out = options.out === undefined ? fromRoot("dist", "release") : resolve(cwd, options.out);
  prepareFolder(out);
  return { version, registry, charts, out, helm, key, platforms, baseUrl };
}

function platformOf(text: string): Platform {
  const platform = PLATFORMS.find((known) => known === text);
  if (platform !== undefined) return platform;
  throw invalid("--platforms", `expected ${PLATFORMS.join(", ")}, or both with a comma between`);
}

/** The programs report the version of their own manifests, so all must agree. */
function releaseVersion(): string {
  const versionIn = (path: string): string =>
    (parse(readFileSync(fromRoot(path), "utf8")) as { readonly version: string }).version;
  const version = versionIn("package.json");
  const charts = CHARTS.map((chart) => `charts/${chart}/Chart.yaml`);
  const other = ["node/package.json", "operator/package.json", ...charts].find(
    (path) => versionIn(path) !== version,
  );
  if (other === undefined) return version;
  throw invalid("the version", `${versionIn(other)} is not ${version} of package.json`, other);
}

async function findHelm(progress: Progress): Promise<string> {
  const found = await findTool(progress, "helm");
  if (found.path !== undefined) return found.path;
  throw new ToolingError({
    code: "CLUSTER_TOOL_MISSING",
    thing: "helm",
    place: "this machine",
    reason: found.reasons.join("; "),
  });
}

function prepareFolder(out: string): void {
  try {
    mkdirSync(out, { recursive: true });
    accessSync(out, constants.W_OK);
  } catch (error) {
    throw invalid("--out", reasonOf(error));
  }
}

function invalid(thing: string, reason: string, place = "the command line"): ToolingError {
  return new ToolingError({ code: "RELEASE_INPUT", thing, place, reason });
}
