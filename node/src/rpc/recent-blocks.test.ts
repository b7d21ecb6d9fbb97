import { expect, it } from "vitest";
import { FakeNode } from "../../test/fake-node.ts";
import { RecentBlocks } from "./recent-blocks.ts";

it("decodes a block once, and keeps few blocks for few commits", () => {
  const node = new FakeNode();
  for (let count = 0; count < 5; count++) node.commit([]);
  const reads: number[] = [];
  const recent = new RecentBlocks((height) => {
    reads.push(height);
    return node.blocks[height - 1];
  });
  for (const height of [1, 1, 6, 6, 2, 3, 4, 1, 5, 1, 5])
    expect(recent.block(height)).toBe(node.blocks[height - 1]);
  expect(reads.splice(0)).toEqual([1, 6, 6, 2, 3, 4, 5, 1]);
  for (let count = 0; count < 8; count++) recent.committed();
  recent.block(5);
  expect(reads).toEqual([5]);
});
