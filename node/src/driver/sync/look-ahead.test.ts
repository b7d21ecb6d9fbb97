import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { LookAhead, MAX_SIGNATURES } from "./look-ahead.ts";

/** Four of these blocks reach the bound. */
const transactions = [
  { body: { outputs: [], payload: [] }, witnesses: Array.from({ length: MAX_SIGNATURES / 4 }) },
];

function world(...heights: Height[]) {
  const waiting = new Set(heights);
  const announced: Height[] = [];
  const blockAt = (height: Height) => ({ block: { header: { height }, transactions } });
  const lookAhead = new LookAhead({
    sync: {
      waitingAt: (height) =>
        waiting.has(height) ? (blockAt(height) as unknown as CertifiedBlock) : undefined,
    },
    chain: { verifyAhead: ({ header }) => void announced.push(header.height) },
  });
  const after = (height: Height): Height[] => {
    lookAhead.executed(height);
    return announced.splice(0);
  };
  return { waiting, after };
}

describe("LookAhead", () => {
  it("announces each block once, and only as executed blocks make room", () => {
    const { after } = world(...Array.from({ length: 30 }, (_, i) => i + 1));
    expect(after(1)).toEqual([2, 3, 4, 5]);
    expect(after(1)).toEqual([]);
    expect(after(3)).toEqual([6, 7]);
    expect(after(20)).toEqual([21, 22, 23, 24]);
  });

  it("stops at a block that has not arrived, and continues once it has", () => {
    const { after, waiting } = world(2, 3, 5);
    expect(after(1)).toEqual([2, 3]);
    waiting.add(4);
    expect(after(2)).toEqual([4, 5]);
  });
});
