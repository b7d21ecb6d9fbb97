import { beforeEach, expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { PeerBook } from "../peers/peer-book.ts";
import { PrunedPeers } from "./pruned-peers.ts";

const ignore = (): void => {};
let said: object[];
let clock: VirtualClock;
let peers: PeerBook;
let watch: PrunedPeers;
let head: { height: number };
let searches: number;
let hasUntried: boolean;
const VALIDATOR = new Uint8Array(32).fill(1);

beforeEach(() => {
  said = [];
  clock = new VirtualClock();
  peers = new PeerBook([{ publicKey: VALIDATOR, nodeKey: VALIDATOR, power: 1 }]);
  [searches, hasUntried] = [0, false];
  const log = {
    debug: ignore,
    info: ignore,
    warn: ignore,
    error: (fields: object) => said.push(fields),
  };
  head = { height: 10 };
  const chain = { head } as unknown as ConstructorParameters<typeof PrunedPeers>[0]["chain"];
  const search = (): boolean => {
    searches++;
    return hasUntried;
  };
  const hold = { stopHeight: Infinity };
  watch = new PrunedPeers({ clock, log, chain, peers, hold, search, isHeadRecent: () => false });
});

function peer(id: string, height: number, baseHeight: number): void {
  const link = { role: "full", address: id, outbound: true, connectedAtMs: 0 } as const;
  peers.connected({ id, nodeKey: id === "validator" ? VALIDATOR : new Uint8Array(32), ...link });
  peers.claim(id, { height, baseHeight, blockHash: new Uint8Array(32) });
}

const checkAfter = (ms: number) => () => {
  clock.advance(ms);
  watch.check();
};

it("says once a minute that no peer keeps the next block, and from where on they do", () => {
  peer("a", 90, 50);
  peer("b", 95, 12);
  watch.check();
  watch.check();
  expect(said).toEqual([{ code: "SYNC_PRUNED", height: 11, lowestKept: 12 }]);
  clock.advance(60_000);
  watch.check();
  expect(said).toHaveLength(2);
});

it("ends a node without blocks once all its peers have lacked the first for 30 s", () => {
  head.height = 0;
  peer("a", 90, 50);
  peer("new", 0, 1);
  for (const ms of [0, 60_000]) checkAfter(ms)();
  peer("new", 90, 60);
  for (const ms of [0, 29_000]) checkAfter(ms)();
  expect(checkAfter(1_000)).toThrow(expect.objectContaining({ code: "TRUST_OLD" }));
});

it("ends that node only after its search, and does not wait for another new node", () => {
  head.height = 0;
  peer("validator", 90, 50);
  peer("new", 0, 1);
  hasUntried = true;
  checkAfter(0)();
  expect([watch.lowestKept, said]).toEqual([undefined, []]);
  checkAfter(60_000)();
  expect(watch.lowestKept).toBe(50);
  hasUntried = false;
  expect(checkAfter(500)).toThrow(expect.objectContaining({ code: "TRUST_OLD" }));
});

it("searches if a peer claims the next block, and none arrives for 30 s", () => {
  peer("a", 90, 1);
  for (const ms of [0, 29_000]) checkAfter(ms)();
  expect(searches).toBe(0);
  checkAfter(1_000)();
  head.height++;
  checkAfter(1_000)();
  expect(searches).toBe(1);
});

it("is silent if one has it, and if nobody is ahead", () => {
  watch.check();
  peer("behind", 10, 5);
  watch.check();
  peer("a", 90, 50);
  peer("b", 95, 11);
  watch.check();
  expect(said).toEqual([]);
});
