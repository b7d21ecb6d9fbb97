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

const blockTime = "2027-01-01T00:00:00Z";

/** The newest first, with the ids "0", "1", … */
const listOf = (states: readonly State[]) =>
  states.map((state, i) => ({ id: String(i), state, blockTime }));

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
    heights.map((firstHeight, i) => ({
      id: String(i),
      state: "Verified" as const,
      firstHeight,
      blockTime,
    }));
  expect(surplusOf(from(1, 900, 1, 1), { keep: 2 })).toEqual(["3"]);
  expect(surplusOf(from(1, 1, 900, 1), { keep: 2 })).toEqual(["3", "2"]);
  expect(surplusOf(from(950, 900, 850, 1, 1), { keep: 1 })).toEqual(["4", "2", "1"]);
  expect(surplusOf(from(950, 900, 1, 1), { keep: 2, discardOldBlocks: true })).toEqual(["3", "2"]);
});

it("keeps what a restore to any time of the period needs, and what the count keeps", () => {
  const backups = [20, 19, 15, 10, 9].map((day, i) => ({
    id: String(i),
    state: "Verified" as const,
    blockTime: new Date(day * 86_400_000).toISOString(),
  }));
  const surplus = (days: number, keep?: number) =>
    surplusOf(backups, { keepForMs: days * 86_400_000, keep });
  expect([surplus(5), surplus(6), surplus(1, 4), surplus(30)]).toEqual([
    ["4", "3"],
    ["4"],
    ["4"],
    [],
  ]);
});

it("counts no backup that a restore has left out", () => {
  const [newest, middle, oldest] = listOf(["Verified", "Verified", "Verified"]);
  for (const cut of [{ isAbandoned: true }, { isLeftOut: true }] as const)
    expect(
      surplusOf(
        [
          { ...(newest ?? expect.unreachable()), ...cut },
          ...[middle, oldest].flatMap((each) => each ?? []),
        ],
        { keep: 1 },
      ),
    ).toEqual(["2"]);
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
