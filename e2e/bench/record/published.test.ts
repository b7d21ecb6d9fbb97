// Holds what the README and docs/benchmarks publish to the record. tools/generate.test.ts checks the generated page.

import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { fromRoot } from "../../../tools/network/product-images.ts";
import { ALL_BENCHMARKS } from "../all-benchmarks.ts";
import { NAMED_TESTS } from "../named-tests.ts";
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
const handWritten = textsOf(files.filter((name) => !/^(figures|comparison)\./.test(name)));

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

/** The README's figures, if their benchmarks are on record. `{name}` stands for the value of that figure of the benchmark. */
const HEADLINES = {
  "signer.cost":
    "**Finality:** a payment is final after a median of {median finality with local keys}, with four validators at half of their capacity. Keys in Vault add {finality that Vault adds}",
  "perf.throughput":
    "**Throughput:** four validators finalize up to {4 validators: peak with equal work} payments a second, if both programs do the same work. With its index of past payments, TimeCoin's best single measurement is {4 validators: best point with the defaults}",
  "stress.hundred-validators":
    "**Network size:** {validators} validators on one cluster are Ready after {apply to Ready}, and make a block every {mean time between blocks}",
  "stress.fifty":
    "**Recovery from crashes:** if {validators killed at once} of {validators} validators are killed at once, the chain pauses for at most {longest gap after the kills} on two slow cores, and all sign again after {until all of them sign again}",
  "ops.backup":
    "**Recovery from a backup:** a small chain that has lost its namespace makes a payment final {from keys and bucket to a final payment} after the restore begins",
  safety:
    "**Safety:** of {runs} simulated runs with Byzantine validators, {unsafe runs} forked and {stuck runs} halted",
};

const figuresOf = (name: string) =>
  runs.flatMap(({ benchmark, figures }) => (benchmark === name ? figures : []));

function headline([benchmark, text]: [string, string]): string {
  const valueOf = (_: string, wanted: string) =>
    figuresOf(benchmark).find(({ name }) => name === wanted)?.value ?? "(not on record)";
  return `- ${text.replaceAll(/\{(.*?)\}/g, valueOf)}.`;
}

describe("the README", () => {
  const readme = read("README.md");
  const [section = ""] = /^## Figures\n.*?(?=^## )/ms.exec(readme) ?? [];

  it("takes each number of its figures from one figure of the record", () => {
    const lines = section
      .replaceAll(/\d+\.\d+\.\d+/g, "")
      .split("\n")
      .filter((line) => /\d/.test(withoutCodeAndLinks(line)));
    const recorded = Object.entries(HEADLINES).filter(([name]) => figuresOf(name).length > 0);
    expect(lines).toEqual(recorded.map(headline));
  });

  it("names the versions on which its figures were measured", () => {
    const quoted = runs.filter(({ benchmark }) => benchmark in HEADLINES);
    expect(section).toContain(`measured on ${versionsOf(quoted)},`);
  });

  it("links to the missed targets, and names no benchmark", () => {
    expect(section).toContain("(docs/benchmarks/missed-targets.md)");
    expect(ALL_BENCHMARKS.filter(({ name }) => readme.includes(`\`${name}\``))).toEqual([]);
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
    expect(
      names.filter(
        (name) => !ALL_BENCHMARKS.some((one) => one.name === name) && !NAMED_TESTS.has(name),
      ),
    ).toEqual([]);
  });
});
