// The hook and the setup under the real npm, in a small repository whose only dependency is its own workspace.
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { CHECKOUT } from "./bundled-packages.ts";

const ROOT = { type: "module", workspaces: ["library"], engines: { node: ">=26" } };
const LIBRARY = { name: "library", version: "1.0.0" };
const FILES = {
  "package.json": JSON.stringify(ROOT),
  "package-lock.json": JSON.stringify({
    lockfileVersion: 3,
    packages: {
      "": ROOT,
      library: LIBRARY,
      "node_modules/library": { resolved: "library", link: true },
    },
  }),
  "library/package.json": JSON.stringify({
    ...LIBRARY,
    scripts: { prepack: "node ../tools/packaging/npm-hook.mjs" },
  }),
  "library/index.js": 'require("node:fs").writeFileSync("built", process.argv[2]);',
  // This import fails unless the setup has run.
  "tools/packaging/build-in-place.ts": 'import "library";',
};

it("installs the dependencies of a fresh clone before it builds, also in a dry run", () => {
  const cwd = mkdtempSync(join(tmpdir(), "timecoin-hook-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const script of ["tools/setup.mjs", "tools/packaging/npm-hook.mjs"])
    cpSync(join(CHECKOUT, script), join(cwd, script));
  mkdirSync(join(cwd, "library"));
  for (const [path, text] of Object.entries(FILES)) writeFileSync(join(cwd, path), text);

  const env = {
    PATH: process.env["PATH"],
    HOME: process.env["HOME"],
    npm_config_update_notifier: "false",
  };
  const args = ["pack", "--workspaces", "--dry-run", "--offline"];
  const printed = execFileSync("npm", args, { cwd, env, encoding: "utf8", stdio: "pipe" });
  expect(printed.trim().split("\n").at(-1)).toBe("library-1.0.0.tgz");
  expect(readFileSync(join(cwd, "library/built"), "utf8")).toBe("prepack");
});
