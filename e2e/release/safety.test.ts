// The first seeds of each kind of run of the benchmark `safety`, and all its planted bugs.

import { expect, it } from "vitest";
import { SAFETY_BENCHMARK } from "../bench/consensus/seed-benchmarks.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
it("has no unsafe, stuck or unfair run with faulty signers, and finds the bugs in their guard", async () => {
  const { figures, detail } = await SAFETY_BENCHMARK.measure(console.error, SCALE);
  expect(
    figures.filter(({ isMet }) => !isMet),
    detail,
  ).toEqual([]);
});
