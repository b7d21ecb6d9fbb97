/**
 * Makes node/dist, all that a machine with Node needs to run the node: its programs as bundles, and the packages that
 * no bundle can hold. Called by `npm run build` and by the Dockerfile (docs/adr/0034).
 */
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { findPackageJSON } from "node:module";
import { dirname, join, sep } from "node:path";
import { build } from "esbuild";

/** Native addons: they find their binaries beside their own files. */
const ADDONS = ["classic-level", "sodium-native"];

const pathOf = (path: string): string => join(import.meta.dirname, path);

/** Copies a package and all that it needs. */
function copyPackage(name: string, neededBy: string): void {
  const manifest = findPackageJSON(name, neededBy);
  if (manifest === undefined) throw new Error(`${neededBy} needs ${name}, which is not installed`);
  const target = pathOf(`dist/node_modules/${name}`);
  if (existsSync(target)) return;
  const binaries = join(dirname(manifest), "prebuilds") + sep;
  // An addon brings its binary for every platform.
  const filter = (path: string): boolean =>
    !path.startsWith(binaries) || path.startsWith(`${binaries}${process.platform}-${process.arch}`);
  cpSync(dirname(manifest), target, { recursive: true, filter });
  const { dependencies = {} } = JSON.parse(readFileSync(manifest, "utf8")) as {
    readonly dependencies?: Readonly<Record<string, string>>;
  };
  for (const needed of Object.keys(dependencies)) copyPackage(needed, manifest);
}

rmSync(pathOf("dist"), { recursive: true, force: true });
for (const addon of ADDONS) copyPackage(addon, import.meta.filename);
const { outputFiles } = await build({
  entryPoints: [
    pathOf("src/timed.ts"),
    pathOf("src/time-cli.ts"),
    pathOf("src/adapters/level-store/merge-process.ts"),
    pathOf("src/adapters/verify-threads/verify-thread.ts"),
  ],
  outdir: pathOf("dist"),
  write: false,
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
for (const { path, text } of outputFiles) {
  // Only comments still have such characters. One of them, and V8 keeps the whole file with two bytes for each: 5 MiB.
  writeFileSync(path, text.replace(/\P{ASCII}/gu, "?"));
}
