// Progress lines as a reader sees them, with a clock that the test moves.
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { formatElapsed, Progress } from "./progress.ts";

describe("progress", () => {
  let text = "";
  const port = { write: (part: string) => void (text += part), nowMs: () => Date.now() };

  beforeEach(() => {
    text = "";
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  /** A body that takes `ms` of the test's clock. */
  const taking = (ms: number) => async () => {
    await vi.advanceTimersByTimeAsync(ms);
    return ms;
  };

  it("shows a short step on one line with its time", async () => {
    const progress = new Progress(port);
    expect(await progress.step("engine", "starting dockerd", taking(4_200))).toBe(4_200);
    expect(text).toBe("==> engine: starting dockerd ... (4.2 s)\n");
  });

  it("begins a failure on a line of its own, while another step runs", async () => {
    const progress = new Progress(port);
    await progress.step("images", "building", () => Promise.resolve(progress.fail("error X")));
    expect(text.split("\n").slice(0, 2)).toEqual(["==> images: building ...", "error X"]);
  });

  it("reports every ten seconds that a long step is still running", async () => {
    await new Progress(port).step("images", "building", taking(25_000));
    expect(text.split("\n")).toEqual([
      "==> images: building ...",
      "    still running: images: building (10 s)",
      "    still running: images: building (20 s)",
      "==> images: building ... (25 s)",
      "",
    ]);
  });

  it("lists all running steps on one line, with the remaining time", async () => {
    const progress = new Progress(port);
    progress.follow({ "programs: building": 60, "cluster: creating": 20 });
    const gate = Promise.withResolvers<void>();
    const beside = progress.step("images", "building", () => gate.promise);
    await progress.step("programs", "building all", taking(15_000), () => 0.5);
    gate.resolve();
    await beside;
    expect(text.split("\n")).toEqual([
      "==> images: building ...",
      "==> programs: building all ...",
      "    still running: images: building (10 s), programs: building all (10 s); 37 % done, about 1 min left",
      "==> programs: building all ... (15 s)",
      "==> images: building ... (15 s)",
      "",
    ]);
  });

  it("ends a failed step with its time and passes the failure on", async () => {
    const failing = async () => {
      await vi.advanceTimersByTimeAsync(1_000);
      throw new Error("no");
    };
    await expect(new Progress(port).step("engine", "starting", failing)).rejects.toThrow("no");
    expect(text).toBe("==> engine: starting ... failed (1.0 s)\n");
  });

  it("closes an open line before a remark or a step inside", async () => {
    const progress = new Progress(port);
    await progress.step("cluster", "outer", async () => {
      progress.log("cluster", "a remark");
      await progress.step("cluster", "inner", taking(500));
    });
    expect(text.split("\n")).toEqual([
      "==> cluster: outer ...",
      "==> cluster: a remark",
      "==> cluster: inner ... (0.5 s)",
      "==> cluster: outer ... (0.5 s)",
      "",
    ]);
  });
});

describe("formatElapsed", () => {
  it.each([
    [0, "0.0 s"],
    [9_940, "9.9 s"],
    [9_990, "10 s"],
    [10_000, "10 s"],
    [119_000, "119 s"],
    [120_000, "2 min 0 s"],
    [179_700, "3 min 0 s"],
  ])("%d ms is %s", (ms, shown) => {
    expect(formatElapsed(ms)).toBe(shown);
  });
});
