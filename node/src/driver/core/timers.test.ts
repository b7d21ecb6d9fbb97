import { expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { ConsensusTimers } from "./timers.ts";

it("begins a height although a flood of transactions hurries it again and again", () => {
  const clock = new VirtualClock();
  const begunAtMs: number[] = [];
  const timers = new ConsensusTimers(clock, () => begunAtMs.push(clock.monotonicMs()));
  const wait = { type: "startTimeout", round: 0, step: "newHeight", delayMs: 1_000 } as const;
  for (const height of [1, 2]) {
    timers.start({ ...wait, height });
    // A real timer takes a millisecond at least, and the next transaction comes sooner.
    for (let i = 0; i < 200; i++) {
      timers.hurry(1);
      clock.advance(0.5);
    }
  }
  expect(begunAtMs).toEqual([1, 101]);
});
