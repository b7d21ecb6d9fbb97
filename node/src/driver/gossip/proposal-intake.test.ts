// Proposals that come too late still count towards the measured time of proposals.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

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
