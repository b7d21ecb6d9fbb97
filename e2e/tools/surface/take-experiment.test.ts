// The surface of `time-cli chaos run` is the same on a fast and on a slow machine.

import { expect, it } from "vitest";
import { readSnapshot } from "./snapshot.ts";
import { topLevelEntries, virtualRunEntries } from "./take-experiment.ts";

it("takes nothing from a real run that depends on what it observed", () => {
  const quiet = { outcome: "Passed", reasons: [], checks: [{ name: "NoProgress" }], halts: [] };
  const busy = {
    outcome: "Failed",
    reasons: ["late"],
    checks: [{ name: "NoProgress", note: "without allowed halts", shareOfLimit: 2 }],
    halts: [{ fromMs: 0, toMs: 1 }],
  };
  expect(topLevelEntries(busy)).toEqual(topLevelEntries(quiet));
});

it("finds every recorded field in the run on a virtual clock", async () => {
  const recorded = [...readSnapshot().keys()].filter((name) =>
    /^json time-cli chaos run\b/.test(name),
  );
  expect(recorded).toContain("json time-cli chaos run.checks[].note");
  expect([...new Map(await virtualRunEntries()).keys()]).toEqual(expect.arrayContaining(recorded));
});
