// The check detects each misbehaviour of an honest validator.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Block } from "@timecoin/protocol/types/chain";
import type { Evidence } from "@timecoin/protocol/types/evidence";
import { expect, it } from "vitest";
import { chainOf, keyOf } from "../world/chain.ts";
import { Laws } from "./laws.ts";
import { OwnMessages } from "./own-messages.ts";

const chain = chainOf(4);
const CULPRIT = 3;
const machine = { options: { index: 0 }, height: 4 };
const other = { options: { index: 1 }, height: 4 };
const [A, B] = [1, 2].map((byte) => new Uint8Array(32).fill(byte)) as [Uint8Array, Uint8Array];

const request = (height: number, round: number, step: 1 | 2 | 3) => ({
  height,
  round,
  step,
  signBytes: A,
});

/** A block of round 0, with only the fields that the check reads. */
const blockOf = (proposer: number, height: number, convicted: readonly number[] = []): Block => {
  const evidence = convicted.map((index) => ({ publicKey: keyOf(chain, index).publicKey }));
  const header = { height, round: 0, proposer: keyOf(chain, proposer).publicKey };
  return { header, evidence: evidence as Evidence[], transactions: [] } as unknown as Block;
};

function violationsOf(act: (check: OwnMessages) => void): readonly string[] {
  const reported: string[] = [];
  const report = (what: string) => reported.push(what);
  act(new OwnMessages({ laws: new Laws(chain), chain, culprits: new Set([CULPRIT]), report }));
  return reported;
}

it("signs nothing at a height that is decided", () => {
  const signing = (height: number) =>
    violationsOf((check) => check.signs(machine, request(height, 1, 2), A));
  expect(signing(5)).toEqual([]);
  expect(signing(4)).toEqual(["signs: validator 0 signs at 4/1, and 4 is decided"]);
});

it("may still precommit the decided block, from the round of its commit on", () => {
  const signing = (round: number, hash: Uint8Array) =>
    violationsOf((check) =>
      check.signs(machine, request(4, round, 3), hash, { round: 1, blockHash: A }),
    ).length;
  expect([signing(1, A), signing(2, A), signing(0, A), signing(1, B)]).toEqual([0, 0, 1, 1]);
});

it("signs nothing soon after a height that it may have signed at before its disk was lost", () => {
  const signing = (height: number) =>
    violationsOf((check) => {
      check.signs(machine, request(7, 0, 2), A);
      check.wiped(machine);
      check.signs({ ...machine }, request(7, 0, 2), A);
      check.signs(machine, request(height, 0, 2), A);
    });
  expect(signing(16)).toEqual([]);
  expect(signing(15)).toEqual([
    "signs: validator 0 signs at 15/0, as it may have before its disk was lost",
  ]);
});

it("signs nothing soon after the blocks that it caught up on after its disk was lost", () => {
  const signing = (height: number, writes: readonly (readonly number[])[]) =>
    violationsOf((check) => {
      check.wiped(machine);
      for (const [atMs, heights] of writes.entries())
        for (const written of heights) check.writes(machine, written, atMs);
      check.signs(machine, request(height, 0, 2), A);
    });
  const learned = [[1, 2, 3], [4, 5], [6]];
  expect(signing(16, learned)).toEqual([]);
  expect(signing(15, learned)).toEqual([
    "signs: validator 0 signs at 15/0, and had to learn 5 after its disk was lost",
  ]);
  // Block 1 may have been decided from live votes, so the later ones do not count as catching up.
  expect(signing(12, [[1], [2, 3]])).toEqual([]);
});

it("has proposed every block that is decided in its name", () => {
  const decided = (proposer: number, hash: Uint8Array) =>
    violationsOf((check) => {
      check.proposes(machine, request(5, 0, 1), A);
      check.decided(blockOf(proposer, 5), hash);
    });
  expect(decided(0, A)).toEqual([]);
  expect(decided(CULPRIT, B)).toEqual([]);
  expect(decided(0, B)).toEqual(["proposed: validator 0 never proposed what is decided of 5/0"]);
});

it("rejects another honest validator's proposal only if it is untimely", () => {
  const refused = (round: number, reason: string) =>
    violationsOf((check) => {
      check.proposes(machine, request(5, 0, 1), A);
      check.refuses(other, { height: 5, round, reason });
    });
  const REASON = "the ledger refuses the block";
  expect(refused(0, REASON)).toEqual([`refused: validator 1 at 5/0, an honest one's: ${REASON}`]);
  expect(refused(1, REASON)).toEqual([]);
  expect(refused(0, "stamped 800 ms from the local clock")).toEqual([]);
});

it("puts the evidence that it had when its round began into its block", () => {
  const culprit = toHex(keyOf(chain, CULPRIT).publicKey);
  const decided = (evidenceHeight: number, carried: readonly number[], before?: Block) =>
    violationsOf((check) => {
      if (before !== undefined) check.decided(before, A);
      check.detectsOffense(machine, culprit, evidenceHeight);
      check.enters(machine, { height: 6, round: 0 });
      check.proposes(machine, request(6, 0, 1), A);
      check.decided(blockOf(0, 6, carried), A);
    });
  expect(decided(5, [CULPRIT])).toEqual([]);
  expect(decided(5, [])).toEqual(["evidence: validator 0 has some and leaves it out of 6"]);
  // Evidence counts from the next height on, and only once.
  expect(decided(6, [])).toEqual([]);
  expect(decided(4, [], blockOf(CULPRIT, 5, [CULPRIT]))).toEqual([]);
});

it("must include evidence that replaced older evidence, once a block can carry it", () => {
  const culprit = toHex(keyOf(chain, CULPRIT).publicKey);
  const height = 100 + chain.genesis.parameters.maxEvidenceAgeBlocks;
  const late = { options: { index: 0 }, height: height - 1 };
  const reported = violationsOf((check) => {
    check.detectsOffense(late, culprit, 101);
    check.detectsOffense(late, culprit, height - 1);
    check.enters(late, { height, round: 0 });
    check.proposes(late, request(height, 0, 1), A);
    check.decided(blockOf(0, height, []), A);
  });
  expect(reported).toEqual([`evidence: validator 0 has some and leaves it out of ${height}`]);
});

it("may replace evidence past half of its lifetime by evidence that fits no block yet", () => {
  const culprit = toHex(keyOf(chain, CULPRIT).publicKey);
  const height = 100 + chain.genesis.parameters.maxEvidenceAgeBlocks;
  const late = { options: { index: 0 }, height: height - 1 };
  const decided = (firstHeight: number) =>
    violationsOf((check) => {
      check.detectsOffense(late, culprit, firstHeight);
      check.enters(late, { height, round: 0 });
      check.detectsOffense(late, culprit, height);
      check.proposes(late, request(height, 0, 1), A);
      check.decided(blockOf(0, height, []), A);
    });
  expect(decided(101)).toEqual([]);
  expect(decided(height - 1)).toHaveLength(1);
});

it("may leave out evidence if a peer first sent it other evidence against that validator", () => {
  const culprit = toHex(keyOf(chain, CULPRIT).publicKey);
  const reported = violationsOf((check) => {
    check.receives(machine, culprit);
    check.detectsOffense(machine, culprit, 5);
    check.enters(machine, { height: 6, round: 0 });
    check.proposes(machine, request(6, 0, 1), A);
    check.decided(blockOf(0, 6), A);
  });
  expect(reported).toEqual([]);
});
