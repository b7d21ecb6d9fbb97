// Every planted bug still applies to the sources, and random seeds find a sample of them. find.ts measures the CPU time
// that each one takes.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runRequest } from "../command/run-request.ts";
import { editSource, type PlantedBug, sourceUrl } from "./planted-bug.ts";
import { PLANTED_BUGS } from "./planted-bugs.ts";
import type { Trial, TrialResult } from "./search.ts";

/** The files of a bug with all of its edits, by name. */
function edited({ edits }: PlantedBug): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  for (const edit of edits) {
    const source = files.get(edit.file) ?? readFileSync(sourceUrl(edit.file), "utf8");
    files.set(edit.file, editSource(source, edit));
  }
  return files;
}

function runTrial(trial: Trial): TrialResult {
  const args = [join(import.meta.dirname, "trial.ts"), JSON.stringify(trial)];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" })) as TrialResult;
}

describe("the table of planted bugs", () => {
  it("has at least fifty bugs, each with a unique name", () => {
    expect(PLANTED_BUGS.length).toBeGreaterThanOrEqual(50);
    expect(new Set(PLANTED_BUGS.map(({ name }) => name)).size).toBe(PLANTED_BUGS.length);
  });

  it.each(PLANTED_BUGS)("replaces text that occurs once, and the result parses: $name", (bug) => {
    for (const source of edited(bug).values()) {
      expect(() => stripTypeScriptTypes(source)).not.toThrow();
    }
  });

  it("refuses a text that is missing or occurs twice", () => {
    const edit = { file: "a.ts", find: "b", replace: "c" };
    expect(editSource("abd", edit)).toBe("acd");
    expect(() => editSource("ad", edit)).toThrow("a.ts has 0 times");
    expect(() => editSource("abbd", edit)).toThrow("a.ts has 2 times");
  });
});

describe("a planted bug", () => {
  const found = [
    "a commit needs q - 1",
    "the lock is not looked at",
    "blocks are not asked for",
    "the marker of a payment is not looked at",
    "a change is activated a block late",
    "a validator that decides before its precommit signs none",
    "a member of the old admission key needs no votes",
    "the signer allows a conflict",
    "a collector keeps mixed prevotes, and payments postpone the rebroadcast",
  ];

  it.each(found)("is found by a seed that passes without it: %s", (name) => {
    const from = { seed: 1, runs: 0 };
    const result = runTrial({ name, from, budgetCpuSeconds: 600, maxRuns: 500 });
    expect(result.found).toBeDefined();
    if (result.found !== undefined) expect(runRequest(result.found.request).outcome).toBe("ok");
  });
});
