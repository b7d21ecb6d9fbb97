// The build shares its folder with the files of a release.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";

it("removes the last bundle, and nothing else", () => {
  const files = ["operator/dist/old-chunk.mjs", "operator/dist/test-release.tgz"];
  onTestFinished(() => {
    for (const file of files) rmSync(file, { force: true });
  });
  mkdirSync("operator/dist", { recursive: true });
  for (const file of files) writeFileSync(file, "");
  execFileSync(process.execPath, ["operator/build.ts"]);
  expect(files.map((file) => existsSync(file))).toEqual([false, true]);
});
