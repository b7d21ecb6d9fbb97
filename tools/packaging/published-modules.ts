// The modules that the npm packages export: those that the manual shows (docs/start/npm-packages.md), and no others.
//
// Each module is one bundle with declarations. So a package needs no other package of this project, and a source file
// can move or change without affecting a user.

import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { BROWSER_BUILD } from "../../packages/console/browser-build.ts";
import { bundledFolders, CHECKOUT } from "./bundled-packages.ts";
import { compileDeclarations } from "./declarations.ts";

/** From a path in the `exports` of a package to its source in the checkout. */
export type Modules = Readonly<Record<string, string>>;

const SDK_ENTRY = "packages/sdk/src/index.ts";
const PAY_ENTRY = "packages/sdk/src/pay.ts";

export const SDK_MODULES: Modules = {
  ".": SDK_ENTRY,
  "./pay": PAY_ENTRY,
  "./file-store": "packages/sdk/src/file-store.ts",
  "./testing": "packages/sdk/src/testing.ts",
  "./node/backup": "packages/sdk/src/node/backup.ts",
};
export const CHAOS_MODULES: Modules = { "./plan/builder": "packages/chaos/src/plan/builder.ts" };
export const NODE_MODULES: Modules = { "./chaos-builder": "node/src/chaos-builder.ts" };

/** The declarations name its types, so a package with modules depends on it. */
export const SCHEMA_LIBRARY = "zod";

/** The manual tells users to copy this file to a web site. */
const SDK_BUNDLE = "timecoin-sdk.js";

/** The SDK's modules for Node import its main entry, so that a program has one copy of each class. */
const SHARE_SDK_ENTRY: Plugin = {
  name: "share-sdk-entry",
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\/index\.ts$/ }, ({ path, resolveDir }) =>
      join(resolveDir, path) === join(CHECKOUT, SDK_ENTRY)
        ? { path: "@timecoin/sdk", external: true }
        : undefined,
    );
  },
};

const bundleName = (path: string): string => (path === "." ? SDK_BUNDLE : `${path.slice(2)}.js`);

/** Uses the options for browsers, which leave out native addons. Returns the folders of the bundled packages. */
export async function bundleModules(modules: Modules, lib: string): Promise<string[]> {
  const secondary = {
    external: ["node:*", SCHEMA_LIBRARY],
    plugins: [...BROWSER_BUILD.plugins, SHARE_SDK_ENTRY],
  };
  const results = await Promise.all(
    Object.entries(modules).map(([path, source]) =>
      build({
        ...BROWSER_BUILD,
        ...(source !== SDK_ENTRY && source !== PAY_ENTRY && secondary),
        entryPoints: [source],
        outfile: join(lib, bundleName(path)),
      }),
    ),
  );
  return results.flatMap(({ metafile }) => bundledFolders(metafile));
}

/** Writes the declarations into `lib`. Returns the fields of the manifest that name them and the bundles. */
export function declareModules(modules: Modules, lib: string): object {
  const entries = Object.entries(modules);
  if (entries.length === 0) return { exports: {} };
  compileDeclarations(Object.values(modules), join(lib, "types"));
  // Node can require() an ES module. TypeScript's `module: node16` allows that only if the declarations are CommonJS.
  cpSync(join(lib, "types"), join(lib, "types-cjs"), { recursive: true });
  writeFileSync(join(lib, "types-cjs/package.json"), '{ "type": "commonjs" }\n');
  const declarations = (folder: string, source: string): string =>
    `./lib/${folder}/${source.replace(/\.ts$/, ".d.ts")}`;
  const exports = entries.map(([path, source]) => [
    path,
    {
      types: { require: declarations("types-cjs", source), default: declarations("types", source) },
      default: `./lib/${bundleName(path)}`,
    },
  ]);
  const subpaths = entries
    .filter(([path]) => path !== ".")
    .map(([path, source]) => [path.slice(2), [declarations("types-cjs", source)]]);
  const main = modules["."];
  return {
    exports: Object.fromEntries(exports),
    // For tools that do not read `exports`, such as TypeScript with `moduleResolution: node10`.
    ...(main && { main: `./lib/${bundleName(".")}`, types: declarations("types-cjs", main) }),
    typesVersions: { "*": Object.fromEntries(subpaths) },
  };
}
