import { expect, it } from "vitest";
import { Backlog, type Sent } from "./backlog.ts";

const indicesOf = (batch: readonly Sent[]): readonly number[] => batch.map(({ index }) => index);
const at = (nowMs: number, height = 1) => ({ nowMs, height });

it("hands out a transaction only when the one that it spends is final", () => {
  const backlog = new Backlog({ count: 6, chains: 3 });
  const first = backlog.takeNew(10, 0);
  backlog.answered(first, [], at(1));
  expect([indicesOf(first), backlog.takeNew(10, 0), backlog.pending]).toEqual([[0, 1, 2], [], 3]);
  backlog.finalized([1], at(2, 2));
  expect(indicesOf(backlog.takeNew(10, 0))).toEqual([4]);
  expect(first[1]).toMatchObject({ admittedHeight: 1, finalHeight: 2, finalMs: 2 });
});

it("hands out a refused transaction again at its time, and an accepted one never", () => {
  const backlog = new Backlog({ count: 2, chains: 2 });
  const busy = { index: 1, code: "RPC_BUSY", retryAfterMs: 100 };
  backlog.answered(backlog.takeNew(2, 0), [busy], at(10));
  expect([backlog.takeRefused(2, 109), backlog.open, backlog.pending]).toEqual([[], 2, 1]);
  expect(indicesOf(backlog.takeRefused(2, 110))).toEqual([1]);
});

it("counts a transaction that is final before its response arrives", () => {
  const backlog = new Backlog({ count: 2, chains: 2 });
  const batch = backlog.takeNew(2, 0);
  backlog.finalized([0, 1], at(1));
  backlog.answered(batch, [{ index: 1, code: "NO_RESPONSE" }], at(2));
  expect([backlog.pending, backlog.final, backlog.takeRefused(2, Infinity)]).toEqual([0, 2, []]);
});

it("goes on in the next load with what was refused or not yet made, unless that became final", () => {
  const transactions = { count: 3, chains: 4 };
  const backlog = new Backlog(transactions);
  const refusals = [1, 2].map((index) => ({ index, code: "NO_RESPONSE" }));
  backlog.answered(backlog.takeNew(4, 0), refusals, at(1));
  transactions.count = 8;
  backlog.rewind();
  backlog.finalized([2], at(2));
  expect(indicesOf(backlog.takeNew(8, 0))).toEqual([1, 3, 6]);
});
