// Fetches Kubernetes, kind and helm from conda-forge, which takes seconds instead of minutes of compiling.
// micromamba is used if it is on PATH, and never installed. It verifies each package against the channel's checksum.
import { copyFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { isDiskFull, ToolingError } from "../../programs/coded-error.ts";
import type { Progress } from "../../programs/progress.ts";
import { run } from "../../programs/run-command.ts";
import { cachedFolder, cachePath, disposableFolder, logPath } from "../cache.ts";
import { contentKey } from "../content-key.ts";
import { versions } from "../versions.ts";
import type { Program } from "./components.ts";

/** The programs in the packages. None of them needs a library of conda-forge. */
export const condaPrograms: readonly Program[] = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kube-proxy",
  "kubelet",
  "kubeadm",
  "kubectl",
  "kind",
  "helm",
];

/** Programs, and the packages and versions that contain them. */
export interface CondaRequest {
  readonly packages: Readonly<Record<string, string>>;
  readonly programs: readonly string[];
  /** For the progress line, e.g. "Kubernetes, kind and helm". */
  readonly what: string;
}

const ofCluster: CondaRequest = {
  packages: versions.conda,
  programs: condaPrograms,
  what: "Kubernetes, kind and helm",
};

const specsOf = ({ packages }: Pick<CondaRequest, "packages">): string[] =>
  Object.entries(packages).map(([name, version]) => `${name}==${version}`);

const folderOf = (request: CondaRequest): string =>
  `conda-${contentKey({ specs: specsOf(request), condaPrograms: request.programs, platform: process.arch })}`;

/** The path of a program that was fetched before, if any. */
export function fetchedProgram(name: Program, request = ofCluster): string | undefined {
  const path = join(cachePath("programs"), folderOf(request), name);
  return existsSync(path) ? path : undefined;
}

/** The folder with the programs, fetched once. Errors: RUN_NOT_FOUND without micromamba, RUN_FAILED. */
export async function ensureCondaPrograms(
  progress: Progress,
  request: CondaRequest,
): Promise<string> {
  const { path } = await cachedFolder("programs", folderOf(request), async (folder) => {
    await run("micromamba", ["--version"], { timeoutMs: 20_000 });
    const what = `fetching ${request.what} from conda-forge`;
    await progress.step("programs", what, async () => await install(request, folder));
  });
  return path;
}

/** Like `ensureCondaPrograms`, but on failure it reports why, leaves nothing behind and returns false. */
export async function fetchCondaPrograms(
  progress: Progress,
  request = ofCluster,
): Promise<boolean> {
  try {
    await ensureCondaPrograms(progress, request);
    return true;
  } catch (error) {
    if (!(error instanceof ToolingError) || isDiskFull(error)) throw error;
    const reason =
      error.code === "RUN_NOT_FOUND"
        ? "micromamba is not on PATH; with it, a first start is several minutes faster"
        : `micromamba failed (log: ${logPath("conda")})`;
    progress.log("programs", `Kubernetes is built from source: ${reason}`);
    return false;
  }
}

/** A whole environment, for programs that need its libraries. Errors: RUN_NOT_FOUND without micromamba, RUN_FAILED. */
export async function createCondaEnvironment(
  packages: CondaRequest["packages"],
  prefix: string,
): Promise<void> {
  using root = disposableFolder("conda");
  await create(packages, root.path, prefix);
}

async function create(
  packages: CondaRequest["packages"],
  root: string,
  prefix: string,
): Promise<void> {
  const folders = ["--root-prefix", root, "--prefix", prefix];
  const channel = ["--override-channels", "--channel", "conda-forge"];
  await run("micromamba", ["create", "--yes", ...folders, ...channel, ...specsOf({ packages })], {
    timeoutMs: 300_000,
    logFile: logPath("conda"),
  });
}

async function install(request: CondaRequest, folder: string): Promise<void> {
  using root = disposableFolder("conda");
  const prefix = join(root.path, "environment");
  await create(request.packages, root.path, prefix);
  for (const name of request.programs) copyFileSync(join(prefix, "bin", name), join(folder, name));
}
