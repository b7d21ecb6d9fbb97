import { expect, it } from "vitest";
import { simulatePauses } from "./pauses.ts";

it("decides within 4 s if 11 of 34 validators are down and a proposal is late", () => {
  const { reason, heightTimes, transactions } = simulatePauses({ seed: 0, nodes: 34, heights: 3 });
  expect(reason).toBe("");
  // Two blocks have 20 payments each. Those of the failed round may wait for the next block.
  expect(transactions).toBeGreaterThanOrEqual(40);
  const last = heightTimes.at(-1);
  expect(last?.height).toBe(6);
  expect(last?.tookMs).toBeGreaterThan(2_300);
  expect(last?.boundMs).toBeLessThan(4_000);
});

it.each(["down", "frozen", "late"] as const)(
  "allows one more round for each of three leaders in a row that are %s",
  (fault) => {
    const scene = { faults: [fault, fault, fault], placement: "next" } as const;
    const { reason, heightTimes } = simulatePauses({ seed: 0, nodes: 10, heights: 2, scene });
    expect(reason).toBe("");
    // The next height begins with the second of them.
    const [first, second] = heightTimes.slice(-2).map(({ boundMs }) => boundMs / 1_000);
    expect([first, second]).toEqual([expect.closeTo(6.4, 0), expect.closeTo(5, 0)]);
  },
);

it("reports a height that exceeds the formula, as it must without a quorum", () => {
  const scene = { faults: ["frozen", "frozen"] } as const;
  const { outcome, reason } = simulatePauses({ seed: 0, nodes: 4, heights: 2, scene });
  expect(outcome).toBe("stuck");
  expect(reason).toMatch(/^height 4 is not decided 28\d\d ms after its parent \(k = 0, d = 2,/);
});
