// When votes are relayed, and to whom, with peers of both protocol versions.

import { describe, expect, it } from "vitest";
import { PeerBook } from "../peers/peer-book.ts";
import { Collectors, type VoteRelayMode } from "./collectors.ts";

interface Setting {
  readonly count: number;
  readonly voteRelay?: VoteRelayMode;
  readonly roundTripMs?: number;
  /** Of a ping long ago. */
  readonly firstRoundTripMs?: number;
  readonly blockWorkMs?: number;
  readonly version?: number;
  readonly absent?: readonly number[];
  readonly self?: number;
}

/** Validator r leads round r, and has the peer id "vr". By default this node is the last. */
function collectorsOf(setting: Setting): Collectors {
  const { count, voteRelay = "auto", roundTripMs = 1, version = 4, absent = [] } = setting;
  const { self = count - 1, firstRoundTripMs = roundTripMs, blockWorkMs = 0 } = setting;
  const leaderOrder = Array.from({ length: count }, (_, index) => index);
  const validators = leaderOrder.map((index) => {
    const key = new Uint8Array(32).fill(index + 1);
    return { publicKey: key, nodeKey: key, power: 1 };
  });
  const peers = new PeerBook(validators);
  for (const [index, { nodeKey }] of validators.entries()) {
    if (index === self || absent.includes(index)) continue;
    const id = `v${index}`;
    const link = { address: id, outbound: true, connectedAtMs: 0, version };
    peers.connected({ id, nodeKey, role: "validator", ...link });
    for (let nonce = 0; nonce < 30; nonce++) {
      peers.pinged(id, nonce, 0);
      peers.ponged(id, nonce, nonce === 0 ? firstRoundTripMs : roundTripMs);
    }
  }
  const context = { height: count, validators, leaderOrder, self, parentTimestampMs: 0 };
  const collectors = new Collectors({
    voteRelay,
    chain: { blockWorkMs },
    slowLeaders: { isSlow: () => false },
    core: { context, proposalIn: () => undefined, hasBlockPrevote: () => false },
    peers,
    leaders: {
      isAbsent: (index) => absent.includes(index),
      from: ({ round }, wanted) =>
        leaderOrder.filter((index) => index >= round && !absent.includes(index)).slice(0, wanted),
    },
  });
  collectors.entered(context);
  return collectors;
}

describe("Collectors", () => {
  it.each<[Setting, boolean]>([
    [{ count: 9 }, false],
    [{ count: 10 }, true],
    [{ count: 31, roundTripMs: 100 }, false],
    [{ count: 32, roundTripMs: 100 }, true],
    [{ count: 16, roundTripMs: 100, firstRoundTripMs: 1, blockWorkMs: 50 }, true],
    [{ count: 16, roundTripMs: 100, firstRoundTripMs: 1, blockWorkMs: 5 }, false],
    [{ count: 16, roundTripMs: 100, blockWorkMs: 500 }, false],
    [{ count: 50, voteRelay: "mesh" }, false],
    [{ count: 4, voteRelay: "leader", roundTripMs: 100 }, true],
  ])("relays with %j: %s", (setting, isOn) => {
    expect(collectorsOf(setting).isOn).toBe(isOn);
  });

  it("takes the leader of each round, or the next two if it is absent", () => {
    const collectors = collectorsOf({ count: 16, absent: [1, 2, 4] });
    const links = [0, 1, 2, 3].map((round) => collectors.linksFor(round));
    expect(links).toEqual([["v0"], ["v3", "v5"], ["v3", "v5"], ["v3"]]);
  });

  it("gives a peer of version 3 only the votes that it relays itself", () => {
    expect(collectorsOf({ count: 16, version: 3 }).linksFor(0)).toBeUndefined();
    const large = { count: 32, version: 3 };
    expect(collectorsOf(large).linksFor(0)).toEqual(["v0"]);
    expect(collectorsOf(large).linksFor(1)).toBeUndefined();
    expect(collectorsOf({ ...large, absent: [0] }).linksFor(0)).toBeUndefined();
  });

  it("serves as the leader wherever others may relay", () => {
    const mesh = { voteRelay: "mesh", self: 0 } as const;
    expect(collectorsOf({ ...mesh, count: 10 }).servesAsLeader(0)).toBe(true);
    expect(collectorsOf({ ...mesh, count: 10 }).servesAsLeader(1)).toBe(false);
    expect(collectorsOf({ ...mesh, count: 9 }).servesAsLeader(0)).toBe(false);
  });
});
