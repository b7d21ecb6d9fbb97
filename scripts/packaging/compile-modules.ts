// Compiles the sources of a workspace to JavaScript and declarations, one file for each module.

import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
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
  // Data files are named too: tsc omits one that it first reaches through a package that is not included.
  const sources = [workspace, ...included]
    .flatMap((each) => globSync(join(each, "src/**/*.{ts,json}"), { cwd: CHECKOUT }))
    .filter((file) => !file.endsWith(".test.ts") && basename(dirname(file)) !== "golden");
  const exported = exports.map(({ source }) => source).filter((file) => !file.includes("*"));
  compile([...sources, ...exported], { rootDir, outDir, paths: pathsOf(included) });
  if (included.length > 0) importLibrariesByPath(outDir);
  const compiled = (source: string): string =>
    `./${join(basename(outDir), relative(rootDir, source)).replace(/\.ts$/, ".js")}`;
  return Object.fromEntries(exports.map(({ path, source }) => [path, compiled(source)]));
}

/** tsc does not emit a file that it happens to reach through node_modules first. */
const pathsOf = (libraries: readonly string[]): object =>
  Object.fromEntries(
    libraries.flatMap((each) => [
      [`@timecoin/${basename(each)}`, [join(CHECKOUT, each, "src/index.ts")]],
      [`@timecoin/${basename(each)}/*`, [join(CHECKOUT, each, "src/*.ts")]],
      [`@timecoin/${basename(each)}/internal/*`, [join(CHECKOUT, each, "src/*.ts")]],
    ]),
  );

/** The declarations of these files, and of what they import from `libraries`. */
export function compileDeclarations(
  files: readonly string[],
  libraries: readonly string[],
  outDir: string,
): void {
  compile(files, {
    rootDir: CHECKOUT,
    outDir,
    paths: pathsOf(libraries),
    emitDeclarationOnly: true,
  });
  importLibrariesByPath(outDir);
}

/** Emits JavaScript and declarations. `npm run types` does the checking. */
export function compile(files: readonly string[], options: object): void {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-tsc-"));
  const typeRoots = [join(CHECKOUT, "node_modules/@types")];
  const config = {
    extends: join(CHECKOUT, "tsconfig.base.json"),
    compilerOptions: { declaration: true, noCheck: true, typeRoots, ...options },
    files: files.map((file) => resolve(CHECKOUT, file)),
  };
  try {
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
    // Each further checker would infer the same types again.
    const args = ["-p", folder, "--checkers", "1"];
    execFileSync(join(CHECKOUT, "node_modules/.bin/tsc"), args, { stdio: "inherit" });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function importLibrariesByPath(outDir: string): void {
  for (const name of globSync("**/*.{js,d.ts}", { cwd: outDir })) {
    const file = join(outDir, name);
    const text = readFileSync(file, "utf8").replaceAll(
      /(?<=(?:from |import |import\()")@timecoin\/(\w+)(?:\/(?:internal\/)?([^"]+))?/g,
      (_, library: string, module: string = "index") =>
        `./${relative(dirname(file), join(outDir, "packages", library, "src", module))}.js`,
    );
    writeFileSync(file, text);
  }
}
