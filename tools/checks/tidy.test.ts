// Style rules that a machine can check (CONTRIBUTING.md#style).
// This file checks module comments and READMEs, marks of unfinished work, commit subjects, file names, names of
// releases, and words.

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";

const root = join(import.meta.dirname, "../..");
const MAX_SUBJECT = 72;
const RELEASES_PAGE = "docs/compatibility.md";
/** It names the commit of each measurement. */
const FIGURES_PAGE = "docs/benchmarks/figures.md";
const CHECKS_OUT_RELEASES = /^e2e\/(bench\/earlier-checkout|compatibility\/fixtures)\.ts$/;

/** Every file that git tracks or would track. */
const files = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard"], {
  cwd: root,
  encoding: "utf8",
})
  .split("\n")
  .filter((path) => path !== "" && existsSync(join(root, path)));

const read = (path: string): string => readFileSync(join(root, path), "utf8");
const isTest = (path: string): boolean => /\.test\.ts$|(^|\/)(test|golden|scenarios)\//.test(path);
const sources = files.filter((path) => path.endsWith(".ts"));
const product = sources.filter((path) => !isTest(path));

/** `path:line` of every line that matches. */
function linesMatching(paths: readonly string[], pattern: RegExp): string[] {
  return paths.flatMap((path) =>
    read(path)
      .split("\n")
      .flatMap((line, i) => (pattern.test(line) ? [`${path}:${i + 1}: ${line.trim()}`] : [])),
  );
}

describe("tidy", () => {
  it("opens every module with a comment that says what it is for", () => {
    const silent = product.filter((path) => !/^(#!.*\n)?(\/\/|\/\*\*)/.test(read(path)));
    expect(silent.filter((path) => !path.endsWith(".d.ts") && !path.endsWith("config.ts"))).toEqual(
      [],
    );
  });

  it("has no mark of unfinished work and no skipped test", () => {
    // Written backwards, so that this list does not match itself.
    const words = ["ODOT", "EMXIF", "KCAH"].map((word) => word.split("").reverse().join(""));
    const marks = new RegExp(words.map((word) => `\\b${word}\\b`).join("|"));
    expect(linesMatching(sources, marks)).toEqual([]);
    expect(linesMatching(sources, /\b(it|test|describe)\.(skip|only|todo)\(/)).toEqual([]);
    expect(linesMatching(sources, /@ts-(ignore|expect-error|nocheck)/)).toEqual([]);
  });

  it(`keeps the subjects of commits within ${MAX_SUBJECT} characters`, () => {
    // From version 0.1 on; older ones are as they are.
    const log = ["log", "--no-merges", "--since=2026-11-23T08:22:07Z", "--format=%h %s"];
    const commits = execFileSync("git", log, { cwd: root, encoding: "utf8" }).split("\n");
    const long = commits.filter((line) => line.slice(line.indexOf(" ") + 1).length > MAX_SUBJECT);
    expect(long).toEqual([]);
  });

  it("names a release by its commit only in the table of releases", () => {
    const row = /^\| 0\.\d+\.\d+[^|]* \| ([0-9a-f]{8}) \|/gm;
    const commits = [...read(RELEASES_PAGE).matchAll(row)].map(([, commit = ""]) => commit);
    expect(commits.length).toBeGreaterThanOrEqual(3);
    // A path or an anchor may contain one: fixtures are filed by commit, and old links still work.
    const named = new RegExp(`(?<![/-])(${commits.map((each) => each.slice(0, 7)).join("|")})`);
    const texts = files.filter(
      (path) => /\.(md|ts|tsx|yaml|txt|tpl)$/.test(path) && path !== FIGURES_PAGE,
    );
    const found = linesMatching(texts, named).map((line) => line.slice(0, line.indexOf(":")));
    expect(found.filter((path) => !CHECKS_OUT_RELEASES.test(path))).toEqual(
      commits.map(() => RELEASES_PAGE),
    );
  });

  it("names no commit on a page, except as the origin of a measurement or of test vectors", () => {
    const commit = /(?<![\w/#"-])(?=\d*[a-f])(?=[a-f]*\d)(?!ed25519)[0-9a-f]{7,12}(?![\w…"-])/;
    const pages = files.filter((path) => path.endsWith(".md"));
    const others = pages.filter((path) => path !== RELEASES_PAGE && path !== FIGURES_PAGE);
    // A design page names the commit that has a probe, or the vectors that a probe read.
    const namesProbe = /^docs\/design\/.*\bprobes?\b.* of commit /;
    expect(linesMatching(others, commit).filter((line) => !namesProbe.test(line))).toEqual([]);
  });

  it("gives no file a catch-all name", () => {
    const catchAll = /(^|[/-])(utils?|helpers?|manager|misc|common)(\.|\/|-)/;
    expect(files.filter((path) => catchAll.test(path))).toEqual([]);
  });
});

describe("a module's README", () => {
  const readmes = files.filter((path) => /^(?!docs\/|e2e\/bench\/).+\/README\.md$/.test(path));
  const blocksOf = (path: string): string[] => read(path).split("\n\n");

  it("says first what the module is", () => {
    // A table, a list, a heading or a pointer to a file does not describe a module.
    const noDescription = /^([|#-]|Start at|`[\w./-]+\.ts`|$)/;
    expect(readmes.filter((path) => noDescription.test(blocksOf(path)[1] ?? ""))).toEqual([]);
  });

  it('lists its invariants under the heading "Invariants"', () => {
    const isMisplaced = (block: string, i: number, blocks: readonly string[]): boolean =>
      /^\| [^|]+ \| test \|\n/.test(block) &&
      !(block.startsWith("| invariant |") && blocks[i - 1] === "## Invariants");
    expect(readmes.filter((path) => blocksOf(path).some(isMisplaced))).toEqual([]);
  });
});

describe("words", () => {
  /** A pattern of private words, and the plain ones. Names that programs or users rely on go in backticks. */
  const PLAIN_WORDS = {
    "mishaps?": "fault, failure",
    "strangers?": "untrusted peer",
    "liars?": "Byzantine validator",
    "mend(s|ed|ing)?": "fix",
    anew: "again",
    "for good": "permanently",
    "in vain": "without success",
    "punish(es|ed|ment)?": "penalize",
    "accus(es?|ed|ing|ations?)": "report, evidence against",
    patience: "timeout, debounce",
    "so many": "this many",
    told: "reported, instructed",
    "(stands?|stood) still": "is halted",
    news: "new input",
  };
  const COMMENT_OR_TITLE = /^\s*(\/\/|\/?\*)|\b(it|describe)(\.\w+)?\(["`]|\)\("/;

  /** Pages, comments, test titles and the names of source files, without code spans and link targets. */
  const prose = files
    .filter((path) => /\.(md|tsx?)$/.test(path) && path !== "tools/checks/tidy.test.ts")
    .flatMap((path) => {
      const lines = read(path).split("\n");
      const texts = path.endsWith(".md")
        ? lines
        : [path, ...lines.filter((line) => COMMENT_OR_TITLE.test(line))];
      return texts.map((text) => ({ path, text: text.replaceAll(/`[^`]*`|\]\([^)]*\)/g, "") }));
    });

  it.each(Object.entries(PLAIN_WORDS))("never %s, but: %s", (pattern) => {
    const word = new RegExp(`\\b(${pattern})\\b`, "i");
    expect(prose.filter(({ text }) => word.test(text))).toEqual([]);
  });
});
