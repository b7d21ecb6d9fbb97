// Bundles timed and time-cli without their native addons (docs/design/performance.md#startup), the kubectl plugin
// and the operator of the npm package.

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { readScenarios } from "../../packages/chaos/src/scenario-files.ts";
import { ADDONS } from "./addons.ts";
import { BUNDLE, DEFINE_REQUIRE } from "./bundle-options.ts";
import { bundledFolders, CHECKOUT } from "./bundled-packages.ts";

const sourceOf = (path: string): string => join(CHECKOUT, "node/src", path);

const MODULES = {
  timed: sourceOf("timed-launcher.ts"),
  "time-cli": sourceOf("time-cli.ts"),
  "merge-process": sourceOf("adapters/level-store/merge-process.ts"),
  "verify-thread": sourceOf("adapters/verify-threads/verify-thread.ts"),
};

/** A script whose value is a function, because V8 saves no bytecode of a module that has run. */
const TIMED_SCRIPT = {
  entryPoints: { "timed-bundle": sourceOf("timed.ts") },
  define: { "import.meta": "bundleMeta" },
  banner: { js: '(async function (require, bundleMeta) { "use strict";' },
  footer: { js: "})" },
};

/** A file of its own, so that only a command that sends a request to a bucket parses it. */
const AWS_SDK = {
  entryPoints: { "aws-sdk": sourceOf("adapters/s3/aws-sdk.ts") },
  // From the SDK's ES modules, esbuild leaves out the commands that are not used.
  mainFields: ["module", "main"],
  banner: { js: DEFINE_REQUIRE },
};

/** A built-in module gets named exports. From `module.exports`, each importer would copy all properties. */
function lateModule(path: string): string {
  const loaded = `require(${JSON.stringify(path)})`;
  const builtIn = process.getBuiltinModule(path);
  if (builtIn === undefined) return `module.exports = ${loaded};`;
  const named = Object.keys(builtIn).map(
    (name) => `export const ${name} = /* @__PURE__ */ exportOf("${name}");`,
  );
  return `const all = ${loaded}, exportOf = (name) => all[name]; export default all; ${named.join("")}`;
}

/**
 * Loads built-in modules, addons and the AWS SDK with `require`. As imports, they would move to the top of the bundle,
 * so every command would load all of them, with all their lazy exports.
 */
const REQUIRE_LATE: Plugin = {
  name: "require-late",
  setup(bundler) {
    const namespace = "require-late";
    bundler.onResolve(
      { filter: new RegExp(`^(node:.*|${ADDONS.join("|")})$`) },
      ({ path, kind }) =>
        kind === "require-call" ? { path, external: true } : { path, namespace },
    );
    bundler.onResolve({ filter: /^\.\/aws-sdk\.[jt]s$/ }, ({ kind }) => {
      const path = "./aws-sdk.js";
      return kind === "require-call" ? { path, external: true } : { path, namespace };
    });
    bundler.onLoad({ filter: /./, namespace }, ({ path }) => ({
      contents: lateModule(path),
    }));
  },
};

/** Puts the console's finished page and the scenarios in place of the modules that read them from the checkout. */
async function withCheckoutFiles(): Promise<{
  readonly plugins: Plugin[];
  readonly bundled: readonly string[];
}> {
  const { files, metafile } = await (
    await import("../../packages/console/build-page.ts")
  ).buildPage();
  const page = `export const buildPage = async () => (${JSON.stringify({ files })});`;
  const scenarios = `export const readScenarios = () => new Map(${JSON.stringify([...readScenarios()])});`;
  const plugin: Plugin = {
    name: "checkout-files",
    setup(bundler) {
      bundler.onLoad({ filter: /console[/\\]build-page\.ts$/ }, () => ({ contents: page }));
      bundler.onLoad({ filter: /src[/\\]scenario-files\.ts$/ }, () => ({ contents: scenarios }));
    },
  };
  return { plugins: [plugin], bundled: bundledFolders(metafile) };
}

/** Returns the folders of the packages that are in the bundles. */
export async function bundlePrograms(outdir: string): Promise<string[]> {
  const { plugins, bundled } = await withCheckoutFiles();
  const shared = { ...BUNDLE, plugins: [...plugins, REQUIRE_LATE], outdir };
  const results = await Promise.all([
    build({ ...shared, write: false, entryPoints: MODULES, banner: { js: DEFINE_REQUIRE } }),
    build({ ...shared, write: false, ...TIMED_SCRIPT }),
    build({ ...shared, write: false, ...AWS_SDK }),
  ]);
  mkdirSync(outdir, { recursive: true });
  for (const { path, text } of results.flatMap(({ outputFiles }) => outputFiles)) {
    // Only comments still have such characters. One of them, and V8 keeps the whole file with two bytes for each: 5 MiB.
    writeFileSync(path, text.replace(/\P{ASCII}/gu, "?"));
  }
  return [...results.flatMap(({ metafile }) => bundledFolders(metafile)), ...bundled];
}

/** Returns the folders of the packages that are in the bundle. */
export async function bundlePlugin(outfile: string): Promise<string[]> {
  const { plugins, bundled } = await withCheckoutFiles();
  return [...(await bundleScript("operator/src/plugin/main.ts", outfile, plugins)), ...bundled];
}

/** Returns the folders of the packages that are in the bundle. */
export const bundleOperator = (outfile: string): Promise<string[]> =>
  bundleScript("operator/src/main.ts", outfile);

/** `entry` is relative to the checkout. Returns the folders of the packages that are in the bundle. */
export async function bundleScript(
  entry: string,
  outfile: string,
  plugins: Plugin[] = [],
): Promise<string[]> {
  const { metafile } = await build({
    ...BUNDLE,
    plugins,
    entryPoints: [join(CHECKOUT, entry)],
    outfile,
    banner: { js: `#!/usr/bin/env node\n${DEFINE_REQUIRE}` },
  });
  return bundledFolders(metafile);
}
