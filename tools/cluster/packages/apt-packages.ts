// Installs the Debian packages that the tooling needs (the engine, debootstrap). Only missing packages
// are installed, only as root, and on a terminal only after confirmation.
import { existsSync } from "node:fs";
import { createInterface } from "node:readline/promises";
import { ToolingError } from "../../programs/coded-error.ts";
import type { Progress } from "../../programs/progress.ts";
import { run } from "../../programs/run-command.ts";
import { logPath } from "../cache.ts";
import { isOnPath } from "./unpacked-package.ts";

export interface PackageRequest {
  /** Why they are needed, for the prompt and the error. */
  readonly purpose: string;
  readonly packages: readonly string[];
  /** Install without asking. */
  readonly yes: boolean;
}

/** Whether this machine's packages can be installed by this process. */
export function canInstallPackages(): boolean {
  return process.getuid?.() === 0 && existsSync("/etc/debian_version");
}

/** Installs the missing packages. Errors: CLUSTER_PACKAGES_REFUSED, CLUSTER_PACKAGES. */
export async function ensurePackages(progress: Progress, request: PackageRequest): Promise<void> {
  const missing: string[] = [];
  for (const name of request.packages) {
    if (!(await isInstalled(name))) missing.push(name);
  }
  if (missing.length === 0) return;
  const list = missing.join(", ");
  if (!canInstallPackages()) {
    throw refusal(
      request,
      `${list} missing, and the tooling installs packages only as root on Debian`,
    );
  }
  if (!request.yes && !(await agreed(`Install ${list} with apt, ${request.purpose}?`))) {
    throw refusal(request, `${list} missing, and installation was declined`);
  }
  const options = {
    timeoutMs: 300_000,
    logFile: logPath("apt"),
    // RUNLEVEL=1 keeps a package's start script from starting a service with the wrong settings.
    env: { DEBIAN_FRONTEND: "noninteractive", RUNLEVEL: "1" },
    failure: {
      code: "CLUSTER_PACKAGES" as const,
      action: `Check the apt sources and the network (log: ${logPath("apt")}), then run the same command again.`,
    },
  };
  await progress.step("packages", `installing ${list} (${request.purpose})`, async () => {
    await run("apt-get", ["update", "-q"], options);
    await run("apt-get", ["install", "-qy", "--no-install-recommends", ...missing], options);
  });
}

async function isInstalled(name: string): Promise<boolean> {
  if (!isOnPath("dpkg-query")) return false;
  const result = await run("dpkg-query", ["-W", "-f", "${Status}", name], {
    timeoutMs: 20_000,
    allowFailure: true,
  });
  return result.exitCode === 0 && result.stdout.includes("ok installed");
}

/** Asks for confirmation on a terminal. Without a terminal, it proceeds. */
async function agreed(prompt: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return true;
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const reply = (await terminal.question(`${prompt} [Y/n] `)).trim();
    return reply === "" || /^y(es)?$/i.test(reply);
  } finally {
    terminal.close();
  }
}

function refusal(request: PackageRequest, reason: string): ToolingError {
  return new ToolingError({
    code: "CLUSTER_PACKAGES_REFUSED",
    thing: "Debian packages",
    place: "this machine",
    reason,
    action: `Install ${request.packages.join(" ")} yourself (${request.purpose}), then run the same command again.`,
  });
}
