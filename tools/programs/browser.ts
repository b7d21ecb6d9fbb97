// Starts a headless Chromium for Playwright: the one on PATH, or else Debian's package. As a program, it only installs.

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Browser } from "playwright-core";
import { ensurePackages } from "../cluster/packages/apt-packages.ts";
import { ToolingError } from "./coded-error.ts";
import { reportFailure } from "./command-line.ts";
import { Progress } from "./progress.ts";

const NAMES = ["chromium", "chromium-browser", "google-chrome"];

/** The path of the first of these programs that is on PATH. */
export const findInstalled = (names: readonly string[]): string | undefined =>
  names
    .flatMap((name) =>
      (process.env["PATH"] ?? "").split(delimiter).map((folder) => join(folder, name)),
    )
    .find((path) => existsSync(path));

/** The program's path. Errors: CLUSTER_SETTING, CLUSTER_PACKAGES, CLUSTER_PACKAGES_REFUSED. */
export async function ensureBrowser(): Promise<string> {
  const chosen = process.env["CHROMIUM"] ?? "";
  if (chosen !== "" && !existsSync(chosen)) {
    throw new ToolingError({
      code: "CLUSTER_SETTING",
      thing: "CHROMIUM",
      place: "the environment",
      reason: `${chosen} does not exist`,
      action: "Set CHROMIUM to the path of Chromium or Chrome, or unset it.",
    });
  }
  const found = chosen === "" ? findInstalled(NAMES) : chosen;
  if (found !== undefined) return found;
  const packages = ["chromium", "fonts-dejavu-core"];
  const purpose = "to test web pages; or set CHROMIUM to the path of such a browser";
  await ensurePackages(new Progress(), { packages, purpose, yes: false });
  return "/usr/bin/chromium";
}

/** It resolves no name but localhost, so neither it nor a page can reach another machine by name. */
export async function launchBrowser(): Promise<Browser> {
  // Playwright is slow to load, and the installation does not need it.
  const { chromium } = await import("playwright-core");
  return await chromium.launch({
    executablePath: await ensureBrowser(),
    args: [
      "--disable-gpu",
      "--disable-quic",
      "--disable-sync",
      "--no-proxy-server",
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.*",
    ],
  });
}

if (import.meta.main) {
  try {
    console.log(await ensureBrowser());
  } catch (error) {
    process.exitCode = reportFailure(error);
  }
}
