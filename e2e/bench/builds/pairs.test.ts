import { expect, it } from "vitest";
import type { Rpc } from "../comparison/json-post.ts";
import { isCandidateAt, pairedObserver } from "./pairs.ts";

it.each([4, 16])("lets both builds among %i lead half of the large blocks", (validators) => {
  for (const period of [1, 2, 3]) {
    const leaders = Array.from({ length: validators }, (_, turn) => (turn * period) % validators);
    expect(leaders.filter(isCandidateAt)).toHaveLength(validators / 2);
  }
});

it("asks both builds equally often, and only for blocks that a node has", async () => {
  const heights = [7, 5, 8, 9, 6, 6];
  const asked: number[] = [];
  const nodeAt = (height: number, position: number): Rpc =>
    (async (method, params) => {
      asked.push(position);
      if (method === "getblockcount") return height;
      if (Number(params?.[0]) > height) throw new Error("no such block");
      return `block ${height}`;
    }) as Rpc;
  const rpc = pairedObserver(heights.map(nodeAt));
  for (const lower of [8, 6, 5]) {
    expect(await rpc("getblockcount")).toBe(lower);
    await rpc("getblock", [lower]);
    expect(asked.filter(isCandidateAt)).toHaveLength(asked.length / 2);
  }
  expect(new Set(asked).size).toBe(heights.length);
});
