// Parties with one validator each, whose plans meet on a shared list of approvals.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { publicKeyOf as keyOfSeed, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { MAX_MEMBER_APPROVALS } from "@timecoin/protocol/types/limits";
import type { MemberProposalView, Rules } from "@timecoin/sdk/validators/rules";
import { describe, expect, it } from "vitest";
import { assessed, CHAIN, healthyFacts, withMembers } from "../../../test/facts-fixture.ts";
import type { VotesSpec } from "../../api/votes-spec.ts";
import type { VoteStep } from "../actions.ts";
import type { Facts } from "../facts.ts";
import { healthOf } from "../health/health.ts";
import { quorumOf } from "../health/quorum.ts";
import { stopRuleOf } from "../membership/gap.ts";
import { plan } from "../plan.ts";
import { planVote } from "../rules/vote.ts";
import { nextNewcomer } from "./newcomers.ts";
import { sharesAfter } from "./tally.ts";

const keys: string[] = [];
const publicKeyOf = (index: number) =>
  (keys[index] ??= toHex(keyOfSeed(new Uint8Array(32).fill(index))));
const nodeKeyOf = (index: number) => publicKeyOf(100 + index);
const idOf = (index: number) => nodeIdOf(fromHex(nodeKeyOf(index)));
const candidate = (index: number) => ({ publicKey: publicKeyOf(index), nodeKey: nodeKeyOf(index) });
const range = (from: number, count: number) => Array.from({ length: count }, (_, i) => from + i);
const removing = (...indexes: number[]) => ({ remove: indexes.map((i) => ({ nodeId: idOf(i) })) });

class Chain {
  proposals: MemberProposalView[] = [];
  paid = 0;
  readonly size: number;
  down: readonly number[];
  version = 3;

  constructor(size: number, down: readonly number[] = []) {
    this.size = size;
    this.down = down;
  }

  factsOf(party: number, votes: VotesSpec, replicas = 1): Facts {
    const members = range(0, this.size).map((i) => ({
      ...candidate(i),
      nodeId: idOf(i),
      owner: `owner-${i}`,
      state: "Voting" as const,
      member: i === party ? "val-0" : undefined,
      isSigning: !this.down.includes(i),
    }));
    const active = {
      version: this.version,
      since: 0,
      parameters: { minValidators: "4" },
      admitsByVote: true,
    };
    const rules = { active, proposals: [], memberProposals: this.proposals, quorum: this.quorum };
    const othersSigning = this.size - 1 - this.down.length;
    const chain = { ...CHAIN, others: this.size - 1, othersSigning, minValidators: 1, members };
    const spec = { votes, consortium: { party: "own" }, validators: { replicas } };
    const facts = withMembers(healthyFacts({ spec }), (each, i) => {
      const identity = { publicKey: publicKeyOf(party), keyHash: "", nodeID: idOf(party) };
      return i === 0 ? { ...each, identity: { state: "Present", identity } } : each;
    });
    if (facts.genesis.state !== "Present") throw new Error("no genesis");
    const { genesis } = facts.genesis;
    const own = { name: "val-0", publicKey: publicKeyOf(party), nodeID: idOf(party) };
    const roster = { ...genesis.roster, validators: genesis.roster.validators.with(0, own) };
    return {
      ...facts,
      genesis: { state: "Present", genesis: { ...genesis, roster } },
      chain: { ...chain, validators: members, rules: rules as unknown as Rules },
    };
  }

  get quorum(): number {
    return quorumOf(this.size);
  }

  get approved(): readonly MemberProposalView[] {
    return this.proposals.filter(({ power }) => power >= this.quorum);
  }

  take(party: number, { kind, nodeId, nodeKey, publicKey, approves }: VoteStep): void {
    const own = { publicKey: publicKeyOf(party), expiresAtMs: 0 };
    const isOwn = (each: typeof own) => each.publicKey === own.publicKey;
    const before = this.proposals.find((each) => each.nodeId === nodeId)?.approvals ?? [];
    expect(before.some(isOwn)).toBe(!approves);
    const approvals = approves ? [...before, own] : before.filter((each) => !isOwn(each));
    const change = { kind: kind === "Admit" ? "admit" : "remove", nodeId, nodeKey } as const;
    this.proposals = [
      ...this.proposals.filter((each) => each.nodeId !== nodeId),
      { ...change, publicKey, approvals, power: approvals.length },
    ].filter(({ power }) => power > 0);
    const held = this.proposals.filter((each) => each.approvals.some(isOwn));
    expect(held.length).toBeLessThanOrEqual(MAX_MEMBER_APPROVALS);
    this.paid++;
  }

  /** In each round all parties decide on the same state, until none has anything to send. */
  settle(specs: readonly VotesSpec[]): void {
    for (let round = 0; round < 100; round++) {
      const steps = specs
        .map((votes, party) => plan(this.factsOf(party, votes)))
        .map((each) => each.revokeUnsafeVote ?? each.voteOnMember);
      if (!steps.some(Boolean)) return;
      for (const [party, step] of steps.entries()) if (step) this.take(party, step);
    }
    throw new Error("the parties keep paying");
  }
}

describe("more changes than a validator has slots", () => {
  const admitting = (indexes: readonly number[]) => ({ admit: indexes.map(candidate) });

  it("get a quorum whatever the order of the lists, and whatever each party approved first", () => {
    const chain = new Chain(4);
    const common = range(10, 40);
    chain.settle([0, 12, 24].map((from) => admitting(common.slice(from, from + 16))));
    const specs = [common, common.toReversed(), common].map(admitting);
    chain.settle(specs);
    expect(chain.approved).toHaveLength(16);
    const { votes: status } = plan(chain.factsOf(0, admitting(common)));
    expect(status.filter(({ waiting }) => waiting?.includes("16 other changes"))).toHaveLength(24);
  });

  it("do not keep out one that another party approves, or a removal", () => {
    const chain = new Chain(4);
    const alone = [admitting([9]), admitting(range(10, 16)), admitting(range(30, 16))];
    chain.settle(alone);
    chain.settle(alone.map(({ admit }) => ({ admit: [...admit, candidate(9)], ...removing(3) })));
    expect(chain.approved.map(({ nodeId }) => nodeId).toSorted()).toEqual(
      [idOf(3), idOf(9)].toSorted(),
    );
  });

  it("let the party begin with the newcomer that its partners have chosen", () => {
    const chain = new Chain(4);
    const approvals = [0, 1, 2].map((i) => ({ publicKey: publicKeyOf(i), expiresAtMs: 0 }));
    const keys = { nodeId: "67".repeat(20), nodeKey: "", publicKey: "03".repeat(32) };
    chain.proposals = [{ kind: "admit", ...keys, approvals, power: 3 }];
    const facts = withMembers(chain.factsOf(0, {}, 3), (each, i) =>
      i === 0 ? each : { ...each, chainState: "New" },
    );
    expect(nextNewcomer(facts)?.member.name).toBe("val-2");
  });
});

describe("a removal", () => {
  it.each([
    ["a validator that signs, if all do", 4, [], [3], 1],
    ["a validator that is down", 4, [3], [3], 1],
    ["a validator whose party has stopped its other one", 7, [5], [6], 1],
    ["no validator that the quorum needs", 4, [2], [3], 0],
    ["only one of two that the quorum cannot both spare", 5, [2], [3, 4], 1],
  ])("is approved for %s", (...row) => {
    const [, size, down, targets, count] = row;
    const chain = new Chain(size, down);
    chain.settle([removing(...targets)]);
    expect(chain.paid).toBe(count);
    const { votes, findings } = assessed(chain.factsOf(0, removing(...targets)));
    const held = votes.filter(({ waiting }) => waiting?.includes("holds back"));
    expect(held).toHaveLength(targets.length - count);
    expect(findings.change.message.includes("would sign")).toBe(targets.length > count);
  });

  it.each([
    [[], false],
    [[2], true],
  ])(
    "that waits for minValidators holds back a vote to lower it if %j are down: %s",
    (down, isHeld) => {
      const chain = new Chain(4, down);
      for (const party of [0, 1, 2])
        chain.take(party, {
          voter: "val-0",
          approves: true,
          kind: "Remove",
          nodeId: idOf(3),
          nodeKey: nodeKeyOf(3),
        });
      const spec = { version: 3, parameters: { minValidators: 3 } };
      const { approver, progress } = planVote(chain.factsOf(0, removing(3)), spec, undefined);
      expect(progress?.message.includes("2 of 3 validators would sign")).toBe(isHeld);
      if (isHeld) expect(approver).toBeUndefined();
    },
  );

  it("that waits is revoked while it would halt the chain, and approved again afterwards", () => {
    const chain = new Chain(4);
    const specs = [removing(3), removing(3), removing(3)];
    const approvalsIfDown = (...down: number[]): number => {
      chain.down = down;
      chain.settle(down.includes(2) ? specs.slice(0, 2) : specs);
      return chain.proposals[0]?.power ?? 0;
    };
    expect([approvalsIfDown(), approvalsIfDown(2), approvalsIfDown(), approvalsIfDown(3)]).toEqual([
      3, 1, 3, 3,
    ]);
    expect(chain.paid).toBe(7);
  });

  it("gets no new approval under rules version 4 while too few sign, and loses none", () => {
    const chain = new Chain(4);
    chain.version = 4;
    chain.settle([removing(3)]);
    chain.down = [2];
    chain.settle([removing(3), removing(3)]);
    const waitOf = (party: number) => plan(chain.factsOf(party, removing(3))).votes[0]?.waiting;
    expect([chain.paid, waitOf(0), waitOf(1)]).toEqual([
      1,
      undefined,
      expect.stringContaining("holds back"),
    ]);
  });

  it("that a quorum approves counts as an exit for a stop, unless it waits for minValidators", () => {
    const chain = new Chain(4);
    chain.settle([removing(3), removing(3), removing(3)]);
    const neededAt = (minValidators: number): number => {
      const own = chain.factsOf(0, removing(3));
      const facts = { ...own, chain: own.chain && { ...own.chain, minValidators } };
      return stopRuleOf(facts, healthOf(facts)).needed;
    };
    expect([neededAt(3), neededAt(4)]).toEqual([4, 3]);
  });

  it("that would halt the chain is revoked even while the spec is refused", () => {
    const chain = new Chain(4);
    chain.settle([removing(3)]);
    chain.down = [2];
    const facts = { ...chain.factsOf(0, removing(3)), refusal: "a quota is full" };
    expect(plan(facts).revokeUnsafeVote).toMatchObject({ approves: false, nodeId: idOf(3) });
  });

  it("is the same for all parties if the quorum can spare only one of two", () => {
    const chain = new Chain(5, [2]);
    chain.settle([removing(3), removing(4)]);
    chain.settle([removing(3, 4), removing(3, 4)]);
    expect(chain.proposals.map(({ power }) => power)).toEqual([2]);
  });

  it("that the spec no longer lists is revoked before a vote on the rules can let it happen", () => {
    const chain = new Chain(4);
    chain.settle([removing(3), removing(3), removing(3)]);
    const spec = { version: 3, parameters: { minValidators: 3 } };
    const message = () => planVote(chain.factsOf(0, {}), spec, undefined).progress?.message;
    expect(message()).toContain("are revoked");
    chain.settle([{}]);
    expect(message()).not.toContain("are revoked");
  });

  it("is not approved if its label names another member, and carries a member's real name", () => {
    const voteFor = (name: string, index: number) =>
      plan(new Chain(4).factsOf(0, { remove: [{ name, nodeId: idOf(index) }] }));
    expect(voteFor("val-0", 3).voteOnMember).toBeUndefined();
    expect(voteFor("val-0", 3).votes[0]?.waiting).toContain(`val-0 has the node id ${idOf(0)}`);
    expect(voteFor("west", 0).voteOnMember?.name).toBe("val-0");
  });

  it("of an unknown node costs nothing, and is reported", () => {
    const { votes, voteOnMember, findings } = assessed(new Chain(4).factsOf(0, removing(9)));
    expect([voteOnMember, votes]).toEqual([undefined, []]);
    expect(findings.change.message).toContain(`${idOf(9)} in spec.votes.remove is no validator`);
  });
});

it.each(["0".repeat(64), nodeKeyOf(7)])(
  "pays for no candidate with the vote key %s",
  (publicKey) => {
    const { votes, voteOnMember } = plan(
      new Chain(4).factsOf(0, { admit: [{ ...candidate(7), publicKey }] }),
    );
    expect(voteOnMember).toBeUndefined();
    expect(votes[0]?.waiting).toContain("two different, valid public keys");
  },
);

it("shows the shares after several changes", () => {
  const parties = ["north", "south"].map((name) => ({ name, validators: 2 }));
  const changes = [
    { kind: "Remove", party: "south" },
    { kind: "Admit", party: "east" },
  ] as const;
  expect(sharesAfter(parties, changes)).toEqual([
    { party: "north", validators: 2, percent: 50 },
    { party: "south", validators: 1, percent: 25 },
    { party: "east", validators: 1, percent: 25 },
  ]);
});
