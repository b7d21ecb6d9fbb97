// Messages name pages of the manual as `docs/…`. The end of each program's help says where that folder is.

import { existsSync } from "node:fs";
import { join } from "node:path";

/** The npm packages and the plugin's archive have the manual beside their bundles. An image has none. */
export function manualHelp(): string {
  const folder = join(import.meta.dirname, "docs");
  const place = existsSync(folder) ? folder : "the repository, and in lib/docs of each npm package";
  return `\nThe manual, which messages refer to as docs/, is in\n${place}`;
}
