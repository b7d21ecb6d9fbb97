/**
 * Bundles the operator for its image, so that it needs no installed packages. What only a kubeconfig needs is a
 * file of its own, which a pod never loads (docs/design/operator.md#cost). The runner of upgrade experiments is a
 * separate program in `runner`, with the addon that signs its load.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import manifest from "../../operator/package.json" with { type: "json" };
import { copyAddons } from "./addons.ts";
import { BUNDLE, DEFINE_REQUIRE } from "./bundle-options.ts";
import { bundledFolders, CHECKOUT, writeBundledPackages } from "./bundled-packages.ts";

const outdir = join(CHECKOUT, "operator/dist");

/** Leaves out unused code that imports would pull in. */
const lean: Plugin = {
  name: "lean",
  setup(bundler) {
    bundler.onLoad({ filter: /zod\/v4\/locales\/index\.js$/ }, ({ path }) => ({
      contents: `export { default as en } from ${JSON.stringify(join(dirname(path), "en.js"))};`,
      resolveDir: dirname(path),
    }));
    // An import statement makes all exports of node:http, among them a WebSocket client.
    bundler.onResolve({ filter: /^node:http$/ }, ({ path }) => ({ path, namespace: "builtin" }));
    bundler.onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule("${path}");`,
    }));
  },
};

const common = {
  ...BUNDLE,
  outExtension: { ".js": ".mjs" },
  banner: { js: DEFINE_REQUIRE },
} as const satisfies BuildOptions;

const { outputFiles, metafile } = await build({
  ...common,
  entryPoints: { operator: join(CHECKOUT, "operator/src/main.ts") },
  outdir,
  write: false,
  splitting: true,
  plugins: [lean],
});
mkdirSync(outdir, { recursive: true });
// Remove only the previous bundle: `npm run package` writes here too.
for (const name of readdirSync(outdir)) if (name.endsWith(".mjs")) rmSync(join(outdir, name));
for (const { path, text } of outputFiles) {
  // With one character beyond ASCII, V8 keeps the whole file with two bytes for each.
  const escaped = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  writeFileSync(path, text.replace(/[\u0080-\uffff]/g, escaped));
}
const runnerDir = join(outdir, "runner");
const addons = ["sodium-native"];
rmSync(runnerDir, { recursive: true, force: true });
const runner = await build({
  ...common,
  entryPoints: { runner: join(CHECKOUT, "operator/src/runner-main.ts") },
  outdir: runnerDir,
  external: addons,
});
const copied = copyAddons(join(runnerDir, "node_modules"), process, addons);
const product = { name: "timecoin-operator", version: manifest.version };
writeBundledPackages(outdir, product, [
  ...copied,
  ...[metafile, runner.metafile].flatMap(bundledFolders),
]);
