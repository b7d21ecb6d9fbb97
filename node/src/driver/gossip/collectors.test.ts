// When votes are relayed, and to whom, with peers of both protocol versions.

import { describe, expect, it } from "vitest";
import { linkedSet } from "../../../test/linked-set.ts";
import { Collectors, type VoteRelayMode } from "./collectors.ts";

interface Setting {
  readonly count: number;
  readonly voteRelay?: VoteRelayMode;
  readonly roundTripMs?: number;
  /** Of a ping long ago. */
  readonly firstRoundTripMs?: number;
  readonly blockWorkMs?: number;
  readonly absent?: readonly number[];
  readonly self?: number;
  readonly slow?: number;
  readonly hasBlockPrevote?: boolean;
}

/** Validator r leads round r, and has the peer id "vr". By default this node is the last. */
function collectorsOf(setting: Setting): Collectors {
  const { count, voteRelay = "auto", roundTripMs = 1, absent = [] } = setting;
  const { self = count - 1, firstRoundTripMs = roundTripMs, blockWorkMs = 0 } = setting;
  const roundTripsMs = [firstRoundTripMs, ...Array<number>(9).fill(roundTripMs)];
  const { context, peers } = linkedSet({ count, self, roundTripsMs, unlinked: absent });
  const { leaderOrder } = context;
  const collectors = new Collectors({
    voteRelay,
    chain: { blockWorkMs },
    slowLeaders: { isSlow: (index) => index === setting.slow },
    core: {
      context,
      proposalIn: () => undefined,
      hasBlockPrevote: () => setting.hasBlockPrevote === true,
    },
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
    [{ count: 10, roundTripMs: 20, absent: [0, 1, 2] }, true],
    [{ count: 10, absent: [0, 1, 2, 3] }, false],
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

  it("avoids a slow collector, and needs no link to itself", () => {
    expect(collectorsOf({ count: 16, slow: 0 }).linksFor(0)).toBeUndefined();
    expect(collectorsOf({ count: 16, self: 0 }).linksFor(0)).toEqual([]);
  });

  it.each<[Setting, boolean]>([
    [{ count: 32 }, true],
    [{ count: 31 }, false],
    [{ count: 32, hasBlockPrevote: true }, false],
  ])("skips the leader of one round after a nil prevote, with %j: %s", (setting, isSkipped) => {
    const collectors = collectorsOf(setting);
    collectors.prevotedNil(0);
    expect([collectors.isSkipped(0), collectors.isSkipped(1)]).toEqual([isSkipped, false]);
    collectors.entered(linkedSet({ count: setting.count, self: 1 }).context);
    expect(collectors.isSkipped(0)).toBe(false);
  });

  it("serves as the leader wherever others may relay", () => {
    const mesh = { voteRelay: "mesh", self: 0 } as const;
    expect(collectorsOf({ ...mesh, count: 10 }).servesAsLeader(0)).toBe(true);
    expect(collectorsOf({ ...mesh, count: 10 }).servesAsLeader(1)).toBe(false);
    expect(collectorsOf({ ...mesh, count: 9 }).servesAsLeader(0)).toBe(false);
  });
});
