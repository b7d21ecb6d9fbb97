// Which block checks and which late proposals count for T_propose.

import { frameTypeOf } from "@timecoin/protocol/codec/frames";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import { BLOCK, PROPOSAL } from "@timecoin/protocol/test/sample-messages";
import { expect, it } from "vitest";
import { begun, HEIGHT, validators } from "../../../test/consensus-inputs.ts";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import type { Input } from "../../consensus/api.ts";
import { CoreView } from "../../consensus/core-view.ts";
import { step } from "../../consensus/step.ts";
import { Timing } from "../timing/timing.ts";
import { KnownMessages } from "./known-messages.ts";
import { ProposalIntake, type ProposalIntakeOptions } from "./proposal-intake.ts";

it("only the check of a valid block that is the first of its round counts", () => {
  const clock = new VirtualClock();
  const metrics = new RecordedMetrics();
  const floor = { proposeMs: 1, voteMs: 1 };
  const timing = new Timing({ clock, adaptive: true, floor, metrics });
  let state = begun();
  const known = new KnownMessages(new CoreView(() => state));
  let fault: string | undefined;
  let takesMs = 0;
  const options = {
    clock,
    timing,
    known,
    metrics,
    warnings: { warn: () => undefined },
    chain: {
      hasJudged: () => false,
      validatorsAt: () => [],
      judge: () => {
        clock.advance(takesMs);
        return fault;
      },
    },
    pace: { received: () => undefined },
    loop: {
      feed: (input: Input) => {
        const result = step(state, { nowMs: 1_000, input });
        state = result.state;
        if (result.changed) known.took(input);
      },
    },
  } as unknown as ProposalIntakeOptions;
  const intake = new ProposalIntake(options);
  const propose = (round: number, timestampMs: number): void => {
    const block = { ...BLOCK, header: { ...BLOCK.header, height: HEIGHT, round, timestampMs } };
    const proposerIndex = leaderOf(state.context, round);
    const body = { height: HEIGHT, round, validRound: -1, proposerIndex };
    const blockHash = blockHashOf(block.header);
    intake.complete(
      { proposal: { ...PROPOSAL, ...body, blockHash }, block, polc: undefined },
      undefined,
    );
  };
  const waitsMs = (): number => timing.timeouts(validators.slice(0, 1), 0, []).proposeMs;

  takesMs = 40;
  propose(0, 1);
  expect(waitsMs()).toBe(40);
  // The second of the round.
  takesMs = 2_000;
  propose(0, 2);
  expect(waitsMs()).toBe(40);
  // The first of another round, which costs nothing to make.
  fault = "invalid";
  propose(1, 3);
  expect(waitsMs()).toBe(40);
  fault = undefined;
  propose(2, 4);
  expect(waitsMs()).toBe(2_000);
});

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
