import { expect, it } from "vitest";
import { blockTimes } from "./timeline.ts";

it("spreads the blocks of one poll over that poll, and not over the halt before it", () => {
  const head = [
    { atMs: 0, height: 1 },
    { atMs: 100, height: 3 },
    { atMs: 16_100, height: 5, afterMs: 16_000 },
  ];
  expect([...blockTimes({ head }).values()]).toEqual([0, 50, 100, 16_050, 16_100]);
});
