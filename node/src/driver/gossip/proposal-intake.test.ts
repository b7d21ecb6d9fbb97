// How late and abandoned proposals count towards the measured time of proposals.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { allocation, intercept, leaderAt, spend } from "../../../test/faulty-validators.ts";

it("a compact proposal that comes after its height is measured", () => {
  let deafId = "";
  const network = new DriverNetwork({
    validators: 7,
    delayMs: (_from, to, frame) =>
      to === deafId && frame !== undefined && frameTypeOf(frame) === "proposal" ? undefined : 2,
  });
  const node = network.at(0);
  deafId = node.options.id;
  network.start(...network.nodes.slice(0, 6));
  const peer = network.loosePeer(6);
  network.untilHeight(10, node);
  expect(node.metrics.value("consensus_proposal_seconds")).toBe(0);
  for (const { block } of node.commits) {
    const proposal = network.proposalOf(block, block.header.round);
    peer.send(node, { type: "compactProposal", proposal, witnessIds: [] });
  }
  network.untilHeight(12, node);
  expect(node.metrics.value("consensus_proposal_seconds")).toBeGreaterThan(0.5);
});

it("more than f leaders that withhold their transactions do not raise the time", () => {
  const network = new DriverNetwork({
    coins: 16,
    parameters: { emptyBlockIntervalMs: 2_000, minBlockMs: 2_000 },
  });
  for (const node of network.nodes)
    intercept(node, (message, _to, send) => {
      if (["txIds", "forwardedTxs", "blockTxs", "blockPart"].includes(message.type)) return;
      send(message);
    });
  network.start();
  network.untilHeight(2);
  for (const firstCoin of [0, 8]) {
    const height = network.at(0).height + 1;
    const { driver } = leaderAt(network, network.at(0), height).node;
    for (let i = firstCoin; i < firstCoin + 8; i++) {
      const tx = spend(network, i, [allocation(network, i)], { fee: 500_000n, outputs: 115 });
      expect(driver.submit(tx).ok).toBe(true);
    }
    network.untilHeight(height);
    expect(network.at(0).commits[height - 1]?.certificate.round).toBeGreaterThan(0);
  }
  network.untilHeight(network.at(0).height + 1);
  for (const { metrics } of network.nodes)
    expect(metrics.value("consensus_proposal_seconds")).toBeLessThan(0.1);
});
