import { describe, expect, it } from "vitest";
import { figuresPage } from "./page.ts";
import { type RecordedRun, recordText, withRun } from "./runs.ts";

const run = (commit: string, isWhole: boolean, names: readonly string[]): RecordedRun => ({
  benchmark: "net.a",
  definition: "d",
  version: "1.0.0",
  commit,
  hardware: "2 cores",
  date: "2026-01-01",
  isWhole,
  figures: names.map((name) => ({ name, value: "5 s", target: "under 3 s", isMet: name !== "y" })),
});

describe("the record", () => {
  const other = { ...run("c0", true, ["x"]), benchmark: "net.b" };
  const before = [run("c1", true, ["x", "y"]), other];

  it("replaces all figures of a benchmark by a whole run", () => {
    expect(withRun(before, run("c2", true, ["x"]))).toEqual([run("c2", true, ["x"]), other]);
  });

  it("keeps the figures that a part did not measure, with their own commit", () => {
    const part = run("c2", false, ["x"]);
    expect(withRun(before, part)).toEqual([run("c1", true, ["y"]), part, other]);
  });

  it("is read as it was written", () => {
    const runs = [{ ...other, samples: { a: [1, 2] } }, ...before];
    expect(JSON.parse(recordText(runs))).toEqual(runs);
  });
});

describe("its page", () => {
  const listed = ["net.a", "net.b"].map((name) => ({ name, what: "a gap", target: "none | 3" }));
  const page = figuresPage(listed, [run("c1", false, ["x", "y"])]);

  it("gives the conditions of each run, and marks a part", () => {
    expect(page).toContain("Version 1.0.0 (c1), 2026-01-01, 2 cores. Part of the benchmark.");
    expect(page).toContain("|x|5 s|under 3 s|\n|y|**5 s: missed**|under 3 s|");
  });

  it("keeps the figures of an earlier version under that version", () => {
    const later = { ...run("c2", false, ["x"]), version: "1.1.0" };
    const mixed = figuresPage(listed, withRun([run("c1", true, ["x", "y"])], later));
    expect(mixed).toContain("measured on versions 1.0.0 and 1.1.0.");
    expect(mixed).toMatch(/Version 1\.0\.0 \(c1\).*\|y\|.*Version 1\.1\.0 \(c2\).*\|x\|/s);
  });

  it("lists missed targets, and the targets of unmeasured benchmarks", () => {
    expect(page).toContain("|[net.a](#neta)|y|");
    expect(page.split("## Not measured")[1]).toMatch(/\|\n\|`net.b`\|a gap\|none \\\| 3\|\n$/);
  });

  it("counts a benchmark as measured only after a whole run", () => {
    expect(page).toContain("0 of 2 benchmarks");
    expect(page.split("## Not measured")[1]).toContain("|`net.a`|measured [in parts](#neta)|");
    expect(figuresPage(listed, [run("c1", true, ["x"])])).toContain("1 of 2 benchmarks");
  });
});
