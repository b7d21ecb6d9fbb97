import { describe, expect, it } from "vitest";
import { pageOf, tableOf } from "./page.ts";
import type { Result } from "./results.ts";
import type { Figure } from "./trial.ts";

const FIGURES: Readonly<Record<string, Figure>> = {
  cpu: { what: "cost of a block", unit: "ms", targets: { 4: 25 }, ratioTarget: 0.25 },
  sent: { what: "bytes sent", unit: "kB/s" },
};

const result = (changes: Partial<Result>): Result => ({
  figure: "cpu",
  validators: 4,
  ours: [20, 22, 24],
  cometbft: [110, 110, 90],
  failures: [],
  busyCores: 0.1,
  seconds: 30,
  conditions: {
    date: "2026-01-01",
    commit: "abc",
    machine: "2 cores",
    node: "v24",
    cometbft: "0.38",
  },
  ...changes,
});

describe("the page", () => {
  it("shows both medians, their ratio, the verdict and what changed", () => {
    const last = new Map([["cpu 4", result({ ours: [11] })]]);
    const sent = result({ figure: "sent", ours: [1234.5], cometbft: [] });
    expect(tableOf([result({}), sent], FIGURES, last)).toBe(
      `
| figure          | validators | ours      | CometBFT | ratio | target            | result | change |
|-----------------|------------|-----------|----------|-------|-------------------|--------|--------|
| cost of a block | 4          | 22 ms     | 110 ms   | 0.2 × | ≤ 25 ms, ≤ 0.25 × | met    | +100 % |
| bytes sent      | 4          | 1235 kB/s | –        |       |                   |        |        |`.trim(),
    );
  });

  it("says that only our transactions are verified, where it was measured, and what failed", () => {
    const failed = result({ ours: [], failures: ["ours: no leader was missing"] });
    const page = pageOf([failed, { ...failed, figure: "sent" }], FIGURES, new Map());
    expect(page).toContain("kvstore verifies no signature");
    expect(page).toContain("commit abc, Node v24, CometBFT 0.38; 2 cores");
    expect(pageOf([result({})], FIGURES, new Map())).toContain("Runs of each: 3.");
    expect(page.split("- 4 validators, ours: no leader was missing")).toHaveLength(2);
  });

  it("names the figures that have fewer runs than others", () => {
    const page = pageOf([result({}), result({ figure: "sent", ours: [1] })], FIGURES, new Map());
    expect(page).toMatch(/Runs of each: 3\..*Measured: cost of a block \(4\)\./);
    expect(page).toMatch(/Runs of each: 1\..*Measured: bytes sent \(4\)\./);
  });
});
