// Verifies signed messages and proofs with the simulator's own code (commit-proof.ts). A message with many receivers
// is verified once per run.

import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { type Certificate, type Height, PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import type { Proposal, RoundCertificate, Vote } from "@timecoin/protocol/types/consensus";
import type { Chain } from "../world/chain.ts";
import { fakeVerify } from "../world/keyring.ts";
import { quorumFault } from "./commit-proof.ts";
import type { Decisions } from "./decisions.ts";

type Verifiable = Vote | Certificate | RoundCertificate;
const NO_FAULT = "";

export class Genuine {
  readonly #genesisHash: Uint8Array;
  readonly #decisions: Pick<Decisions, "setAt">;
  readonly #faults = new WeakMap<Verifiable, string>();

  constructor({ genesisHash }: Pick<Chain, "genesisHash">, decisions: Pick<Decisions, "setAt">) {
    this.#genesisHash = genesisHash;
    this.#decisions = decisions;
  }

  /** Whether the validator that the vote names has signed it. */
  vote(vote: Vote): boolean {
    const fault = this.#once(vote, () => {
      const bytes = voteSignBytes(this.#genesisHash, vote);
      return this.#hasSigned(vote.height, vote.validatorIndex, vote.signature, bytes)
        ? NO_FAULT
        : "a wrong signature";
    });
    return fault === undefined;
  }

  /** Whether the proposer that the proposal names has signed it. The block is not checked. */
  proposal(proposal: Proposal): boolean {
    const bytes = proposalSignBytes(this.#genesisHash, proposal);
    return this.#hasSigned(proposal.height, proposal.proposerIndex, proposal.signature, bytes);
  }

  /** Why the certificate is invalid, if it is. */
  certificateFault(certificate: Certificate): string | undefined {
    return this.#once(certificate, () => {
      const validators = this.#decisions.setAt(certificate.height);
      return quorumFault(certificate, { genesisHash: this.#genesisHash, validators }) ?? NO_FAULT;
    });
  }

  /** Why the round certificate is invalid, if it is (docs/reference/protocol.md#round-certificates). */
  roundCertificateFault(certificate: RoundCertificate): string | undefined {
    return this.#once(certificate, () => this.#roundFault(certificate) ?? NO_FAULT);
  }

  #roundFault({ kind, height, round, groups }: RoundCertificate): string | undefined {
    const members = this.#decisions.setAt(height).length;
    const type = kind === "precommits" ? PRECOMMIT : PREVOTE;
    const voters = new Set<number>();
    let best = 0;
    for (const group of groups) {
      const isOfRoundBefore = group.round === round - 1 && group.type === type;
      if (kind === "higherVotes" ? group.round < round : !isOfRoundBefore) {
        return `votes of round ${group.round}`;
      }
      if (group.signers.length !== members) return `${group.signers.length} bits`;
      const signers = [...group.signers.keys()].filter((index) => group.signers[index] === true);
      const bytes = voteSignBytes(this.#genesisHash, { ...group, height });
      const isSigned = signers.every((index, i) => {
        const signature = group.signatures[i];
        return signature !== undefined && this.#hasSigned(height, index, signature, bytes);
      });
      if (!isSigned) return "a wrong signature";
      if (signers.some((index) => voters.has(index))) return "a voter twice";
      for (const index of signers) voters.add(index);
      best = Math.max(best, signers.length);
    }
    const isQuorum = (power: number): boolean => 3 * power > 2 * members;
    const isProof = {
      precommits: isQuorum(voters.size),
      noQuorum: !isQuorum(best + members - voters.size),
      higherVotes: 3 * voters.size >= members,
    }[kind];
    return isProof ? undefined : `${voters.size} voters, ${best} of them for one value`;
  }

  #hasSigned(height: Height, index: number, signature: Uint8Array, bytes: Uint8Array): boolean {
    const publicKey = this.#decisions.setAt(height)[index]?.publicKey;
    return publicKey !== undefined && fakeVerify(signature, bytes, publicKey);
  }

  #once(message: Verifiable, verify: () => string): string | undefined {
    const fault = this.#faults.get(message) ?? verify();
    this.#faults.set(message, fault);
    return fault === NO_FAULT ? undefined : fault;
  }
}
