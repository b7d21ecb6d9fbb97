import type { Message } from "@timecoin/protocol/codec/frames";
import { describe, expect, it } from "vitest";
import { isResponse, OpenRequests } from "./open-requests.ts";

const getTxs: Message = { type: "getTxs", witnessIds: [] };
const ping: Message = { type: "ping", nonce: 1 };

describe("OpenRequests", () => {
  it("take one response for each request, of its own kind and from its own peer", () => {
    const requests = new OpenRequests();
    requests.asked("a", getTxs);
    expect(requests.answered("b", "txs")).toBe(false);
    expect(requests.answered("a", "pong")).toBe(false);
    expect(requests.answered("a", "txs")).toBe(true);
    expect(requests.answered("a", "txs")).toBe(false);
  });

  it("end with the link", () => {
    const requests = new OpenRequests();
    requests.asked("a", ping);
    requests.disconnected("a");
    expect(requests.answered("a", "pong")).toBe(false);
  });

  it("are remembered up to a bound, however many nobody responds", () => {
    const requests = new OpenRequests();
    for (let i = 0; i < 1_000; i++) requests.asked("a", getTxs);
    let responses = 0;
    while (requests.answered("a", "txs")) responses++;
    expect(responses).toBe(32);
  });

  it("know what is a response and what asks for none", () => {
    expect(["blocks", "txs", "blockTxs", "pong"].every((type) => isResponse(type as "txs"))).toBe(
      true,
    );
    expect(
      ["proposal", "vote", "status", "getBlocks"].some((type) => isResponse(type as "vote")),
    ).toBe(false);
    const requests = new OpenRequests();
    requests.asked("a", { type: "txIds", witnessIds: [] });
    expect(requests.answered("a", "txIds")).toBe(false);
  });
});
