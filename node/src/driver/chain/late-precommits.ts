// Verified precommits that arrive after their block was decided. A height ends with the first quorum, which in a
// healthy network always lacks the slowest f validators. Rewards and missed blocks are read from the certificate in
// the next block, so its proposer includes every precommit that it holds (docs/reference/protocol.md#blocks).
//
// Bound: one vote per validator, for the current height and the one before it.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { type Certificate, type Height, PRECOMMIT } from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";

export class LatePrecommits {
  readonly #byHeight = new Map<Height, Map<number, Vote>>();

  /** Whether note() would keep this vote. */
  wants({ type, height, round, validatorIndex }: Vote): boolean {
    const known = this.#byHeight.get(height)?.get(validatorIndex);
    return type === PRECOMMIT && (known === undefined || round > known.round);
  }

  /** Keeps a precommit: the one of the latest round of each validator. */
  note(vote: Vote): void {
    if (!this.wants(vote)) return;
    const votes = this.#byHeight.get(vote.height) ?? new Map<number, Vote>();
    votes.set(vote.validatorIndex, vote);
    this.#byHeight.set(vote.height, votes);
  }

  /** A block was committed at `height`: nothing below it will be asked for. */
  committed(height: Height): void {
    for (const known of this.#byHeight.keys()) if (known < height) this.#byHeight.delete(known);
  }

  /** The commit certificate with every further precommit that is held for the same round and block. */
  complete(certificate: Certificate): Certificate {
    const votes = this.#byHeight.get(certificate.height);
    if (votes === undefined) return certificate;
    const { round, blockHash } = certificate;
    const given = certificate.signatures.values();
    const signatures: Uint8Array[] = [];
    const signers = certificate.signers.map((signed, index) => {
      const signature = signed ? given.next().value : lateSignature(votes.get(index));
      if (signature !== undefined) signatures.push(signature);
      return signature !== undefined;
    });
    return { ...certificate, signers, signatures };

    function lateSignature(vote: Vote | undefined): Uint8Array | undefined {
      const fits = vote?.round === round && equalBytes(vote.blockHash, blockHash);
      return fits ? vote.signature : undefined;
    }
  }
}
