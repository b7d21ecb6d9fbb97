// Reads a section of the manual, for tests that run its examples.

import { readFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(import.meta.dirname, "../../..");

const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w\s-]/g, "")
    .replaceAll(" ", "-");

/** The text from the heading of `PATH#ANCHOR` to the end of its last subsection. The path is from the repository's root. */
export function readSection(link: string): string {
  const [path = "", anchor] = link.split("#");
  const page = readFileSync(join(ROOT, path), "utf8");
  const headings = [...page.matchAll(/^(##+) (.*)$/gm)].map(
    ({ 1: marks = "", 2: text = "", index }) => ({
      level: marks.length,
      anchor: anchorOf(text),
      index,
    }),
  );
  const first = headings.find((heading) => heading.anchor === anchor);
  if (first === undefined) throw new Error(`the manual has no section ${link}`);
  const next = headings.find(({ level, index }) => index > first.index && level <= first.level);
  return page.slice(first.index, next?.index);
}
