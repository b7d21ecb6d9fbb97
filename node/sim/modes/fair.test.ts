// One fair run for each tactic. That the checks can fail is shown by a planted bug (planted/planted-bugs.test.ts).

import { expect, it } from "vitest";
import { simulateFair } from "./fair.ts";

it.each([
  { nodes: 4, tactic: "hurry", layout: "remote", load: "full" },
  { nodes: 4, tactic: "voteNil", layout: "remote", load: "busy" },
  { nodes: 5, tactic: "starveAndCensor", layout: "remote", load: "busy" },
  { nodes: 10, tactic: "starve", layout: "near", load: "idle" },
  { nodes: 4, tactic: "stall", layout: "near", load: "busy", announces: true },
] as const)(
  "$tactic costs no honest validator among $nodes its pay or its turns: $layout, $load",
  ({ nodes, ...choice }) => {
    const report = simulateFair({ seed: 11, nodes, choice: { ...choice, rulesVersion: 2 } });
    expect(report).toMatchObject({ outcome: "ok", reason: "" });
    expect(report.payShare).toBeGreaterThan(0.9);
  },
);

it("does not skip a distant leader from which three leaders in a row withhold their blocks", () => {
  const report = simulateFair({ seed: 562, nodes: 10, heights: 8 });
  expect(report).toMatchObject({ outcome: "ok", reason: "" });
});
