// Holds what the README and docs/benchmarks publish to the record. scripts/generate.test.ts checks the generated page.

import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { fromRoot } from "../../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import { resolveName } from "../names.ts";
import { figuresPage } from "./page.ts";
import { readRecord } from "./record.ts";
import { type RecordedRun, recordText } from "./runs.ts";

const MAX_WORDS = 12_000;
const NUMBER = /\d+(?:[,.]\d+)*/g;
const QUANTITY =
  /\d[\d,.]* (?:%|×|(?:[µm]?s|min|seconds?|minutes?|hours?|times|[kMG]i?B|payments)\b)/g;
/** The limit for `npm test`, which is no measurement. */
const TEST_BUDGET = "15 minutes";

const read = (path: string): string => readFileSync(fromRoot(path), "utf8");
const wordsIn = (text: string): number => text.match(/\S+/g)?.length ?? 0;
const withoutCodeAndLinks = (text: string): string => text.replaceAll(/`[^`]*`|\]\([^)]*\)/g, "");

const runs = readRecord();
const files = readdirSync(fromRoot("docs/benchmarks"), { recursive: true, encoding: "utf8" });
const textsOf = (names: readonly string[]) => names.map((name) => read(`docs/benchmarks/${name}`));
const handWritten = textsOf(files.filter((name) => !/^figures\.(json|md)$/.test(name)));

describe("the record", () => {
  it("holds only figures of this version: measure the others again, or delete them", () => {
    const stale = runs.filter(({ version }) => version !== manifest.version);
    expect(stale.map(({ benchmark }) => benchmark)).toEqual([]);
  });

  it("names only benchmarks that exist, and commits without further changes", () => {
    const names = ALL_BENCHMARKS.map(({ name }) => name);
    expect(runs.map(({ benchmark }) => benchmark).filter((one) => !names.includes(one))).toEqual(
      [],
    );
    expect(runs.map(({ commit }) => commit).filter((one) => !/^[\da-f]+$/.test(one))).toEqual([]);
  });
});

/** The numbers of a line that no figure has, among those of the benchmarks that the line names. */
function unrecordedIn(line: string): readonly string[] {
  const recorded = runs
    .filter(({ benchmark }) => line.includes(`\`${benchmark}\``))
    .flatMap(({ figures }) => figures)
    .flatMap(({ name, value }) => `${name} ${value}`.match(NUMBER) ?? []);
  return (withoutCodeAndLinks(line).match(NUMBER) ?? []).filter((one) => !recorded.includes(one));
}

describe("the README", () => {
  const readme = read("README.md");
  const [section = ""] = /^## Figures\n.*?(?=^## )/ms.exec(readme) ?? [];

  it("takes each number of its figures from the benchmark that the line names", () => {
    expect(section).toMatch(NUMBER);
    expect(section.split("\n").flatMap(unrecordedIn)).toEqual([]);
    expect(unrecordedIn("- 123,456.7 payments a second (`perf.throughput`)")).toEqual([
      "123,456.7",
    ]);
  });

  it("has no measurement elsewhere", () => {
    expect(readme.replace(section, "").replace(TEST_BUDGET, "").match(QUANTITY)).toBeNull();
  });
});

describe("docs/benchmarks", () => {
  it("has no number in a table that is written by hand", () => {
    const rows = handWritten.flatMap((text) => text.match(/^\s*\|.*/gm) ?? []);
    expect(rows.filter((row) => /\d/.test(withoutCodeAndLinks(row)))).toEqual([]);
  });

  it("names only benchmarks that exist", () => {
    const names = handWritten.flatMap((text) => text.match(/(?<=`)[a-z]+\.[a-z-]+(?=`)/g) ?? []);
    expect(names.filter((name) => resolveName(name) === undefined)).toEqual([]);
  });

  it(`has under ${MAX_WORDS} words, also once every benchmark is recorded`, () => {
    expect(wordsIn(textsOf(files).join("\n"))).toBeLessThan(MAX_WORDS);
    const typical = { name: "longest gap after the first restart", value: "1 s", isMet: true };
    const figures = ["at most 3 s", "0"].flatMap((target) =>
      Array.from({ length: 3 }, () => ({ ...typical, target })),
    );
    const conditions = { version: "1", commit: "a", date: "1", isWhole: true };
    const hardware = "2 cores of Intel Xeon, 24 GiB, busy";
    const missing = ALL_BENCHMARKS.filter(
      ({ name }) => !runs.some((run) => run.benchmark === name),
    );
    const all: readonly RecordedRun[] = [
      ...runs,
      ...missing.map(({ name }) => ({ benchmark: name, ...conditions, hardware, figures })),
    ];
    const texts = [...handWritten, recordText(all), figuresPage(ALL_BENCHMARKS, all)];
    expect(wordsIn(texts.join("\n"))).toBeLessThan(MAX_WORDS);
  });
});
