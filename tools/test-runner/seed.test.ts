import { execFileSync } from "node:child_process";
import { crc32 } from "node:zlib";
import { testSeed } from "@timecoin/protocol/test/seed";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SeededRandom } from "../../node/test/memory/seeded-random.ts";

const UNSET = { ...process.env, TEST_SEED: "" };

it("takes the seed from the commit, unless TEST_SEED is set", () => {
  const commit = execFileSync("git", ["log", "-1", "--format=%H"], { encoding: "utf8" });
  expect(testSeed(UNSET).toString(16).padStart(7, "0")).toBe(commit.slice(0, 7));
  expect(testSeed({ TEST_SEED: "0" })).toBe(0);
});

it("has a fixed seed outside a repository, and if Git is not installed", () => {
  expect(testSeed(UNSET, "/")).toBe(1);
  expect(testSeed({ PATH: import.meta.dirname })).toBe(1);
});

it.each(["today", "-1", "1.5", "2147483648"])("refuses TEST_SEED=%s", (given) => {
  expect(() => testSeed({ TEST_SEED: given })).toThrow("TEST_SEED must be a whole number");
});

it("seeds every property, and Math.random for each test", async ({ task }) => {
  expect(Math.random()).toBe(new SeededRandom(crc32(task.id, testSeed())).fraction());
  await expect(fc.assert(fc.property(fc.nat(), () => false))).rejects.toThrow(
    `seed: ${testSeed()},`,
  );
});
