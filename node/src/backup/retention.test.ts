import type { ListedBackup } from "@timecoin/sdk/node/backup";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { surplusOf } from "./retention.ts";

type State = ListedBackup["state"];
const STATES: readonly State[] = [
  "Verified",
  "Unverified",
  "Incomplete",
  "Damaged",
  "Foreign",
  "Unsupported",
];

/** The newest first, with the ids "0", "1", … */
const listOf = (states: readonly State[]) => states.map((state, i) => ({ id: String(i), state }));

it("keeps the newest verified ones, what is newer than all of them, and what is not ours", () => {
  const states: State[] = [
    "Incomplete",
    "Damaged",
    "Verified",
    "Unverified",
    "Verified",
    "Verified",
  ];
  const backups = listOf([...states, "Unsupported", "Foreign", "Incomplete"]);
  expect(surplusOf(backups, { keep: 2 })).toEqual(["8", "5", "3"]);
  expect(surplusOf(backups, { keep: 1, spared: "5" })).toEqual(["8", "4", "3"]);
});

it("counts no pruned backup against the complete ones, unless the old blocks are given up", () => {
  const from = (...heights: number[]) =>
    heights.map((firstHeight, i) => ({ id: String(i), state: "Verified" as const, firstHeight }));
  expect(surplusOf(from(1, 900, 1, 1), { keep: 2 })).toEqual(["3"]);
  expect(surplusOf(from(1, 1, 900, 1), { keep: 2 })).toEqual(["3", "2"]);
  expect(surplusOf(from(950, 900, 850, 1, 1), { keep: 1 })).toEqual(["4", "2", "1"]);
  expect(surplusOf(from(950, 900, 1, 1), { keep: 2, discardOldBlocks: true })).toEqual(["3", "2"]);
});

it("deletes nothing without a newer verified backup, and leaves as many as it should", async () => {
  const lists = fc.array(fc.constantFrom(...STATES), { maxLength: 12 }).map(listOf);
  await fc.assert(
    fc.property(lists, fc.integer({ min: 1, max: 4 }), (backups, keep) => {
      const surplus = surplusOf(backups, { keep });
      const verified = backups.filter(({ state }) => state === "Verified").map(({ id }) => id);
      expect(verified.filter((id) => !surplus.includes(id))).toEqual(verified.slice(0, keep));
      for (const id of surplus) expect(Number(id)).toBeGreaterThan(Number(verified[0]));
    }),
  );
});
