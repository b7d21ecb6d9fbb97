// The global setup of the process and cluster tests: bundles timed, time-cli and the plugin as a release does. The
// folder is inside the checkout, so that the bundles find their native addons in node_modules.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { bundlePlugin, bundlePrograms } from "../packaging/bundle-programs.ts";

export const BUNDLES = join(import.meta.dirname, "../../e2e/dist");

export async function setup(): Promise<void> {
  rmSync(BUNDLES, { recursive: true, force: true });
  await Promise.all([bundlePrograms(BUNDLES), bundlePlugin(join(BUNDLES, "kubectl-timecoin.js"))]);
}
