// A busy leader keeps its round, and a faulty one cannot keep it for long. Production drivers on the memory network.

import { frameTypeOf, type MessageType } from "@timecoin/protocol/codec/frames";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { invariant } from "@timecoin/protocol/types/errors";
import { describe, expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { allocation, spend } from "../../../test/faulty-validators.ts";

/** With ten validators they make a large block. */
const PAYMENTS = 80;

/** Ten validators that wait for height 3. `delaysMs` slows frames by their type, and undefined drops them. */
function waiting(emptyBlockIntervalMs = 2_000, timeoutVoteMs = 100, writeMs = 1) {
  const delaysMs = new Map<MessageType | undefined, number | undefined>();
  const network = new DriverNetwork({
    validators: 10,
    coins: PAYMENTS,
    writeMs,
    consensus: { compactFromBytes: 10_000_000, timeoutVoteMs },
    parameters: { emptyBlockIntervalMs },
    delayMs: (_from, _to, frame) => {
      const type = frame === undefined ? undefined : frameTypeOf(frame);
      return delaysMs.has(type) ? delaysMs.get(type) : 2;
    },
  });
  network.start();
  network.untilHeight(2);
  const index = leaderOf(network.at(0).node.driver.core.context, 0);
  const leader = network.nodes.find((_, i) => network.setIndexOf(i) === index);
  invariant(leader !== undefined, "every round has a leader");
  const others = network.nodes.filter((node) => node !== leader);
  return { network, delaysMs, leader, others };
}

/** Gives every node the same payments, so that all begin the height. */
function pay(network: DriverNetwork, count: number): void {
  const payments = Array.from({ length: count }, (_, i) =>
    spend(network, i, [allocation(network, i)], { fee: 20_000n, outputs: 2 }),
  );
  for (const { node } of network.nodes) for (const tx of payments) node.driver.submit(tx);
}

const rebroadcasts = (nodes: readonly TestNode[]): number =>
  nodes.reduce((sum, { metrics }) => sum + metrics.value("consensus_rebroadcasts_total"), 0);

/** The virtual time until these nodes have left round 0. */
function leaveMs(network: DriverNetwork, nodes: readonly TestNode[]): number {
  const startedAtMs = network.clock.monotonicMs();
  network.until("round 1", () => nodes.every(({ node }) => node.driver.core.round > 0));
  return network.clock.monotonicMs() - startedAtMs;
}

describe("a large block on an idle network", () => {
  it("is decided in round 0 by relayed votes, although its steps take seconds", () => {
    const { network, delaysMs, leader } = waiting();
    delaysMs.set("proposal", 1_500).set("vote", 800);
    pay(network, PAYMENTS);
    network.untilHeight(3);
    expect(leader.commits[2]?.block.transactions).toHaveLength(PAYMENTS);
    expect(leader.commits[2]?.certificate.round).toBe(0);
    expect(rebroadcasts(network.nodes)).toBe(0);
  });

  it("raises the next T_propose by its work, which falls again with empty blocks", () => {
    const { network, leader } = waiting(4_000, 100, 1_000);
    const proposeMs = () => leader.node.driver.core.context.timeouts?.proposeMs;
    pay(network, PAYMENTS);
    network.untilHeight(3);
    expect(proposeMs()).toBeGreaterThan(2 * 1_000);
    network.untilHeight(7);
    expect(proposeMs()).toBe(300);
  });

  it("does not raise it by the time for which its certificates are held back", () => {
    const { network, delaysMs, others } = waiting();
    delaysMs.set("certificate", 1_000);
    pay(network, PAYMENTS);
    network.untilHeight(3);
    for (const { node } of others) expect(node.driver.core.context.timeouts?.proposeMs).toBe(300);
  });

  it("costs its allowance if it is announced and never sent", () => {
    const { network, delaysMs, others } = waiting();
    delaysMs.set("proposal", undefined);
    pay(network, PAYMENTS);
    expect(leaveMs(network, others)).toBeCloseTo(3_300, -2);
  });

  it("is not waited for once its leader has died", () => {
    const { network, delaysMs, leader, others } = waiting();
    delaysMs.set("proposal", undefined);
    pay(network, PAYMENTS);
    network.run(1_000);
    leader.crash();
    expect(leaveMs(network, others)).toBeLessThan(50);
  });
});

it("a small block that never comes costs one T_propose", () => {
  const { network, delaysMs, others } = waiting();
  delaysMs.set("proposal", undefined);
  pay(network, 1);
  expect(leaveMs(network, others)).toBeLessThan(400);
});

it("relayed votes wait 5 s for their certificate, however long T_vote is", () => {
  const { network, delaysMs, others } = waiting(2_000, 8_000);
  delaysMs.set("certificate", undefined);
  pay(network, 1);
  const startedAtMs = network.clock.monotonicMs();
  network.untilHeight(3, ...others);
  expect(network.clock.monotonicMs() - startedAtMs).toBeCloseTo(5_000, -3);
});

it("validators that begin early without transactions wait for the leader's empty block", () => {
  const { network, leader, others } = waiting(8_000);
  for (const { node } of others) node.driver.onTimeout({ height: 3, round: 0, step: "newHeight" });
  network.untilHeight(3);
  expect(leader.commits[2]?.certificate.round).toBe(0);
  expect(rebroadcasts(network.nodes)).toBe(0);
});
