// All calls of the docker command line, so that the choice of engine and builder is made in one place.
import { ToolingError } from "../programs/coded-error.ts";
import { type RunOptions, type RunResult, run } from "../programs/run-command.ts";

/** Selected fields of `docker info`. */
export interface EngineInfo {
  readonly serverVersion: string;
  readonly storageDriver: string;
  readonly dataRoot: string;
  readonly os: string;
}

/** Runs docker; the engine is the one of DOCKER_HOST or the current docker context. */
export async function docker(args: readonly string[], options: RunOptions): Promise<RunResult> {
  return await run("docker", args, options);
}

/** Undefined if no engine responds, or docker is not installed. */
export async function engineInfo(): Promise<EngineInfo | undefined> {
  try {
    const result = await docker(["info", "--format", "{{json .}}"], {
      timeoutMs: 15_000,
      allowFailure: true,
    });
    return result.exitCode === 0 ? parseEngineInfo(result.stdout) : undefined;
  } catch (error) {
    if (error instanceof ToolingError) return undefined;
    throw error;
  }
}

/** Parses `docker info --format '{{json .}}'`. A missing server version means that no engine responded. */
export function parseEngineInfo(text: string): EngineInfo | undefined {
  const info: unknown = JSON.parse(text);
  if (typeof info !== "object" || info === null) return undefined;
  const field = (name: string): string => {
    const value: unknown = Reflect.get(info, name);
    return typeof value === "string" ? value : "";
  };
  if (field("ServerVersion") === "") return undefined;
  return {
    serverVersion: field("ServerVersion"),
    storageDriver: field("Driver"),
    dataRoot: field("DockerRootDir"),
    os: field("OperatingSystem"),
  };
}

/**
 * `docker build`, with the classic builder if buildx is not installed. It always uses the engine's own builder,
 * because a builder in a container cannot see local base images and does not export its result.
 */
export async function dockerBuild(
  args: readonly string[],
  options: RunOptions,
): Promise<RunResult> {
  const usesBuildx = await hasBuildx();
  // Attestations turn the image into an index, which not every containerd can import.
  const env = { DOCKER_BUILDKIT: usesBuildx ? "1" : "0", BUILDX_NO_DEFAULT_ATTESTATIONS: "1" };
  return await docker(["build", ...(usesBuildx ? ["--load"] : []), ...args], {
    ...options,
    env: { ...env, BUILDX_BUILDER: "", ...options.env },
  });
}

export async function hasBuildx(): Promise<boolean> {
  const buildx = await docker(["buildx", "version"], { timeoutMs: 15_000, allowFailure: true });
  return buildx.exitCode === 0;
}

export async function hasCgroupV1(): Promise<boolean> {
  const { stdout } = await docker(["info", "--format", "{{.CgroupVersion}}"], {
    timeoutMs: 60_000,
  });
  return stdout.trim() === "1";
}

/** The label that carries the content key of an image made by this tooling. */
export const keyLabel = "timecoin.dev/content-key";

/** The content key of a local image, or undefined if the image or the label is missing. */
export async function imageKey(image: string): Promise<string | undefined> {
  const result = await docker(
    ["image", "inspect", "--format", `{{index .Config.Labels "${keyLabel}"}}`, image],
    { timeoutMs: 20_000, allowFailure: true },
  );
  const key = result.stdout.trim();
  return result.exitCode === 0 && key !== "" ? key : undefined;
}

/** The id of a local image (`sha256:…`), or undefined. */
export async function imageId(image: string): Promise<string | undefined> {
  const result = await docker(["image", "inspect", "--format", "{{.Id}}", image], {
    timeoutMs: 20_000,
    allowFailure: true,
  });
  return result.exitCode === 0 ? result.stdout.trim() : undefined;
}
