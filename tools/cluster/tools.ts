// Provides kind, kubectl and helm on demand, from the first source that works: PATH if the version is
// supported, the official release binary, or a Go build.
import { chmodSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDiskFull, ToolingError } from "../programs/coded-error.ts";
import type { Progress } from "../programs/progress.ts";
import { run } from "../programs/run-command.ts";
import { cachedFolder, logPath } from "./cache.ts";
import { download, mirrored } from "./download.ts";
import { builtProgram, ensurePrograms } from "./packages/components.ts";
import { fetchedProgram } from "./packages/conda-programs.ts";
import { platformOf, type Release, releaseOf, type ToolName } from "./releases.ts";

interface Range {
  readonly versionArgs: readonly string[];
  readonly from: readonly [number, number];
  /** The first major version that was not tried. */
  readonly below: number;
}

/** Distributions build some without the last number. */
const VERSION = /v?(\d+)\.(\d+)(?:\.\d+)?/;

/** Each comment gives the reason for the minimum version. */
const ranges: Readonly<Record<ToolName, Range>> = {
  // makes clusters of Kubernetes 1.34
  kind: { versionArgs: ["version", "-q"], from: [0, 30], below: 1 },
  // validates strictly on the server
  kubectl: { versionArgs: ["version", "--client", "-o", "json"], from: [1, 28], below: 2 },
  // reads our charts
  helm: { versionArgs: ["version", "--short"], from: [3, 12], below: 5 },
};

/** Whether the tool's version output names a supported version. */
export function fits(tool: ToolName, output: string): boolean {
  const [, major = -1, minor = -1] = (VERSION.exec(output) ?? []).map(Number);
  const { from, below } = ranges[tool];
  return major < below && (major > from[0] || (major === from[0] && minor >= from[1]));
}

/** The tool's path, or the reasons why it must be built. */
export type FoundTool =
  { readonly path: string } | { readonly path: undefined; readonly reasons: readonly string[] };

/** The tool on PATH, one that came with a cluster from packages, or the release binary. */
export async function findTool(progress: Progress, tool: ToolName): Promise<FoundTool> {
  const onPath = await versionOnPath(tool);
  if (onPath !== undefined && fits(tool, onPath)) return { path: tool };
  const cached = builtProgram(tool) ?? fetchedProgram(tool);
  if (cached !== undefined) return { path: cached };
  try {
    return { path: await fetchTool(progress, tool) };
  } catch (error) {
    if (!(error instanceof ToolingError) || isDiskFull(error)) throw error;
    progress.log("tools", `${tool} is built from source: ${error.failure.reason}`);
    const first = onPath === undefined ? "it is not on PATH" : `PATH has ${onPath}`;
    return { path: undefined, reasons: [first, error.message] };
  }
}

/** The tool's path. Builds it as a last resort. Errors: CLUSTER_TOOL_MISSING, CLUSTER_GO_BUILD. */
export async function ensureTool(progress: Progress, tool: ToolName): Promise<string> {
  const found = await findTool(progress, tool);
  if (found.path !== undefined) return found.path;
  try {
    return join(await ensurePrograms(progress, [tool]), tool);
  } catch (error) {
    if (!(error instanceof ToolingError) || error.code !== "CLUSTER_GO_MISSING") throw error;
    throw missing(tool, [...found.reasons, `no Go to build it with: ${error.failure.reason}`]);
  }
}

async function versionOnPath(tool: ToolName): Promise<string | undefined> {
  try {
    const result = await run(tool, ranges[tool].versionArgs, {
      timeoutMs: 20_000,
      allowFailure: true,
    });
    return VERSION.exec(result.stdout)?.[0] ?? "an unknown version";
  } catch (error) {
    if (error instanceof ToolingError) return undefined;
    throw error;
  }
}

async function fetchTool(progress: Progress, tool: ToolName): Promise<string> {
  const platform = platformOf(process.platform, process.arch);
  if (platform === undefined) throw noRelease(tool);
  const release = releaseOf(tool, platform);
  const name = `${tool}-${release.sha256.slice(0, 16)}`;
  const { path } = await cachedFolder("tools", name, async (folder) => {
    const address = mirrored(release.address, process.env["DOWNLOAD_MIRROR"]);
    await progress.step("tools", `fetching ${tool} from ${new URL(address).host}`, async () => {
      await unpack({ ...release, address }, folder, tool);
    });
  });
  return join(path, tool);
}

/** Downloads a release, and stores its program in `folder` under the name `tool`. */
export async function unpack(release: Release, folder: string, tool: ToolName): Promise<void> {
  const program = join(folder, tool);
  if (release.member === undefined) {
    await download(release, program);
  } else {
    const archive = join(folder, "archive.tar.gz");
    await download(release, archive);
    const args = ["-xzf", archive, "-C", folder, "--strip-components=1", release.member];
    await run("tar", args, { timeoutMs: 60_000, logFile: logPath("tools") });
    rmSync(archive);
  }
  chmodSync(program, 0o755);
}

function noRelease(tool: ToolName): ToolingError {
  return new ToolingError({
    code: "CLUSTER_DOWNLOAD",
    thing: tool,
    place: `${process.platform} on ${process.arch}`,
    reason: "there is no official binary for it",
  });
}

function missing(tool: ToolName, reasons: readonly string[]): ToolingError {
  const { from, below } = ranges[tool];
  return new ToolingError({
    code: "CLUSTER_TOOL_MISSING",
    thing: tool,
    place: "this machine",
    reason: reasons.join("; "),
    action: `Install ${tool} ${from.join(".")} or newer (below ${below}.0) on PATH, then run the same command again.`,
  });
}
