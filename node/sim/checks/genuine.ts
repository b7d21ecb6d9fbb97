// Verifies signed messages and proofs with the simulator's own code (commit-proof.ts). A message with many receivers
// is verified once per run.

import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { type Certificate, type Height, PRECOMMIT, PREVOTE } from "@timecoin/protocol/types/chain";
import type { Proposal, RoundCertificate, Vote } from "@timecoin/protocol/types/consensus";
import type { Chain } from "../world/chain.ts";
import { fakeVerify } from "../world/keyring.ts";
import { quorumFault } from "./commit-proof.ts";
import type { Decisions } from "./decisions.ts";

type Judged = Vote | Certificate | RoundCertificate;
const HOLDS = "";

export class Genuine {
  readonly #genesisHash: Uint8Array;
  readonly #decisions: Pick<Decisions, "setAt">;
  readonly #faults = new WeakMap<Judged, string>();

  constructor({ genesisHash }: Pick<Chain, "genesisHash">, decisions: Pick<Decisions, "setAt">) {
    this.#genesisHash = genesisHash;
    this.#decisions = decisions;
  }

  /** Signed by the validator that it names. */
  vote(vote: Vote): boolean {
    const fault = this.#once(vote, () => {
      const bytes = voteSignBytes(this.#genesisHash, vote);
      return this.#hasSigned(vote.height, vote.validatorIndex, vote.signature, bytes)
        ? HOLDS
        : "a wrong signature";
    });
    return fault === undefined;
  }

  /** The same of a proposal, whatever its block is. */
  proposal(proposal: Proposal): boolean {
    const bytes = proposalSignBytes(this.#genesisHash, proposal);
    return this.#hasSigned(proposal.height, proposal.proposerIndex, proposal.signature, bytes);
  }

  /** Why the certificate is invalid, if it is. */
  certificateFault(certificate: Certificate): string | undefined {
    return this.#once(certificate, () => {
      const validators = this.#decisions.setAt(certificate.height);
      return quorumFault(certificate, { genesisHash: this.#genesisHash, validators }) ?? HOLDS;
    });
  }

  /** Why the round certificate is invalid, if it is (docs/reference/protocol.md#round-certificates). */
  roundCertificateFault(certificate: RoundCertificate): string | undefined {
    return this.#once(certificate, () => this.#roundFault(certificate) ?? HOLDS);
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
      const isSigned = signers.every((index, place) => {
        const signature = group.signatures[place];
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

  #once(judged: Judged, judge: () => string): string | undefined {
    const fault = this.#faults.get(judged) ?? judge();
    this.#faults.set(judged, fault);
    return fault === HOLDS ? undefined : fault;
  }
}
