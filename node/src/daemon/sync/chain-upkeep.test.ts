import { ledgerWorld } from "@timecoin/protocol/test/ledger-fixtures";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import { describe, expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import { ChainUpkeep, type ChainUpkeepOptions } from "./chain-upkeep.ts";

type Made = Parameters<ChainUpkeepOptions["store"]["makeSnapshot"]>[1];
const ignore = (): void => {};
const BATCH_BLOCKS = 32;

/** A node that makes a snapshot every 200 blocks and keeps 600; snapshots are ready when the test says so. */
class World {
  readonly clock = new VirtualClock();
  readonly pruned: Height[] = [];
  readonly making: { readonly height: Height; readonly done: Made }[] = [];
  #head = ledgerWorld().head;
  #oldest: Height | undefined;
  #base = 1;
  headerBase = 1;
  archivedHeight = Number.POSITIVE_INFINITY;
  readonly #upkeep = new ChainUpkeep({
    config: {
      store: { snapshotEveryBlocks: 200, retainBlocks: 600, keepHeaders: true },
    },
    genesis: { parameters: { maxEvidenceAgeBlocks: 1_000 } },
    store: {
      head: () => this.#head,
      base: () => this.#base,
      headerBase: () => this.headerBase,
      isWriting: false,
      makeSnapshot: (_, done) => void this.making.push({ height: this.#head.height, done }),
      prune: (height, done, headerHeight, scale) => {
        this.pruned.push(height);
        this.#base = Math.max(
          this.#base,
          Math.min(height, this.#base + (scale ?? 1) * BATCH_BLOCKS),
        );
        this.headerBase = Math.max(this.headerBase, Math.min(headerHeight ?? height, this.#base));
        done();
      },
      snapshots: this.#shelf(),
    },
    archived: { read: () => this.archivedHeight },
    clock: this.clock,
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    metrics: new RecordedMetrics(),
    onFatal: (error) => {
      throw error;
    },
  });

  /** Starts on a halted chain of this height, which was never pruned. */
  startAt(height: Height): void {
    this.#head = { ...this.#head, height };
    this.#upkeep.start();
  }

  /** Blocks up to this height, one in 100 ms. */
  grow(height: Height): void {
    if (this.#head.height === 0) this.#upkeep.start();
    for (let next = this.#head.height + 1; next <= height; next++) {
      this.clock.advance(100);
      this.#head = { ...this.#head, height: next, timestampMs: this.clock.nowMs() };
      this.#upkeep.committed(next);
    }
  }

  /** One write of 64 blocks, the last of which has this age. Returns how many blocks are kept then. */
  write(ageMs: number): number {
    const height = this.#head.height + 64;
    this.#head = { ...this.#head, height, timestampMs: this.clock.nowMs() - ageMs };
    for (let next = height - 63; next <= height; next++) this.#upkeep.committed(next);
    return height - this.#base + 1;
  }

  /** Completes the snapshot in progress, with `oldest` as the oldest one offered. */
  ready(oldest: Height): void {
    const one = this.making.shift();
    if (one === undefined) throw new Error("none is in the making");
    this.#oldest = oldest;
    one.done(undefined, { height: one.height, chunks: [] } as unknown as SnapshotManifest);
  }

  #shelf(): ChainUpkeepOptions["store"]["snapshots"] {
    const oldest = () => this.#oldest;
    return {
      newest: () => undefined,
      chunk: ignore,
      expire: () => {
        this.#oldest = undefined;
      },
      get oldestHeight() {
        return oldest();
      },
    };
  }
}
const lastPruned = ({ pruned }: World): Height | undefined => pruned.at(-1);

describe("ChainUpkeep", () => {
  it("prunes a long chain in batches without any commit, and then offers its head", () => {
    const world = new World();
    world.startAt(5_050);
    expect([world.pruned.length, world.making.length]).toEqual([1, 0]);
    world.clock.advance(1_000);
    expect(world.pruned).toHaveLength(Math.ceil(4_450 / BATCH_BLOCKS));
    expect([lastPruned(world), world.headerBase]).toEqual([4_451, 4_050]);
    expect(world.making.map(({ height }) => height)).toEqual([5_050]);
  });

  it("prunes no block above the archived height, and follows that without any commit", () => {
    const world = new World();
    world.archivedHeight = 0;
    world.startAt(5_050);
    const bases = [0, 700, 9_000].map((height) => {
      world.archivedHeight = height;
      world.clock.advance(10_000);
      return lastPruned(world);
    });
    expect(bases).toEqual([1, 701, 4_451]);
  });

  it("tries again on a halted chain if the disk has no space for a snapshot", () => {
    const world = new World();
    world.startAt(300);
    world.making.shift()?.done(new CodedError("STORE_DISK_FULL", "no space"), undefined);
    world.clock.advance(25_000);
    expect(world.making).toEqual([]);
    world.clock.advance(10_000);
    expect(world.making.map(({ height }) => height)).toEqual([300]);
  });

  it("keeps the blocks that a node needs to join by an offered snapshot", () => {
    const world = new World();
    world.grow(200);
    world.ready(200);
    world.grow(2_000);
    expect(lastPruned(world)).toBe(100);
  });

  it("keeps those blocks for a snapshot in progress too, however long it takes", () => {
    const world = new World();
    world.grow(2_000);
    expect(world.making.map(({ height }) => height)).toEqual([200]);
    expect(lastPruned(world)).toBe(100);
    world.ready(200);
    world.grow(2_001);
    expect(lastPruned(world)).toBe(100);
  });

  it.each(["ready", "in progress"])(
    "keeps the retention in a catch-up that leaves no time for timers, beside a snapshot that is %s",
    (state) => {
      const world = new World();
      world.startAt(737);
      world.clock.advance(1_000);
      if (state === "ready") world.ready(737);
      const kept = Array.from({ length: 100 }, () => world.write(3_600_000));
      expect([Math.max(...kept), kept.at(-1)]).toEqual([677, 600]);
      if (state !== "ready") world.ready(737);
      world.clock.advance(10_000);
      expect(world.making.map(({ height }) => height)).toEqual([7_137]);
    },
  );

  it("makes a snapshot when a write crosses a multiple of the interval", () => {
    const world = new World();
    world.grow(190);
    world.write(0);
    expect(world.making.map(({ height }) => height)).toEqual([254]);
  });

  it("resumes pruning when the snapshot is replaced", () => {
    const world = new World();
    world.grow(200);
    world.ready(200);
    world.grow(2_000);
    world.ready(600);
    world.grow(2_010);
    expect(lastPruned(world)).toBe(500);
  });

  it("prunes the blocks of a second together, also the last ones before a halt", () => {
    const world = new World();
    world.grow(200);
    world.ready(5_000);
    world.grow(600);
    world.ready(5_000);
    world.pruned.length = 0;
    world.grow(705);
    world.clock.advance(1_000);
    expect(lastPruned(world)).toBe(106);
    expect(world.pruned.length).toBeLessThan(15);
  });
});
