// The build shares its folder with the files of a release.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";

it("removes the last bundle and nothing else, and makes a runner that loads", () => {
  const files = ["operator/dist/old-chunk.mjs", "operator/dist/test-release.tgz"];
  onTestFinished(() => {
    for (const file of files) rmSync(file, { force: true });
  });
  mkdirSync("operator/dist", { recursive: true });
  for (const file of files) writeFileSync(file, "");
  execFileSync(process.execPath, ["tools/packaging/build-operator.ts"]);
  expect(files.map((file) => existsSync(file))).toEqual([false, true]);
  expect(existsSync("operator/dist/runner/node_modules/sodium-native")).toBe(true);
  const { stderr } = spawnSync(process.execPath, ["operator/dist/runner/runner.mjs", "absent"]);
  expect(String(stderr)).toContain("absent/assignment.json");
});
