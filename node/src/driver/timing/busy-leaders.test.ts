// A busy leader keeps its round, and a faulty one cannot keep it for long. Production drivers on the memory network.

import { frameTypeOf, type MessageType } from "@timecoin/protocol/codec/frames";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { invariant } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import type { TestNode } from "../../../test/driver-node.ts";
import { allocation, spend } from "../../../test/faulty-validators.ts";

/** Ten validators that wait for height 3. `delaysMs` slows frames by their type, and undefined drops them. */
function waiting(emptyBlockIntervalMs = 2_000, timeoutVoteMs = 100, writeMs = 1) {
  const delaysMs = new Map<MessageType | undefined, number | undefined>();
  const network = new DriverNetwork({
    validators: 10,
    coins: 1,
    writeMs,
    consensus: { timeoutVoteMs },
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

/** Gives every node the same payment, so that all begin the height. */
function pay(network: DriverNetwork): void {
  const tx = spend(network, 0, [allocation(network, 0)], { fee: 20_000n });
  for (const { node } of network.nodes) expect(node.driver.submit(tx).ok).toBe(true);
}

const rebroadcasts = (nodes: readonly TestNode[]): number =>
  nodes.reduce((sum, { metrics }) => sum + metrics.value("consensus_rebroadcasts_total"), 0);

/** The virtual time until these nodes have left round 0. */
function leaveMs(network: DriverNetwork, nodes: readonly TestNode[]): number {
  const startedAtMs = network.clock.monotonicMs();
  network.until("round 1", () => nodes.every(({ node }) => node.driver.core.round > 0));
  return network.clock.monotonicMs() - startedAtMs;
}

it("validators that are slow to store a block wait as long for the leader and its certificates", () => {
  const { network, delaysMs, leader } = waiting(4_000, 100, 600);
  const before = rebroadcasts(network.nodes);
  delaysMs.set("proposal", 1_000).set("vote", 500);
  pay(network);
  network.untilHeight(3);
  expect(leader.commits[2]?.certificate.round).toBe(0);
  expect(rebroadcasts(network.nodes)).toBe(before);
});

it("a block that never comes costs one T_propose", () => {
  const { network, delaysMs, others } = waiting();
  delaysMs.set("proposal", undefined);
  pay(network);
  expect(leaveMs(network, others)).toBeLessThan(400);
});

it("relayed votes wait 5 s for their certificate, however long T_vote is", () => {
  const { network, delaysMs, others } = waiting(2_000, 8_000);
  delaysMs.set("certificate", undefined);
  pay(network);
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
