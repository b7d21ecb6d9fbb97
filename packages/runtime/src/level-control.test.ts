import type { LogLevel } from "@timecoin/protocol/types/log-level";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { LevelControl } from "./level-control.ts";

let level: LogLevel;
let lines: string[];
let levels: LevelControl;

beforeEach(() => {
  vi.useFakeTimers();
  [level, lines] = ["info", []];
  const log = {
    setLevel: (next: LogLevel) => void (level = next),
    warn: (_fields: object, message: string) => void (level === "error" || lines.push(message)),
  };
  levels = new LevelControl({ configured: "info", log });
});
afterEach(() => void vi.useRealTimers());

it("returns to the configured level by itself, not to the one before", () => {
  levels.set({ level: "warn" }, "set");
  levels.set({ level: "debug", durationMs: 1_000 }, "set");
  vi.advanceTimersByTime(999);
  expect(level).toBe("debug");
  expect(levels.state()).toEqual({ level: "debug", configured: "info", remainingMs: 1 });
  vi.advanceTimersByTime(1);
  expect(level).toBe("info");
  expect(levels.state()).toEqual({ level: "info", configured: "info", remainingMs: null });
});

it("lets the latest change replace an earlier one, with its timer", () => {
  levels.set({ level: "debug", durationMs: 1_000 }, "set");
  levels.set({ level: "warn", durationMs: 5_000 }, "set");
  vi.advanceTimersByTime(4_000);
  expect(level).toBe("warn");
  levels.set({ level: "error" }, "set");
  vi.runAllTimers();
  expect(level).toBe("error");
});

it("ends a temporary level at a reload, and later returns to the reloaded one", () => {
  levels.set({ level: "debug", durationMs: 1_000 }, "set");
  levels.configure("warn");
  expect(levels.state()).toEqual({ level: "warn", configured: "warn", remainingMs: null });
  levels.set({ level: "debug", durationMs: 1_000 }, "set");
  vi.runAllTimers();
  expect(level).toBe("warn");
});

it("logs a change to the level error, and the return from it", () => {
  levels.set({ level: "error", durationMs: 1_000 }, "set");
  vi.runAllTimers();
  expect(lines).toEqual(["set", "the temporary log level has ended"]);
});
