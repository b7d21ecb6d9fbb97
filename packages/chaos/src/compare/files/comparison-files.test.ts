import { expect, it } from "vitest";
import { failing, periodOf, runOf, runsOf, testedOf } from "../../../test/compared-runs.ts";
import { type Comparison, comparisonOf } from "../comparison.ts";
import type { Runs } from "../run.ts";
import { runPairs } from "../run-pairs.ts";
import { COMPARISON_FILES as FILES } from "./comparison-files.ts";

const compare = (runs: Runs, name = "trial") =>
  comparisonOf(runs, { name, startedAt: "2026-01-01T00:00:00.000Z", tolerancePercent: 10 });

const stepsOf = (...finalitiesMs: readonly number[]) => ({
  periods: finalitiesMs.map((ms, index) => periodOf(`step-${index + 1}`, ms)),
});
const MIXED = compare(
  runsOf(
    4,
    (pair) => stepsOf(500, 650, pair % 2 === 0 ? 400 : 700),
    () => stepsOf(500, 500, 500),
  ),
);

it("has a table for a pull request", async () => {
  await expect(FILES["comparison.md"](MIXED)).toMatchFileSnapshot("golden/comparison.md");
});

it("makes a worse figure a failure of JUnit, and an undecided one an error", () => {
  const junit = FILES["junit.xml"](MIXED);
  expect(junit).toContain('tests="5" failures="2" errors="1"');
  expect(junit).toContain('<property name="candidate" value="2"/>');
  expect(FILES["junit.xml"](compare(runsOf(4, () => ({}))))).toContain('failures="0" errors="0"');
  expect(FILES["junit.xml"](compare(runsOf(0, () => ({}))))).toContain('failures="0" errors="1"');
});

it("links to the report of each run", async () => {
  const options = { name: "trial", startedAt: "", tolerancePercent: 10, maxPairs: 3 };
  const comparison = await runPairs({ ...options, run: () => Promise.resolve(runOf()) });
  const links = FILES["comparison.html"](comparison).match(/(?<=href=")[^"]+/g);
  expect([links?.length, links?.at(-1)]).toEqual([6, "candidate/003/report.html"]);
});

it("blames too few runs, and not the noise, for a single pair", () => {
  const comparison = compare(runsOf(1, () => ({})));
  for (const file of ["comparison.html", "comparison.md", "junit.xml", "chart.svg"] as const) {
    expect(FILES[file](comparison)).toContain("Too few runs to tell");
    expect(FILES[file](comparison)).not.toContain("Too noisy");
  }
});

it("draws the same from comparison.json alone, with finite numbers only", () => {
  const extremes = [
    runsOf(0, () => ({})),
    runsOf(
      3,
      (pair) => stepsOf(pair * 1e9),
      () => stepsOf(0),
    ),
  ];
  for (const comparison of [MIXED, ...extremes.map((runs) => compare(runs))]) {
    const stored = JSON.parse(FILES["comparison.json"](comparison)) as Comparison;
    for (const textOf of Object.values(FILES)) {
      expect(textOf(stored)).toBe(textOf(comparison));
      expect(textOf(stored)).not.toMatch(/NaN|Infinity|∞|undefined/);
    }
  }
});

it("keeps the text of a report as text, and loads nothing", () => {
  const text = '<img src="x">&\u001b\n`|@all [a](b)';
  const odd = () => ({
    ...failing(text),
    tested: testedOf(text, { settings: { [text]: text } }),
    periods: [periodOf(text, 500)],
  });
  const comparison = compare(
    runsOf(4, odd, () => ({ periods: odd().periods })),
    text,
  );
  for (const file of ["comparison.html", "chart.svg", "junit.xml"] as const) {
    expect(FILES[file](comparison)).toContain("&lt;img src=&quot;x&quot;&gt;&amp; ");
    expect(FILES[file](comparison).replaceAll("\n", "")).not.toMatch(
      /<img|<script|<link|href=|@import|url\((?!#)|\p{Cc}/u,
    );
  }
  const outsideCode = FILES["comparison.md"](comparison).replaceAll(/`[^`|\n]+`/g, "");
  expect(outsideCode).not.toMatch(/<img|@all|\[a\]|`/);
});
