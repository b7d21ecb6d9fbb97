// Bundles timed and time-cli, without their native addons (docs/adr/0034).

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { ADDONS } from "./addons.ts";
import { bundledFolders, CHECKOUT } from "./bundled-packages.ts";

const ENTRY_POINTS = [
  "timed.ts",
  "time-cli.ts",
  "adapters/level-store/merge-process.ts",
  "adapters/verify-threads/verify-thread.ts",
];

/** `further` entry points are absolute paths. Returns the folders of the packages that are in the bundles. */
export async function bundlePrograms(
  outdir: string,
  further: readonly string[] = [],
): Promise<string[]> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: CHECKOUT,
    entryPoints: [...ENTRY_POINTS.map((path) => join(CHECKOUT, "node/src", path)), ...further],
    outdir,
    write: false,
    metafile: true,
    entryNames: "[name]",
    bundle: true,
    splitting: true,
    platform: "node",
    target: "node24",
    format: "esm",
    external: ADDONS,
    legalComments: "inline",
    logLevel: "warning",
    // CommonJS parts of the bundle ask for `require`, which ES modules lack.
    banner: {
      js: 'import { createRequire as createBundleRequire } from "node:module"; const require = createBundleRequire(import.meta.url);',
    },
  });
  mkdirSync(outdir, { recursive: true });
  for (const { path, text } of outputFiles) {
    // Only comments still have such characters. One of them, and V8 keeps the whole file with two bytes for each: 5 MiB.
    writeFileSync(path, text.replace(/\P{ASCII}/gu, "?"));
  }
  return bundledFolders(metafile);
}
