import { expect, it } from "vitest";
import { type Signatures, signedTwice } from "./signatures.ts";

/** One key has signed a block for each letter, from height 1. */
const signed = (blocks: string, last: number): Signatures => ({
  ofBlocks: blocks.split("").map((blockHash, i) => ({ publicKey: "k", height: i + 1, blockHash })),
  lastHeights: new Map([["k", last]]),
});

it.each([
  ["a kept sign state that goes on", signed("abcd", 4), undefined, []],
  ["a key that waits on a restored chain", signed("ab", 0), 2, []],
  ["a key that signs only above its last height", signed("abc", 4), 3, []],
  ["a second history", signed("ax", 4), 0, ["k at 2: two blocks", "k at 1: it had signed 3"]],
  ["a vote that is in no block", signed("", 1), 0, ["k at 1: it had signed 3"]],
  ["a block that was never read", signed("abx", 4), 2, ["k at 3: it had signed 3"]],
  ["an old sign state", signed("ab", 2), undefined, ["k: its sign state went back to 2"]],
])("judges %s", (_, after, restoredHeight, faults) => {
  expect(signedTwice(signed("ab", 3), after, restoredHeight)).toEqual(faults);
});
