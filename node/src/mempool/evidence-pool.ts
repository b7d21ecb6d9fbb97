// Verified evidence that waits for a block, found here or sent by peers. It is not persisted: peers send theirs again
// on every new link.
//
// A piece in the older half of its lifetime is replaced by one in the younger half. Otherwise a validator could hide
// a double vote behind evidence against itself that is about to expire. Not every newer piece replaces an older one:
// evidence of the current height fits no block yet, so a new piece at each height would keep all of them out of the
// chain.
//
// Bound: one piece per member that is not convicted, so at most MAX_MEMBERS.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { type EvidenceFault, verifyEvidence } from "@timecoin/protocol/ledger/evidence";
import { oldestEvidenceHeight } from "@timecoin/protocol/ledger/horizons";
import type { TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import type { HashHex } from "@timecoin/protocol/types/chain";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { Evidence } from "@timecoin/protocol/types/evidence";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { keysOf } from "@timecoin/protocol/types/member-sets";

export class EvidencePool {
  readonly #rules: TxRules;
  /** By the culprit's key. */
  readonly #pieces = new Map<HashHex, Evidence>();

  constructor(rules: TxRules) {
    this.#rules = rules;
  }

  /** The evidence that a block on the last known head may carry. */
  all(): readonly Evidence[] {
    return [...this.#pieces.values()];
  }

  /**
   * Takes a piece; true if it is kept. Evidence of the current height waits until that height is committed; what lies
   * further ahead cannot be judged yet.
   */
  admit(evidence: Evidence, head: ChainHead): Result<boolean, EvidenceFault> {
    const key = toHex(evidence.publicKey);
    const current = head.height + 1;
    const oldest = oldestEvidenceHeight(head.validatorState, current, this.#rules.params);
    const isYoung = ({ height }: Evidence): boolean => 2 * (current - height) < current - oldest;
    const held = this.#pieces.get(key);
    if (held !== undefined && (isYoung(held) || !isYoung(evidence))) return ok(false);
    if (evidence.height > current) {
      return fail("EVIDENCE_UNFIT", `height ${evidence.height} is above ${current}`);
    }
    // The first block that could carry it: the next, or the one after the current height.
    const height = Math.max(current, evidence.height + 1);
    const verdict = verifyEvidence(evidence, {
      height,
      state: head.validatorState,
      rules: this.#rules,
    });
    if (!verdict.ok) return verdict;
    this.#pieces.set(key, evidence);
    return ok(true);
  }

  /** Drops what no later block may carry: its validator is convicted, or it is too long ago. */
  committed({ height, validatorState }: ChainHead): void {
    if (this.#pieces.size === 0) return;
    const oldest = oldestEvidenceHeight(validatorState, height + 1, this.#rules.params);
    for (const [key, evidence] of this.#pieces) {
      const isFree = validatorState.members.some(
        (member) =>
          member.convictedAt === 0 &&
          keysOf(member).some((one) => equalBytes(one, evidence.publicKey)),
      );
      if (!isFree || evidence.height < oldest) this.#pieces.delete(key);
    }
  }
}
