// What else differs between the runs of a comparison, apart from the two builds. Pure.

import { firstFew } from "../verdict/first-few.ts";
import { buildText, hardwareFacts } from "../verdict/tested.ts";
import { type Run, type Runs, SIDES } from "./run.ts";

/** They select where and when an experiment runs, and not what it does. Seeds are compared pair by pair. */
const INCIDENTAL = /^(networkRef|abort|schedule|deadline|seed|alerts\.prometheus)(\.|$)/;

type Entries = readonly (readonly [string, string])[];

function entriesOf(value: unknown, name = ""): Entries {
  if (value === undefined) return [];
  if (typeof value !== "object" || value === null) return [[name, JSON.stringify(value)]];
  const inner = Object.entries(value).flatMap(([key, one]) =>
    entriesOf(one, name === "" ? key : `${name}.${key}`),
  );
  return inner.length === 0 && name !== "" ? [[name, "empty"]] : inner;
}

/** For each name with more than one value, the first two of them. */
function differing(all: readonly Entries[]): readonly string[] {
  const maps = all.map((entries) => new Map(entries));
  return [...new Set(all.flat().map(([name]) => name))].flatMap((name) => {
    const [first, second] = new Set(maps.map((map) => map.get(name) ?? "not set"));
    return second === undefined ? [] : [`${name} is ${first} or ${second}`];
  });
}

const sentence = (subject: string, found: readonly string[]): readonly string[] =>
  found.length === 0 ? [] : [`${subject}: ${firstFew(found)}`];

const allOf = (runs: Runs): readonly Run[] => SIDES.flatMap((side) => runs[side]);

/** Limits change the verdict of a run, and not its figures. */
const LIMIT = /^(steps\.\d+\.)?slo(\.|$)/;

const specDifferences = (runs: Runs, isCompared: (name: string) => boolean): readonly string[] =>
  differing(
    allOf(runs)
      .filter(({ periods }) => periods.length > 0)
      .map(({ experiment }) => entriesOf(experiment).filter(([name]) => isCompared(name))),
  );

export const experimentDifferences = (runs: Runs): readonly string[] =>
  sentence(
    "the runs are of different experiments",
    specDifferences(runs, (name) => !INCIDENTAL.test(name) && !LIMIT.test(name)),
  );

export const limitDifferences = (runs: Runs): readonly string[] =>
  sentence(
    "the runs had different limits, and the checks of those limits are left out",
    specDifferences(runs, (name) => LIMIT.test(name)),
  );

/** The distinct builds of some runs. A member that did not respond makes no difference. */
export const buildsOf = (runs: readonly Run[]): readonly string[] => [
  ...new Set(
    runs.flatMap(({ tested }) => {
      if (tested === undefined || tested.builds.length === 0) return [];
      return [tested.builds.map(buildText).toSorted().join("; ")];
    }),
  ),
];

const settingDifferences = (runs: Runs): readonly string[] =>
  differing(allOf(runs).flatMap(({ tested }) => (tested ? [entriesOf(tested.settings)] : [])));

/** A difference here may be the cause of a difference in the figures. */
export function setupDifferences(runs: Runs): readonly string[] {
  const tested = allOf(runs).flatMap((run) => run.tested ?? []);
  const places = tested.map(({ place }): Entries => [["the place", place]]);
  const hardware = tested.map(
    (one): Entries => hardwareFacts(one).map(({ name, value }) => [name, `"${value}"`]),
  );
  const elsewhere = differing(places);
  return [
    ...sentence(
      "the runs had different hardware",
      elsewhere.length > 0 ? elsewhere : differing(hardware),
    ),
    ...sentence("the runs had different settings", settingDifferences(runs)),
    ...SIDES.flatMap((side) => {
      const builds = buildsOf(runs[side]);
      return sentence(
        `the ${side}'s runs are of different builds`,
        builds.length > 1 ? builds : [],
      );
    }),
  ];
}

/** Each two runs in time are of both builds. */
function alternates(runs: Runs): boolean {
  const sides = SIDES.flatMap((side) => runs[side].map(({ startedAt }) => ({ side, startedAt })))
    .toSorted((a, b) => Date.parse(a.startedAt) - Date.parse(b.startedAt))
    .map(({ side }) => side);
  const pairs = Math.min(runs.baseline.length, runs.candidate.length);
  return sides
    .slice(0, 2 * pairs)
    .every((side, index) => index % 2 === 0 || side !== sides[index - 1]);
}

/** What weakens a comparison without ruling it out. */
export function doubtsOf(runs: Runs): readonly string[] {
  const { baseline, candidate } = runs;
  const [first, second] = [buildsOf(baseline).join(), buildsOf(candidate).join()];
  const doubts = {
    "the runs did not alternate between the builds, so a change of the machine over time counts as a change of the build":
      !alternates(runs),
    "the builds have different numbers of runs; the figures of runs without a partner are left out":
      baseline.length !== candidate.length,
    "the runs of a pair have different seeds, so their faults may have hit different members":
      baseline.some(({ seed }, index) => (candidate[index]?.seed ?? seed) !== seed),
    "the hardware of the members is unknown, so it may have differed": allOf(runs).some(
      ({ tested }) => tested?.place === "Cluster" && tested.hardware.workers === undefined,
    ),
    "the baseline did not pass every run, and the candidate is only compared with it":
      baseline.some(({ outcome }) => outcome !== "Passed"),
    "both builds report the same version":
      first !== "" && first === second && settingDifferences(runs).length === 0,
  };
  return Object.entries(doubts).flatMap(([doubt, holds]) => (holds ? [doubt] : []));
}
