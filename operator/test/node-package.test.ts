// The npm package of the node's programs, in another project. Its dependencies are links, so no registry is needed.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";

it("has both programs, and loads the TypeScript experiment of the guide with its types", () => {
  const cwd = mkdtempSync(join(tmpdir(), "timecoin-node-package-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const run = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { cwd, encoding: "utf8" }).trim();
  const node = (...args: string[]): string => run(process.execPath, ...args);
  const folder = join(cwd, "node_modules/@timecoin/node");
  mkdirSync(folder, { recursive: true });
  const packed = node(resolve("scripts/packaging/pack.ts"), "node", "--out", cwd);
  run("tar", "-xzf", packed, "-C", folder, "--strip-components=1");
  const { version, bin, dependencies } = JSON.parse(
    readFileSync(join(folder, "package.json"), "utf8"),
  ) as { version: string; bin: Record<"timed" | "time-cli", string>; dependencies: object };
  for (const name of Object.keys(dependencies)) {
    symlinkSync(resolve("node_modules", name), join(cwd, "node_modules", name));
  }
  expect(node(join(folder, bin.timed), "--version")).toBe(version);
  expect(node(join(folder, bin["time-cli"]), "keys", "generate", "key.json")).toContain("TIME0");

  const [example = ""] =
    /^import \{ ExperimentBuilder.*?(?=^```)/ms.exec(
      readFileSync("docs/chaos/faults.md", "utf8"),
    ) ?? [];
  writeFileSync(join(cwd, "package.json"), '{"type":"module"}');
  writeFileSync(join(cwd, "example.ts"), `${example}console.log(JSON.stringify(experiment));`);
  expect(node("example.ts")).toContain('"name":"crash"');
  const flags = ["--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext"];
  run(resolve("node_modules/.bin/tsc"), ...flags, "example.ts");
});
