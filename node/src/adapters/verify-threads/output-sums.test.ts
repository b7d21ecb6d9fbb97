// The slots on one thread: a second object over the same memory plays the worker, so the order of steps is
// deterministic.

import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { accumulate, type OutputChange } from "@timecoin/protocol/ledger/state-root";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { describe, expect, it } from "vitest";
import { OutputSums, PART_OUTPUTS, PART_SLOTS } from "./output-sums.ts";

const outputs = (from: number, length: number): Utxo[] =>
  Array.from({ length }, (_, i) => ({
    outPoint: { txid: new Uint8Array(32).fill(i), index: from + i },
    value: BigInt(i + 1),
    address: new Uint8Array(20).fill(from),
    height: 2 ** 32 + from,
  }));

/** Checks the result against the ledger's own function. Returns how many outputs the worker summed. */
function expectSame(sums: OutputSums, change: OutputChange, wake: () => void): number {
  const [ours, expected] = [LtHash.empty(), LtHash.empty()];
  const byWorker = sums.accumulate(ours, change, wake);
  accumulate(expected, change);
  expect(ours.digest()).toEqual(expected.digest());
  return byWorker;
}

function setUp() {
  const sums = new OutputSums();
  return { sums, worker: new OutputSums(sums.memory) };
}

const first = { created: outputs(1, 2 * PART_OUTPUTS + 1), spent: outputs(2, PART_OUTPUTS + 3) };
const second = { created: outputs(3, PART_OUTPUTS), spent: outputs(4, 2 * PART_OUTPUTS) };

describe("OutputSums", () => {
  it("takes the sums of a worker, also for a change that needs several turns", () => {
    const { sums, worker } = setUp();
    const created = outputs(5, PART_SLOTS * PART_OUTPUTS + 1);
    const byWorker = expectSame(sums, { ...first, created }, () => worker.work());
    expect(byWorker).toBe(created.length + first.spent.length);
  });

  it("sums everything itself if no worker comes, and leaves nothing for a late one", () => {
    const { sums, worker } = setUp();
    expect(expectSame(sums, first, () => undefined)).toBe(0);
    worker.work(() => expect.unreachable());
  });

  it("does not use the sums of an earlier change", () => {
    const { sums, worker } = setUp();
    expectSame(sums, first, () => worker.work());
    expect(expectSame(sums, second, () => undefined)).toBe(0);
  });

  it("neither waits for a worker that hangs in a part, nor takes its late sum for another part", () => {
    const { sums, worker } = setUp();
    const others = new OutputSums(sums.memory);
    const byOthers: number[] = [];
    expectSame(sums, second, () => undefined);
    // The worker hangs in the first part of `first`, while the main thread goes on to `second`.
    sums.accumulate(LtHash.empty(), first, () =>
      worker.work(() => {
        if (byOthers.length === 0) byOthers.push(expectSame(sums, second, () => others.work()));
      }),
    );
    expect(byOthers).toEqual([2 * PART_OUTPUTS]);
    expect(expectSame(sums, second, () => undefined)).toBe(0);
  });
});
