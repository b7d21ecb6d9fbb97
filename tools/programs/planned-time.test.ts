// The time that is left of a plan, by its speed so far.
import { describe, expect, it } from "vitest";
import { PlannedTime } from "./planned-time.ts";

const plan = { "programs: building": 300, "cluster: creating": 100 };

describe("planned time", () => {
  it("is the plan itself before anything is done", () => {
    expect(new PlannedTime(plan, 0).at(1_000)).toEqual({ share: 0, leftMs: 400_000 });
  });

  it("follows the speed so far", () => {
    const time = new PlannedTime(plan, 0);
    time.started("programs: building 13 programs", { startedMs: 0, share: () => 2 / 3 });
    // Half of the whole took 10 minutes, three times what was planned.
    expect(time.at(600_000)).toEqual({ share: 0.5, leftMs: 600_000 });
  });

  it("estimates a step without a progress callback by its time, and never as done", () => {
    const time = new PlannedTime(plan, 0);
    time.started("cluster: creating timecoin", { startedMs: 0 });
    expect(time.at(50_000).share).toBe(50 / 400);
    expect(time.at(900_000).share).toBe(95 / 400);
    time.finished("cluster: creating timecoin");
    expect(time.at(900_000).share).toBe(100 / 400);
  });

  it("leaves out what is not planned", () => {
    const time = new PlannedTime(plan, 0);
    time.started("images: building", { startedMs: 0 });
    time.finished("images: building");
    expect(time.at(50_000).share).toBe(0);
  });
});
