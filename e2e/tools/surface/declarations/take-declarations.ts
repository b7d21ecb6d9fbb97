// Finds the stable modules of the checkout, and has the compiler read their declarations.

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { API } from "typescript/unstable/sync";
import { manifestOf, ROOT } from "../programs.ts";
import type { Declarations } from "./shape.ts";
import { ShapeReader } from "./shape-reader.ts";

const UNSTABLE_PATH = /^\.\/(internal|sim|test)\//;
const AMBIENT_TYPES = "packages/protocol/src/crypto/sodium-native.d.ts";
/** Some modules of the console run in a browser. */
const BROWSER_OPTIONS = {
  lib: ["es2024", "esnext.array", "dom"],
  jsx: "react-jsx",
  jsxImportSource: "preact",
};

/** The source file of each stable import path. */
export function stableModules(): Map<string, string> {
  const modules = new Map([["@timecoin/client", join(ROOT, "operator/src/client/client.ts")]]);
  for (const folder of manifestOf(".").workspaces ?? []) {
    const { name, exports = {} } = manifestOf(folder);
    for (const [path, file] of Object.entries(exports)) {
      if (!UNSTABLE_PATH.test(path)) modules.set(name + path.slice(1), join(ROOT, folder, file));
    }
  }
  return modules;
}

/** Takes the source file of each import path. */
export function takeDeclarations(modules: ReadonlyMap<string, string>): Declarations {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-declarations-"));
  const api = new API({ cwd: folder });
  try {
    // The deprecated exports of the node lead through links.
    const files = new Map([...modules].map(([path, file]) => [path, realpathSync(file)]));
    const config = {
      extends: join(ROOT, "tsconfig.base.json"),
      compilerOptions: { ...BROWSER_OPTIONS, typeRoots: [join(ROOT, "node_modules/@types")] },
      files: [...new Set(files.values()), join(ROOT, AMBIENT_TYPES)],
    };
    const configFile = join(folder, "tsconfig.json");
    writeFileSync(configFile, JSON.stringify(config));
    const [project] = api.updateSnapshot({ openProjects: [configFile] }).getProjects();
    if (project === undefined) throw new Error(`the compiler could not open ${configFile}`);
    const symbols = [...files].map(([path, file]) => {
      const source = project.program.getSourceFile(file);
      const symbol = source === undefined ? undefined : project.checker.getSymbolAtLocation(source);
      if (symbol === undefined) throw new Error(`${file} is exported, but is not a module`);
      return [path, symbol] as const;
    });
    return new ShapeReader(project.checker).read(new Map(symbols));
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}
