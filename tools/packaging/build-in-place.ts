// Builds the package in the working directory for npm, which packs a folder as it finds it. Run by npm-hook.mjs.
//
// A workspace's manifest exports TypeScript sources, and Node strips no types below node_modules. So prepack replaces
// the manifest, and postpack restores it. If npm fails between them, tools/setup.mjs restores it.

import { copyFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { CHECKOUT } from "./bundled-packages.ts";
import { buildRepositoryPackage, buildWorkspacePackage, LIB } from "./npm-packages.ts";

const SAVED_MANIFEST = "package.checkout.json";
const event = process.argv[2];
const folder = process.cwd();

rmSync(LIB, { recursive: true, force: true });
if (event === "prepare") {
  await buildRepositoryPackage(folder);
} else if (event === "prepack") {
  const manifest = await buildWorkspacePackage(relative(CHECKOUT, folder), folder);
  copyFileSync("package.json", SAVED_MANIFEST);
  writeFileSync("package.json", `${JSON.stringify(manifest, null, 2)}\n`);
} else {
  renameSync(SAVED_MANIFEST, "package.json");
}
