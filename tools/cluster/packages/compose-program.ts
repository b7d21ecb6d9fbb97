// Provides Docker Compose: the machine's own, or conda-forge's if micromamba is on PATH, or else Debian's package.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isDiskFull, ToolingError } from "../../programs/coded-error.ts";
import type { Progress } from "../../programs/progress.ts";
import { docker } from "../docker.ts";
import { versions } from "../versions.ts";
import { ensurePackages } from "./apt-packages.ts";
import { type CondaRequest, ensureCondaPrograms } from "./conda-programs.ts";

const PROGRAM = "docker-compose";
const FROM_CONDA: CondaRequest = {
  packages: { [PROGRAM]: versions.condaCompose },
  programs: [PROGRAM],
  what: "Docker Compose",
};

/** The program and its first arguments. Errors: CLUSTER_PACKAGES_REFUSED, CLUSTER_PACKAGES. */
export async function ensureCompose(progress: Progress): Promise<readonly string[]> {
  const plugin = await docker(["compose", "version"], { timeoutMs: 15_000, allowFailure: true });
  if (plugin.exitCode === 0) return ["docker", "compose"];
  const folders = (process.env["PATH"] ?? "").split(":");
  if (folders.some((folder) => existsSync(join(folder, PROGRAM)))) return [PROGRAM];
  try {
    return [join(await ensureCondaPrograms(progress, FROM_CONDA), PROGRAM)];
  } catch (error) {
    if (!(error instanceof ToolingError) || isDiskFull(error)) throw error;
    progress.log("programs", `Docker Compose comes from Debian: ${error.message}`);
  }
  await ensurePackages(progress, {
    purpose: "for the test of the Compose example",
    packages: [PROGRAM],
    yes: true,
  });
  return [PROGRAM];
}
