import { expect, it, onTestFinished, vi } from "vitest";
import { Capacities } from "./capacities.ts";
import type { Contender } from "./chain.ts";
import { type Offer, OfferedLoad, type Outcome } from "./offered-load.ts";
import { isCounted } from "./point.ts";

/** Finalizes a whole window in each block. A window of 1,024 is the fastest. */
function send(offer: Offer): Promise<Outcome> {
  const size = offer.mode === "window" ? offer.size : 0;
  const intervalMs = (1_000 * size) / (size === 1_024 ? 800 : 640);
  const blocks: Outcome["blocks"][number][] = [];
  while (offer.continuesWhile?.(blocks, blocks.at(-1)?.atMs ?? 0) === true)
    blocks.push({ height: blocks.length, atMs: (blocks.length + 1) * intervalMs, count: size });
  const sent = blocks.flatMap(({ height, atMs }) => {
    const heights = { sentHeight: height, admittedHeight: height, finalHeight: height };
    const times = { dueMs: atMs - intervalMs, finalMs: atMs };
    return Array.from({ length: size }, (_, index) => ({ index, ...heights, ...times }));
  });
  const endMs = blocks.at(-1)?.atMs ?? 0;
  return Promise.resolve({ startMs: 0, endMs, sent, calls: 0, refusals: new Map(), blocks });
}

function measuredWith(sender: typeof send) {
  const spy = vi.spyOn(OfferedLoad.prototype, "send").mockImplementation(sender);
  onTestFinished(() => spy.mockRestore());
  const create = vi.fn().mockImplementation(() => ({
    nodes: [],
    rpcUrls: [],
    height: () => Infinity,
    transactions: () => ({ chains: 0, prepare: vi.fn() }),
    remove: vi.fn(),
  }));
  const ours: Contender = { name: "ours", mostTxPerSec: () => 0, create };
  const capacities = new Capacities({ ours, knownPoints: () => [], log: vi.fn() });
  const run = { contender: ours, validators: 4, seconds: 30, coins: undefined };
  return { capacities, run, create };
}

it("sweeps once, and measures the best window on a new network for each run", async () => {
  const { capacities, run, create } = measuredWith(send);
  const peak = { setting: "no-history", window: 1_024, txPerSec: 800 };
  expect(await capacities.peak(run, ["no-history"])).toMatchObject(peak);
  expect(await capacities.peak(run, ["no-history"])).toMatchObject(peak);
  expect(create).toHaveBeenCalledTimes(3);
  expect(create).toHaveBeenLastCalledWith(expect.objectContaining({ hasHistory: false }));
});

it("measures our capacity once for each pair of runs, with the defaults", async () => {
  const { capacities, run, create } = measuredWith(send);
  expect([await capacities.ours(run, 0), await capacities.ours(run, 0)]).toEqual([800, 800]);
  expect(create).toHaveBeenCalledTimes(2);
  await capacities.ours(run, 1);
  expect(create).toHaveBeenCalledTimes(3);
  expect(create).not.toHaveBeenCalledWith(expect.objectContaining({ hasHistory: false }));
});

it("moves a sweep to a new network when the database has grown", async () => {
  const { capacities, run, create } = measuredWith(send);
  await capacities.sweep({ ...run, seconds: 300 }, "defaults");
  expect(create.mock.calls.length).toBeGreaterThan(1);
});

it("keeps the points of a sweep whose networks fail", async () => {
  const { capacities, run, create } = measuredWith((offer) =>
    offer.mode === "window" && offer.size > 256 ? Promise.reject(new Error("down")) : send(offer),
  );
  await capacities.sweep(run, "defaults");
  const points = capacities.pointsOf(run.contender, 4);
  expect(points.map((point) => isCounted(point) && point.window)).toEqual([64, 256, false, false]);
  expect(create).toHaveBeenCalledTimes(2);
});
