import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { utxoElement } from "@timecoin/protocol/ledger/state-root";
import { encodeOutputs } from "@timecoin/protocol/test/encode-outputs";
import type { CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import type { SnapshotChunk, SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import { beforeEach, describe, expect, it } from "vitest";
import {
  butFor,
  expectRestored,
  honest,
  JoiningWorld,
  type Responder,
  states,
  TOP,
} from "../../../../test/joining-world.ts";

const otherBlock = (one: CertifiedBlock): CertifiedBlock => ({
  ...one,
  certificate: { ...one.certificate, blockHash: new Uint8Array(32) },
});

let world: JoiningWorld;
beforeEach(() => {
  world = new JoiningWorld(50);
});

describe("a node among dishonest peers", () => {
  const otherManifest =
    (change: (manifest: SnapshotManifest) => Partial<SnapshotManifest>): Responder =>
    (asked) => {
      const response = honest(asked);
      return response?.type === "snapshot" && response.manifest !== undefined
        ? { ...response, manifest: { ...response.manifest, ...change(response.manifest) } }
        : response;
    };
  const LIES: Readonly<Record<string, Responder>> = {
    "more coins": otherManifest(({ supply }) => ({ supply: supply + 1n })),
    "no outputs": otherManifest(() => ({ chunks: [] })),
    "another block": otherManifest(() => ({ blockHash: new Uint8Array(32).fill(9) })),
    "a height that no snapshot has": otherManifest(() => ({ height: 49 })),
    "a snapshot of no block": otherManifest(() => ({ height: 0 })),
    "a snapshot above the trusted block": otherManifest(() => ({ height: 55 })),
    "a chunk of other outputs": butFor("snapshotChunk", ({ requestId }) => ({
      type: "snapshotChunk",
      requestId,
      records: encodeOutputs(states.get(20)?.chunks[0] ?? []),
    })),
    "a chunk that is no records": butFor("snapshotChunk", (response) => ({
      ...response,
      records: response.records.subarray(1),
    })),
    "a block with another body": butFor("blocks", (response) => ({
      ...response,
      blocks: response.blocks.map((one) => ({ ...one, block: { ...one.block, transactions: [] } })),
    })),
    "blocks of other heights": butFor("blocks", (response) => ({
      ...response,
      blocks: response.blocks.toReversed(),
    })),
  };

  it.each(Object.entries(LIES))("that send %s is not delayed for long, and bans them", (_, lie) => {
    world.join("culprit", lie);
    world.join("a", honest);
    world.join("b", honest);
    world.run();
    expectRestored(world, 40);
    expect(world.banned).toEqual(["culprit"]);
    expect(world.clock.monotonicMs()).toBeLessThan(15_000);
  });

  it("does not take a late chunk of the snapshot before for one of this, and blames nobody", () => {
    const bytesOf = (height: Height, index: number): string =>
      Buffer.from(encodeOutputs(states.get(height)?.chunks[index] ?? [])).toString("hex");
    const other = [0, 1, 2, 3].find((index) => bytesOf(40, index) !== bytesOf(20, index));
    expect(other).toBeDefined();
    let asked = 0;
    world.join("validator", (message) => {
      const response = honest(message);
      const isLate =
        message.type === "getSnapshotChunk" &&
        message.request.height === 40 &&
        message.request.index === other;
      // The response is on its way when the other snapshot is chosen.
      if (isLate && ++asked === 1 && response !== undefined)
        world.clock.startTimer(14_900, () => world.deliver("validator", response));
      return isLate ? undefined : response;
    });
    world.join("a", (message) => {
      if (message.type === "getSnapshot") return honest({ ...message, maxHeight: 20 });
      const response = honest(message);
      if (message.type !== "getSnapshotChunk" || response === undefined) return response;
      world.clock.startTimer(1_500, () => world.deliver("a", response));
      return undefined;
    });
    world.run(300_000);
    expectRestored(world, 20);
    expect(asked).toBe(1);
    expect(world.banned).toEqual([]);
  });

  /** As an honest one, but with something moved from the sum of the first chunk to that of the second. */
  const shifted = (by: number): Responder =>
    otherManifest(({ chunks }) => {
      const [first, second, ...rest] = chunks as [SnapshotChunk, SnapshotChunk, ...SnapshotChunk[]];
      const [less, more] = [
        LtHash.fromBytes(first.accumulator),
        LtHash.fromBytes(second.accumulator),
      ];
      const moved = utxoElement({ ...(states.get(20)?.chunks[0]?.[0] as Utxo), value: BigInt(by) });
      less.remove(moved);
      more.add(moved);
      return {
        chunks: [
          { ...first, accumulator: less.toBytes() },
          { ...second, accumulator: more.toBytes() },
          ...rest,
        ],
      };
    });
  const silentOnChunks =
    (response: Responder): Responder =>
    (asked) =>
      asked.type === "getSnapshotChunk" ? undefined : response(asked);

  it("that cut the snapshot into chunks that never come takes the validators' one", () => {
    for (let i = 0; i < 20; i++) world.join(`byzantine${i}`, silentOnChunks(shifted(1)));
    world.join("validator", honest);
    world.run();
    expectRestored(world, 40);
    expect(world.clock.monotonicMs()).toBeLessThan(15_000);
  });

  it.each(["culprit", "validator"])(
    "of whom each %s offers chunks that never come takes another one after seconds",
    (kind) => {
      const ids = Array.from({ length: 30 }, (_, i) => `${kind}${i}`);
      const join = () => {
        for (const id of ids) world.join(id, silentOnChunks(shifted(1)));
      };
      join();
      world.join("a", honest);
      const isTaking = () => world.sync.state.includes("chunks of snapshot");
      for (let i = 0; i < 1_000 && !isTaking(); i++) world.run(10);
      for (let i = 0; i < 10_000 && isTaking(); i++) world.run(10);
      // New links do not wash it off.
      for (const id of ids) world.leave(id);
      join();
      world.run();
      expectRestored(world, 40);
      expect(world.clock.monotonicMs()).toBeLessThan(20_000);
      expect(world.banned).toEqual([]);
    },
  );

  it("loses seconds by each set of them, however many there are", () => {
    for (let set = 1; set <= 4; set++)
      for (let i = 0; i < 5 - set; i++)
        world.join(`byzantine${set}.${i}`, silentOnChunks(shifted(set)));
    world.join("a", honest);
    world.run(300_000);
    expectRestored(world, 40);
    expect(world.clock.monotonicMs()).toBeLessThan(60_000);
  });

  it.each<[string, Responder]>([
    ["never respond", () => undefined],
    ["respond without it", butFor("blocks", (response) => ({ ...response, blocks: [] }))],
    ["bring another one", butFor("blocks", (a) => ({ ...a, blocks: a.blocks.map(otherBlock) }))],
  ])("that claim to have block 1 and %s is not sent there, and waits for a snapshot", (_, lie) => {
    let isMade = false;
    const later =
      (response: Responder): Responder =>
      (asked) => {
        const isEarly = asked.type === "getSnapshot" && !isMade;
        return isEarly ? honest({ ...asked, maxHeight: 0 }) : response(asked);
      };
    world.join("culprit", later(lie));
    world.join("a", later(honest), { height: TOP, baseHeight: 30 });
    world.run();
    expect(world.outcome).toBeUndefined();
    isMade = true;
    world.run(15_000);
    expectRestored(world, 40);
  });

  it("that claim to keep older blocks and never respond does without these", () => {
    for (const id of ["liar0", "liar1", "liar2"]) world.join(id, () => undefined);
    world.join("a", honest, { height: TOP, baseHeight: 39 });
    world.run();
    expect(world.outcome).toBe("restored");
    expect(world.clock.monotonicMs()).toBeLessThan(30_000);
  });

  it("takes a validator's older snapshot before a newer one of others", () => {
    world.join("culprit", silentOnChunks(honest));
    world.join("validator", (asked) =>
      asked.type === "getSnapshot" ? honest({ ...asked, maxHeight: 20 }) : honest(asked),
    );
    world.run();
    expectRestored(world, 20);
    expect(world.clock.monotonicMs()).toBeLessThan(15_000);
  });

  it("that offer it and stay silent is delayed by seconds, however many they are", () => {
    for (let i = 0; i < 30; i++)
      world.join(`silent${i}`, (asked) =>
        asked.type === "getSnapshot" ? honest(asked) : undefined,
      );
    world.join("validator", honest);
    world.run();
    expectRestored(world, 40);
    expect(world.clock.monotonicMs()).toBeLessThan(15_000);
  });

  it("that all take 20 s for a chunk waits longer for them", () => {
    world.join("slow", (asked) => {
      const response = honest(asked);
      if (response === undefined || asked.type !== "getSnapshotChunk") return response;
      world.clock.startTimer(20_000, () => world.deliver("slow", response));
      return undefined;
    });
    world.run(600_000);
    expectRestored(world, 40);
  });

  it("that are slow is not held up by them", () => {
    world = new JoiningWorld(TOP);
    const slowly: Responder = (asked) => {
      const response = honest(asked);
      if (response === undefined || asked.type === "getSnapshot") return response;
      const first =
        response.type === "blocks" ? { ...response, blocks: response.blocks.slice(-1) } : response;
      world.clock.startTimer(4_900, () => world.deliver("slow", first));
      return undefined;
    };
    world.join("slow", slowly);
    world.join("a", honest);
    world.run();
    expectRestored(world, 40);
    expect(world.clock.monotonicMs()).toBeLessThan(20_000);
    expect(world.banned).toEqual([]);
  });

  it("bans whoever made up a block below the trusted one", () => {
    const forged = butFor("blocks", (response) => ({
      ...response,
      blocks: response.blocks.map((one) => {
        const { header } = one.block;
        const changed = header.height === 45 ? { ...header, timestampMs: 1 } : header;
        return { ...one, block: { ...one.block, header: changed } };
      }),
    }));
    world.join("culprit", forged);
    world.run(3_000);
    world.join("a", honest);
    world.run();
    expectRestored(world, 40);
    expect(world.banned).toEqual(["culprit"]);
  });

  it.each([42, 40, 38, 36])(
    "keeps what it has proven if block %i of a response is forged",
    (at) => {
      const forged = butFor("blocks", (response) => ({
        ...response,
        blocks: response.blocks.map((one) => {
          const isForged = one.block.header.height === at;
          return isForged ? { ...one, block: { ...one.block, transactions: [] } } : one;
        }),
      }));
      world.join("culprit", forged);
      world.run(3_000);
      world.join("a", honest);
      world.run();
      expectRestored(world, 40);
      expect(world.banned).toEqual(["culprit"]);
    },
  );

  it("that say another block is the trusted one asks others, and blames nobody", () => {
    const other = butFor("blocks", (response) => ({
      ...response,
      blocks: response.blocks.map((one) => ({
        ...one,
        block: { ...one.block, header: { ...one.block.header, timestampMs: 1 } },
      })),
    }));
    world.join("culprit", other);
    world.run(3_000);
    world.join("a", honest);
    world.run();
    expectRestored(world, 40);
    expect(world.banned).toEqual([]);
  });

  it("refuses to go on if all peers have another block than the trusted one", () => {
    world = new JoiningWorld(50, new Uint8Array(32).fill(1));
    for (const id of ["a", "b", "c"]) world.join(id, honest);
    world.run();
    expect(world.outcome).toMatchObject({ code: "TRUST_MISMATCH" });
    expect(world.banned).toEqual([]);
    expect(world.written.blocks).toEqual([]);
  });

  it("refuses to go on even if a silent peer is among those that have another block", () => {
    world = new JoiningWorld(50, new Uint8Array(32).fill(1));
    world.join("silent", () => undefined);
    for (const id of ["a", "b"]) world.join(id, honest);
    world.run(10_000);
    expect(world.sync.state).toContain("none has the trusted block so far");
    world.run();
    expect(world.outcome).toMatchObject({ code: "TRUST_MISMATCH" });
  });

  it("does not take the word of one that has left", () => {
    world = new JoiningWorld(50, new Uint8Array(32).fill(1));
    world.join("a", honest);
    world.run(10_000);
    world.leave("a");
    world.run();
    expect(world.outcome).toBeUndefined();
  });

  it("heeds no response that it did not ask for, and charges its sender", () => {
    world.join("a", honest);
    for (let requestId = 0; requestId < 20; requestId++) {
      world.deliver("a", { type: "snapshotChunk", requestId, records: new Uint8Array(72) });
      world.deliver("a", { type: "blocks", requestId, blocks: [] });
    }
    expect(world.points.get("a")).toBeGreaterThanOrEqual(100);
    world.run();
    expectRestored(world, 40);
  });
});

describe("a snapshot that does not fit on the disk", () => {
  const { manifest, chunks } = states.get(40) as { manifest: SnapshotManifest; chunks: Utxo[][] };
  const real = chunks.flat();
  const outputAt = (index: number): Utxo => ({
    ...(real[0] as Utxo),
    outPoint: { txid: new Uint8Array(32), index },
  });

  /** Serves invented chunks. The sum of the last one, which nobody has, makes the total right. */
  function inventing(count: number): Responder {
    const balance = LtHash.empty();
    for (const utxo of real) balance.add(utxoElement(utxo));
    const invented = Array.from({ length: count }, (_, index): SnapshotChunk => {
      const [utxo, sum] = [outputAt(index), LtHash.empty()];
      sum.add(utxoElement(utxo));
      balance.remove(utxoElement(utxo));
      return { first: utxo.outPoint, accumulator: sum.toBytes() };
    });
    const last = { first: outputAt(count).outPoint, accumulator: balance.toBytes() };
    const forged = { ...manifest, chunks: [...invented, last] };
    return (asked) => {
      if (asked.type === "getSnapshot")
        return { type: "snapshot", requestId: asked.requestId, manifest: forged };
      if (asked.type !== "getSnapshotChunk") return honest(asked);
      const { requestId, index } = asked.request;
      return { type: "snapshotChunk", requestId, records: encodeOutputs([outputAt(index)]) };
    };
  }

  it("is deleted for another peer's, even if most peers offer it", () => {
    world.maxOutputs = real.length;
    for (const id of ["a", "b"]) world.join(id, inventing(100));
    world.join("c", honest);
    world.run();
    expectRestored(world, 40);
    const asked = world.count("a", "getSnapshotChunk") + world.count("b", "getSnapshotChunk");
    expect(asked).toBeGreaterThan(real.length);
    expect(asked).toBeLessThan(2 * real.length);
  });

  it("ends the join if no peer offers another one", () => {
    world.maxOutputs = 1;
    world.join("a", honest);
    world.run();
    expect(world.outcome).toMatchObject({ code: "STORE_DISK_FULL" });
    expect(world.written.utxos.length).toBeLessThan(real.length);
  });
});
