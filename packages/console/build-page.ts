// Bundles the page. In a checkout the server calls this at the first request. A released program contains the result
// instead of this module (tools/packaging/bundle-programs.ts).

import { basename, join } from "node:path";
import { build, type Metafile } from "esbuild";
import { BROWSER_BUILD } from "./browser-build.ts";

export interface BuiltPage {
  /** The text of each file, by its name. */
  readonly files: Readonly<Record<string, string>>;
  /** Names the packages that are in them. */
  readonly metafile: Metafile;
}

export async function buildPage(): Promise<BuiltPage> {
  const page = join(import.meta.dirname, "src/page");
  const { outputFiles, metafile } = await build({
    ...BROWSER_BUILD,
    entryPoints: ["main.tsx", "style.css", "icon.svg"].map((name) => join(page, name)),
    outdir: page,
    write: false,
    minify: true,
    splitting: true,
    jsx: "automatic",
    jsxImportSource: "preact",
    loader: { ".svg": "copy" },
    // Images are built without the tsconfig files.
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
  });
  const files = Object.fromEntries(outputFiles.map(({ path, text }) => [basename(path), text]));
  return { files, metafile };
}
