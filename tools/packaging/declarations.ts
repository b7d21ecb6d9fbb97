// Emits the type declarations of published modules.

import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { CHECKOUT } from "./bundled-packages.ts";

const LIBRARIES = ["protocol", "runtime", "sdk", "chaos"];

/** Emits the declarations of these files, and of what they import from the libraries, in the folders of the checkout. */
export function compileDeclarations(files: readonly string[], outDir: string): void {
  // tsc does not emit a file that it reaches through node_modules.
  const paths = LIBRARIES.flatMap((name) => [
    [`@timecoin/${name}`, [join(CHECKOUT, "packages", name, "src/index.ts")]],
    [`@timecoin/${name}/*`, [join(CHECKOUT, "packages", name, "src/*.ts")]],
  ]);
  emitDeclarations(files, { rootDir: CHECKOUT, outDir, paths: Object.fromEntries(paths) });
  importLibrariesByPath(outDir);
}

/** Runs tsc with these further options. `npm run check` checks the types, so this does not. */
export function emitDeclarations(files: readonly string[], options: object): void {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-tsc-"));
  const typeRoots = [join(CHECKOUT, "node_modules/@types")];
  const onlyDeclarations = { declaration: true, emitDeclarationOnly: true, noCheck: true };
  const config = {
    extends: join(CHECKOUT, "tsconfig.base.json"),
    compilerOptions: { ...onlyDeclarations, typeRoots, ...options },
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
  for (const name of globSync("**/*.d.ts", { cwd: outDir })) {
    const file = join(outDir, name);
    const text = readFileSync(file, "utf8").replaceAll(
      /(?<=(?:from |import |import\()")@timecoin\/(\w+)(?:\/([^"]+))?/g,
      (_, library: string, module: string = "index") =>
        `./${relative(dirname(file), join(outDir, "packages", library, "src", module))}.js`,
    );
    writeFileSync(file, text);
  }
}
