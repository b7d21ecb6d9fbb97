// The recorded declarations: one file for each version, with the entries that differ from the version before it.
// The file of a released version never changes, so recording again cannot hide a break.

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { brokenDeclarations } from "./compare.ts";
import type { Declarations } from "./shape.ts";

const FOLDER = join(import.meta.dirname, "golden");

const byVersion = new Intl.Collator("en", { numeric: true }).compare;

/** The whole declarations of each version, oldest first. */
export function readRecords(folder: string = FOLDER): ReadonlyMap<string, Declarations> {
  const records = new Map<string, Declarations>();
  const versions = readdirSync(folder).map((file) => basename(file, ".json"));
  let whole: Declarations = {};
  for (const version of versions.toSorted(byVersion)) {
    const text = readFileSync(join(folder, `${version}.json`), "utf8");
    whole = { ...whole, ...(JSON.parse(text) as Declarations) };
    records.set(version, whole);
  }
  return records;
}

/** The changes that break a program of any recorded version. */
export const brokenRecords = (current: Declarations, folder: string = FOLDER): string[] =>
  [...readRecords(folder)].flatMap(([version, record]) =>
    brokenDeclarations(record, current).map((change) => `since ${version}: ${change}`),
  );

/** Writes the file of `version`. After a breaking change it writes nothing, and returns the changes. */
export function recordDeclarations(
  current: Declarations,
  version: string,
  folder: string = FOLDER,
): string[] {
  const changes = brokenRecords(current, folder);
  if (changes.length > 0) return changes;
  const [, previous = {}] =
    [...readRecords(folder)].findLast(([other]) => byVersion(other, version) < 0) ?? [];
  const lines = Object.entries(current)
    .filter(([key, shape]) => !isDeepStrictEqual(shape, previous[key]))
    .map(([key, shape]) => `${JSON.stringify(key)}: ${JSON.stringify(shape)}`);
  writeFileSync(join(folder, `${version}.json`), `{\n${lines.toSorted().join(",\n")}\n}\n`);
  return [];
}
