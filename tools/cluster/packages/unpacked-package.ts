// Unpacks a Debian package into the cache, with the packages that it needs and the machine lacks. Unlike an
// installation, that needs no root and enables no service.
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { ToolingError } from "../../programs/coded-error.ts";
import { run } from "../../programs/run-command.ts";
import { cachedFolder, cachePath, disposableFolder, logPath } from "../cache.ts";

export const isOnPath = (program: string): boolean =>
  (process.env["PATH"] ?? "").split(":").some((folder) => existsSync(join(folder, program)));

/** The folder with the package's files. `program` is what the caller needs. Errors: CLUSTER_TOOL_MISSING, RUN_FAILED. */
export async function unpackedPackage(name: string, program: string): Promise<string> {
  if (!existsSync("/etc/debian_version")) {
    throw new ToolingError({
      code: "CLUSTER_TOOL_MISSING",
      thing: program,
      place: "this machine",
      reason: "it is not on PATH, and only Debian's package can be fetched",
      action: `Install ${program} on PATH, then run the same command again.`,
    });
  }
  const path = cachePath("packages", name);
  await cachedFolder("packages", name, (folder) => unpack(name, folder)).catch((error: unknown) => {
    // Another test file may have filled the folder meanwhile.
    if (!existsSync(path)) throw error;
  });
  return path;
}

/** Uses package lists of its own, so it takes no lock of the machine's apt. */
async function unpack(name: string, folder: string): Promise<void> {
  using scratch = disposableFolder(name);
  const options = { cwd: scratch.path, timeoutMs: 300_000, logFile: logPath(name) };
  const apt = [
    `Dir::State::Lists=${scratch.path}/lists`,
    `Dir::Cache::archives=${scratch.path}`,
    "Dir::Cache::pkgcache=",
    "Dir::Cache::srcpkgcache=",
    "Debug::NoLocking=true",
  ].flatMap((setting) => ["-o", setting]);
  const download = ["install", "-qy", "--download-only", "--reinstall", "--no-install-recommends"];
  mkdirSync(join(scratch.path, "lists"));
  await run("apt-get", [...apt, "update", "-q"], options);
  await run("apt-get", [...apt, ...download, name], options);
  for (const file of readdirSync(scratch.path).filter((each) => each.endsWith(".deb")))
    await run("dpkg-deb", ["--extract", file, folder], options);
}
