import { expect, it, onTestFinished, vi } from "vitest";
import { Capacities } from "./capacities.ts";
import type { Contender } from "./chain.ts";
import { type Offer, OfferedLoad, type Outcome } from "./offered-load.ts";

const earlierLoads = new WeakMap<OfferedLoad, number>();

/** A window of 8,000 is the fastest, but each load slows its network down. */
function send(this: OfferedLoad, offer: Offer): Promise<Outcome> {
  const loads = earlierLoads.get(this) ?? 0;
  earlierLoads.set(this, loads + 1);
  const count = (offer.mode === "window" && offer.size === 8_000 ? 110 : 100) - 15 * loads;
  const blocks = Array.from({ length: offer.seconds }, (_, height) => ({
    height,
    atMs: 1_000 * height,
    count,
  }));
  const endMs = 1_000 * offer.seconds;
  return Promise.resolve({ startMs: 0, endMs, sent: [], calls: 0, refusals: new Map(), blocks });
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
  const contender: Contender = { name: "cometbft", mostTxPerSec: () => 0, create };
  const ours: Contender = { ...contender, name: "ours" };
  const capacities = new Capacities({
    ours,
    known: { window: () => undefined, txPerSec: () => [] },
    log: vi.fn(),
  });
  return { capacities, contender, ours, create };
}

it.each(["contender", "ours"] as const)(
  "gives %s the window that is best on a new network, and each run a new network",
  async (program) => {
    const { capacities, [program]: contender, create } = measuredWith(send);
    for (const repeat of [0, 1]) {
      const run = { contender, validators: 4, seconds: 30, coins: 50_000, repeat };
      expect(await capacities.of(run)).toMatchObject({ window: 8_000, txPerSec: 110 });
    }
    // One for the search, two for its best windows, and two for the runs.
    expect(create).toHaveBeenCalledTimes(5);
  },
);

it("measures a network that finalizes its window once in 40 s, with empty blocks between", async () => {
  const { capacities, contender } = measuredWith(async (offer) => {
    const blocks = [];
    const finalMs: number[] = [];
    let endMs = 0;
    while (endMs < 1_000 * offer.seconds || offer.continuesWhile?.(finalMs, endMs) === true) {
      endMs += 10_000;
      const count = endMs % 40_000 === 30_000 ? 320 : 0;
      blocks.push({ height: endMs / 10_000, atMs: endMs, count });
      if (count > 0) finalMs.push(endMs);
    }
    return { startMs: 0, endMs, sent: [], calls: 0, refusals: new Map(), blocks };
  });
  const run = { contender, validators: 50, seconds: 30, coins: 320, repeat: 0 };
  expect(await capacities.of(run)).toMatchObject({ txPerSec: 8 });
});
