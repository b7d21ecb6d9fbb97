import { expect, it } from "vitest";
import { isAround, linesOf, summaryOf } from "./gap-summary.ts";

const line = (second: number, message: string, fields = {}): string =>
  JSON.stringify({ time: new Date(1_000 * second).toISOString(), message, ...fields });

it("gives each event of a gap its times and its number of nodes", () => {
  const gap = { height: 8, fromMs: 100_000, toMs: 112_000 };
  const failed = { height: 8, round: 1, reason: "timeout" };
  const lost = [101, 102].map((second) => line(second, "peer disconnected"));
  const lines = [
    ...linesOf("a", [line(9, "node started"), ...lost, line(104, "new round", failed)].join("\n")),
    ...linesOf("b", `${line(111, "new round", failed)}\n{"time":"19`),
  ].filter((one) => isAround(gap, one));
  expect(summaryOf(gap, lines).split("\n")).toEqual([
    "12.0 s between blocks 7 and 8",
    "  1.0 to 2.0 s, nodes: 1, peer disconnected",
    "  4.0 to 11.0 s, nodes: 2, new round (height 8, round 1, timeout)",
  ]);
});
