import { setImmediate as settled } from "node:timers/promises";
import { expect, it } from "vitest";
import { startInTurn } from "./start-in-turn.ts";

function starting(names: readonly string[]) {
  const stop = new AbortController();
  const loads = new Map<string, (value?: unknown) => void>();
  const released: string[] = [];
  const start = (name: string) => ({
    loaded: new Promise((resolve) => loads.set(name, resolve)),
    release: () => void released.push(name),
  });
  const done = startInTurn(names, start, stop.signal, 2);
  const load = async (name: string) => {
    loads.get(name)?.();
    await settled();
  };
  return { stop, done, load, released, started: () => [...loads.keys()] };
}

it("loads a few nodes at a time, and releases none before all are loaded", async () => {
  const { done, load, released, started } = starting(["a", "b", "c"]);
  expect(started()).toEqual(["a", "b"]);
  await load("b");
  await load("c");
  expect([started(), released]).toEqual([["a", "b", "c"], []]);
  await load("a");
  await done;
  expect(released).toEqual(["a", "b", "c"]);
});

it("starts no node after a stop, and waits for none that hangs", async () => {
  const { stop, done, started } = starting(["a", "b", "c"]);
  stop.abort();
  await done;
  expect(started()).toEqual(["a", "b"]);
});
