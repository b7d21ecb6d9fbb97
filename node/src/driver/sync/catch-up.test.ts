import type { BlocksRequest, Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { type CertifiedBlock, PREVOTE } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import type { Input } from "../../consensus/api.ts";
import { BlockRequester } from "../peers/block-requester.ts";
import { PeerBook } from "../peers/peer-book.ts";
import { SignHold } from "../safety/sign-hold.ts";
import { BlockSync } from "./block-sync.ts";
import { CatchUp } from "./catch-up.ts";

const network = new DriverNetwork({ fullNodes: 1 });
network.start();
network.partition(network.validators);
network.untilHeight(6, ...network.validators);
const chain = [...network.at(0).commits];
const blockAt = (height: number): CertifiedBlock => {
  const certified = chain[height - 1];
  if (certified === undefined) throw new Error(`no block ${height}`);
  return certified;
};

/** Catch-up of the full node at height 0, with one peer that claims height 6. It takes `blockMs` for each block. */
function world(blockMs = 0) {
  const clock = new VirtualClock();
  const peers = new PeerBook([]);
  const peer = {
    id: "p",
    nodeKey: new Uint8Array(32),
    role: "full",
    address: "p@host:1",
    outbound: true,
    connectedAtMs: 0,
  } as const;
  peers.connected(peer);
  peers.claim("p", { height: 6, baseHeight: 1, blockHash: new Uint8Array(32) });
  const asked: BlocksRequest[] = [];
  const outbound = {
    to: (_peerId: string, message: Message) => {
      if (message.type === "getBlocks") asked.push(message.request);
      return true;
    },
  };
  const fed: Input[] = [];
  const penalized: string[] = [];
  const requester = new BlockRequester({ clock, outbound });
  const sync = new BlockSync(
    { clock, requester, peers },
    { window: 3, requestTimeoutMs: 1_000, graceMs: 300 },
  );
  let nowMs = 0;
  const catchUp = new CatchUp({
    clock: { monotonicMs: () => (nowMs += blockMs) },
    chain: network.at(4).node.chain,
    hold: new SignHold({
      isLost: false,
      holdHeights: 10,
      othersNeeded: () => 2,
      comparedNeeded: () => 0,
      floor: 0,
      head: 0,
    }),
    peers,
    sync,
    forks: { questionsParent: () => false },
    loop: { feed: (input) => fed.push(input) },
    penalize: (_peer, { reason }) => penalized.push(reason),
    onDivergence: ({ reason }) => {
      throw new Error(reason);
    },
  });
  catchUp.advance();
  const response = (...blocks: readonly CertifiedBlock[]) => {
    const request = requester.take(peer.id, asked.at(-1)?.requestId ?? 0);
    const fault = request === undefined ? "no open request" : sync.onBlocks(request, blocks);
    catchUp.deliver();
    catchUp.advance();
    return fault;
  };
  return { catchUp, asked, fed, penalized, response };
}

describe("CatchUp", () => {
  it("hands the next block to the core, once, and asks for what follows", () => {
    const { catchUp, asked, fed, response } = world();
    expect(asked).toMatchObject([{ fromHeight: 1, count: 3 }]);
    expect(response(blockAt(1), blockAt(2), blockAt(3))).toBeUndefined();
    expect(fed).toMatchObject([{ type: "certifiedBlock", certified: blockAt(1) }]);
    expect(catchUp.brought(1)).toBe(true);
    expect(catchUp.brought(2)).toBe(false);
    catchUp.deliver();
    expect(fed.length).toBe(1);
    expect(asked.at(-1)).toMatchObject({ fromHeight: 4, count: 3 });
  });

  it.each([
    { blockMs: 10, heights: [1, 2, 3] },
    { blockMs: 2_000, heights: [1, 2] },
  ])("writes blocks $heights together if each takes $blockMs ms", ({ blockMs, heights }) => {
    const { catchUp, response } = world(blockMs);
    response(blockAt(1), blockAt(2), blockAt(3));
    const hash = toHex(blockAt(1).certificate.blockHash);
    const blocks = catchUp.withFollowers(network.at(4).node.chain.decided(blockAt(1), hash));
    expect(blocks.map(({ certified }) => certified.block.header.height)).toEqual(heights);
  });

  const bad: readonly (readonly [string, () => CertifiedBlock])[] = [
    ["is not a commit", () => changed({ type: PREVOTE })],
    ["is not a commit", () => changed({ height: 2 })],
    ["is of another block", () => changed({ blockHash: new Uint8Array(32) })],
    [
      "signature of validator",
      () => changed({ signatures: [1, 2, 3, 4].map(() => new Uint8Array(64)) }),
    ],
  ];

  it.each(bad)("penalizes who sends a block whose certificate fails: %s", (reason, make) => {
    const { catchUp, fed, penalized, response } = world();
    response(make());
    expect(fed).toEqual([]);
    expect(penalized.length).toBe(1);
    expect(penalized[0]).toContain(reason);
    expect(catchUp.brought(1)).toBe(false);
  });

  it("does not take another body under a header that was judged before", () => {
    const first = world();
    first.response(blockAt(1));
    expect(first.fed.length).toBe(1);
    const { fed, penalized, response } = world();
    const { block, certificate } = blockAt(1);
    response({ certificate, block: { ...block, transactions: [network.payment(0, 1)] } });
    expect(fed).toEqual([]);
    expect(penalized[0]).toContain("its body is not its header's");
  });
});

/** Block 1 under a changed certificate. */
function changed(change: Partial<CertifiedBlock["certificate"]>): CertifiedBlock {
  const { block, certificate } = blockAt(1);
  const signatures = change.signatures?.slice(0, certificate.signatures.length);
  const wrong = { ...certificate, ...change };
  return { block, certificate: signatures === undefined ? wrong : { ...wrong, signatures } };
}
