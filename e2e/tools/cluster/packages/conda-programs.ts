// Kubernetes, kind and helm as conda-forge has built them. They take seconds to fetch, and minutes to compile.
// micromamba is used where it is on PATH, and never installed. It compares each package with the channel's checksum.
// Called by from-packages.ts; tools.ts takes what was fetched.
import { copyFileSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isDiskFull, ToolingError } from "../../coded-error.ts";
import type { Progress } from "../../progress.ts";
import { run } from "../../run-command.ts";
import { cachedFolder, cachePath, logPath, scratchFolder } from "../cache.ts";
import { contentKey } from "../content-key.ts";
import { versions } from "../versions.ts";
import type { Program } from "./components.ts";

/** What the packages bring. None of them needs a library of conda-forge. */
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

const specs = Object.entries(versions.conda).map(([name, version]) => `${name}==${version}`);
const folderName = `conda-${contentKey({ specs, condaPrograms, platform: process.arch })}`;

/** The path of a program that was fetched before, or nothing. */
export function fetchedProgram(name: Program): string | undefined {
  const path = join(cachePath("programs"), folderName, name);
  return existsSync(path) ? path : undefined;
}

/** Fetches all of them once. False where they are not to be had: it says why, and leaves nothing behind. */
export async function fetchCondaPrograms(progress: Progress): Promise<boolean> {
  try {
    await cachedFolder("programs", folderName, async (folder) => {
      await run("micromamba", ["--version"], { timeoutMs: 20_000 });
      const what = "taking Kubernetes, kind and helm from conda-forge";
      await progress.step("programs", what, async () => await install(folder));
    });
    return true;
  } catch (error) {
    if (!(error instanceof ToolingError) || isDiskFull(error)) throw error;
    const reason =
      error.code === "RUN_NOT_FOUND"
        ? "micromamba is not on PATH; with it, a first start is minutes shorter"
        : `micromamba did not get it (log: ${logPath("conda")})`;
    progress.say("programs", `Kubernetes is built from source: ${reason}`);
    return false;
  }
}

async function install(folder: string): Promise<void> {
  const root = scratchFolder("conda");
  const prefix = join(root, "environment");
  const places = ["--root-prefix", root, "--prefix", prefix];
  const channel = ["--override-channels", "--channel", "conda-forge"];
  try {
    await run("micromamba", ["create", "--yes", ...places, ...channel, ...specs], {
      timeoutMs: 300_000,
      logFile: logPath("conda"),
    });
    for (const name of condaPrograms) copyFileSync(join(prefix, "bin", name), join(folder, name));
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
