import { build } from "esbuild";
import { expect, it } from "vitest";
import * as main from "./index.ts";
import * as entry from "./pay.ts";

/** A third of the size of the same page with 0.3.0. */
const MAX_BYTES = 156_000;

it("exports only what the main entry has too, so a page can change to that one", () => {
  const { connect, ...others } = entry;
  expect(main).toMatchObject(others);
  expect(connect).toBeTypeOf("function");
});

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
