// Bundles the page. In a checkout the server calls this at the first request. A released program contains the result
// instead of this module (scripts/packaging/bundle-programs.ts).

import { basename, join } from "node:path";
import { build } from "esbuild";
import { BROWSER_BUILD } from "../../scripts/packaging/browser-build.ts";
import { bundledFolders } from "../../scripts/packaging/bundled-packages.ts";

export interface BuiltPage {
  /** The text of each file, by its name. */
  readonly files: Readonly<Record<string, string>>;
  /** The folders of the third-party packages in them. */
  readonly bundled: readonly string[];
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
  return { files, bundled: bundledFolders(metafile) };
}
