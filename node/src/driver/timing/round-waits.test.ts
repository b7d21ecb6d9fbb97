// The exact time at which each timeout of a round reaches the core, and what the round's leader is charged.

import { PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import type { Step } from "../../consensus/api.ts";
import type { Progress } from "./earned-time.ts";
import { RoundWaits, type RoundWaitsOptions } from "./round-waits.ts";
import type { EndedRound } from "./slow-leaders.ts";

const KIB = 1024;
const POSITION = { height: 1, round: 0 };
const ASKED_MS = { newHeight: 0, propose: 300, prevote: 100, precommit: 100, rebroadcast: 500 };
/** When the round begins. All other times count from then. */
const START_MS = 70_000;
const MAX_POSTPONEMENTS = 100;

/** What a node knows. By default it has a payment, links to nobody, and a quick disk. */
const USUAL = {
  adaptive: true,
  validators: 4,
  validatorsPerCore: 1,
  blockWorkMs: 0,
  hasPayments: true,
  othersPower: 0,
  isRelayed: false,
  isAbsent: false,
  absentPower: 0,
  faultyPower: 1,
  limitMs: Infinity,
  hasBlockPrevote: true,
  nilPower: 2,
  hasPolka: false,
  self: 0,
  voteMs: ASKED_MS.prevote,
  /** The type of vote that the validators of `missingMs` have cast after all. */
  castType: -1,
  /** Round trips to the validators whose votes are missing. */
  missingMs: [] as readonly number[],
  /** When the parts of a block arrive. */
  partsAtMs: [] as readonly number[],
  partBytes: 16 * KIB,
  /** How late each timer fires. */
  lateMs: 0,
};
type Facts = typeof USUAL;

const every = (ms: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, i) => ms * (i + 1));

class TestRound {
  readonly ended: EndedRound[] = [];
  /** What the round has asked of the other parts. */
  readonly calls: string[] = [];
  readonly waits: RoundWaits;
  nowMs = 0;
  readonly #facts: Facts;
  readonly #core;
  #delayMs: number;

  constructor(change: Partial<Facts>) {
    const facts = { ...USUAL, ...change };
    const validators = Array.from({ length: facts.validators });
    this.#facts = facts;
    this.#core = {
      context: { height: 1, validators, leaderOrder: [1], self: facts.self },
      round: 0,
      step: "propose",
      proposeMs: ASKED_MS.propose,
      voteMs: facts.voteMs,
      faultyPower: facts.faultyPower,
      othersPower: facts.othersPower,
      hasVoted: (index: number, type: number) => index < 0 && type === facts.castType,
      hasBlockPrevote: () => facts.hasBlockPrevote,
      nilPower: () => facts.nilPower,
      polkaOf: () => (facts.hasPolka ? {} : undefined),
    };
    this.waits = new RoundWaits(this.#options() as RoundWaitsOptions);
    this.#start("newHeight");
    this.#delayMs = this.#start("propose");
  }

  vote(): void {
    this.#core.step = "prevote";
    this.waits.voted();
  }

  /** Runs a timer until the core would see it, and returns that time. */
  fire(step: Step): number {
    if (step !== "propose") this.#delayMs = this.#start(step);
    for (let fired = 0; fired < MAX_POSTPONEMENTS; fired++) {
      this.nowMs += this.#delayMs + this.#facts.lateMs;
      if (!this.waits.postpones({ ...POSITION, step })) return this.nowMs;
    }
    throw new Error(`the ${step} timeout was postponed ${MAX_POSTPONEMENTS} times`);
  }

  fail(): void {
    this.#start("propose", 1);
  }

  #start(step: Step, round = 0): number {
    const delayMs = step === "prevote" ? this.#facts.voteMs : ASKED_MS[step];
    const timeout = { ...POSITION, round, step, delayMs };
    return this.waits.started({ type: "startTimeout", ...timeout }).delayMs;
  }

  #progress(): Progress | undefined {
    const arrived = this.#facts.partsAtMs.filter((atMs) => atMs <= this.nowMs);
    const heldBytes = arrived.length * this.#facts.partBytes;
    return heldBytes === 0 ? undefined : { heldBytes, atMs: START_MS + Math.max(...arrived) };
  }

  #options(): unknown {
    const facts = this.#facts;
    const noted = (name: string) => (): void => void this.calls.push(name);
    return {
      adaptive: facts.adaptive,
      validatorsPerCore: facts.validatorsPerCore,
      clock: { monotonicMs: () => START_MS + this.nowMs },
      core: this.#core,
      chain: facts,
      peers: { validators: () => facts.missingMs.map((rttMs) => ({ rttMs })) },
      pool: { size: facts.hasPayments ? 1 : 0 },
      flow: { expectsTransactions: facts.hasPayments },
      pace: { delayMs: (hasPayments: boolean) => (hasPayments ? 0 : 1_000) },
      timers: {
        start: ({ delayMs }: { readonly delayMs: number }) => {
          this.#delayMs = delayMs;
          if (delayMs === 0) this.calls.push("skip");
        },
      },
      leaders: {
        isAbsent: () => facts.isAbsent,
        absentPower: facts.absentPower,
        review: noted("review"),
        probe: noted("probe"),
        disconnected: noted("disconnected"),
      },
      slowLeaders: {
        usualMs: 400,
        proposeLimitMs: () => facts.limitMs,
        ended: (round: EndedRound) => this.ended.push(round),
      },
      gossip: {
        relay: { isRelayed: () => facts.isRelayed, reroute: noted("reroute") },
        progressIn: () => this.#progress(),
      },
    };
  }
}

const SHARING = { validators: 50, validatorsPerCore: 25, faultyPower: 16, absentPower: 16 };

it.each<[string, number, Partial<Facts>]>([
  ["a silent leader", 300, {}],
  ["parts at the minimum rate", 1_300, { partsAtMs: every(125, 8) }],
  ["parts at half of that rate", 425, { partsAtMs: every(250, 8) }],
  ["quick parts that stop", 380, { partsAtMs: every(10, 8) }],
  ["parts without an end", 3_300, { partsAtMs: every(100, 64) }],
  ["parts that came before the round", 300, { partsAtMs: [-100] }],
  ["parts from others for an absent leader", 425, { partsAtMs: [0, 125], isAbsent: true }],
  ["an absent leader, despite slow work here", 300, { isAbsent: true, blockWorkMs: 200 }],
  ["a part that earns one more millisecond", 301, { partsAtMs: [1] }],
  ["a leader deep in debt", 50, { limitMs: 50, blockWorkMs: 200 }],
  ["parts of a leader deep in debt", 400, { limitMs: 400, partsAtMs: every(100, 8) }],
  ["a leader after slow work here", 600, { blockWorkMs: 200 }],
  ["a leader after very slow work here", 5_000, { blockWorkMs: 9_000 }],
  ["a leader of 50 on shared cores, of which 16 are absent", 2_500, SHARING],
  ["the same without payments", 300, { ...SHARING, hasPayments: false, othersPower: 17 }],
  ["the same with 8 absent", 1_250, { ...SHARING, absentPower: 8 }],
  ["the same with none absent", 300, { ...SHARING, absentPower: 0 }],
  ["a leader of a set that tolerates no fault", 300, { validators: 3, faultyPower: 0 }],
  ["a leader of 31 on shared cores", 300, { ...SHARING, validators: 31 }],
  ["a leader of 200 with a core each", 300, { validators: 200 }],
  ["a leader that has no reason to begin", 1_300, { hasPayments: false, othersPower: 1 }],
  ["a leader while timers are 20 ms late", 320, { lateMs: 20 }],
  ["a leader while timers are 50 ms late", 450, { lateMs: 50 }],
  [
    "anything with fixed timeouts",
    350,
    { adaptive: false, limitMs: 50, blockWorkMs: 200, partsAtMs: every(100, 8), lateMs: 50 },
  ],
])("the wait for %s ends after %i ms", (_, expectedMs, facts) => {
  expect(new TestRound(facts).fire("propose")).toBe(expectedMs);
});

it.each<[Step, number, Partial<Facts>]>([
  ["prevote", 100, {}],
  ["prevote", 0, { isAbsent: true }],
  ["prevote", 600, { blockWorkMs: 200 }],
  ["precommit", 100, { blockWorkMs: 200 }],
  ["prevote", 310, { missingMs: [40, 200] }],
  ["prevote", 20, { voteMs: 20 }],
  ["prevote", 70, { voteMs: 20, missingMs: [8] }],
  ["precommit", 500, { missingMs: [900] }],
  ["prevote", 100, { missingMs: [200], hasBlockPrevote: false }],
  ["prevote", 100, { missingMs: [200], adaptive: false }],
  ["prevote", 100, { isAbsent: true, hasPolka: true }],
  ["prevote", 100, { isAbsent: true, adaptive: false }],
  ["prevote", 100, { missingMs: [200], castType: PREVOTE }],
  ["precommit", 100, { missingMs: [200], castType: PRECOMMIT }],
  ["propose", 300, { blockWorkMs: 200 }],
  ["rebroadcast", 500, {}],
  ["rebroadcast", 8_000, { voteMs: 4_000 }],
  ["rebroadcast", 5_000, { voteMs: 4_000, isRelayed: true }],
  ["rebroadcast", 600, { blockWorkMs: 200 }],
  ["rebroadcast", 300, { isRelayed: true }],
  ["rebroadcast", 600, { voteMs: 400, isRelayed: true }],
  ["rebroadcast", 500, { isRelayed: true, adaptive: false }],
  ["rebroadcast", 1_250, { ...SHARING, isRelayed: true, hasPayments: false }],
  ["rebroadcast", 2_500, { ...SHARING, isRelayed: true, absentPower: 0 }],
  ["rebroadcast", 10_000, { validators: 100, validatorsPerCore: 50, isRelayed: true }],
])("the %s timeout fires %i ms after a vote, with %j", (step, expectedMs, facts) => {
  const round = new TestRound(facts);
  round.vote();
  expect(round.fire(step)).toBe(expectedMs);
});

it("a node that still receives parts rebroadcasts 2 T_vote after their deadline", () => {
  expect(new TestRound({ partsAtMs: every(125, 8) }).fire("rebroadcast")).toBe(1_500);
});

describe("a leader is charged", () => {
  const NOTHING = { leader: 1, extraMs: 0, relayedMs: 0, failedMs: 0 };

  it.each([
    { partsAtMs: every(125, 8), tookMs: 1_300, extraMs: 900, failedMs: 500 },
    { partsAtMs: [], tookMs: 300, extraMs: 0, failedMs: 300 },
  ])("$extraMs ms for parts and $failedMs ms for a failed round", ({ partsAtMs, ...charged }) => {
    const round = new TestRound({ partsAtMs });
    round.fire("propose");
    round.fail();
    expect(round.ended).toEqual([{ ...NOTHING, ...charged }]);
  });

  it.each([
    { partAtMs: 100, firedAtMs: 300, extraMs: 600 },
    { partAtMs: 100, firedAtMs: 299, extraMs: 0 },
    { partAtMs: 0, firedAtMs: 300, extraMs: 0 },
  ])("for a long round only if a part postponed a timeout that was due: %j", (row) => {
    const round = new TestRound({ partsAtMs: [row.partAtMs] });
    round.nowMs = row.firedAtMs;
    round.waits.postpones({ ...POSITION, step: "propose" });
    round.nowMs = 1_000;
    round.waits.decided();
    expect(round.ended).toEqual([{ ...NOTHING, tookMs: 1_000, extraMs: row.extraMs }]);
  });

  it("the time for which it alone had the votes", () => {
    const round = new TestRound({ isRelayed: true });
    round.nowMs = 40;
    round.vote();
    round.nowMs = 90;
    round.vote();
    round.fire("rebroadcast");
    round.nowMs = 1_000;
    round.waits.decided();
    expect(round.ended).toEqual([{ ...NOTHING, tookMs: 1_000, relayedMs: 350 }]);
  });

  it("no time for a round that failed for lack of voters", () => {
    const round = new TestRound({ isRelayed: true, nilPower: 1, missingMs: [200] });
    round.vote();
    round.fire("prevote");
    round.fail();
    expect(round.ended).toEqual([{ ...NOTHING, tookMs: 310 }]);
  });
});

it.each<[Partial<Facts>, readonly (readonly number[])[]]>([
  [{ self: 1 }, []],
  [{ isRelayed: false }, [[0, 40]]],
  [{ isRelayed: true, isAbsent: true }, [[0, 40]]],
  [{ isRelayed: true, nilPower: 1, hasPolka: true }, [[40, 40]]],
  [{ isRelayed: true, nilPower: 1, hasBlockPrevote: false }, [[40, 40]]],
])(
  "with %j, a failed round costs %j ms for relayed votes and for the failure",
  (facts, charged) => {
    const round = new TestRound(facts);
    round.vote();
    round.nowMs = 40;
    round.fail();
    expect(round.ended.map(({ relayedMs, failedMs }) => [relayedMs, failedMs])).toEqual(charged);
  },
);

it("reviews who is absent at each event of a round, and skips an absent leader until it has voted", () => {
  const round = new TestRound({ isAbsent: true });
  const { waits, calls } = round;
  expect(calls.splice(0)).toEqual(["review", "review", "reroute", "skip"]);
  waits.onDisconnect("peer");
  expect(calls.splice(0)).toEqual(["disconnected", "review", "reroute", "skip"]);
  round.vote();
  waits.onTick();
  expect(calls.splice(0)).toEqual(["review", "reroute"]);
  waits.decided();
  waits.onTick();
  round.vote();
  expect([round.fire("prevote"), calls]).toEqual([100, ["review"]]);
});

it.each([true, false])("probes the links only if the failed round timed out: %s", (hasTimedOut) => {
  const round = new TestRound({});
  if (hasTimedOut) round.fire("propose");
  round.fail();
  expect(round.calls.includes("probe")).toBe(hasTimedOut);
  expect(round.calls).not.toContain("skip");
});
