import { expect, it } from "vitest";
import { metricSamples, metricSum, metricSumsBy } from "./prometheus-text.ts";

const TEXT = `# HELP bytes Sent and received.
bytes{direction="out",type="vote"} 3
bytes{type="vote",direction="in"} 4e1
bytes{direction="out",type="a \\"b\\", c}"} 5 1767225600000
bytes_total 7
bytes{broken
limit +Inf
`;

it("reads the samples of exactly one name, with or without labels", () => {
  expect(metricSamples(TEXT, "bytes_total")).toEqual([{ labels: {}, value: 7 }]);
  expect(metricSamples(TEXT, "bytes").map(({ value }) => value)).toEqual([3, 40, 5]);
  expect(metricSum(TEXT, "limit")).toBe(Infinity);
  expect(metricSum(TEXT, "byte")).toBe(0);
});

it("selects and groups by labels in any order", () => {
  expect(metricSum(TEXT, "bytes", { direction: "out" })).toBe(8);
  expect([...metricSumsBy(TEXT, "bytes", "type")]).toEqual([
    ["vote", 43],
    ['a \\"b\\", c}', 5],
  ]);
});
