import { build } from "esbuild";
import { expect, it } from "vitest";

/** A third of the size of the same page with 0.3.0. */
const MAX_BYTES = 156_000;

it("bundles to at most 156 kB for a page that only pays", async () => {
  const { outputFiles } = await build({
    stdin: { contents: 'export * from "./pay.ts"', resolveDir: import.meta.dirname },
    bundle: true,
    format: "esm",
    minify: true,
    write: false,
  });
  expect(outputFiles[0]?.contents.length).toBeLessThanOrEqual(MAX_BYTES);
});
