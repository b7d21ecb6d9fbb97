import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { sourceCommitOf } from "./source-commit.ts";

it("knows the commit of tracked sources only, and marks uncommitted changes", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-commit-"));
  const env = { PATH: process.env["PATH"] };
  const git = (...args: readonly string[]): string =>
    execFileSync("git", ["-C", folder.path, ...args], { encoding: "utf8", env }).trim();
  const [source, bundle] = [join(folder.path, "timed.ts"), join(folder.path, "timed.js")];
  for (const file of [source, bundle]) writeFileSync(file, "");
  expect(sourceCommitOf(source)).toBeUndefined();
  git("init", "--quiet");
  git("add", "timed.ts");
  git("-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", "first");
  const commit = git("rev-parse", "HEAD");
  expect([sourceCommitOf(source), sourceCommitOf(bundle)]).toEqual([commit, undefined]);
  writeFileSync(source, "changed");
  expect(sourceCommitOf(source)).toBe(`${commit}-dirty`);
});
