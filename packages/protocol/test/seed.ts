// The seed of all randomized tests. It comes from the commit, so every run of one commit tries the same cases.

import { spawnSync } from "node:child_process";

/** fast-check keeps a seed as a signed 32-bit integer. */
const MAX_SEED = 2 ** 31 - 1;
const SEED_WITHOUT_GIT = 1;

/**
 * The variable TEST_SEED, or else the first seven hexadecimal digits of the commit that `folder` has checked out.
 * @throws RangeError if TEST_SEED is not a valid seed.
 */
export function testSeed(
  env: NodeJS.ProcessEnv = process.env,
  folder: string = import.meta.dirname,
): number {
  const given = env["TEST_SEED"] ?? "";
  if (given !== "") {
    if (/^\d+$/.test(given) && Number(given) <= MAX_SEED) return Number(given);
    throw new RangeError(`TEST_SEED must be a whole number from 0 to ${MAX_SEED}, not "${given}"`);
  }
  const git = spawnSync("git", ["rev-parse", "HEAD"], { cwd: folder, env, encoding: "utf8" });
  return git.status === 0 ? Number.parseInt(git.stdout.slice(0, 7), 16) : SEED_WITHOUT_GIT;
}

/** One line for the output of a run. */
export const seedNotice = (seed: number): string =>
  `The seed is ${seed}. To repeat a test with it: TEST_SEED=${seed} npx vitest run FILE`;
