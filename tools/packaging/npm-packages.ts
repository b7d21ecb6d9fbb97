// The contents and manifests of the npm packages (docs/start/npm-packages.md).
//
// A package contains the code that it needs from the other workspaces, so each installs alone.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ADDONS, copyAddons } from "./addons.ts";
import { bundleOperator, bundlePlugin, bundlePrograms } from "./bundle-programs.ts";
import { CHECKOUT, writeBundledPackages } from "./bundled-packages.ts";
import { copyManual } from "./manual.ts";
import {
  bundleModules,
  CHAOS_MODULES,
  declareModules,
  type Modules,
  NODE_MODULES,
  SCHEMA_LIBRARY,
  SDK_MODULES,
} from "./published-modules.ts";

export const LIB = "lib";

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly engines: { readonly node: string };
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
const OPERATOR: Programs = {
  commands: { "timecoin-operator": "timecoin-operator.js" },
  bundle: (lib) => bundleOperator(join(lib, "timecoin-operator.js")),
};

interface Contents {
  readonly programs: readonly Programs[];
  readonly modules: Modules;
  /** The dependencies that are not in the bundles. */
  readonly installed: readonly string[];
}

/** By the folder of the workspace. The other workspaces publish nothing. */
const PACKAGES: Readonly<Record<string, Contents>> = {
  "packages/sdk": { programs: [], modules: SDK_MODULES, installed: [SCHEMA_LIBRARY] },
  "packages/chaos": { programs: [], modules: CHAOS_MODULES, installed: [SCHEMA_LIBRARY] },
  node: { programs: [NODE], modules: NODE_MODULES, installed: [...ADDONS, SCHEMA_LIBRARY] },
  operator: { programs: [OPERATOR, PLUGIN], modules: {}, installed: [] },
};
export const PUBLISHED_WORKSPACES = Object.keys(PACKAGES);

const readManifest = (workspace: string): Manifest =>
  JSON.parse(readFileSync(join(CHECKOUT, workspace, "package.json"), "utf8")) as Manifest;

/** Builds a workspace into `folder`/lib, and returns the manifest that belongs in `folder`. */
export async function buildWorkspacePackage(workspace: string, folder: string): Promise<object> {
  const contents = PACKAGES[workspace];
  if (contents === undefined) throw new Error(`${workspace} is not a published workspace`);
  const { programs, modules, installed } = contents;
  const { name, version, description, engines, dependencies } = readManifest(workspace);
  const lib = join(folder, LIB);
  const bundled = await Promise.all([
    bundleModules(modules, lib),
    ...programs.map(({ bundle }) => bundle(lib)),
  ]);
  writeBundledPackages(lib, { name, version }, bundled.flat());
  copyManual(lib);
  const bin = writeCommands(lib, programs, engines.node);
  return {
    name,
    version,
    description,
    type: "module",
    engines,
    files: [LIB],
    bin,
    ...declareModules(modules, lib),
    dependencies: Object.fromEntries(installed.map((each) => [each, dependencies[each]])),
  };
}

/** What `npm install git+…` installs. It is built on the user's machine, so it takes that platform's addons along. */
export async function buildRepositoryPackage(folder: string): Promise<void> {
  const lib = join(folder, LIB);
  const { name, version, engines } = readManifest(".");
  const addons = copyAddons(join(lib, "node_modules"), process);
  const bundled = await Promise.all([NODE.bundle(lib), PLUGIN.bundle(lib)]);
  writeBundledPackages(lib, { name, version }, [...addons, ...bundled.flat()]);
  copyManual(lib);
  writeCommands(lib, [NODE, PLUGIN], engines.node);
}

/** Returns the `bin` field. */
function writeCommands(
  lib: string,
  programs: readonly Programs[],
  nodeRange: string,
): Record<string, string> {
  const commands = programs.flatMap((each) => Object.entries(each.commands));
  mkdirSync(join(lib, "bin"));
  for (const [command, module] of commands) {
    writeFileSync(join(lib, "bin", command), launcher(module, nodeRange), { mode: 0o755 });
  }
  return Object.fromEntries(commands.map(([each]) => [each, `${LIB}/bin/${each}`]));
}

/** An older Node would fail somewhere inside the program, with an error that does not name the cause. */
function launcher(module: string, range: string): string {
  const minimum = range.replace(">=", "");
  return `#!/usr/bin/env node
if (process.versions.node.localeCompare("${minimum}", "en", { numeric: true }) < 0) {
  console.error("error: this program needs Node.js ${minimum} or newer, and PATH has " + process.version);
  process.exit(1);
}
await import("../${module}");
`;
}
