// The addons that are installed, copied for each platform that the project supports.
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ADDONS, copyAddons } from "./addons.ts";

function prebuildsFor(platform: string, arch: string): string[][] {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-addons-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyAddons(folder, { platform, arch });
  return ADDONS.map((addon) => readdirSync(join(folder, addon, "prebuilds")));
}

it.each([
  ["linux", "x64", "linux-x64", "linux-x64"],
  ["linux", "arm64", "linux-arm64", "linux-arm64"],
  ["darwin", "x64", "darwin-x64+arm64", "darwin-x64"],
  ["darwin", "arm64", "darwin-x64+arm64", "darwin-arm64"],
])("keeps exactly the binaries of %s on %s", (platform, arch, level, sodium) => {
  expect(prebuildsFor(platform, arch)).toEqual([[level], [sodium]]);
});

it("fails for a platform without a binary", () => {
  expect(() => prebuildsFor("linux", "arm")).toThrow("sodium-native has no binary for linux-arm");
});
