// Runs systemd-analyze: from PATH, or unpacked from Debian's package into the cache, with the libraries that the machine
// lacks. The package is not installed, because that would add a service manager to the machine.
import { existsSync, globSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder, logPath, scratchFolder } from "../cluster/cache.ts";
import { ToolingError } from "../coded-error.ts";
import { type RunResult, run } from "../run-command.ts";

const PROGRAM = "systemd-analyze";
const OPTIONS = { timeoutMs: 120_000, allowFailure: true };

/** Returns any exit code. Errors: CLUSTER_TOOL_MISSING, and RUN_FAILED if the download fails. */
export async function systemdAnalyze(args: readonly string[]): Promise<RunResult> {
  const folders = (process.env["PATH"] ?? "").split(":");
  if (folders.some((folder) => existsSync(join(folder, PROGRAM))))
    return await run(PROGRAM, args, OPTIONS);
  if (!existsSync("/etc/debian_version")) {
    throw new ToolingError({
      code: "CLUSTER_TOOL_MISSING",
      thing: PROGRAM,
      place: "this machine",
      reason: "it is not on PATH, and only Debian's package can be fetched",
      action: `Install ${PROGRAM} on PATH, then run the same command again.`,
    });
  }
  const { path } = await cachedFolder("programs", "systemd", unpackInto);
  const libraries = globSync(["lib/*-linux-gnu", "usr/lib/*-linux-gnu{,/systemd}"], { cwd: path });
  const env = { LD_LIBRARY_PATH: libraries.map((folder) => join(path, folder)).join(":") };
  return await run(join(path, "usr/bin", PROGRAM), args, { ...OPTIONS, env });
}

/** Uses package lists of its own, so it needs no root and takes no lock of the machine's apt. */
async function unpackInto(folder: string): Promise<void> {
  const cwd = scratchFolder("systemd");
  const options = { cwd, timeoutMs: 300_000, logFile: logPath("systemd") };
  const apt = [
    `Dir::State::Lists=${cwd}/lists`,
    `Dir::Cache::archives=${cwd}`,
    "Dir::Cache::pkgcache=",
    "Dir::Cache::srcpkgcache=",
    "Debug::NoLocking=true",
  ].flatMap((setting) => ["-o", setting]);
  const download = ["install", "-qy", "--download-only", "--reinstall", "--no-install-recommends"];
  try {
    mkdirSync(join(cwd, "lists"));
    await run("apt-get", [...apt, "update", "-q"], options);
    await run("apt-get", [...apt, ...download, "systemd"], options);
    for (const file of readdirSync(cwd).filter((name) => name.endsWith(".deb")))
      await run("dpkg-deb", ["--extract", file, folder], options);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
