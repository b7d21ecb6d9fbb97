// Makes the main entry of the SDK's package stand alone: one module for Node and browsers, with its own declarations. So
// the SDK installs without the other libraries, one of which has a native addon. Its other modules still import them.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { BROWSER_BUILD } from "./browser-build.ts";
import { bundledFolders, writeBundledPackages } from "./bundled-packages.ts";
import { compileDeclarations } from "./compile-modules.ts";

export const SDK = "packages/sdk";
const BUNDLE = "timecoin-sdk.js";
const ENTRIES = { ".": "index", "./testing": "testing" };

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
  const entries = Object.entries(ENTRIES).map(([path, name]) => [
    path,
    { types: `./lib/types/${SDK}/src/${name}.d.ts`, default: `./lib/src/${name}.js` },
  ]);
  const needed = Object.entries(manifest.dependencies);
  const libraries = needed.filter(([name]) => name.startsWith("@timecoin/"));
  return {
    ...manifest,
    exports: { ...manifest.exports, ...Object.fromEntries(entries) },
    dependencies: Object.fromEntries(needed.filter((each) => !libraries.includes(each))),
    peerDependencies: Object.fromEntries(libraries),
    peerDependenciesMeta: Object.fromEntries(libraries.map(([name]) => [name, { optional: true }])),
  };
}
