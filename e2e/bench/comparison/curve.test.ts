import { describe, expect, it } from "vitest";
import { describeFigure } from "../figure.ts";
import { windowCoinsFor } from "./capacities.ts";
import { curveOf, nextWindow, rateWithin } from "./curve.ts";
import { curveFiguresOf } from "./curve-figures.ts";
import type { CountedPoint, Point } from "./point.ts";
import { SETTINGS, type SettingName } from "./settings.ts";

/** A network in which a payment takes a fixed time, and waits for those before it. */
const modelled =
  (setting: SettingName, capacity: number, fixedSeconds: number) =>
  (window: number): CountedPoint => {
    const seconds = fixedSeconds + window / capacity;
    const times = { medianMs: 1_000 * seconds, p99Ms: 2_000 * seconds };
    return { validators: 50, setting, window, txPerSec: window / seconds, ...times, cpuUs: 1 };
  };

const failed = (window: number, setting: SettingName = "no-history"): Point => ({
  validators: 50,
  setting,
  window,
  problem: "lost",
  lost: 3,
});

function windowsOf(pointAt: (window: number) => Point, coins = windowCoinsFor(50)): number[] {
  const setting = SETTINGS["long-pause"];
  const [firstWindow, longestWaitSeconds] = [
    setting.firstWindow(50),
    setting.longestWaitSeconds(50),
  ];
  const range = { firstWindow, longestWaitSeconds, coins };
  const points: Point[] = [];
  for (let at = nextWindow(points, range); at !== undefined; at = nextWindow(points, range))
    points.push(pointAt(at));
  return points.map(({ window }) => window);
}

describe("a sweep", () => {
  const pointAt = modelled("long-pause", 100, 3);

  it("ends at the longest wait, or at the coins", () => {
    expect(windowsOf(pointAt)).toEqual([64, 256, 1_024, 2_048, 5_233]);
    expect(windowsOf(pointAt, 500)).toEqual([64, 128, 256, 500]);
  });

  it("outlasts a first point that stalls", () => {
    const stalled = modelled("long-pause", 100, 90);
    expect(windowsOf((at) => (at === 64 ? stalled(at) : pointAt(at))).at(-1)).toBeGreaterThan(
      4_000,
    );
  });

  it("tries a failed window once more", () => {
    expect(windowsOf((at) => (at > 64 ? failed(at) : pointAt(at)))).toEqual([64, 256, 256]);
  });
});

it("takes each point of a curve from the better setting", () => {
  const short = [64, 256, 500].map(modelled("short-pause", 60, 1));
  const long = [64, 256, 1_024].map(modelled("long-pause", 100, 2));
  expect(curveOf([...long, ...short])).toEqual([short[0], long[1], long[2]]);
});

it.each([[[64, 1_024]], [[128, 256, 512]]])(
  "finds the rate at 5 s from the windows %j",
  (windows) => {
    expect(rateWithin(windows.map(modelled("long-pause", 100, 3)), 5_000)).toBeCloseTo(40);
  },
);

describe("the figures of the curves", () => {
  const described = (points: readonly Point[]) => curveFiguresOf(50, points).map(describeFigure);
  const ours = (["no-history", "defaults"] as const).flatMap((setting) =>
    [64, 1_024].map(modelled(setting, 100, 1)),
  );
  const theirs = [64, 1_024].map(modelled("long-pause", 100, 4));

  it("compare the rates under 5 s, and name the settings of the peaks", () => {
    const long = modelled("long-blocks", 150, 5)(1_600);
    expect(described([...ours, long, ...theirs])).toEqual(
      expect.arrayContaining([
        "settings of the peak: no history, block budget of 3 s (CometBFT: pause of 1 s)",
        "best point without history, default budget: 91.1 (CometBFT: 71.9)",
        "rate under 5 s with the defaults, against CometBFT's: 4",
      ]),
    );
  });

  it("favour CometBFT if a program has no point under 5 s", () => {
    const slow = (setting: SettingName) => [64, 1_024].map(modelled(setting, 64, 7));
    expect(described([...ours, ...slow("long-pause")])).toContain(
      "rate under 5 s with equal work: 80 (CometBFT: 8)",
    );
    expect(described([...slow("defaults"), ...theirs])).toContain(
      "rate under 5 s with the defaults, against CometBFT's: 0 (MISSED, target: at least 2)",
    );
  });

  it("miss their targets if payments were lost, or if CometBFT has no point that counts", () => {
    expect(described([...ours, failed(2_048), failed(64, "long-pause")])).toEqual(
      expect.arrayContaining([
        "rate under 5 s with the defaults, against CometBFT's: not measured (MISSED, target: at least 2)",
        "points that do not count: 2 (MISSED, target: 0)",
        "lost payments: 3 (MISSED, target: 0)",
      ]),
    );
  });
});
