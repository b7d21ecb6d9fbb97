// Compiles the sources of a workspace to JavaScript and declarations, one file for each module.

import { execFileSync } from "node:child_process";
import { globSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { CHECKOUT } from "./bundled-packages.ts";

export interface Compilation {
  /** Its folder in the checkout, as are those of `included`. */
  readonly workspace: string;
  /** Libraries that are compiled along with it, and then imported by path. */
  readonly included: readonly string[];
  /** Entries of the workspace's `exports`. */
  readonly exports: readonly (readonly [path: string, source: string])[];
  /** A folder at the top of the package. */
  readonly outDir: string;
}

/** Returns the `exports` field that names the compiled files. */
export function compileModules(compilation: Compilation): Record<string, string> {
  const { workspace, included, outDir } = compilation;
  const rootDir = join(CHECKOUT, included.length === 0 ? workspace : "");
  // The deprecated exports of the node lead through links.
  const exports = compilation.exports.map(([path, source]) => {
    const folder = realpathSync(join(CHECKOUT, workspace, dirname(source)));
    return { path, source: join(folder, basename(source)) };
  });
  const sources = [workspace, ...included]
    .flatMap((each) => globSync(join(each, "src/**/*.ts"), { cwd: CHECKOUT }))
    .filter((file) => !file.endsWith(".test.ts"));
  const exported = exports.map(({ source }) => source).filter((file) => !file.includes("*"));
  compile([...sources, ...exported], ["--rootDir", rootDir, "--outDir", outDir]);
  if (included.length > 0) importLibrariesByPath(outDir);
  const compiled = (source: string): string =>
    `./${join(basename(outDir), relative(rootDir, source)).replace(/\.ts$/, ".js")}`;
  return Object.fromEntries(exports.map(({ path, source }) => [path, compiled(source)]));
}

/** Emits JavaScript and declarations. `npm run types` does the checking. */
export function compile(files: readonly string[], flags: readonly string[]): void {
  const always = [
    ["--ignoreConfig", "--declaration", "--noCheck", "--strict", "--exactOptionalPropertyTypes"],
    ["--module", "nodenext", "--target", "es2024", "--lib", "es2024", "--types", "node"],
    ["--verbatimModuleSyntax", "--rewriteRelativeImportExtensions"],
  ].flat();
  execFileSync(join(CHECKOUT, "node_modules/.bin/tsc"), [...always, ...flags, ...files], {
    cwd: CHECKOUT,
    stdio: "inherit",
  });
}

function importLibrariesByPath(outDir: string): void {
  for (const name of globSync("**/*.{js,d.ts}", { cwd: outDir })) {
    const file = join(outDir, name);
    const text = readFileSync(file, "utf8").replaceAll(
      /(?<=(?:from |import |import\()")@timecoin\/(\w+)\/([^"]+)/g,
      (_, library: string, module: string) =>
        `./${relative(dirname(file), join(outDir, "packages", library, "src", module))}.js`,
    );
    writeFileSync(file, text);
  }
}
