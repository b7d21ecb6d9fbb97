import { encodeBlocksFrame } from "@timecoin/protocol/codec/encoded-blocks";
import { type BlocksRequest, decodeFrame, type Message } from "@timecoin/protocol/codec/frames";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { MAX_SYNC_ANSWER_BYTES, MAX_SYNC_BLOCKS } from "@timecoin/protocol/types/limits";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { Peer, Store } from "../../ports.ts";
import { hasSendCapacity } from "../peers/outbound.ts";
import { PeerBook } from "../peers/peer-book.ts";
import { blockResponse } from "./block-responses.ts";

const network = new DriverNetwork({ validators: 1 });
network.start();
network.untilHeight(20);
const { store } = network.at(0);

/** The pieces that a response takes, and what is sent in the end. */
function answerOf(from: Pick<Store, "encodedBlock">, range: Omit<BlocksRequest, "requestId">) {
  const sent: Message[] = [];
  let reads = 0;
  const work = blockResponse(
    {
      store: {
        encodedBlock: (height) => {
          reads++;
          return from.encodedBlock(height);
        },
      },
      outbound: {
        blocksTo: (_peer, requestId, blocks) => {
          sent.push(decodeFrame(encodeBlocksFrame(requestId, blocks)));
        },
      },
    },
    { id: "asker" },
    { requestId: 7, ...range },
  );
  const readsOfPieces: number[] = [];
  const costsMs: number[] = [];
  for (let cost = work(); cost !== undefined; cost = work()) {
    costsMs.push(cost);
    readsOfPieces.push(reads);
    reads = 0;
  }
  return { sent, readsOfPieces, costsMs };
}

const blocksOf = (sent: readonly Message[]): readonly CertifiedBlock[] =>
  sent.flatMap((message) => (message.type === "blocks" ? message.blocks : []));

describe("a response with blocks", () => {
  it("holds the range, as far as it is here", () => {
    const heights = (fromHeight: number, count: number): number[] =>
      blocksOf(answerOf(store, { fromHeight, count }).sent).map(({ block }) => block.header.height);
    expect(heights(3, 2)).toEqual([3, 4]);
    expect(heights(0, 5)).toEqual([]);
    expect(heights(10_000, 5)).toEqual([]);
  });

  it("decodes to the stored blocks", () => {
    const { sent } = answerOf(store, { fromHeight: 1, count: 3 });
    expect(blocksOf(sent)).toEqual([1, 2, 3].map((height) => store.block(height)));
  });

  it("is sent once, under the id of its request, even if it is empty", () => {
    for (const fromHeight of [3, 10_000]) {
      const { sent } = answerOf(store, { fromHeight, count: 2 });
      expect(sent).toMatchObject([{ type: "blocks", requestId: 7 }]);
    }
  });

  it("holds no more than a message may hold", () => {
    const one = store.encodedBlock(1);
    const { sent } = answerOf({ encodedBlock: () => one }, { fromHeight: 1, count: 10_000 });
    expect(blocksOf(sent).length).toBe(MAX_SYNC_BLOCKS);
  });

  it("reads one block a piece, and each piece costs something", () => {
    const { readsOfPieces, costsMs } = answerOf(store, { fromHeight: 1, count: 15 });
    expect(Math.max(...readsOfPieces)).toBe(1);
    expect(costsMs.every((ms) => ms > 0)).toBe(true);
  });
});

describe("capacity for a response", () => {
  const peerOf = (id: string): Peer => ({
    id,
    nodeKey: new Uint8Array(32).fill(id.length),
    role: "full",
    address: `${id}@host:1`,
    outbound: false,
    connectedAtMs: 0,
  });

  it("is none if the peer has not read the last ones", () => {
    const peers = new PeerBook([]);
    peers.connected(peerOf("a"));
    const hasCapacityWith = (queuedBytes: number): boolean =>
      hasSendCapacity(
        {
          peers,
          metrics: { count: () => undefined },
          transport: { queuedBytes: () => queuedBytes },
        },
        "a",
      );
    expect(hasCapacityWith(0)).toBe(true);
    expect(hasCapacityWith(MAX_SYNC_ANSWER_BYTES)).toBe(false);
  });

  it("is bounded for all untrusted peers together, and validators do not count", () => {
    const [validator] = network.set;
    if (validator === undefined) throw new Error("the set has a validator");
    const peers = new PeerBook(network.set);
    for (let i = 0; i < 100; i++) peers.connected(peerOf(`untrusted-${i}`));
    peers.connected({ ...peerOf("validator"), nodeKey: validator.nodeKey });
    const hasCapacityWith = (queuedBytes: number, peerId: string): boolean =>
      hasSendCapacity(
        {
          peers,
          metrics: { count: () => undefined },
          transport: { queuedBytes: () => queuedBytes },
        },
        peerId,
      );
    expect(hasCapacityWith(100_000, "stranger-1")).toBe(true);
    expect(hasCapacityWith(400_000, "stranger-1")).toBe(false);
    expect(hasCapacityWith(400_000, "validator")).toBe(true);
  });
});
