// Each row of the benchmark net.faults, with fewer and shorter faults. Its durations are not judged here.

import { expect, it } from "vitest";
import { FAULTS_BENCHMARK } from "../bench/network/faults-benchmark.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
it("has no fork, lost payment, early signature, ejection, halt or double spend under faults", async () => {
  const { figures, detail } = await FAULTS_BENCHMARK.measure(console.error, SCALE);
  expect(
    figures.filter(({ isMet, isTimed }) => !isMet && !isTimed),
    detail,
  ).toEqual([]);
});
