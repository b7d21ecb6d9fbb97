import { decodePart, encodePart } from "@timecoin/protocol/codec/snapshot-frames";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { encodeOutputs } from "@timecoin/protocol/test/encode-outputs";
import type { ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import type { Snapshot, SnapshotChunk, SnapshotRest } from "@timecoin/protocol/types/snapshot";
import { beforeEach, describe, expect, it } from "vitest";
import {
  expectRestored,
  honest,
  JoiningWorld,
  type Responder,
  snapshotOf,
  states,
} from "../../../../test/joining-world.ts";

const { head, chunks } = states.get(40) as { head: ChainHead; chunks: Utxo[][] };
/** Indices 0 and 3 are its parts, of two chunks each. */
const SNAPSHOT = snapshotOf(head, chunks.flat(), 2);
const SECOND_PART = 3;

const serving =
  ({ manifest, pieces }: Snapshot): Responder =>
  (asked) => {
    if (asked.type === "getSnapshot")
      return { type: "snapshot", requestId: asked.requestId, manifest };
    if (asked.type !== "getSnapshotChunk") return honest(asked);
    const { requestId, index } = asked.request;
    const piece = pieces[index];
    const before = pieces.slice(0, index).filter((one) => !(one instanceof Uint8Array));
    const records =
      piece instanceof Uint8Array ? piece : encodeOutputs(chunks[before.length] ?? []);
    return { type: "snapshotChunk", requestId, records };
  };

/** The snapshot with another part at `index`, and its manifest unchanged. */
function withPart(
  index: number,
  change: (a: SnapshotChunk, b: SnapshotChunk) => SnapshotChunk[],
): Snapshot {
  const part = decodePart(SNAPSHOT.pieces[index] as Uint8Array);
  const changed = change(...(part.chunks as [SnapshotChunk, SnapshotChunk]));
  return {
    ...SNAPSHOT,
    pieces: SNAPSHOT.pieces.with(index, encodePart({ ...part, chunks: changed })),
  };
}

const withRest = ({ manifest, ...others }: Snapshot, change: Partial<SnapshotRest>): Snapshot => ({
  manifest: { ...manifest, rest: { ...(manifest.rest as SnapshotRest), ...change } },
  ...others,
});

/** Keeps the sum and the order, but no chunk matches. */
const swapSums = (a: SnapshotChunk, b: SnapshotChunk): SnapshotChunk[] => [
  { ...a, accumulator: b.accumulator },
  { ...b, accumulator: a.accumulator },
];

let world: JoiningWorld;
beforeEach(() => {
  world = new JoiningWorld(50);
});

const indicesAskedOf = (id: string): number[] =>
  world.asked.flatMap(({ peer, message }) =>
    peer === id && message.type === "getSnapshotChunk" ? [message.request.index] : [],
  );

describe("a node that joins from a manifest in parts", () => {
  it.each([1, 2, 3])("of %i chunks requests each piece once, from all peers", (partChunks) => {
    const snapshot = snapshotOf(head, chunks.flat(), partChunks);
    for (const id of ["a", "b"]) world.join(id, serving(snapshot));
    world.run();
    expectRestored(world, 40);
    expect(indicesAskedOf("b")).not.toEqual([]);
    expect(["a", "b"].flatMap(indicesAskedOf).sort((a, b) => a - b)).toEqual([
      ...snapshot.pieces.keys(),
    ]);
    expect(world.banned).toEqual([]);
  });

  it("reports its progress in chunks of the whole snapshot", () => {
    world.join("validator", serving(SNAPSHOT));
    const seen = new Map<string, number>();
    for (let i = 0; i < 1_000; i++) {
      world.clock.advance(1);
      const [figures] = /^\d+ of \d+ chunks/.exec(world.sync.state) ?? [];
      if (figures !== undefined)
        seen.set(figures, world.metrics.value("state_sync_progress_ratio"));
    }
    expect([...seen]).toEqual([0, 1, 2, 3, 4].map((done) => [`${done} of 4 chunks`, done / 4]));
  });

  it.each([0, SECOND_PART])("bans only the sender of a forged part %i", (index) => {
    world.join("culprit", serving(withPart(index, swapSums)));
    world.run(3_000);
    world.join("a", serving(SNAPSHOT));
    world.run();
    expectRestored(world, 40);
    expect(indicesAskedOf("culprit").at(-1)).toBe(index);
    expect(indicesAskedOf("a")[0]).toBe(index);
    expect(world.banned).toEqual(["culprit"]);
  });

  it.each([
    ["other sums", swapSums],
    ["another order", (a: SnapshotChunk, b: SnapshotChunk) => [b, a]],
  ])("asks no honest peer for a manifest whose part has %s", (_, change) => {
    const forged = withPart(0, change);
    world.join(
      "validator",
      serving(withRest(forged, { partHash: sha256(forged.pieces[0] as Uint8Array) })),
    );
    world.join("a", serving(SNAPSHOT));
    world.run();
    expectRestored(world, 40);
    expect(indicesAskedOf("a")).toEqual([...SNAPSHOT.pieces.keys()]);
    expect(world.banned).toEqual(["validator"]);
  });

  it("continues with another peer if one leaves instead of sending a part", () => {
    world.join("leaves", (asked) => {
      if (asked.type !== "getSnapshotChunk" || asked.request.index !== SECOND_PART)
        return serving(SNAPSHOT)(asked);
      world.clock.startTimer(1, () => {
        world.leave("leaves");
        world.join("a", serving(SNAPSHOT));
      });
      return undefined;
    });
    world.run();
    expectRestored(world, 40);
    expect(indicesAskedOf("a")).toEqual([3, 4, 5]);
  });

  it("ignores a late response for a list that it has finished", () => {
    const delayed =
      (id: string, delayMs: number): Responder =>
      (asked) => {
        const response = serving(SNAPSHOT)(asked);
        if (response?.type !== "snapshotChunk") return response;
        world.clock.startTimer(delayMs, () => world.deliver(id, response));
        return undefined;
      };
    world.join("validator", delayed("validator", 3_000));
    world.join("a", delayed("a", 500));
    world.run();
    expectRestored(world, 40);
    expect([indicesAskedOf("validator")[0], indicesAskedOf("a")[0]]).toEqual([0, 0]);
    expect(world.banned).toEqual([]);
  });

  it("drops one that announces far more chunks than most peers offer", () => {
    world.join("culprit", serving(withRest(SNAPSHOT, { count: 2 ** 32 - 1 })));
    for (const id of ["a", "b"])
      world.join(id, (asked) =>
        honest(asked.type === "getSnapshot" ? { ...asked, maxHeight: 20 } : asked),
      );
    world.run();
    expectRestored(world, 20);
    expect(indicesAskedOf("culprit")).toEqual([]);
    expect(world.banned).toEqual([]);
  });

  it.each([
    ["as many validators", ["validator1"]],
    ["any number of untrusted peers", ["a", "b", "c"]],
  ])("keeps a validator's if %s announce far fewer", (_, ids) => {
    world.join("validator", serving(SNAPSHOT));
    for (const id of ids) world.join(id, serving(withRest(SNAPSHOT, { count: 1 })));
    world.run();
    expectRestored(world, 40);
    expect(ids.flatMap(indicesAskedOf)).toEqual([]);
  });
});
