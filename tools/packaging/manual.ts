// Copies the manual into a package, because the messages of its programs and libraries name pages of it.

import { cpSync } from "node:fs";
import { join } from "node:path";
import { CHECKOUT } from "./bundled-packages.ts";

/** `folder` has the bundles, which look for the manual beside themselves (packages/runtime/src/manual-help.ts). */
export function copyManual(folder: string): void {
  cpSync(join(CHECKOUT, "docs"), join(folder, "docs"), { recursive: true });
}
