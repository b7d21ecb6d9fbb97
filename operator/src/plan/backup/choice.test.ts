import type { BackupSeries } from "@timecoin/sdk/node/backup";
import { expect, it } from "vitest";
import { genesisOf, healthyFacts } from "../../../test/facts-fixture.ts";
import { type RestoreSpec, STATEMENT } from "../../api/backup-spec.ts";
import { formatSavedMembers } from "../../desired/backup/saved-members.ts";
import { firstRoster } from "../../desired/membership/roster.ts";
import type { Facts } from "../facts.ts";
import { chooseBackup } from "./choice.ts";

const GENESIS = genesisOf(4);
const PARTY: Facts = {
  ...healthyFacts({ spec: { consortium: { party: "north" } } }),
  genesis: { state: "Missing" },
};
const validator = (number: number) => GENESIS.validators.slice(number, number + 1);

/** The series of a party whose first validator has been replaced by `current`. */
function seriesOf(name: string, hour: number, first: number, current = first) {
  const [id, blockTime] = [`${hour}-${name}`, `2027-03-01T0${hour}:00:00Z`];
  const sizes = { firstHeight: 1, height: hour, sizeBytes: 1 };
  const rest = { genesisHash: "", blockHash: "", createdAt: blockTime, signer: "" };
  const members = { firstMembers: validator(first), roster: firstRoster(validator(current)) };
  const backup = { id, series: name, blockTime, ...sizes, ...rest };
  const note = formatSavedMembers({ ...GENESIS, ...members });
  return { name, newestBlockTime: blockTime, newestVerifiedId: id, backup, note };
}

const NORTH = seriesOf("north", 1, 0, 1);
const EAST = seriesOf("east", 9, 3);

/** The chosen id, or the first next step. The command has opened the backup of the first series. */
function outcome(
  series: BackupSeries[],
  fields: Partial<RestoreSpec> = {},
  keys = validator(1),
  facts = PARTY,
): string | undefined {
  const { backup = expect.unreachable(), note } = series[0] ?? {};
  const choice = chooseBackup({
    facts,
    request: { requestedAt: "2027-03-01T05:00:00Z", statement: STATEMENT, ...fields },
    found: { backup, note, genesis: "", newestBlockTime: EAST.newestBlockTime, series },
    nodeIDs: new Set(keys.map(({ nodeID }) => nodeID)),
  });
  if ("candidateId" in choice) {
    const isNext = (each: BackupSeries) => Number(each.backup?.id === choice.candidateId);
    return outcome(
      series.toSorted((a, b) => isNext(b) - isNext(a)),
      fields,
      keys,
      facts,
    );
  }
  return "backup" in choice ? choice.backup.id : choice.nextSteps[0]?.action;
}

it("neither takes nor compares the backups of a partner's operator or standalone node", () => {
  expect(outcome([EAST, NORTH])).toBe("1-north");
  expect(outcome([{ ...EAST, note: undefined }, NORTH])).toBe("1-north");
  expect(outcome([NORTH, EAST], { backupId: "1-north" })).toBe("1-north");
  expect(outcome([EAST, NORTH], { backupId: "9-east" })).toBe("UseNewestBackup");
  expect(outcome([EAST])).toBe("RepairBucket");
});

it("overlooks no later backup of its own that has unsaved keys or cannot be read", () => {
  expect(outcome([EAST, seriesOf("restored", 2, 0, 2), NORTH])).toBe("2-restored");
  expect(outcome([EAST, { ...NORTH, newestVerifiedId: "2-north" }])).toBe("ChooseBackup");
  const unfinished = { name: "unknown", newestBlockTime: EAST.newestBlockTime };
  expect(outcome([NORTH, unfinished])).toBe("RenewRestore");
});

it("passes over a later series that the store refuses only if the request names a backup", () => {
  const unreadable = { ...EAST, backup: undefined, note: undefined };
  expect(outcome([NORTH, unreadable])).toBe("ChooseBackup");
  expect(outcome([NORTH, unreadable], { backupId: "1-north" })).toBe("1-north");
  const older = { ...seriesOf("earlier", 0, 0), backup: undefined, note: undefined };
  expect(outcome([NORTH, older])).toBe("1-north");
});

it("does not guess without any key", () => {
  expect(outcome([EAST, NORTH], {}, [])).toBe("RestoreKeys");
  expect(outcome([NORTH, EAST], { backupId: "1-north" }, [])).toBe("1-north");
});

it("finds its backup by the restored roster, unless a Secret shows another one to be its own", () => {
  const withRoster = (validators: typeof GENESIS.validators): Facts => {
    const genesis = { ...GENESIS, firstMembers: validators, roster: firstRoster(validators) };
    return { ...PARTY, genesis: { state: "Present", genesis } };
  };
  expect(outcome([EAST, NORTH], {}, validator(2), withRoster(validator(1)))).toBe("1-north");
  expect(outcome([EAST, NORTH], {}, validator(1), withRoster(validator(3)))).toBe("1-north");
  expect(outcome([NORTH, EAST], { backupId: "1-north" }, [], withRoster(validator(3)))).toBe(
    "1-north",
  );
});

it("brings back the blocks that an earlier restore left out only if the request names the last one", () => {
  const stepsFor = (
    height: number,
    fields: Partial<RestoreSpec> = {},
    fullHeight?: number,
    needsLastHash?: true,
  ) => {
    const backup = { ...EAST.backup, blockHash: "last", fullHeight };
    const earlierEnd = { height, blockTime: NORTH.newestBlockTime };
    const choice = chooseBackup({
      facts: PARTY,
      request: { requestedAt: "2027-03-01T10:00:00Z", ...fields },
      found: { ...EAST, backup, genesis: "", series: [EAST], earlierEnd, needsLastHash },
      nodeIDs: new Set(validator(3).map(({ nodeID }) => nodeID)),
    });
    return "nextSteps" in choice ? choice.nextSteps.map(({ action }) => action) : [];
  };
  expect(stepsFor(4)).toEqual(["ChooseBackup", "SetLastHash"]);
  expect(stepsFor(4, { untilHeight: 9 }, 2, true)).toEqual(["SetUntilHeight", "SetLastHash"]);
  expect(stepsFor(4, { lastHash: "last" }, 2, true)).toEqual([]);
  expect(stepsFor(4, { backupId: "9-east" }, 2)).toEqual(["SetUntilHeight", "SetLastHash"]);
  expect([stepsFor(4, { backupId: "9-east" }), stepsFor(4, { lastHash: "last" }, 2)]).toEqual([
    [],
    [],
  ]);
});
