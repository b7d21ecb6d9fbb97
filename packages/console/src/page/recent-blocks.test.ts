import { expect, it } from "vitest";
import { KEPT_BLOCKS, missingIn, RecentBlocks } from "./recent-blocks.ts";

const KEYS = ["a", "b", "c", "d"];

function add(recent: RecentBlocks, height: number, changes: object = {}): void {
  const ids = { hash: "", previousblockhash: "", validatorsHash: "", proposer: "a" };
  const signers = { signed: "1110", parentSigned: "1110", late: [] };
  recent.add(
    { ...ids, ...signers, height, timeMs: 250 * height, nTx: 2, size: 0, round: 0, ...changes },
    KEYS,
  );
}

it("calls a signature missing only if no later block has brought it", () => {
  const recent = new RecentBlocks();
  add(recent, 1);
  add(recent, 2, { parentSigned: "0111" });
  add(recent, 3);
  add(recent, 4, {
    late: [
      [2, 3],
      [0, 1],
      [3, 9],
    ],
  });
  expect(recent.blocks.map(missingIn)).toEqual([[], [], ["d"], []]);
});

it("counts each block and payment once, and stays bounded", () => {
  const recent = new RecentBlocks();
  for (let height = 1; height <= 5_001; height++) add(recent, height);
  expect([recent.blocks.length, recent.samples.length]).toEqual([KEPT_BLOCKS, 300]);
  expect(recent.samples.at(-1)).toEqual({
    fromMs: 1_249_250,
    toMs: 1_250_250,
    blocks: 4,
    payments: 8,
  });
});

it("does not join blocks across a gap", () => {
  const recent = new RecentBlocks();
  for (const height of [1, 2, 900, 901]) add(recent, height);
  expect(recent.blocks.map(({ height }) => height)).toEqual([900, 901]);
  expect(recent.samples.map(({ fromMs, toMs }) => toMs - fromMs)).toEqual([250, 250]);
});
