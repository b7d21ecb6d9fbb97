// Content keys: equal inputs give an equal key, so the result need not be built again.
// Keys name cache folders and label images.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";

const keyLength = 16;

/** Hashes named parts, in any order. The encoding is unambiguous, so different parts give different keys. */
export function contentKey(parts: Readonly<Record<string, string | readonly string[]>>): string {
  const sorted = Object.entries(parts).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return createHash("sha256").update(JSON.stringify(sorted)).digest("hex").slice(0, keyLength);
}

/** Hashes files by name and content. `files` maps the name to hash to the path to read. */
export function keyOfFiles(files: Readonly<Record<string, string>>): string {
  const parts: Record<string, string> = {};
  for (const [name, path] of Object.entries(files)) {
    parts[name] = createHash("sha256").update(readFileSync(path)).digest("hex");
  }
  return contentKey(parts);
}
