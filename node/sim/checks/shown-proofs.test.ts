// The check detects a node that ignores a proof, and demands nothing without one.

import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import type { Certificate, VoteType } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { describe, expect, it } from "vitest";
import { chainOf, keyOf } from "../world/chain.ts";
import { Genuine } from "./genuine.ts";
import { ShownProofs } from "./shown-proofs.ts";

const HEIGHT = 5;
const CULPRIT = 3;
const chain = chainOf(4);
const machine = { options: { index: 0 } };
const BLOCK = new Uint8Array(32).fill(1);

type VoteBody = Pick<Vote, "type" | "round" | "blockHash">;

const signed = (index: number, body: VoteBody) =>
  keyOf(chain, index).sign(voteSignBytes(chain.genesisHash, { ...body, height: HEIGHT }));

const voteOf = (index: number, body: VoteBody): Vote => ({
  ...body,
  height: HEIGHT,
  validatorIndex: index,
  signature: signed(index, body),
});

const certificateOf = (signers: readonly number[], body: VoteBody): Certificate => ({
  ...body,
  height: HEIGHT,
  signers: chain.set.map((_, index) => signers.includes(index)),
  signatures: signers.map((index) => signed(index, body)),
});

function violationsOf(act: (proofs: ShownProofs) => void): readonly string[] {
  const reported: string[] = [];
  const decisions = { setAt: () => chain.set, votersAt: () => [0, 1, 2, 3] };
  const report = (what: string) => reported.push(what);
  const genuine = new Genuine(chain, decisions);
  const proofs = new ShownProofs({ culprits: new Set([CULPRIT]), decisions, genuine, report });
  proofs.enters(machine, { height: HEIGHT, round: 0 });
  act(proofs);
  return reported;
}

const deliverVotes = (
  proofs: ShownProofs,
  body: VoteBody,
  voters: readonly number[] = [1, 2],
): void => {
  for (const index of voters) proofs.receives(machine, { type: "vote", vote: voteOf(index, body) });
};
const signs = (proofs: ShownProofs, type: VoteType, round: number, blockHash = BLOCK): void => {
  const vote = { type, height: HEIGHT, round, blockHash };
  proofs.votes(machine, vote);
  proofs.holdsOwn(machine, vote);
};
const enters = (proofs: ShownProofs, round: number): void =>
  proofs.enters(machine, { height: HEIGHT, round });

const COMMIT: VoteBody = { type: 2, round: 0, blockHash: BLOCK };
const POLKA: VoteBody = { type: 1, round: 0, blockHash: BLOCK };

describe("a node that has the block, and has received its commit", () => {
  const VIOLATION = ["shown: validator 0 enters 5/2 with a commit of 0"];

  it("enters no further round: by votes, its own among them, or by a certificate", () => {
    const byVotes = violationsOf((proofs) => {
      signs(proofs, 1, 0);
      signs(proofs, 2, 0);
      enters(proofs, 1);
      deliverVotes(proofs, COMMIT);
      enters(proofs, 2);
    });
    const byCertificate = violationsOf((proofs) => {
      signs(proofs, 1, 0);
      enters(proofs, 1);
      const certificate = certificateOf([1, 2, CULPRIT], COMMIT);
      proofs.receives(machine, { type: "certificate", certificate });
      enters(proofs, 2);
    });
    expect([byVotes, byCertificate]).toEqual([VIOLATION, VIOLATION]);
  });

  it.each<[string, (proofs: ShownProofs) => void]>([
    ["it does not have the block", (proofs) => deliverVotes(proofs, COMMIT, [1, 2, 0])],
    [
      "a vote is from a culprit, which may have sent a different one before",
      (proofs) => {
        signs(proofs, 1, 0);
        deliverVotes(proofs, COMMIT, [1, 2, CULPRIT]);
      },
    ],
    [
      "a signature is not its validator's",
      (proofs) => {
        signs(proofs, 1, 0);
        signs(proofs, 2, 0);
        deliverVotes(proofs, COMMIT, [1]);
        const vote = { ...voteOf(1, COMMIT), validatorIndex: 2 };
        proofs.receives(machine, { type: "vote", vote });
        const certificate = certificateOf([1, 2], COMMIT);
        proofs.receives(machine, { type: "certificate", certificate });
      },
    ],
    [
      "it has only just signed its own vote",
      (proofs) => {
        signs(proofs, 1, 0);
        deliverVotes(proofs, COMMIT);
        signs(proofs, 2, 0);
      },
    ],
    [
      "its process has restarted since",
      (proofs) => {
        signs(proofs, 1, 0);
        signs(proofs, 2, 0);
        deliverVotes(proofs, COMMIT);
        proofs.starts(machine);
      },
    ],
  ])("may enter the next round if %s", (_name, act) => {
    const reported = violationsOf((proofs) => {
      act(proofs);
      enters(proofs, 1);
    });
    expect(reported).toEqual([]);
  });
});

describe("a node that has the block, and has received its polka", () => {
  const proposal = (validRound: number) =>
    violationsOf((proofs) => {
      signs(proofs, 1, 0);
      enters(proofs, 1);
      deliverVotes(proofs, POLKA);
      enters(proofs, 2);
      proofs.proposes(machine, { height: HEIGHT, round: 2 }, validRound);
    });

  it("proposes no older value", () => {
    expect(proposal(-1)).toEqual(["shown: validator 0 proposes 5/2 without the polka of 0"]);
    expect(proposal(0)).toEqual([]);
  });

  it("may propose an older value if the polka arrived after the round began", () => {
    const reported = violationsOf((proofs) => {
      signs(proofs, 1, 0);
      enters(proofs, 1);
      deliverVotes(proofs, POLKA);
      proofs.proposes(machine, { height: HEIGHT, round: 1 }, -1);
    });
    expect(reported).toEqual([]);
  });
});
