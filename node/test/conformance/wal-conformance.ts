// The contract of the Wal port, run against the file and the in-memory log.

import { describe, expect, it } from "vitest";
import type { Wal } from "../../src/ports.ts";

/** One log: open() opens it again after close() or crash(). */
export interface WalWorld {
  open(): Wal;
  crash(): void;
}

const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);

/** The log under test, across crashes and reopenings. */
class LogUnderTest {
  readonly #world: WalWorld;
  wal: Wal;

  constructor(world: WalWorld) {
    this.#world = world;
    this.wal = world.open();
  }

  reopen(): void {
    this.wal.close();
    this.wal = this.#world.open();
  }

  crash(): void {
    this.#world.crash();
    this.wal = this.#world.open();
  }
}

export function walConformance(name: string, openWorld: () => WalWorld): void {
  describe(`${name}: write-ahead log conformance`, () => {
    describe("one height", () => oneHeight(() => new LogUnderTest(openWorld())));
    describe("several heights", () => severalHeights(() => new LogUnderTest(openWorld())));
  });
}

function oneHeight(begin: () => LogUnderTest): void {
  it("is empty at first, at every height", () => {
    const log = begin();
    expect(log.wal.replay(0)).toEqual([]);
    expect(log.wal.replay(1)).toEqual([]);
  });

  it("replays what was synced, in order, after a crash", () => {
    const log = begin();
    log.wal.reset(5);
    for (let i = 0; i < 100; i++) {
      log.wal.append(new Uint8Array(i).fill(i));
      if (i % 7 === 0) log.wal.sync();
    }
    log.wal.sync();
    log.crash();
    expect(log.wal.replay(5)).toEqual(
      Array.from({ length: 100 }, (_, i) => new Uint8Array(i).fill(i)),
    );
  });

  it("replays before anything is synced or closed, too", () => {
    const log = begin();
    log.wal.reset(5);
    log.wal.append(bytes(1));
    log.wal.sync();
    log.wal.append(bytes(2));
    expect(log.wal.replay(5)).toEqual([bytes(1), bytes(2)]);
  });

  it("forgets what was not synced", () => {
    const log = begin();
    log.wal.reset(5);
    log.wal.append(bytes(1));
    log.wal.sync();
    log.wal.append(bytes(2));
    log.crash();
    expect(log.wal.replay(5)).toEqual([bytes(1)]);
  });

  it("continues after a reopen", () => {
    const log = begin();
    log.wal.reset(5);
    log.wal.append(bytes(1));
    log.wal.sync();
    log.reopen();
    log.wal.append(bytes(2));
    log.wal.sync();
    log.reopen();
    expect(log.wal.replay(5)).toEqual([bytes(1), bytes(2)]);
  });

  it("keeps its own copy of a record", () => {
    const log = begin();
    const record = bytes(1);
    log.wal.reset(5);
    log.wal.append(record);
    record[0] = 2;
    log.wal.sync();
    expect(log.wal.replay(5)).toEqual([bytes(1)]);
  });
}

function severalHeights(begin: () => LogUnderTest): void {
  it("has nothing of another height", () => {
    const log = begin();
    log.wal.reset(5);
    log.wal.append(bytes(1));
    log.wal.sync();
    log.reopen();
    expect(log.wal.replay(4)).toEqual([]);
    expect(log.wal.replay(6)).toEqual([]);
    expect(log.wal.replay(5)).toEqual([bytes(1)]);
  });

  it("drops the old height with a reset, durably by the next sync", () => {
    const log = begin();
    log.wal.reset(5);
    log.wal.append(bytes(1));
    log.wal.sync();
    log.wal.reset(6);
    expect(log.wal.replay(5)).toEqual([]);
    log.wal.append(bytes(2));
    log.wal.sync();
    log.crash();
    expect(log.wal.replay(5)).toEqual([]);
    expect(log.wal.replay(6)).toEqual([bytes(2)]);
  });

  it("still has the old height if the power fails before that sync", () => {
    const log = begin();
    log.wal.reset(5);
    log.wal.append(bytes(1));
    log.wal.sync();
    log.wal.reset(6);
    log.wal.append(bytes(2));
    log.crash();
    expect(log.wal.replay(5)).toEqual([bytes(1)]);
    expect(log.wal.replay(6)).toEqual([]);
  });

  it("starts the same height again, too", () => {
    const log = begin();
    log.wal.reset(5);
    log.wal.append(bytes(1));
    log.wal.sync();
    log.wal.reset(5);
    log.wal.append(bytes(9));
    log.wal.sync();
    log.crash();
    expect(log.wal.replay(5)).toEqual([bytes(9)]);
  });
}
