// The check detects a node that sends an invalid message, and one that accepts it.

import type { Message } from "@timecoin/protocol/codec/frames";
import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { type Block, type Certificate, PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import type {
  Proposal,
  ProposalMessage,
  RoundCertificate,
  VoteGroup,
} from "@timecoin/protocol/types/consensus";
import { expect, it } from "vitest";
import { chainOf, keyOf } from "../world/chain.ts";
import { historyOf } from "../world/history.ts";
import { Forgeries } from "./forgeries.ts";
import { Genuine } from "./genuine.ts";
import { SentMessages } from "./sent-messages.ts";

const chain = chainOf(4);
const HEIGHT = 5;
const [A, B] = [1, 2].map((byte) => new Uint8Array(32).fill(byte)) as [Uint8Array, Uint8Array];
const genuine = () => new Genuine(chain, { setAt: () => chain.set });

const groupOf = (signers: readonly number[], change: Partial<VoteGroup> = {}): VoteGroup => {
  const body = { type: PREVOTE, round: 0, blockHash: A, ...change } as const;
  const bytes = voteSignBytes(chain.genesisHash, { ...body, height: HEIGHT });
  return {
    ...body,
    signers: chain.set.map((_, index) => signers.includes(index)),
    signatures: signers.map((index) => keyOf(chain, index).sign(bytes)),
    ...change,
  };
};
const certificate = (signers: readonly number[], change: Partial<Certificate> = {}): Message => ({
  type: "certificate",
  certificate: { ...groupOf(signers), height: HEIGHT, ...change },
});
const roundCertificate = (
  kind: RoundCertificate["kind"],
  ...groups: readonly VoteGroup[]
): Message => ({
  type: "roundCertificate",
  certificate: { kind, height: HEIGHT, round: 1, groups },
});

const faultWhenSent = (message: Message): string | undefined => {
  const reported: string[] = [];
  new SentMessages(genuine(), (what) => reported.push(what)).sends(1, message);
  return reported[0]?.split(" with ")[1];
};

it("sends only valid certificates", () => {
  expect(faultWhenSent(certificate([0, 1, 2]))).toBeUndefined();
  expect(faultWhenSent(certificate([0, 1]))).toBe("power 2");
  expect(faultWhenSent(certificate([0, 1, 2], { blockHash: B }))).toBe(
    "a signature that is not its validator's",
  );
});

it("sends only round certificates that justify their round", () => {
  const nil = { blockHash: B };
  expect(
    faultWhenSent(roundCertificate("noQuorum", groupOf([0, 1]), groupOf([2, 3], nil))),
  ).toBeUndefined();
  expect(faultWhenSent(roundCertificate("noQuorum", groupOf([0, 1]), groupOf([2], nil)))).toBe(
    "3 voters, 2 of them for one value",
  );
  const precommits = (signers: readonly number[], blockHash = A) =>
    groupOf(signers, { type: PRECOMMIT, blockHash });
  expect(
    faultWhenSent(roundCertificate("precommits", precommits([0, 1]), precommits([2], B))),
  ).toBeUndefined();
  expect(
    faultWhenSent(roundCertificate("precommits", precommits([0, 1]), precommits([1], B))),
  ).toBe("a voter twice");
  expect(faultWhenSent(roundCertificate("precommits", groupOf([0, 1, 2])))).toBe(
    "votes of round 0",
  );
  const wider = { ...precommits([0, 1, 2]), signers: [true, true, true, false, false] };
  expect(faultWhenSent(roundCertificate("precommits", wider))).toBe("5 bits");
  expect(
    faultWhenSent(roundCertificate("higherVotes", groupOf([0, 1], { round: 1 }))),
  ).toBeUndefined();
  expect(faultWhenSent(roundCertificate("higherVotes", groupOf([0], { round: 1 })))).toBe(
    "1 voters, 1 of them for one value",
  );
});

it("prevotes only a block for which it has received a valid proposal", () => {
  const machine = { options: { index: 0 } };
  const [first] = historyOf(chain, 1, 1_700_000_000_000);
  const block = first?.certified.block as Block;
  const unsigned = { height: 1, round: 2, validRound: -1, proposerIndex: 3 };
  const blockHash = blockHashOf(block.header);
  const proposal: Proposal = { ...unsigned, blockHash, signature: new Uint8Array(64) };
  const signature = keyOf(chain, 3).sign(proposalSignBytes(chain.genesisHash, proposal));
  const valid = { proposal: { ...proposal, signature }, block, polc: undefined };
  const faultsOf = (round: number, ...shown: readonly ProposalMessage[]) => {
    const reported: string[] = [];
    const check = new SentMessages(genuine(), (what) => reported.push(what));
    for (const proposal of shown) check.receives(machine, { type: "proposal", proposal });
    check.prevotes(machine, { type: PREVOTE, height: 1, round, blockHash });
    return reported;
  };
  expect(faultsOf(2, valid)).toEqual([]);
  const taken = (round: number) => [
    `taken: validator 0 prevotes in 1/${round} what nobody proposed well`,
  ];
  // The check is off in runs that do not report received messages.
  expect(faultsOf(2)).toEqual([]);
  expect(faultsOf(3, valid)).toEqual(taken(3));
  expect(faultsOf(2, { ...valid, proposal })).toEqual(taken(2));
  const otherBody = { ...block, lastCommit: { ...groupOf([0]), height: 0 } };
  expect(faultsOf(2, { ...valid, block: otherBody })).toEqual(taken(2));
});

it("may drop a forged copy of a certificate that it read before the height began", () => {
  const machine = { options: { index: 0 }, height: HEIGHT - 1 };
  const reportsAfter = (early: Message) => {
    const reported: string[] = [];
    const report = (what: string) => reported.push(what);
    const found = new Forgeries({ genuine: genuine(), votes: () => true, report });
    found.receives(machine, { message: early, peerId: "other", nowMs: 0 });
    found.enters(machine, { height: HEIGHT, round: 0 });
    for (const nowMs of [1, 2])
      found.receives(machine, { message: certificate([0, 1]), peerId: "forger", nowMs });
    return reported.length;
  };
  expect(reportsAfter(certificate([0, 1, 2]))).toBe(0);
  expect(reportsAfter(certificate([0, 2]))).toBe(1);
});

it("bans a peer that sends an invalid certificate, and enters the round of a valid one", () => {
  const machine = { options: { index: 0 }, height: HEIGHT - 1 };
  const taken = (forgery: Message, act: (found: Forgeries) => void = () => undefined) => {
    const reported: string[] = [];
    const report = (what: string) => reported.push(what);
    const found = new Forgeries({ genuine: genuine(), votes: () => true, report });
    found.enters(machine, { height: HEIGHT, round: 0 });
    found.receives(machine, { message: forgery, peerId: "forger", nowMs: 0 });
    act(found);
    found.receives(machine, {
      message: { type: "getPeers" } as unknown as Message,
      peerId: "other",
      nowMs: 9,
    });
    return reported;
  };
  const TAKEN = ["taken: validator 0 takes a certificate with power 2"];
  expect(taken(certificate([0, 1, 2]))).toEqual([]);
  expect(taken(certificate([0, 1]))).toEqual(TAKEN);
  expect(taken(certificate([0, 1]), (found) => found.bans(machine, "forger"))).toEqual([]);
  // A node may drop a certificate of another height, or one that it already has, without verifying it.
  expect(taken(certificate([0, 1], { height: HEIGHT - 1 }))).toEqual([]);
  expect(
    taken(certificate([0, 1, 2]), (found) =>
      found.receives(machine, { message: certificate([0, 1]), peerId: "forger", nowMs: 1 }),
    ),
  ).toEqual([]);

  const open = roundCertificate("noQuorum", groupOf([0, 1]), groupOf([2, 3], { blockHash: B }));
  expect(taken(open, (found) => found.enters(machine, { height: HEIGHT, round: 1 }))).toEqual([]);
  expect(taken(open)).toEqual(["taken: validator 0 stays in 5/0, and 1 is open"]);
});
