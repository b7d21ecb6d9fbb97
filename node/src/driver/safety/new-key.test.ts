import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { describe, expect, it } from "vitest";
import type { Peer } from "../../ports.ts";
import { PeerBook } from "../peers/peer-book.ts";
import { isKeyNew } from "./new-key.ts";

const HEAD = 50;
const keyOf = (i: number) => new Uint8Array(32).fill(i + 1);
const setOf = (...members: number[]) =>
  members.map((i) => ({ publicKey: keyOf(i), nodeKey: keyOf(i), power: 1 }));

/** Validator 4 takes the place of validator 0 at the height after the next. */
const validatorsAt = (height: number) =>
  height === HEAD + 2 ? setOf(1, 2, 3, 4) : setOf(0, 1, 2, 3);

/** `claims`: by validator, the heights that it has reported on its link. */
function isNewAfter(
  claims: Record<number, number[]>,
  { mayHaveVoted = false, isHeadRecent = true } = {},
) {
  const peers = new PeerBook(validatorsAt(HEAD + 1));
  for (const [id, heights] of Object.entries(claims)) {
    peers.connected({ id, nodeKey: keyOf(Number(id)) } as Peer);
    for (const height of heights) peers.claim(id, { height, baseHeight: 1, blockHash: keyOf(0) });
  }
  const chain = { head: { height: HEAD } as ChainHead, mayHaveVoted, validatorsAt };
  return isKeyNew({ chain, peers, isHeadRecent });
}

describe("a key without a sign state", () => {
  const quorum = { 2: [HEAD], 3: [HEAD], 4: [HEAD - 9] };

  it("is new once the head has reached the first claims of a quorum, wherever they are now", () => {
    expect(isNewAfter(quorum)).toBe(true);
    expect(isNewAfter({ 2: [HEAD, 90], 3: [HEAD, 91], 4: [HEAD, 92] })).toBe(true);
  });

  it.each([
    ["one of the quorum was a block ahead", { ...quorum, 4: [HEAD + 1] }],
    ["one of the quorum was ahead and has lost its blocks since", { ...quorum, 4: [HEAD + 1, 0] }],
    ["one of the quorum has not reported", { ...quorum, 4: [] }],
    ["one of the quorum is no validator", { 2: [HEAD], 3: [HEAD], 9: [HEAD] }],
    ["the quorum is of the set before", { 0: [HEAD], 2: [HEAD], 3: [HEAD] }],
  ])("is not new if %s", (_, claims) => {
    expect(isNewAfter(claims)).toBe(false);
  });

  it("is not new if a block has given it a vote, or the head is old", () => {
    expect(isNewAfter(quorum, { mayHaveVoted: true })).toBe(false);
    expect(isNewAfter(quorum, { isHeadRecent: false })).toBe(false);
  });
});
