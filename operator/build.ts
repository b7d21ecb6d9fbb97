/**
 * Bundles the operator for its image, so that it needs no node_modules at run time. What only a kubeconfig needs is a
 * file of its own, which a pod never loads (docs/design/operator.md#cost).
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build, type Plugin } from "esbuild";
import {
  bundledFolders,
  CHECKOUT,
  writeBundledPackages,
} from "../scripts/packaging/bundled-packages.ts";
import manifest from "./package.json" with { type: "json" };

const outdir = join(import.meta.dirname, "dist");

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

const { outputFiles, metafile } = await build({
  absWorkingDir: CHECKOUT,
  entryPoints: { operator: join(import.meta.dirname, "src/main.ts") },
  outdir,
  outExtension: { ".js": ".mjs" },
  write: false,
  metafile: true,
  bundle: true,
  splitting: true,
  platform: "node",
  target: "node24",
  format: "esm",
  legalComments: "inline",
  logLevel: "warning",
  plugins: [lean],
  // CommonJS parts of the bundle ask for `require`, which ES modules lack.
  banner: {
    js: 'import { createRequire as createBundleRequire } from "node:module"; const require = createBundleRequire(import.meta.url);',
  },
});
mkdirSync(outdir, { recursive: true });
// Remove only the previous bundle: `npm run package` writes here too.
for (const name of readdirSync(outdir)) if (name.endsWith(".mjs")) rmSync(join(outdir, name));
for (const { path, text } of outputFiles) {
  // With one character beyond ASCII, V8 keeps the whole file with two bytes for each.
  const escaped = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  writeFileSync(path, text.replace(/[\u0080-\uffff]/g, escaped));
}
const product = { name: "timecoin-operator", version: manifest.version };
writeBundledPackages(outdir, product, bundledFolders(metafile));
