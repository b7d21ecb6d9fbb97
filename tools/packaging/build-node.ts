/**
 * Makes node/dist, all that a machine with Node needs to run the node: its programs as bundles, the native addons of
 * this platform, and the notices and the SBOM of both (docs/design/performance.md#startup). An image is built on its
 * own architecture, so it gets the right addons.
 */
import { chmodSync, rmSync } from "node:fs";
import { join } from "node:path";
import manifest from "../../node/package.json" with { type: "json" };
import { copyAddons } from "./addons.ts";
import { bundlePrograms } from "./bundle-programs.ts";
import { CHECKOUT, writeBundledPackages } from "./bundled-packages.ts";

const outdir = join(CHECKOUT, "node", "dist");
rmSync(outdir, { recursive: true, force: true });
const copied = copyAddons(join(outdir, "node_modules"), process);
const bundled = await bundlePrograms(outdir);
// npm links these into node_modules/.bin, but makes them executable only at an install.
for (const program of Object.values(manifest.bin))
  chmodSync(join(CHECKOUT, "node", program), 0o755);
writeBundledPackages(outdir, { name: "timed", version: manifest.version }, [...copied, ...bundled]);
