// Holds what the README and docs/benchmarks publish to the record. scripts/generate.test.ts checks the generated page.

import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import { resolveName } from "../names.ts";
import { readRecord } from "./record.ts";
import { definitionOf, versionsOf } from "./runs.ts";

const QUANTITY =
  /\d[\d,.]* (?:%|×|(?:[µm]?s|min|seconds?|minutes?|hours?|times|[kMG]i?B|payments)\b)/g;
/** The limit for `npm test`, which is no measurement. */
const TEST_BUDGET = "15 minutes";

const read = (path: string): string => readFileSync(fromRoot(path), "utf8");
const withoutCodeAndLinks = (text: string): string => text.replaceAll(/`[^`]*`|\]\([^)]*\)/g, "");

const runs = readRecord();
const files = readdirSync(fromRoot("docs/benchmarks"), { recursive: true, encoding: "utf8" });
const textsOf = (names: readonly string[]) => names.map((name) => read(`docs/benchmarks/${name}`));
const handWritten = textsOf(files.filter((name) => !/^figures\.(json|md)$/.test(name)));

describe("the record", () => {
  it("holds only figures of today's subjects and targets: measure the others again, or delete them", () => {
    const today = new Map(ALL_BENCHMARKS.map((one) => [one.name, definitionOf(one)]));
    const stale = runs.filter(({ benchmark, definition }) => definition !== today.get(benchmark));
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

/** The README's figures. `{name}` stands for the value of that figure of the benchmark. */
const HEADLINES = {
  safety:
    "Of {runs} simulated runs with Byzantine validators, {unsafe runs} forked, {stuck runs} halted and {unfair runs} were unfair to an honest validator",
  "chain.fairness":
    "On uneven links, each honest validator earns {least pay of an honest validator, against the best} of what the best one does, and slow leaders cost at most {cost of slow leaders, against dead ones} what dead ones do",
  "sdk.exactly-once":
    "Of {payments} payments through a faulty proxy, by clients that were killed and run again, {paid twice} were paid twice",
  "rpc.many-addresses":
    "One connection followed {addresses paid} addresses through a node's crash, and missed {missed payments} payments",
  "cluster.consortium":
    "Four parties on four clusters upgrade at the same moment, under load, with no more than {gap in the upgrade} between blocks",
  "cluster.restore":
    "After a namespace is lost and restored, the chain continues or waits, and no key signs twice: all {checks} checks hold",
};

const figuresOf = (name: string) =>
  runs.flatMap(({ benchmark, figures }) => (benchmark === name ? figures : []));

function headline([benchmark, text]: [string, string]): string {
  const valueOf = (_: string, wanted: string) =>
    figuresOf(benchmark).find(({ name }) => name === wanted)?.value ?? "(not on record)";
  return `- ${text.replaceAll(/\{(.*?)\}/g, valueOf)} (\`${benchmark}\`).`;
}

describe("the README", () => {
  const readme = read("README.md");
  const [section = ""] = /^## Figures\n.*?(?=^## )/ms.exec(readme) ?? [];

  it("takes each number of its figures from one figure of the record", () => {
    const lines = section
      .replaceAll(/\d+\.\d+\.\d+/g, "")
      .split("\n")
      .filter((line) => /\d/.test(withoutCodeAndLinks(line)));
    expect(lines).toEqual(Object.entries(HEADLINES).map(headline));
  });

  it("names the versions on which its figures were measured", () => {
    const quoted = runs.filter(({ benchmark }) => benchmark in HEADLINES);
    expect(section).toContain(`measured on ${versionsOf(quoted)},`);
  });

  it("quotes no benchmark that misses a target", () => {
    expect(
      Object.keys(HEADLINES)
        .flatMap(figuresOf)
        .filter(({ isMet }) => !isMet),
    ).toEqual([]);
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
    expect(names.filter((name) => resolveName(name).length === 0)).toEqual([]);
  });
});
