// The esbuild settings that the bundles of all programs share.

import type { BuildOptions } from "esbuild";
import { CHECKOUT } from "./bundled-packages.ts";

export const BUNDLE = {
  absWorkingDir: CHECKOUT,
  metafile: true,
  bundle: true,
  platform: "node",
  target: "node26",
  format: "esm",
  legalComments: "inline",
  logLevel: "warning",
} as const satisfies BuildOptions;

/** CommonJS parts of a bundle call `require`, which ES modules lack. */
export const DEFINE_REQUIRE =
  'import { createRequire as createBundleRequire } from "node:module"; const require = createBundleRequire(import.meta.url);';
