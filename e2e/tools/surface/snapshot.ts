// The committed snapshot: one JSON file for each first word of the names, one line for each entry.

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Entry, Surface } from "./surface.ts";

const FOLDER = join(import.meta.dirname, "golden");

export function readSnapshot(): Surface {
  return new Map(
    readdirSync(FOLDER).flatMap((file) =>
      Object.entries(JSON.parse(readFileSync(join(FOLDER, file), "utf8")) as Record<string, Entry>),
    ),
  );
}

export function writeSnapshot(surface: Surface): void {
  const sorted = [...surface].toSorted(([a], [b]) => (a < b ? -1 : 1));
  for (const [area, entries] of Map.groupBy(sorted, ([name]) => name.split(" ")[0])) {
    const lines = entries.map(
      ([name, entry]) => `${JSON.stringify(name)}: ${JSON.stringify(entry)}`,
    );
    writeFileSync(join(FOLDER, `${area}.json`), `{\n${lines.join(",\n")}\n}\n`);
  }
}
