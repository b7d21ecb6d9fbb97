// Measured timeouts: what the quantile promises against dishonest peers, and whole nodes on slow links.

import { toHex } from "@timecoin/protocol/codec/hex";
import { faultyPower, quorumPower } from "@timecoin/protocol/crypto/certificate";
import { PREVOTE } from "@timecoin/protocol/types/chain";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { type LinkedSetOptions, linkedSet } from "../../../test/linked-set.ts";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import { PeerBook } from "../peers/peer-book.ts";
import { quorumDelayMs } from "./quorum-delay.ts";
import { delayTo, Timing, type TimingOptions, timeoutsFor } from "./timing.ts";

const FLOOR = { proposeMs: 300, voteMs: 100 };

describe("quorumDelayMs", () => {
  it("is the delay within which a quorum responds", () => {
    const samples = [0, 40, 10, 90].map((delayMs) => ({ power: 1, delayMs }));
    expect(quorumDelayMs(samples, 3)).toBe(40);
    expect(quorumDelayMs(samples, 4)).toBe(90);
    expect(quorumDelayMs([{ power: 3, delayMs: 7 }, ...samples], 5)).toBe(10);
  });

  it("is not known below a quorum of measured validators", () => {
    const samples = [0, 40, Infinity, Infinity].map((delayMs) => ({ power: 1, delayMs }));
    expect(quorumDelayMs(samples, 3)).toBeUndefined();
    expect(quorumDelayMs([], 1)).toBeUndefined();
  });

  it("stays among the honest delays, whatever f Byzantine validators claim", async () => {
    const world = fc.integer({ min: 1, max: 31 }).chain((count) =>
      fc.record({
        delays: fc.array(fc.nat(5_000), { minLength: count, maxLength: count }),
        lies: fc.array(fc.constantFrom(0, 1e9, Infinity), {
          minLength: faultyPower(count),
          maxLength: faultyPower(count),
        }),
      }),
    );
    await fc.assert(
      fc.property(world, ({ delays, lies }) => {
        const quorum = quorumPower(delays.length);
        const honest = delays.slice(lies.length).toSorted((a, b) => a - b);
        const samples = [...lies, ...honest].map((delayMs) => ({ power: 1, delayMs }));
        const delayMs = quorumDelayMs(samples, quorum);
        expect(delayMs).toBeLessThanOrEqual(honest.at(-1) ?? 0);
        expect(delayMs).toBeGreaterThanOrEqual(honest[quorum - lies.length - 1] ?? Infinity);
      }),
    );
  });
});

describe("timeoutsFor", () => {
  const IDLE = { delayMs: 0, workMs: 0, proposalMs: 0, voteHops: 1 };

  it("gives a proposal the longest of 2 D, 3 W and 1.25 X, and votes 1.5 delays per hop", () => {
    const measured = { ...IDLE, delayMs: 200, workMs: 50 };
    expect(timeoutsFor(FLOOR, measured)).toEqual({ proposeMs: 400, voteMs: 300 });
    expect(timeoutsFor(FLOOR, { ...measured, workMs: 150 }).proposeMs).toBe(450);
    expect(timeoutsFor(FLOOR, { ...measured, proposalMs: 400 }).proposeMs).toBe(500);
    expect(timeoutsFor(FLOOR, { ...measured, voteHops: 2 }).voteMs).toBe(600);
  });

  it("stays between the configured values and 5 s and 3 s", () => {
    expect(timeoutsFor(FLOOR, { ...IDLE, delayMs: 2, workMs: 1, voteHops: 2 })).toEqual(FLOOR);
    const far = { ...IDLE, delayMs: 60_000 };
    expect(timeoutsFor(FLOOR, far)).toEqual({ proposeMs: 5_000, voteMs: 3_000 });
    const long = { proposeMs: 8_000, voteMs: 4_000 };
    expect(timeoutsFor(long, far)).toEqual(long);
  });
});

describe("delayTo", () => {
  const validatorsOf = (count: number) =>
    Array.from({ length: count }, (_, i) => {
      const key = new Uint8Array(32).fill(i + 1);
      return { publicKey: key, nodeKey: key, power: 1 };
    });

  /** D of validator 0 after each of the others has responded with these round trips. */
  function delayAfter(count: number, roundTripsMs: readonly number[]): number | undefined {
    const validators = validatorsOf(count);
    const book = new PeerBook(validators);
    for (const { nodeKey } of validators.slice(1)) {
      const id = toHex(nodeKey);
      const link = { address: id, outbound: true, connectedAtMs: 0 };
      book.connected({ id, nodeKey, role: "validator", ...link });
      for (const [nonce, tookMs] of roundTripsMs.entries()) {
        book.pinged(id, nonce, 0);
        book.ponged(id, nonce, tookMs);
      }
    }
    return delayTo(validators, 0, book.all());
  }

  it("is half of a steady round trip", () => {
    expect(delayAfter(4, [90, 100, 100, 100, 100])).toBe(50);
  });

  it("counts the first sample for its deviation too", () => {
    expect(delayAfter(4, [100])).toBe(150);
  });

  it("forgets the slow round trips of a start at the first fast one", () => {
    expect(delayAfter(4, [3_000, 2_000, 100])).toBe(150);
  });

  it("does not see stragglers below half of the last nine", () => {
    expect(delayAfter(4, [100, 900, 100, 900, 100, 900, 100, 900, 100])).toBe(50);
  });

  it("believes a link that has become slow at the fifth sample", () => {
    const steady = Array<number>(9).fill(100);
    expect(delayAfter(4, [...steady, 400, 400, 400, 400])).toBe(50);
    expect(delayAfter(4, [...steady, 400, 400, 400, 400, 400])).toBeGreaterThanOrEqual(200);
  });

  it("is doubled if no fault is tolerated", () => {
    const steady = Array<number>(9).fill(100);
    expect(delayAfter(3, steady)).toBe(100);
    expect(delayAfter(4, steady)).toBe(50);
  });

  it("is the lateness of the votes while the links have no round trip yet", () => {
    const { context, peers } = linkedSet({ count: 4, self: 0, roundTripsMs: [] });
    expect(delayTo(context.validators, 0, peers.all(), () => 70)).toBe(70);
  });

  it("is unknown before a quorum has responded", () => {
    expect(delayAfter(4, [])).toBeUndefined();
  });
});

describe("on slow links", () => {
  /** Rounds of the blocks from `first` on, with 400 ms one way. */
  function roundsAt400Ms(adaptive: boolean, first: number, count: number): readonly number[] {
    const network = new DriverNetwork({
      consensus: { adaptive },
      parameters: { messageDelayMs: 2_000 },
      delayMs: () => 400,
    });
    network.start();
    network.untilHeight(first + count, ...network.validators);
    network.checkSafety();
    const { commits } = network.at(0);
    return commits.slice(first - 1, first - 1 + count).map(({ certificate }) => certificate.round);
  }

  it("the timeouts find the delay, and round 0 decides from then on", () => {
    const rounds = roundsAt400Ms(true, 10, 20);
    expect(rounds.filter((round) => round > 0)).toEqual([]);
  });

  it("they stay as configured if they are frozen", () => {
    const rounds = roundsAt400Ms(false, 3, 5);
    expect(Math.min(...rounds)).toBeGreaterThan(0);
  });

  it("the gauges say what is waited for", () => {
    const network = new DriverNetwork({ delayMs: () => 200 });
    network.start();
    network.untilHeight(20, network.at(0));
    const { metrics } = network.at(0);
    const delay = metrics.value("consensus_delay_seconds");
    expect(delay).toBeGreaterThanOrEqual(0.2);
    expect(delay).toBeLessThan(0.4);
    const propose = metrics.value("consensus_timeout_seconds", { step: "propose" });
    expect(propose).toBeCloseTo(2 * delay, 2);
    const { timeouts } = network.at(0).node.driver.core.context;
    expect(timeouts?.proposeMs).toBe(Math.round(propose * 1_000));
  });
});

describe("Timing", () => {
  /** Validator 0, without a minimum for its timeouts. */
  function timingOf(links: Omit<LinkedSetOptions, "self">, options: Partial<TimingOptions> = {}) {
    const { context, peers } = linkedSet({ ...links, self: 0 });
    const [clock, metrics] = [new VirtualClock(), new RecordedMetrics()];
    const usual = { adaptive: true, chain: { blockWorkMs: 0 }, floor: { proposeMs: 0, voteMs: 0 } };
    const timing = new Timing({ ...usual, clock, metrics, ...options });
    const { validators } = context;
    const timeouts = (set = validators) => timing.timeouts(set, 0, peers.all(), 2);
    return { timing, clock, metrics, validators, timeouts };
  }
  const ONE_IDLE_PING = [4, 2_400, 2_400, 2_400, 2_400];

  it.each<[Omit<LinkedSetOptions, "self">, Partial<TimingOptions>, number, number]>([
    [{ count: 31, roundTripsMs: ONE_IDLE_PING }, {}, 12, 3_600],
    [{ count: 32, roundTripsMs: ONE_IDLE_PING }, { validatorsPerCore: 1 }, 12, 3_600],
    [{ count: 10, roundTripsMs: [] }, {}, 100, 150],
    [{ count: 4, roundTripsMs: [2] }, { remote: { delayMs: 10 } }, 26, 39],
    [{ count: 4 }, { remote: { delayMs: 10 }, adaptive: false }, 20, 15],
  ])("with %j and %j waits %i ms and %i ms", (links, options, proposeMs, voteMs) => {
    expect(timingOf(links, options).timeouts()).toEqual({ proposeMs, voteMs });
  });

  it("waits longer for the first three blocks of a large set on shared cores", () => {
    const { timing, timeouts } = timingOf({ count: 40 });
    for (const proposeMs of [1_600, 1_600, 1_600, 200]) {
      expect(timeouts().proposeMs).toBe(proposeMs);
      timing.committed();
    }
  });

  it("measures a validator without a link by its votes and proposals, until it leaves", () => {
    const { timing, clock, metrics, validators, timeouts } = timingOf({ count: 2, unlinked: [1] });
    const key = new Uint8Array(32).fill(2);
    const position = { height: 1, round: 0 };
    const vote = {
      ...position,
      type: PREVOTE,
      blockHash: key,
      validatorIndex: 1,
      signature: key,
    } as const;
    timing.entered(position, key);
    timing.voted(vote);
    clock.advance(100);
    timing.heardVote(vote, key);
    timing.proposalArrived(position, key);
    timeouts();
    expect(metrics.value("consensus_proposal_seconds")).toBe(0.1);
    expect(metrics.value("consensus_timeout_seconds", { step: "vote" })).toBe(0.6);
    timeouts(validators.slice(0, 1));
    expect(timeouts().voteMs).toBe(6);
  });
});
