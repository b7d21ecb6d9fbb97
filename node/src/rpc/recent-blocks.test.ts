import { TRANSACTION } from "@timecoin/protocol/test/sample-messages";
import { expect, it, vi } from "vitest";
import { FakeNode } from "../../test/fake-node.ts";
import { RecentBlocks } from "./recent-blocks.ts";

it("keeps only two large blocks", () => {
  const node = new FakeNode();
  node.commit([]);
  const transactions = Array.from({ length: 2_001 }, () => TRANSACTION);
  const [large] = node.blocks.map((one) => ({ ...one, block: { ...one.block, transactions } }));
  const read = vi.fn((_height: number) => large);
  const recent = new RecentBlocks(read);
  for (const height of [1, 2, 1, 3, 1]) recent.block(height);
  expect(read.mock.calls.flat()).toEqual([1, 2, 3, 1]);
});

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
  node.listeners.onCommit((height, certified) => recent.committed(height, certified));
  for (let count = 0; count < 8; count++) node.commit([]);
  recent.block(5);
  expect(reads).toEqual([5]);
});

it("takes new blocks from their commits, but only while a client follows the chain", () => {
  const node = new FakeNode();
  const read = vi.fn((height: number) => node.blocks[height - 1]);
  const recent = new RecentBlocks(read);
  node.listeners.onCommit((height, certified) => recent.committed(height, certified));
  for (let height = 1; height <= 8; height++) {
    node.commit([]);
    if (height <= 4 || height === 8) expect(recent.block(height)).toBe(node.blocks[height - 1]);
  }
  expect(read.mock.calls.flat()).toEqual([1, 8]);
});
