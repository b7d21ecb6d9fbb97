// Who gets which frame under each rule of vote-relay.ts. vote-relay.test.ts runs whole nodes.

import type { Message } from "@timecoin/protocol/codec/frames";
import {
  type Certificate,
  PRECOMMIT,
  PREVOTE,
  type VoteType,
} from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { describe, expect, it } from "vitest";
import { linkedSet } from "../../../test/linked-set.ts";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import type { Step } from "../../consensus/api.ts";
import { VoteRelay, type VoteRelayOptions } from "./vote-relay.ts";

const NIL = new Uint8Array(32);
const BLOCK = new Uint8Array(32).fill(1);

/** Validator r leads round r, and validator 1 leads the next height. */
const USUAL = {
  count: 4,
  self: 3,
  voteRelay: "leader",
  unlinked: [] as readonly number[],
  absent: [] as readonly number[],
  roundTripsMs: [20],
  isPartial: false,
  round: 0,
  isDecided: false,
  othersPower: 3,
  faultyPower: 1,
  hasSplitRound: false,
  hasPolka: false,
};
type Facts = Partial<typeof USUAL>;

function relayWith(changed: Facts = {}) {
  const facts = { ...USUAL, ...changed };
  const { context, peers } = linkedSet(facts);
  const { height, leaderOrder } = context;
  /** The relay reads only the fields that a vote and a certificate share. */
  const signed = (type: VoteType, blockHash = BLOCK, round = 0) =>
    ({ type, height, round, blockHash }) as unknown as Vote & Certificate;
  const core = Object.assign(facts, {
    context,
    hasBlockPrevote: () => false,
    proposalIn: () => undefined,
    polkaOf: () => (facts.hasPolka ? signed(PREVOTE) : undefined),
    dissentIn: (round: number) => (round === 0 ? { voters: [1, 2] } : undefined),
    counted: () => [
      { round: 1, type: PREVOTE, votes: [] },
      { round: 0, type: PRECOMMIT, votes: [] },
      { round: 0, type: PREVOTE, votes: [signed(PREVOTE), undefined, signed(PREVOTE, NIL)] },
    ],
  });
  const leaders: VoteRelayOptions["leaders"] = {
    isAbsent: (index) => facts.absent.includes(index),
    from: (at, wanted) =>
      leaderOrder
        .filter((index) => index >= at.height - height + at.round && !leaders.isAbsent(index))
        .slice(0, wanted),
  };
  const receivers: string[] = [];
  const outbound = {
    to: (peerId: string) => receivers.push(peerId) > 0,
    toValidators: ({ type }: Message) => void receivers.push(`all:${type}`),
  };
  const [clock, metrics] = [new VirtualClock(), new RecordedMetrics()];
  const parts = { core, peers, leaders, outbound, clock, metrics, reach: facts };
  const idle = { chain: { blockWorkMs: 0 }, slowLeaders: { isSlow: () => false } };
  const relay = new VoteRelay({ ...facts, ...parts, ...idle } as unknown as VoteRelayOptions);
  const hops = relay.entered(context);
  const timeOut = (step: Step) => relay.onNewInput({ type: "timeout", height, round: 0, step });
  /** The receivers since the last call. */
  const sent = (): string => receivers.splice(0).join(" ");
  return { ...parts, relay, hops, signed, timeOut, sent };
}

it.each([
  ["leader", 2, 1],
  ["mesh", 1, 0],
])("with the mode %s, a vote takes %i hops", (voteRelay, expectedHops, gauge) => {
  const { hops, metrics } = relayWith({ voteRelay });
  expect([hops, metrics.value("consensus_vote_relay")]).toEqual([expectedHops, gauge]);
});

it.each<[Facts, "block" | "nil", string, string]>([
  [{}, "block", "v0", "v0 v1"],
  [{}, "nil", "all:vote", "all:vote"],
  [{ absent: [0] }, "block", "all:vote", "all:vote"],
  [{ absent: [0] }, "nil", "v1 v2 v0", "v1 v2"],
  [{ count: 32 }, "nil", "v1 v2 v0", "v1 v2"],
  [{ count: 32 }, "block", "v0", "v0 v1"],
  [{ voteRelay: "mesh" }, "block", "all:vote", "all:vote"],
])("with %j, a %s prevote goes to %s, and a precommit to %s", (facts, value, ...expected) => {
  const { relay, signed, sent } = relayWith(facts);
  const receivers = ([PREVOTE, PRECOMMIT] as const).map((type) => {
    relay.vote(signed(type, value === "nil" ? NIL : BLOCK));
    relay.reroute();
    return sent();
  });
  expect(receivers).toEqual(expected);
});

describe("relayed votes", () => {
  function voted() {
    const scene = relayWith();
    for (const type of [PREVOTE, PRECOMMIT] as const) scene.relay.vote(scene.signed(type));
    scene.sent();
    return scene;
  }

  it.each<[Facts, string]>([
    [{}, ""],
    [{ absent: [0] }, "all:vote all:vote"],
    [{ absent: [0], round: 1 }, ""],
    [{ hasSplitRound: true }, "all:vote all:vote"],
    [{ hasSplitRound: true, isDecided: true }, ""],
  ])("after %j go to '%s', and the next round is relayed", (change, expected) => {
    const { relay, core, timeOut, sent } = voted();
    Object.assign(core, change);
    timeOut("propose");
    relay.reroute();
    expect([sent(), relay.isRelayed(0), relay.isRelayed(1)]).toEqual([expected, !expected, true]);
  });

  it("are left to the rebroadcast, which ends the relay for the height", () => {
    const { relay, core, timeOut, sent } = voted();
    relay.fallBack();
    core.hasSplitRound = true;
    timeOut("propose");
    expect([sent(), relay.isRelayed(1)]).toEqual(["", false]);
  });

  it("are forgotten at the next height", () => {
    const { relay, core, sent } = voted();
    relay.entered(core.context);
    core.absent = [0];
    relay.reroute();
    expect(sent()).toBe("");
  });
});

it.each<[Facts, Step, string]>([
  [{ self: 0 }, "prevote", "all:vote all:vote"],
  [{ self: 0, count: 10, voteRelay: "mesh" }, "prevote", "all:vote all:vote"],
  [{ self: 2, absent: [0] }, "prevote", "all:vote all:vote"],
  [{ self: 0, voteRelay: "mesh" }, "prevote", ""],
  [{ self: 2 }, "prevote", ""],
  [{ self: 0 }, "propose", ""],
  [{ self: 0, hasPolka: true }, "propose", "all:certificate"],
  [{ self: 2, hasPolka: true }, "propose", ""],
])("only a collector publishes prevotes, once: %j after T_%s", (facts, step, expected) => {
  const { timeOut, sent } = relayWith(facts);
  timeOut(step);
  timeOut("rebroadcast");
  expect(sent()).toBe(expected);
});

it.each<[Facts, string | undefined]>([
  [{ round: 1 }, "v2"],
  [{ round: 2 }, undefined],
  [{ round: 1, unlinked: [2] }, undefined],
  [{ round: 1, voteRelay: "mesh" }, undefined],
])("with %j, the proposal of a split round 0 goes to %s", (facts, peerId) => {
  expect(relayWith(facts).relay.forDissenter()?.peerId).toBe(peerId);
});

it.each<[Facts, "own" | "received", "block" | "nil", string]>([
  [{}, "own", "block", "v0"],
  [{}, "received", "block", ""],
  [{ round: 1 }, "received", "block", "v1"],
  [{ round: 1 }, "received", "nil", ""],
  [{ round: 1, self: 0 }, "own", "nil", "all:certificate"],
  [{ round: 1, self: 1 }, "own", "nil", "all:certificate"],
  [{ round: 1, unlinked: [0] }, "own", "nil", "all:certificate"],
])("with %j, the %s %s polka of round 0 goes to '%s'", (facts, ...[source, value, expected]) => {
  const { relay, peers, signed, sent } = relayWith(facts);
  const polka = signed(PREVOTE, value === "nil" ? NIL : BLOCK);
  if (source === "received") relay.learned("v2", polka);
  relay.certificate(polka);
  expect([sent(), peers.get("v2")?.decidedHeight]).toEqual([expected, 0]);
});

describe("a commit certificate", () => {
  const MESH = { voteRelay: "mesh" };

  it.each<[Facts & { from?: string }, string, string]>([
    [{}, "v0 v1 v2", ""],
    [{ from: "v0" }, "", ""],
    [{ from: "v1", self: 0 }, "v2 v3", ""],
    [{ from: "v1", absent: [0] }, "", "v0 v2"],
    [MESH, "", "v0 v1 v2"],
    [{ ...MESH, self: 0 }, "v1", "v1 v2 v3"],
    [{ ...MESH, self: 0, from: "v1" }, "", "v2 v3"],
    [{ ...MESH, self: 1 }, "", "v0 v2 v3"],
    [{ ...MESH, roundTripsMs: [21] }, "v1", "v0 v1 v2"],
    [{ ...MESH, isPartial: true }, "v0 v1 v2", ""],
    [{ ...MESH, unlinked: [2] }, "v0 v1", ""],
    [{ ...MESH, othersPower: 2 }, "v0 v1 v2", ""],
    [{ ...MESH, hasSplitRound: true }, "v0 v1 v2", ""],
    [{ ...MESH, count: 3, self: 2, othersPower: 2, faultyPower: 0 }, "", "v0 v1"],
  ])("with %j goes to '%s' at once, and to '%s' after 200 ms", (facts, atOnce, later) => {
    const { relay, clock, signed, sent } = relayWith(facts);
    if (facts.from !== undefined) relay.learned(facts.from, signed(PRECOMMIT));
    relay.certificate(signed(PRECOMMIT));
    expect(sent()).toBe(atOnce);
    clock.advance(200);
    expect(sent()).toBe(later);
    expect(relay.wasRelayed(4)).toBe(facts.voteRelay === undefined && facts.absent === undefined);
  });

  it.each([
    { self: 3, down: 10, waits: true },
    { self: 3, down: 11, waits: false },
    { self: 0, down: 0, waits: false },
  ])("waits in a mesh of 32 with a quorum, except at the leader: %j", ({ self, down, waits }) => {
    const unlinked = Array.from({ length: down }, (_, i) => 20 + i);
    const { relay, signed, sent } = relayWith({ ...MESH, count: 32, self, unlinked });
    relay.certificate(signed(PRECOMMIT));
    expect(sent().includes("v5")).toBe(!waits);
  });

  it("waits only until the next one, and is sent once, and not after a stop", () => {
    const { relay, core, clock, signed, sent } = relayWith(MESH);
    const decide = (isPartial: boolean): string => {
      core.isPartial = isPartial;
      relay.certificate(signed(PRECOMMIT));
      return sent();
    };
    expect([true, false, false].map(decide)).toEqual(["v0 v1 v2", "", "v0 v1 v2"]);
    relay.stop();
    clock.advance(200);
    expect(sent()).toBe("");
  });
});
