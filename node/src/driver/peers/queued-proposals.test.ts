import type { Message } from "@timecoin/protocol/codec/frames";
import { MESSAGES } from "@timecoin/protocol/test/sample-messages";
import type { ProposalMessage } from "@timecoin/protocol/types/consensus";
import { expect, it } from "vitest";
import { QueuedProposals } from "./queued-proposals.ts";

/** Only the signature of a proposal is looked at. */
function proposalOf(signature: number): Message {
  const proposal = { proposal: { signature: Uint8Array.of(signature) } };
  return { type: "proposal", proposal: proposal as unknown as ProposalMessage };
}

const OTHER: Message = { type: "txIds", witnessIds: [] };

function bench() {
  const link = { queuedBytes: 1_500 };
  const queued = new QueuedProposals({ queuedBytes: () => link.queuedBytes });
  queued.sent("a", proposalOf(1), 1_000);
  queued.sent("a", OTHER, 500);
  return { link, queued };
}

it("has a proposal until its last byte has left, though later frames still wait", () => {
  const { link, queued } = bench();
  link.queuedBytes = 501;
  expect(queued.has("a", proposalOf(1))).toBe(true);
  link.queuedBytes = 500;
  expect(queued.has("a", proposalOf(1))).toBe(false);
});

it("has a proposal until its parts have left", () => {
  const { link, queued } = bench();
  queued.sent("a", proposalOf(2), 100);
  queued.sent("a", MESSAGES.blockPart, 2_000);
  link.queuedBytes = 1_000;
  expect([1, 2].map((one) => queued.has("a", proposalOf(one)))).toEqual([false, true]);
});

it("holds back no other proposal, no other message, and nothing on another link", () => {
  const { queued } = bench();
  expect(queued.has("a", proposalOf(2))).toBe(false);
  expect(queued.has("a", OTHER)).toBe(false);
  expect(queued.has("b", proposalOf(1))).toBe(false);
  queued.disconnected("a");
  expect(queued.has("a", proposalOf(1))).toBe(false);
});
