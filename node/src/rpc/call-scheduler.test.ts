import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { CallScheduler, sampled } from "./call-scheduler.ts";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
});
afterEach(() => {
  vi.useRealTimers();
});

/** Lets some turns of the event loop go by. */
async function someTurns(): Promise<void> {
  for (let n = 0; n < 10; n++) await new Promise((resolve) => setImmediate(resolve));
}

it.each([
  { isPaying: false, sliceMs: 5 },
  { isPaying: true, sliceMs: 25 },
])(
  "runs short calls for $sliceMs ms, then yields; they admit payments: $isPaying",
  async ({ isPaying, sliceMs }) => {
    let nowMs = 0;
    const turns = new CallScheduler(() => nowMs);
    const ran: string[] = [];
    const all = Array.from({ length: 60 }, () =>
      turns.run(
        "a",
        () => {
          ran.push("call");
          nowMs += 1;
          if (isPaying) turns.lengthenSlice();
        },
        false,
      ),
    );
    const others = (): void => {
      ran.push("others");
      if (nowMs < 60) setImmediate(others);
    };
    setImmediate(others);
    await Promise.all(all);
    const slices = ran
      .join(" ")
      .split(" others")
      .map((slice) => slice.match(/call/g)?.length ?? 0);
    expect(slices.length).toBeGreaterThan(2);
    expect([sliceMs, sliceMs + 1]).toContain(Math.max(...slices));
  },
);

it("pauses after a long call as long as the call took, and not after a short one", async () => {
  let nowMs = 0;
  const turns = new CallScheduler(() => nowMs);
  const ran: string[] = [];
  const call = (name: string, tookMs: number) =>
    turns.run(
      "a",
      () => {
        ran.push(name);
        nowMs += tookMs;
      },
      false,
    );
  const all = [call("short", 1), call("long", 400), call("next", 1)];
  await someTurns();
  expect(ran).toEqual(["short", "long"]);
  vi.advanceTimersByTime(399);
  await someTurns();
  expect(ran).toHaveLength(2);
  vi.advanceTimersByTime(1);
  await Promise.all(all);
  expect(ran).toEqual(["short", "long", "next"]);
});

it("lets others have their turn while a call waits, and goes on after one that fails", async () => {
  const turns = new CallScheduler(() => 0);
  let finish = (): void => {};
  const waiting = turns.run(
    "a",
    () =>
      new Promise<string>((resolve) => {
        finish = () => resolve("waited");
      }),
    true,
  );
  const failing = turns.run("a", () => Promise.reject(new Error("no")), false);
  await expect(failing).rejects.toThrow("no");
  expect(await turns.run("a", () => "after", false)).toBe("after");
  finish();
  expect(await waiting).toBe("waited");
});

it("serves clients in rotation, and the calls of each in the order of asking", async () => {
  const turns = new CallScheduler(() => 0);
  const ran: string[] = [];
  const call = (client: string, name: string) =>
    turns.run(client, () => void ran.push(client + name), false);
  const greedy = [1, 2, 3, 4].map((n) => call("a", String(n)));
  await Promise.all([...greedy, call("b", "1"), call("c", "1"), call("b", "2")]);
  expect(ran).toEqual(["a1", "a2", "b1", "c1", "a3", "b2", "a4"]);
});

it.each([
  { slowdown: 1, calls: 25 },
  { slowdown: 5, calls: 10 },
])("admits $calls payments in a slice with 1/$slowdown of a core", async ({ slowdown, calls }) => {
  let ran = 0;
  const turns = new CallScheduler(
    () => ran,
    () => slowdown * ran,
  );
  const inFirstSlice = new Promise((resolve) => setImmediate(() => resolve(ran)));
  const pay = (): void => {
    ran++;
    turns.lengthenSlice();
  };
  await Promise.all(Array.from({ length: 30 }, () => turns.run("a", pay, false)));
  expect(await inFirstSlice).toBe(calls);
});

it("reads the CPU time again only when half a millisecond has passed", () => {
  let nowMs = 0;
  const cpuMs = sampled(
    () => nowMs,
    () => nowMs,
  );
  const readings = [1, 1.25, 1.5, 9].map((atMs) => {
    nowMs = atMs;
    return cpuMs();
  });
  expect(readings).toEqual([1, 1, 1.5, 9]);
});
