import { Socket } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { OneRequestATurn } from "./one-request-a-turn.ts";
import { PausedConnections } from "./paused-connections.ts";

it("resumes connections one after the other, later for more refused calls, and a flood last", () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const paused = new PausedConnections(() => Date.now());
  const resumedAtMs: number[] = [];
  const FLOOD = 1;
  for (const refusedCalls of [FLOOD, 2, 100, 2, 10_000, 2]) {
    const connection = new OneRequestATurn(new Socket());
    connection.setPaused = (isPaused) => void (isPaused || resumedAtMs.push(Date.now()));
    paused.pause(connection, refusedCalls, refusedCalls === FLOOD);
  }
  vi.runAllTimers();
  expect(resumedAtMs).toEqual([6, 61, 67, 2_000, 2_000, 2_000]);
});
