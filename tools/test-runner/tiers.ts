// Lists the test files of a project and a tier, and orders them.

import { globSync } from "node:fs";
import { join } from "node:path";
import {
  FIRST_TIER_E2E,
  LONGEST_E2E,
  PROJECTS,
  type Project,
  RELEASE_TIER,
  SECOND_TIER_OTHERS,
  type Tier,
} from "./projects.ts";

const ROOT = join(import.meta.dirname, "../..");
const found = new Map<readonly string[], ReadonlySet<string>>();

function matching(patterns: readonly string[]): ReadonlySet<string> {
  const files = found.get(patterns) ?? new Set(globSync(patterns, { cwd: ROOT }));
  found.set(patterns, files);
  return files;
}

function tierOf(file: string): Tier {
  if (matching(RELEASE_TIER).has(file)) return "release";
  const isFirst = /^e2e\/(process|image|cluster)\//.test(file)
    ? matching(FIRST_TIER_E2E).has(file)
    : !matching(SECOND_TIER_OTHERS).has(file);
  return isFirst ? "first" : "second";
}

/** Files of a lower rank start first. A long file that starts last would leave the other workers idle. */
export function startRank(file: string): number {
  if (LONGEST_E2E.includes(file)) return LONGEST_E2E.indexOf(file);
  return LONGEST_E2E.length + (matching(SECOND_TIER_OTHERS).has(file) ? 0 : 1);
}

/** Paths from the project's root. */
export function testFiles(project: Project, tier: Tier): string[] {
  const { include, exclude } = PROJECTS[project];
  const tiers = tier === "both" ? ["first", "second"] : [tier];
  return [...matching(include)].filter(
    (file) => !matching(exclude).has(file) && tiers.includes(tierOf(file)),
  );
}
