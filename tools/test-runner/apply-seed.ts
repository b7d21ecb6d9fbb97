// Vitest runs this before each test file. It seeds fast-check and Math.random. Each test gets its own sequence from
// Math.random, so a test draws the same numbers whether it runs alone or after others. node:crypto is not seeded.

import { basename } from "node:path";
import { crc32 } from "node:zlib";
import { testSeed } from "@timecoin/protocol/test/seed";
import { configureGlobal } from "fast-check";
import { beforeEach, expect } from "vitest";
import { SeededRandom } from "../../node/test/memory/seeded-random.ts";

const seed = testSeed();
const sequenceFor = (name: string): SeededRandom => new SeededRandom(crc32(name, seed));

let random = sequenceFor(basename(expect.getState().testPath ?? ""));
Math.random = (): number => random.fraction();
beforeEach(({ task }) => {
  random = sequenceFor(task.id);
});

configureGlobal({ seed });
