// Checks that references resolve: links and anchors in documents, file names in comments and documents,
// and sections. `§` must follow an RFC, or a document of this repository that has the section.
// The pages that programs name must exist too.

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";

const ROOT = join(import.meta.dirname, "../..");

const files = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard"], {
  cwd: ROOT,
  encoding: "utf8",
})
  .split("\n")
  .filter((path) => path !== "" && existsSync(join(ROOT, path)));

const known = new Set(files);
/** Every suffix of every path, since a mention may omit leading folders such as "node/src". */
const tails = new Set(
  files.flatMap((path) => path.split("/").map((_, i, parts) => parts.slice(i).join("/"))),
);
const folders = new Set(
  files.flatMap((path) => path.split("/").map((_, i, parts) => parts.slice(0, i).join("/"))),
);
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const isDocument = (path: string): boolean => path.endsWith(".md");

interface Line {
  readonly path: string;
  readonly number: number;
  readonly text: string;
}

/** The prose of a file: all of a document, the comments of a source. */
function proseOf(path: string): Line[] {
  return read(path)
    .split("\n")
    .map((text, i) => ({ path, number: i + 1, text: isDocument(path) ? text : commentOf(text) }))
    .filter(({ text }) => text !== "");
}

function commentOf(line: string): string {
  if (/^\s*(\/\/|\/\*|\*)/.test(line)) return line;
  const start = line.search(/\s\/\/ /);
  return start < 0 ? "" : line.slice(start);
}

const prose = files.filter((path) => /\.(ts|mjs|md)$/.test(path)).flatMap(proseOf);

/** The anchors of a document's headings, as GitHub generates them. */
function anchorsOf(path: string): Set<string> {
  const headings = [...read(path).matchAll(/^#+ (.*)$/gm)].map((match) => match[1] ?? "");
  const named = [...read(path).matchAll(/<a (?:id|name)="([^"]+)"/g)].map(
    (match) => match[1] ?? "",
  );
  const slugs = headings.map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
      .replaceAll(/\s/g, "-"),
  );
  return new Set([...slugs, ...named]);
}

/** Resolves a mention from the root, from its own folder, or as the end of a path. */
function target(line: Line, mention: string): string | undefined {
  const near = join(dirname(line.path), mention);
  if (known.has(mention)) return mention;
  if (known.has(near)) return near;
  return tails.has(mention) ? files.find((path) => path.endsWith(`/${mention}`)) : undefined;
}

const where = ({ path, number }: Line, what: string): string => `${path}:${number}: ${what}`;

/** Every broken reference of a line. */
function faultsOf(line: Line): string[] {
  return [...brokenLinks(line), ...brokenMentions(line), ...brokenSections(line)];
}

function brokenLinks(line: Line): string[] {
  if (!isDocument(line.path)) return [];
  const links = [...line.text.matchAll(/\]\((?!https?:|mailto:)([^)#\s]*)(?:#([^)\s]*))?/g)];
  return links.flatMap(([, path = "", anchor]) => {
    const file = path === "" ? line.path : join(dirname(line.path), path);
    if (!existsSync(join(ROOT, file))) return [where(line, path)];
    if (anchor === undefined || anchorsOf(file).has(anchor)) return [];
    return [where(line, `${path}#${anchor}`)];
  });
}

/** Checks names of source files and documents, and any path under docs/. Links are checked above. */
function brokenMentions(line: Line): string[] {
  const text = line.text.replaceAll(/\]\([^)]*\)/g, "]").replaceAll(/https?:\S+/g, "");
  const paths = [
    ...text.matchAll(
      /(?<![\w@./*-])((?:[\w.-]+\/)*[\w.-]+\.(?:ts|mjs|md))(?:#([\w-]+))?(?![\w/*])/g,
    ),
  ];
  const broken = paths.flatMap(([, path = "", anchor]) => {
    const file = target(line, path);
    if (file === undefined) return [where(line, path)];
    if (anchor === undefined || anchorsOf(file).has(anchor)) return [];
    return [where(line, `${path}#${anchor}`)];
  });
  const documents = [...text.matchAll(/(?<![\w/-])(docs\/[\w/-]*[\w])(?![\w./-])/g)];
  const lost = documents
    .map((match) => match[1] ?? "")
    .filter((path) => !folders.has(path) && !files.some((file) => file.startsWith(path)));
  return [...broken, ...lost.map((path) => where(line, path))];
}

/** A section must belong to an RFC, or to a document here whose heading begins with it. */
function brokenSections(line: Line): string[] {
  const text = line.text.replaceAll(/RFC \d+(,? §[\d.]+)+/g, "");
  return [...text.matchAll(/(?:([\w./-]+\.md) )?§ ?(\w+(?:\.\w+)*)/g)].flatMap(
    ([mention, path, section = ""]) => {
      const file = path === undefined ? undefined : target(line, path);
      const heading = new RegExp(`^#+ ${section.replaceAll(".", "\\.")}[. ]`, "m");
      return file !== undefined && heading.test(read(file)) ? [] : [where(line, mention)];
    },
  );
}

describe("references", () => {
  const faults = prose.flatMap(faultsOf);

  it("are found", () => {
    expect(prose.filter(({ text }) => /\.md\b/.test(text)).length).toBeGreaterThan(50);
  });

  it("all resolve", () => {
    expect(faults).toEqual([]);
  });
});

describe("the pages that programs name", () => {
  function resolves(link: string): boolean {
    const [page = "", anchor] = link.split("#");
    return files.includes(page) && (anchor === undefined || anchorsOf(page).has(anchor));
  }

  it("exist, in sources, charts and manifests", () => {
    const links = files
      .filter((path) => /^(?!fixtures\/).*\.(tsx?|json|yaml|txt|tpl)$/.test(path))
      // A unit test may invent a page for its own temporary folder.
      .filter(
        (path) =>
          !path.endsWith(".test.ts") || /^e2e\/(cluster|image|process|release)\//.test(path),
      )
      .flatMap((path) => read(path).match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []);
    expect(links.length).toBeGreaterThan(50);
    expect(links.filter((link) => !resolves(link))).toEqual([]);
  });
});
