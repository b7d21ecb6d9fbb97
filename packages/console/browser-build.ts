// The esbuild options for code that runs in a browser.
//
// The SSZ library prepares Merkle hashing while it loads, with Node's Buffer and with WebAssembly. A page has no Buffer,
// and its content security policy may forbid WebAssembly. The protocol only serializes with that library, so both are
// left out.
//
// zod tries eval when it builds a schema, and a content security policy reports that as a violation. So it tries only
// in Node. zod's own setting for this is global, and would also change the zod of the page that uses the SDK.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { BuildOptions, Plugin } from "esbuild";

const HASHER_WITHOUT_WASM = `
export * from "./alloc.js";
export * from "./hashObject.js";
export function digest64HashObjects() { throw new Error("this build has no Merkle hashing for SSZ"); }
`;
const NO_BUFFER = "const Buffer = { from: () => undefined };\n";

const withoutSszHashing: Plugin = {
  name: "without-ssz-hashing",
  setup(build) {
    build.onLoad({ filter: /@chainsafe[/\\]as-sha256[/\\]lib[/\\]index\.js$/ }, () => ({
      contents: HASHER_WITHOUT_WASM,
    }));
    build.onLoad({ filter: /@chainsafe[/\\]ssz[/\\]lib[/\\]type[/\\]/ }, async ({ path }) => ({
      contents: NO_BUFFER + (await readFile(path, "utf8")),
    }));
  },
};

const EVAL_GUARD = "if (globalConfig.jitless) {";

const withoutEval: Plugin = {
  name: "without-eval",
  setup(build) {
    build.onLoad({ filter: /zod[/\\]v4[/\\]core[/\\]util\.js$/ }, async ({ path }) => {
      const source = await readFile(path, "utf8");
      if (!source.includes(EVAL_GUARD)) throw new Error(`${path} no longer has "${EVAL_GUARD}"`);
      const guard = "if (globalConfig.jitless || !globalThis.process?.versions?.node) {";
      return { contents: source.replace(EVAL_GUARD, guard) };
    });
  },
};

export const BROWSER_BUILD = {
  absWorkingDir: join(import.meta.dirname, "../.."),
  metafile: true,
  bundle: true,
  platform: "browser",
  target: "es2024",
  format: "esm",
  legalComments: "inline",
  logLevel: "warning",
  plugins: [withoutSszHashing, withoutEval],
} satisfies BuildOptions;
