// Which votes a precommit of the node's own key forbids, if the core did not ask for that precommit.

import { PRECOMMIT, PREVOTE, type VoteType } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { begun, HEIGHT, NIL, SELF, signature } from "../../test/consensus-inputs.ts";
import type { Input } from "./api.ts";
import { returnedLocksAgainst } from "./returned-locks.ts";
import { type ConsensusState, RETAINED_ROUNDS } from "./state.ts";
import { step } from "./step.ts";

const LOCKED = new Uint8Array(32).fill(1);
const OTHER = new Uint8Array(32).fill(2);

const vote = (validatorIndex: number, type: VoteType, round: number, blockHash: Uint8Array) =>
  ({
    type: "vote",
    vote: { type, height: HEIGHT, round, blockHash, validatorIndex, signature },
  }) as const;
const ownPrecommit = (round: number): Input => vote(SELF, PRECOMMIT, round, LOCKED);

const quorum = (type: VoteType, round: number, blockHash: Uint8Array, absent: number): Input => ({
  type: "certificate",
  certificate: {
    type,
    height: HEIGHT,
    round,
    blockHash,
    signers: [0, 1, 2, 3].map((index) => index !== absent),
    signatures: [signature, signature, signature],
  },
});

const after = (...inputs: readonly Input[]): ConsensusState =>
  inputs.reduce((state, input) => step(state, { nowMs: 1_000, input }).state, begun());

const forbids = (state: ConsensusState, voteType: VoteType, round: number, blockHash = OTHER) =>
  returnedLocksAgainst(state, { type: "signVote", height: HEIGHT, voteType, round, blockHash })
    .length > 0;

it.each<[string, readonly Input[], boolean]>([
  ["an own precommit", [ownPrecommit(1)], true],
  ["an own precommit beyond the kept rounds", [ownPrecommit(9)], true],
  ["an own precommit in a commit whose block is missing", [quorum(PRECOMMIT, 1, LOCKED, 0)], true],
  [
    "an own precommit of a forgotten round",
    [ownPrecommit(1), quorum(PREVOTE, RETAINED_ROUNDS + 5, NIL, SELF)],
    true,
  ],
  ["an own precommit and one for nil", [ownPrecommit(1), vote(0, PRECOMMIT, 1, NIL)], true],
  [
    "an own precommit and two for nil, which leave it no quorum",
    [ownPrecommit(1), vote(0, PRECOMMIT, 1, NIL), vote(1, PRECOMMIT, 1, NIL)],
    false,
  ],
  ["an own precommit for nil", [vote(SELF, PRECOMMIT, 1, NIL)], false],
  ["an own prevote", [vote(SELF, PREVOTE, 1, LOCKED)], false],
  ["another validator's precommit", [vote(0, PRECOMMIT, 1, LOCKED)], false],
  ["a commit without the own precommit", [quorum(PRECOMMIT, 1, LOCKED, SELF)], false],
])("judges a prevote for another block after %s", (_, inputs, isForbidden) => {
  expect(forbids(after(...inputs), PREVOTE, 2)).toBe(isForbidden);
});

it("permits votes for the locked block, and a precommit on a later polka only", () => {
  const state = after(ownPrecommit(1));
  expect(forbids(state, PREVOTE, 2, LOCKED)).toBe(false);
  expect([0, 2].map((round) => forbids(state, PRECOMMIT, round))).toEqual([true, false]);
});

it("holds a precommit once, however often it arrives", () => {
  expect(after(ownPrecommit(1), ownPrecommit(1)).returnedLocks).toHaveLength(1);
});
