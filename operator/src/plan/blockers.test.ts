import { expect, it } from "vitest";
import { BLOCKERS, type Blocker } from "./blockers.ts";

type Table = Readonly<Record<string, Blocker>>;

/** The rows that may never end: each needs a step that one of them blocks, and none gives way. */
function findDeadlocked(table: Table): readonly string[] {
  let rows = Object.entries(table).filter(([, { givesWay }]) => givesWay === undefined);
  for (;;) {
    const blocked = new Set(rows.flatMap(([, { blocks }]) => blocks));
    const stuck = rows.filter(([, { needs }]) => needs.some((step) => blocked.has(step)));
    if (stuck.length === rows.length) return rows.map(([name]) => name);
    rows = stuck;
  }
}

it("has no cycle that nothing resolves", () => {
  expect(findDeadlocked(BLOCKERS)).toEqual([]);
});

it("would have one if a refused change of the validators kept blocking a rollout", () => {
  const { givesWay: _, ...ValidatorSetChanging } = BLOCKERS.ValidatorSetChanging;
  expect(findDeadlocked({ ...BLOCKERS, ValidatorSetChanging })).toEqual([
    "ValidatorSetChanging",
    "MembersChanging",
  ]);
});

it("would have one if a network that awaits its restore blocked that restore", () => {
  const { blocks } = BLOCKERS.NothingCreated;
  const NothingCreated = { ...BLOCKERS.NothingCreated, blocks: [...blocks, "restore"] } as const;
  expect(findDeadlocked({ ...BLOCKERS, NothingCreated })).toContain("NothingCreated");
});

it.each(Object.entries<Blocker>(BLOCKERS))("%s excepts only steps that it blocks", (_, row) => {
  expect(row.blocks).toEqual(expect.arrayContaining(Object.keys(row.except ?? {})));
});
