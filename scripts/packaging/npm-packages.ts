// The contents and manifests of the npm packages (docs/start/npm-packages.md).
//
// A library depends on the other libraries, so that a program which uses several has one copy of each class. A package
// with programs contains its own copy of them, so that it installs alone.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyAddons } from "./addons.ts";
import { bundleConsoleServer, bundlePlugin, bundlePrograms } from "./bundle-programs.ts";
import { CHECKOUT, writeBundledPackages } from "./bundled-packages.ts";
import { compileModules } from "./compile-modules.ts";
import { makeSdkStandalone, SDK } from "./standalone-sdk.ts";

export const LIB = "lib";
export const LIBRARIES = ["protocol", "runtime", "sdk", "chaos"].map((name) => `packages/${name}`);

/** Only the tests of this repository use these exports. */
const TEST_EXPORT = /^\.\/(sim|test)\//;

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly engines: { readonly node: string };
  readonly exports: Readonly<Record<string, string>>;
  readonly dependencies: Readonly<Record<string, string>>;
}

interface Programs {
  /** From a command to its module below lib/. */
  readonly commands: Readonly<Record<string, string>>;
  /** Returns the folders of the packages that are in the bundles. */
  readonly bundle: (lib: string) => Promise<string[]>;
}

const NODE: Programs = {
  commands: { timed: "timed.js", "time-cli": "time-cli.js" },
  bundle: bundlePrograms,
};
const PLUGIN: Programs = {
  commands: { "kubectl-timecoin": "kubectl-timecoin.js" },
  bundle: (lib) => bundlePlugin(join(lib, "kubectl-timecoin.js")),
};
const PROGRAMS: Readonly<Record<string, Programs>> = {
  node: {
    ...NODE,
    bundle: async (lib) => [...(await bundlePrograms(lib)), ...(await bundleConsoleServer(lib))],
  },
  operator: {
    ...PLUGIN,
    commands: { ...PLUGIN.commands, "timecoin-operator": "operator/src/main.js" },
  },
};

const manifestOf = (workspace: string): Manifest =>
  JSON.parse(readFileSync(join(CHECKOUT, workspace, "package.json"), "utf8")) as Manifest;

/** Builds a workspace into `folder`/lib, and returns the manifest that belongs in `folder`. */
export async function buildWorkspacePackage(workspace: string, folder: string): Promise<object> {
  const { name, version, description, engines, exports, dependencies } = manifestOf(workspace);
  const lib = join(folder, LIB);
  const programs = PROGRAMS[workspace];
  const included = programs === undefined ? [] : LIBRARIES;
  // The libraries import each other's internal modules. No package imports those of a program.
  const published = Object.entries(exports).filter(([path]) =>
    path.startsWith("./internal/") ? programs === undefined : !TEST_EXPORT.test(path),
  );
  const manifest = {
    name,
    version,
    description,
    type: "module",
    engines,
    files: [LIB],
    exports: compileModules({ workspace, included, exports: published, outDir: lib }),
    dependencies,
  };
  if (workspace === SDK) return await makeSdkStandalone(lib, manifest);
  if (programs === undefined) return manifest;
  writeBundledPackages(lib, { name, version }, await programs.bundle(lib));
  const needed = [workspace, ...included]
    .flatMap((each) => Object.entries(manifestOf(each).dependencies))
    .filter(([dependency]) => !dependency.startsWith("@timecoin/"));
  return {
    ...manifest,
    dependencies: Object.fromEntries(needed),
    bin: writeCommands(lib, programs.commands, (module) => versionCheck(module, engines.node)),
  };
}

/** What `npm install git+…` installs. It is built on the user's machine, so it takes that platform's addons along. */
export async function buildRepositoryPackage(folder: string): Promise<void> {
  const lib = join(folder, LIB);
  const { name, version } = manifestOf(".");
  const addons = copyAddons(join(lib, "node_modules"), process);
  const bundled = await Promise.all([NODE.bundle(lib), PLUGIN.bundle(lib)]);
  writeBundledPackages(lib, { name, version }, [...addons, ...bundled.flat()]);
  writeCommands(lib, { ...NODE.commands, ...PLUGIN.commands }, withOwnNode);
}

/** Returns the `bin` field. */
function writeCommands(
  lib: string,
  commands: Programs["commands"],
  launcher: (module: string) => string,
): Record<string, string> {
  mkdirSync(join(lib, "bin"));
  for (const [command, module] of Object.entries(commands)) {
    writeFileSync(join(lib, "bin", command), launcher(module), { mode: 0o755 });
  }
  return Object.fromEntries(Object.keys(commands).map((each) => [each, `${LIB}/bin/${each}`]));
}

/** An older Node would fail somewhere inside the program, with an error that does not name the cause. */
function versionCheck(module: string, range: string): string {
  const minimum = range.replace(">=", "");
  return `#!/usr/bin/env node
if (process.versions.node.localeCompare("${minimum}", "en", { numeric: true }) < 0) {
  console.error("error: this program needs Node.js ${minimum} or newer, and PATH has " + process.version);
  process.exit(1);
}
await import("../${module}");
`;
}

/** The repository depends on a Node binary. npm installs it inside a global package, and beside a local one. */
function withOwnNode(module: string): string {
  return `#!/bin/sh
lib=$(dirname "$(readlink -f "$0")")/..
for node in "$lib/../node_modules/.bin/node" "$lib/../../.bin/node" node; do
  [ -x "$node" ] && break
done
exec "$node" "$lib/${module}" "$@"
`;
}
