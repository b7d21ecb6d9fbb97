// Downloads a file, and keeps it only if it has the expected SHA-256. Honours proxies (HTTPS_PROXY,
// NO_PROXY) and the machine's certificate authorities.
import { createHash } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ToolingError } from "../programs/coded-error.ts";
import { lastLines, run } from "../programs/run-command.ts";

const timeoutMs = 600_000;
const program = join(import.meta.dirname, "fetch-file.ts");

export interface Download {
  readonly address: string;
  readonly sha256: string;
}

/** The URL on a mirror, which keeps each host's files in a folder named after the host. */
export function mirrored(address: string, mirror: string | undefined): string {
  if (mirror === undefined || mirror === "") return address;
  return `${mirror.replace(/\/+$/, "")}/${address.replace(/^https?:\/\//, "")}`;
}

/** Errors: CLUSTER_DOWNLOAD, after which no file is left at `path`. */
export async function download(
  { address, sha256 }: Download,
  path: string,
  env: Readonly<Record<string, string>> = {},
): Promise<void> {
  const result = await run(process.execPath, [program, address, path], {
    timeoutMs,
    allowFailure: true,
    env: { NODE_USE_ENV_PROXY: "1", NODE_OPTIONS: "--use-system-ca --no-warnings", ...env },
  });
  if (result.exitCode !== 0) {
    rmSync(path, { force: true });
    throw failure(address, lastLines(result.stderr, 1).join(""));
  }
  const found = createHash("sha256").update(readFileSync(path)).digest("hex");
  if (found === sha256) return;
  rmSync(path, { force: true });
  throw failure(address, `its SHA-256 is ${found}, but ${sha256} was expected`);
}

function failure(address: string, reason: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_DOWNLOAD",
    thing: "a download",
    place: address,
    reason,
  });
}
