import { expect, it } from "vitest";
import { memberVotesOf } from "./member-votes.ts";
import { Parties } from "./parties.ts";

const listed = [
  ["active", "A"],
  ["active", "B"],
  ["joining", "B"],
  ["active", "C"],
  ["leaving", "D"],
  ["registered", "C"],
].map(([state = "", rewardsTo = ""], index) => ({
  publicKey: `k${index}`,
  nodeId: `n${index}`,
  state,
  rewardsTo,
}));
const members = [{ name: "val-0", role: "Validator", publicKey: "k0", nodeId: "n0" }] as const;
const partners = [
  { name: "east", nodeIds: ["n1"] },
  { name: "fifth", nodeIds: ["n9"] },
];
const alone = new Parties({ members }, []);
const north = new Parties(
  { members, consortium: { party: "north", partners, parties: [], turn: "" } },
  listed,
);

function voteOn(kind: "admit" | "remove", nodeId: string, by: string[], parties = alone) {
  const approvals = by.map((publicKey) => ({ publicKey, expiresAtMs: 1 }));
  const memberProposals = [{ kind, nodeId, nodeKey: "", power: by.length, approvals }];
  const [vote] = memberVotesOf({ memberProposals, quorum: 3 }, listed, parties);
  return { ...vote, shares: vote?.shares.map((one) => `${one.party} ${one.validators}`) };
}

it("counts by owner, in the set whose approvals count", () => {
  expect(voteOn("remove", "n0", ["k1"])).toMatchObject({
    name: "val-0",
    party: "A",
    missing: 2,
    missingFrom: ["A", "B", "C"],
    shares: ["B 2", "C 1"],
  });
});

it("adds a registered candidate to its owner's share, and guesses no other candidate's owner", () => {
  expect(voteOn("admit", "n5", ["k0", "k1", "k2"])).toMatchObject({
    missing: 0,
    missingFrom: [],
    shares: ["A 1", "B 2", "C 2"],
  });
  expect(voteOn("admit", "n9", ["k0"]).shares?.at(-1)).toBe("the candidate's owner 1");
});

it("names the parties of a consortium, also for a partner's validator that is not listed", () => {
  expect(voteOn("admit", "n9", ["k0", "k1"], north)).toMatchObject({
    party: "fifth",
    missingFrom: ["east", "C"],
    shares: ["north 1", "east 2", "C 1", "fifth 1"],
  });
});

it("finds no vote on a chain before rules version 3", () => {
  expect(memberVotesOf({ quorum: 3 }, listed, alone)).toEqual([]);
});
