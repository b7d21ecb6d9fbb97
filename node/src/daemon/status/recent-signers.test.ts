import { toHex } from "@timecoin/protocol/codec/hex";
import { BLOCK, CERTIFICATE } from "@timecoin/protocol/test/sample-messages";
import type { Certificate, CertifiedBlock } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { PeerBook } from "../../driver/peers/peer-book.ts";
import type { Peer } from "../../ports.ts";
import { RecentSigners, type RecentSignersOptions } from "./recent-signers.ts";

const validators = [0, 1, 2, 3].map((i) => ({
  publicKey: new Uint8Array(32).fill(i + 1),
  nodeKey: new Uint8Array(32).fill(i + 11),
  power: i + 1,
}));
const keys = (...indices: readonly number[]): string[] =>
  indices.map((i) => toHex(new Uint8Array(32).fill(i + 1)));

const commitOf = (height: number, ...indices: readonly number[]): Certificate => ({
  ...CERTIFICATE,
  height,
  signers: validators.map((_, i) => indices.includes(i)),
});

/** Block `height` with the certificates in it and of it, as lists of signers. */
function certified(
  height: number,
  signed: readonly number[],
  before?: readonly number[],
): CertifiedBlock {
  const lastCommit = before === undefined ? undefined : commitOf(height - 1, ...before);
  const header = { ...BLOCK.header, height, timestampMs: 1_000 * height };
  return { block: { ...BLOCK, header, lastCommit }, certificate: commitOf(height, ...signed) };
}

const signersOf = (self?: number, more: Partial<RecentSignersOptions> = {}) =>
  new RecentSigners({
    chain: { validators, validatorsAt: () => validators, selfIndexAt: () => self },
    store: { head: () => undefined, block: () => undefined },
    peers: new PeerBook(validators),
    clock: { nowMs: () => 0 },
    emptyBlockIntervalMs: 1_000,
    ...more,
  });

/** Adds blocks in which validator 3 is seven heights late, and signs up to `lastSigned`. Returns whether it counts. */
function distantChain(signers: RecentSigners, blockMs: number) {
  let height = 0;
  return (top: number, lastSigned = Infinity): boolean => {
    while (height < top) {
      const { block, certificate } = certified(++height, [0, 1, 2], [0, 1, 2]);
      const late = {
        height: height - 7,
        round: 0,
        validatorIndex: 3,
        signature: new Uint8Array(64),
      };
      const latePrecommits = late.height >= 1 && late.height <= lastSigned ? [late] : [];
      const header = { ...block.header, timestampMs: blockMs * height };
      signers.add({ block: { ...block, header, latePrecommits }, certificate });
    }
    return signers.recent().power === 10;
  };
}

describe("a validator whose precommits are all late", () => {
  it.each([
    { blockMs: 50, lastCounted: 66 },
    { blockMs: 700, lastCounted: 29 },
  ])("counts for 2 s or three heights after the last: $blockMs ms", ({ blockMs, lastCounted }) => {
    const signers = signersOf(3);
    const countsAt = distantChain(signers, blockMs);
    const counts = [20, lastCounted, lastCounted + 1].map((top) => countsAt(top, 20));
    expect([counts, signers.lastSignedHeight]).toEqual([[true, true, false], 20]);
  });

  it("does not count if they are more than 5 s late", () => {
    expect(distantChain(signersOf(), 1_000)(20)).toBe(false);
  });

  it.each([
    { nowMs: 0, claimed: 0, backAt: 29 },
    { nowMs: 1_250, claimed: 0, backAt: 33 },
    { nowMs: 0, claimed: 1_020, backAt: 32 },
  ])(
    "stops counting when its link closes at $nowMs ms and claimed height $claimed, until it signs a later block",
    ({ nowMs, claimed, backAt }) => {
      const peers = new PeerBook(validators);
      const peer = { id: "distant", nodeKey: validators[3]?.nodeKey } as Peer;
      peers.connected(peer);
      const countsAt = distantChain(signersOf(0, { peers, clock: { nowMs: () => nowMs } }), 50);
      expect(countsAt(20)).toBe(true);
      for (const link of peers.validators()) link.height = claimed;
      peers.disconnected(peer.id);
      peers.connected(peer);
      expect([20, backAt - 1, backAt].map((top) => countsAt(top))).toEqual([false, false, true]);
    },
  );
});

describe("RecentSigners", () => {
  it("knows nobody before the first block", () => {
    const signers = signersOf(0);
    expect(signers.recent()).toEqual({ publicKeys: [], power: 0 });
    expect(signers.lastSignedHeight).toBe(0);
  });

  it("counts who signed any of the last three heights, with their power", () => {
    const signers = signersOf();
    signers.add(certified(1, [0]));
    signers.add(certified(2, [1]));
    signers.add(certified(3, [1, 2]));
    expect(signers.recent()).toEqual({ publicKeys: keys(0, 1, 2), power: 6 });
    signers.add(certified(4, [1]));
    expect(signers.recent()).toEqual({ publicKeys: keys(1, 2), power: 5 });
  });

  it("counts those, too, whom only the next block names", () => {
    const signers = signersOf(3);
    signers.add(certified(1, [0, 1]));
    signers.add(certified(2, [0, 1], [0, 1, 3]));
    expect(signers.recent().publicKeys).toEqual(keys(0, 1, 3));
    expect(signers.lastSignedHeight).toBe(1);
    signers.add(certified(3, [0, 3], [0, 1]));
    expect(signers.lastSignedHeight).toBe(3);
    signers.add(certified(4, [0, 1], [0, 3]));
    signers.add(certified(5, [0, 1], [0, 1]));
    signers.add(certified(6, [0, 1], [0, 1]));
    expect(signers.recent().publicKeys).toEqual(keys(0, 1));
    expect(signers.lastSignedHeight).toBe(3);
  });

  it("begins with the last blocks of the store", () => {
    const chain = [certified(1, [0]), certified(2, [1]), certified(3, [2]), certified(4, [3])];
    const store = {
      head: () => ({ height: 4 }) as ReturnType<RecentSignersOptions["store"]["head"]>,
      block: (height: number) => chain[height - 1],
    };
    const signers = signersOf(2, { store });
    expect(signers.recent().publicKeys).toEqual(keys(1, 2, 3));
    expect(signers.lastSignedHeight).toBe(3);
  });
});
