// Provides Prometheus, promtool and Alertmanager: from PATH, or unpacked from Debian's packages into the cache.
// The packages are not installed, because that would also enable their services.
import { copyFileSync, existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder, cachePath, logPath, scratchFolder } from "../cluster/cache.ts";
import { ToolingError } from "../coded-error.ts";
import { run } from "../run-command.ts";

/** The path of each program in the packages. */
const PACKAGED = {
  prometheus: "usr/bin/prometheus",
  promtool: "usr/bin/promtool",
  alertmanager: "usr/bin/prometheus-alertmanager",
  amtool: "usr/bin/amtool",
} as const;
const PACKAGES = ["prometheus", "prometheus-alertmanager"];
const FOLDER = "monitoring";

export type MonitoringProgram = keyof typeof PACKAGED;

/** The program's path. Errors: CLUSTER_TOOL_MISSING, RUN_FAILED. */
export async function monitoringProgram(name: MonitoringProgram): Promise<string> {
  const folders = (process.env["PATH"] ?? "").split(":");
  if (folders.some((folder) => existsSync(join(folder, name)))) return name;
  if (!existsSync("/etc/debian_version")) {
    throw new ToolingError({
      code: "CLUSTER_TOOL_MISSING",
      thing: name,
      place: "this machine",
      reason: "it is not on PATH, and only Debian's package can be fetched",
      action: `Install ${name} on PATH, then run the same command again.`,
    });
  }
  await cachedFolder("programs", FOLDER, unpackInto).catch((error: unknown) => {
    // Another test file has filled the folder meanwhile.
    if (!existsSync(cachePath("programs", FOLDER))) throw error;
  });
  return cachePath("programs", FOLDER, name);
}

/** Uses package lists of its own, so it needs no root and takes no lock of the machine's apt. */
async function unpackInto(folder: string): Promise<void> {
  const cwd = scratchFolder(FOLDER);
  const options = { cwd, timeoutMs: 300_000, logFile: logPath(FOLDER) };
  const apt = ["-q", "-o", `Dir::State::Lists=${cwd}`, "-o", "Dir::Cache::pkgcache="];
  try {
    await run("apt-get", [...apt, "update"], options);
    await run("apt-get", [...apt, "download", ...PACKAGES], options);
    for (const file of readdirSync(cwd).filter((name) => name.endsWith(".deb")))
      await run("dpkg-deb", ["--extract", file, "root"], options);
    for (const [name, path] of Object.entries(PACKAGED))
      copyFileSync(join(cwd, "root", path), join(folder, name));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
