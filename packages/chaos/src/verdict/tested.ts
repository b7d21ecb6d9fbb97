// What a run tested, in words for the terminal, JUnit and the pages. Pure.

import { someOf } from "../plan/describe.ts";
import type { Build, Machine, Settings, Tested } from "../plan/tested.ts";

const MAX_NAMES = 4;
const MAX_LINE_SETTINGS = 5;
const GIB = 2 ** 30;

export interface Fact {
  readonly name: string;
  readonly value: string;
}

/** Example: `0.3.0, commit 705f29410c3e, image timecoin/timed:0.3.0`. */
export const buildText = ({ version, commit, image }: Omit<Build, "members">): string =>
  [
    version,
    ...(commit === undefined ? [] : [`commit ${commit.replace(/^([0-9a-f]{12})[0-9a-f]+/, "$1")}`]),
    ...(image === undefined ? [] : [`image ${image}`]),
  ].join(", ");

export function buildsText(builds: readonly Build[]): string {
  const texts = builds.map((build) =>
    builds.length === 1
      ? buildText(build)
      : `${buildText(build)} at ${someOf(build.members, MAX_NAMES)}`,
  );
  return texts.join("; ") || "no member reported its version";
}

/** Memory is rounded, because equal machines differ by a few pages. */
const machineText = ({ model, cores, memoryBytes, platform }: Machine): string =>
  [
    model,
    `${cores} ${cores === 1 ? "core" : "cores"}`,
    `${Math.round(memoryBytes / GIB)} GiB`,
    platform,
  ]
    .filter((part) => part !== "")
    .join(", ");

export function hardwareFacts({ place, hardware: { runner, workers } }: Tested): readonly Fact[] {
  if (place === "Devnet") return [{ name: "hardware", value: machineText(runner) }];
  const kinds = [...Map.groupBy((workers ?? []).map(machineText).toSorted(), (text) => text)];
  const known = kinds.map(([text, { length }]) => `${length} × ${text}`).join("; ");
  return [
    { name: "workers", value: known || "unknown: the operator could not read them" },
    { name: "runner", value: machineText(runner) },
  ];
}

/** Everything but the settings. */
export const testedFacts = (tested: Tested): readonly Fact[] => [
  { name: "build", value: buildsText(tested.builds) },
  ...(tested.buildsAtEnd === undefined
    ? []
    : [{ name: "build at the end", value: buildsText(tested.buildsAtEnd) }]),
  ...hardwareFacts(tested),
];

export const settingFacts = (settings: Settings): readonly Fact[] =>
  Object.entries(settings).map(([name, value]) => ({ name, value: String(value) }));

/** Empty for the report of a runner that does not record it. */
export function testedLines(tested: Tested | undefined): readonly string[] {
  if (tested === undefined) return [];
  const settings = settingFacts(tested.settings).map(({ name, value }) => `${name} ${value}`);
  const more = settings.length - MAX_LINE_SETTINGS;
  return [
    ...testedFacts(tested).map(({ name, value }) => `${name}: ${value}`),
    `settings: ${settings.slice(0, MAX_LINE_SETTINGS).join(", ")}${more > 0 ? `, and ${more} more in report.json` : ""}`,
  ];
}
