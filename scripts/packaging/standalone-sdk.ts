// Makes the main entry of the SDK's package stand alone: one module for Node and browsers, with its own declarations. So
// the SDK installs without the other libraries, one of which has a native addon. Its other modules still import them.

import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { BROWSER_BUILD } from "./browser-build.ts";
import { bundledFolders, writeBundledPackages } from "./bundled-packages.ts";
import { compileDeclarations } from "./compile-modules.ts";

export const SDK = "packages/sdk";
const BUNDLE = "timecoin-sdk.js";
const ENTRIES = { ".": "index", "./file-store": "file-store", "./testing": "testing" };

interface CompiledManifest {
  readonly name: string;
  readonly version: string;
  readonly exports: Readonly<Record<string, string>>;
  readonly dependencies: Readonly<Record<string, string>>;
}

/** Adds to the compiled SDK in `lib`, and returns the manifest for the result. */
export async function makeSdkStandalone(lib: string, manifest: CompiledManifest): Promise<object> {
  const { metafile } = await build({
    ...BROWSER_BUILD,
    entryPoints: [join(SDK, "src/index.ts")],
    outfile: join(lib, BUNDLE),
  });
  writeBundledPackages(
    lib,
    { name: manifest.name, version: manifest.version },
    bundledFolders(metafile),
  );
  writeFileSync(join(lib, "src/index.js"), `export * from "../${BUNDLE}";\n`);
  const sources = Object.values(ENTRIES).map((name) => join(SDK, "src", `${name}.ts`));
  compileDeclarations(sources, ["packages/protocol", "packages/runtime"], join(lib, "types"));
  // Node can require() an ES module. TypeScript's `module: node16` allows that only if the declarations are CommonJS.
  cpSync(join(lib, "types"), join(lib, "types-cjs"), { recursive: true });
  writeFileSync(join(lib, "types-cjs/package.json"), '{ "type": "commonjs" }\n');
  const declarations = (folder: string, name: string) => `./lib/${folder}/${SDK}/src/${name}.d.ts`;
  const entries = Object.entries(ENTRIES).map(([path, name]) => [
    path,
    {
      types: { require: declarations("types-cjs", name), default: declarations("types", name) },
      default: `./lib/src/${name}.js`,
    },
  ]);
  const subpaths = Object.values(ENTRIES)
    .filter((name) => name !== "index")
    .map((name) => [name, [declarations("types-cjs", name)]]);
  const needed = Object.entries(manifest.dependencies);
  const libraries = needed.filter(([name]) => name.startsWith("@timecoin/"));
  return {
    ...manifest,
    exports: { ...manifest.exports, ...Object.fromEntries(entries) },
    // For tools that do not read `exports`, such as TypeScript with `moduleResolution: node10`.
    main: "./lib/src/index.js",
    types: declarations("types-cjs", "index"),
    typesVersions: { "*": Object.fromEntries(subpaths) },
    dependencies: Object.fromEntries(needed.filter((each) => !libraries.includes(each))),
    peerDependencies: Object.fromEntries(libraries),
    peerDependenciesMeta: Object.fromEntries(libraries.map(([name]) => [name, { optional: true }])),
  };
}
