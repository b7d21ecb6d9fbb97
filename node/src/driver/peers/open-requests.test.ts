import type { Message } from "@timecoin/protocol/codec/frames";
import { describe, expect, it } from "vitest";
import { isResponse, OpenRequests } from "./open-requests.ts";

const getTxs: Message = { type: "getTxs", witnessIds: [] };
const ping: Message = { type: "ping", nonce: 1 };

describe("OpenRequests", () => {
  it("take one response for each request, of its own kind and from its own peer", () => {
    const questions = new OpenRequests();
    questions.asked("a", getTxs);
    expect(questions.answered("b", "txs")).toBe(false);
    expect(questions.answered("a", "pong")).toBe(false);
    expect(questions.answered("a", "txs")).toBe(true);
    expect(questions.answered("a", "txs")).toBe(false);
  });

  it("end with the link", () => {
    const questions = new OpenRequests();
    questions.asked("a", ping);
    questions.disconnected("a");
    expect(questions.answered("a", "pong")).toBe(false);
  });

  it("are remembered up to a bound, however many nobody answers", () => {
    const questions = new OpenRequests();
    for (let i = 0; i < 1_000; i++) questions.asked("a", getTxs);
    let answers = 0;
    while (questions.answered("a", "txs")) answers++;
    expect(answers).toBe(32);
  });

  it("know what is a response and what asks for none", () => {
    expect(["blocks", "txs", "blockTxs", "pong"].every((type) => isResponse(type as "txs"))).toBe(
      true,
    );
    expect(
      ["proposal", "vote", "status", "getBlocks"].some((type) => isResponse(type as "vote")),
    ).toBe(false);
    const questions = new OpenRequests();
    questions.asked("a", { type: "txIds", witnessIds: [] });
    expect(questions.answered("a", "txIds")).toBe(false);
  });
});
