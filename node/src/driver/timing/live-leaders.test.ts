// What absent leaders cost, and that a leader whom others hear is waited for. Production drivers on the memory network.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { invariant } from "@timecoin/protocol/types/errors";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type DriverNetworkOptions } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";

const INTERVAL_MS = 2_000;

/** A network that waits for height 3 to begin. Nodes in `frozen` keep their links, but no frame passes. */
function waiting(options: DriverNetworkOptions) {
  const frozen = new Set<string>();
  const network = new DriverNetwork({
    parameters: { emptyBlockIntervalMs: INTERVAL_MS },
    delayMs: (from, to) => (frozen.has(from) || frozen.has(to) ? undefined : 2),
    ...options,
  });
  network.start();
  network.untilHeight(2);
  network.run(300);
  const { context } = network.at(0).node.driver.core;
  const leader = (round: number): TestNode => {
    const node = network.nodes.find((_, i) => network.setIndexOf(i) === leaderOf(context, round));
    invariant(node !== undefined, "every round has a leader");
    return node;
  };
  return { network, frozen, leader };
}

function sent(nodes: readonly TestNode[], ...types: readonly string[]): number {
  const counts = nodes.flatMap(({ metrics }) =>
    types.map((type) => metrics.value("p2p_messages_total", { direction: "out", type })),
  );
  return counts.reduce((sum, count) => sum + count, 0);
}

/** Runs height 3 from its first start. Returns its round and its virtual time. */
function decideNext(network: DriverNetwork, nodes: readonly TestNode[]) {
  network.until("it begins", () => nodes.some(({ node }) => node.driver.core.step !== "newHeight"));
  const startedAtMs = network.clock.monotonicMs();
  network.untilHeight(3, ...nodes);
  network.checkSafety();
  const round = nodes[0]?.commits[2]?.certificate.round;
  return { round, tookMs: network.clock.monotonicMs() - startedAtMs };
}

describe("a leader without a link", () => {
  it("costs a mesh no timeout", () => {
    const { network, leader } = waiting({});
    leader(0).crash();
    const { round, tookMs } = decideNext(network, [1, 2, 3].map(leader));
    expect(round).toBe(1);
    expect(tookMs).toBeLessThan(50);
  });

  it("costs each validator a few frames and no timeout with the relay, also five in a row", () => {
    const { network, leader } = waiting({ validators: 16 });
    for (const round of [0, 1, 2, 3, 4]) leader(round).crash();
    const running = network.nodes.filter(({ isRunning }) => isRunning);
    const frames = () => sent(running, "vote", "certificate", "roundCertificate", "reach", "ping");
    const before = frames();
    const { round, tookMs } = decideNext(network, running);
    expect(round).toBe(5);
    expect(tookMs).toBeLessThan(100);
    // For each of six rounds: two votes to two collectors, and a certificate from each. A mesh sends 30.
    expect((frames() - before) / running.length / 6).toBeLessThanOrEqual(6);
  });

  it("is passed although the first collector is frozen", () => {
    const { network, leader, frozen } = waiting({ validators: 10 });
    leader(0).crash();
    network.run(10);
    frozen.add(leader(1).options.id);
    const running = [2, 3, 4, 5, 6, 7, 8, 9].map(leader);
    expect(decideNext(network, running).round).toBe(2);
    expect(running.map(({ metrics }) => metrics.value("consensus_rebroadcasts_total"))).toEqual(
      running.map(() => 0),
    );
  });

  it("is replaced as the collector if it dies after its proposal", () => {
    const { network, leader } = waiting({ validators: 10 });
    const others = [1, 2, 3, 4, 5, 6, 7, 8, 9].map(leader);
    network.until("all voted", () =>
      others.every(({ node }) => node.driver.core.step === "prevote"),
    );
    leader(0).crash();
    const { round, tookMs } = decideNext(network, others);
    expect(round).toBe(0);
    expect(tookMs).toBeLessThan(50);
  });

  it("is waited for once its votes arrive through others", () => {
    const cut = new Set<string>();
    const network = new DriverNetwork({
      delayMs: (from, to) => (cut.has(`${from}>${to}`) || cut.has(`${to}>${from}`) ? undefined : 2),
    });
    network.start();
    network.untilHeight(2);
    // A ring of four: each hears a quorum, and no round decides without forwarding.
    for (const a of [0, 1]) {
      const far = network.at(a + 2).options.id;
      cut.add(`${network.at(a).options.id}>${far}`);
      network.at(a).node.transport.cut(far);
    }
    network.untilHeight(20);
    const signed = network.at(0).commits.slice(10, 20);
    expect(signed.map(({ certificate }) => certificate.round)).toEqual(Array(10).fill(0));
    // A node that skipped the far leader would prevote nil.
    const nilPrevotes = () => network.nodes.some(({ node }) => node.driver.core.nilPower(0) > 0);
    network.until("eight more", () => nilPrevotes() || network.at(0).height >= 28);
    expect(nilPrevotes()).toBe(false);
  });
});

describe("a connected leader of 32", () => {
  it("costs each validator fewer frames than one broadcast if it is frozen", () => {
    const { network, leader, frozen } = waiting({ validators: 32 });
    frozen.add(leader(0).options.id);
    const running = network.nodes.filter((node) => node !== leader(0));
    const frames = () => sent(running, "vote", "certificate", "roundCertificate", "reach", "ping");
    const before = frames();
    expect(decideNext(network, running).round).toBe(1);
    expect((frames() - before) / running.length).toBeLessThan(31);
  });

  it("is replaced although both next collectors are frozen too", () => {
    const { network, leader, frozen } = waiting({ validators: 32 });
    for (const round of [0, 1, 2]) frozen.add(leader(round).options.id);
    const running = network.nodes.filter(({ options }) => !frozen.has(options.id));
    expect(decideNext(network, running).round).toBe(3);
  });

  it.each([
    { reached: "half", late: 16, delayMs: undefined, round: 1 },
    { reached: "half in time", late: 16, delayMs: 1_200, round: 1 },
    { reached: "a quorum in time", late: 10, delayMs: 1_200, round: 0 },
  ])("ends its round if its proposal reaches $reached", ({ late, delayMs, round }) => {
    const delayed = new Set<string>();
    const { network, leader } = waiting({
      validators: 32,
      delayMs: (from, to, frame) =>
        frame && frameTypeOf(frame) === "proposal" && delayed.has(`${from}>${to}`) ? delayMs : 2,
    });
    for (let i = 1; i <= late; i++) delayed.add(`${leader(0).options.id}>${leader(i).options.id}`);
    const decided = decideNext(network, network.nodes);
    expect(decided.round).toBe(round);
    expect(decided.tookMs).toBeLessThan(8_000);
  });
});

describe("a leader that returns after some blocks", () => {
  it("costs no timeout while it has links but has not caught up, and leads again afterwards", () => {
    const slow = new Set<string>();
    const network = new DriverNetwork({
      parameters: { emptyBlockIntervalMs: INTERVAL_MS },
      consensus: { timeoutProposeMs: 1_000 },
      // It is heard, but blocks reach it only after a long time.
      delayMs: (_, to) => (slow.has(to) ? 20_000 : 2),
    });
    network.start();
    network.untilHeight(2);
    const [watched, returning] = [network.at(0), network.at(3)];
    returning.crash();
    network.untilHeight(6, watched);
    slow.add(returning.options.id);
    returning.start();
    const isNextLeader = () => {
      const { context, step } = watched.node.driver.core;
      return step === "newHeight" && leaderOf(context, 0) === network.setIndexOf(3);
    };
    network.until("it is the next leader", isNextLeader);
    expect(watched.node.transport.peers()).toHaveLength(3);
    const { height } = watched;
    network.until("it begins", () => watched.node.driver.core.step !== "newHeight");
    const startedAtMs = network.clock.monotonicMs();
    network.untilHeight(height + 1, watched);
    expect(network.clock.monotonicMs() - startedAtMs).toBeLessThan(50);
    slow.clear();
    network.untilHeight(32);
    expect(watched.commits.slice(24).filter(({ certificate }) => certificate.round > 0)).toEqual(
      [],
    );
  });
});

describe("leaders that are frozen with their links open", () => {
  it("cost a timeout only until a probe is overdue, and lead again once they respond", () => {
    const consensus = { timeoutProposeMs: 1_000 };
    const { network, leader, frozen } = waiting({ validators: 13, consensus });
    for (const round of [0, 1, 2, 3]) frozen.add(leader(round).options.id);
    const running = network.nodes.filter(({ options }) => !frozen.has(options.id));
    const { round, tookMs } = decideNext(network, running);
    expect(round).toBe(4);
    // Four timeouts are 5.4 s.
    expect(tookMs).toBeLessThan(3_000);
    frozen.clear();
    network.untilHeight(20);
    const rounds = network.at(0).commits.map(({ certificate }) => certificate.round);
    expect(rounds.slice(12).filter((later) => later > 0)).toEqual([]);
  });
});
