// Executes consecutive certified blocks during catch-up, so that one write can store them all
// (docs/design/storage.md#catch-up). Each must be proven by a commit certificate of its set, and must pass every ledger
// rule on top of its parent, so the result is the same as one by one. The heights in between are never entered, voted on
// or signed.
//
// One certificate proves its block and, through the hashes in the headers, the earlier blocks of the same set and the
// certificates inside them. Only those certificates are stored. The one that a peer sent beside an earlier block is
// dropped unread.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { blockHashOf, certificateHashOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { type AppliedBlock, applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { OverlayView } from "@timecoin/protocol/ledger/overlay-view";
import type { UtxoView } from "@timecoin/protocol/ledger/utxo-view";
import type { TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import {
  type Certificate,
  type CertifiedBlock,
  type Height,
  PRECOMMIT,
  type ValidatorSet,
} from "@timecoin/protocol/types/chain";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { Clock, Metrics } from "../../ports.ts";
import { type Refusal, refuseCertificate, type VerifyContext } from "./verify-message.ts";

/** A block that is final, and what it changes. */
export interface DecidedBlock {
  readonly certified: CertifiedBlock;
  readonly applied: AppliedBlock;
}

export interface BlockRunOptions {
  /** The unspent outputs before the first block. */
  readonly view: UtxoView;
  readonly rules: TxRules;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly metrics: Pick<Metrics, "observe">;
  /** The context for verifying signatures of this set. */
  readonly context: (validators: ValidatorSet) => VerifyContext;
}

export class BlockRun {
  readonly blocks: DecidedBlock[];
  readonly #options: BlockRunOptions;
  readonly #view: OverlayView;
  #head: ChainHead;

  constructor(first: DecidedBlock, options: BlockRunOptions) {
    this.#options = options;
    this.#view = new OverlayView(options.view);
    this.#view.apply(first.applied);
    this.#head = first.applied.head;
    this.blocks = [first];
  }

  /**
   * Adds the next blocks, and returns why one of them does not follow.
   * @param continuesAfter is called after each block, and may end the run.
   */
  add(blocks: readonly CertifiedBlock[], continuesAfter: (height: Height) => boolean): Refusal {
    let most = blocks.length;
    for (let next = 0; next < blocks.length;) {
      const { validators } = this.#head.validatorState;
      const linked = linkedBlocks(blocks.slice(next, next + most), validators);
      const last = linked.at(-1);
      const unproved = last && refuseCommit(last, this.#options.context(validators));
      if (unproved !== undefined && linked.length === 1) return unproved;
      // The blocks before a false one may still have true certificates of their own.
      if (unproved !== undefined) most = 1;
      for (const certified of unproved === undefined ? linked : []) {
        const refusal = this.#execute(certified);
        if (refusal !== undefined || !continuesAfter(this.#head.height)) return refusal;
        next++;
      }
    }
    return undefined;
  }

  /** The ledger checks that the block names the head as its parent, and that its body matches its header. */
  #execute(certified: CertifiedBlock): Refusal {
    const { rules, clock, metrics } = this.#options;
    const [head, { block }] = [this.#head, certified];
    const startedAtMs = clock.monotonicMs();
    const applied = applyBlock({ view: this.#view, head, block }, rules);
    metrics.observe("block_apply_seconds", (clock.monotonicMs() - startedAtMs) / 1_000);
    if (!applied.ok) return `${applied.code}: ${applied.reason}`;
    this.#view.apply(applied.value);
    this.#head = applied.value.head;
    this.blocks.push({ certified, applied: applied.value });
    return undefined;
  }
}

/** The first block, and those that descend from it within its set. Each but the last gets the certificate in its child. */
function linkedBlocks(blocks: readonly CertifiedBlock[], set: ValidatorSet): CertifiedBlock[] {
  const linked: CertifiedBlock[] = [];
  for (const [index, certified] of blocks.entries()) {
    const child = blocks[index + 1]?.block;
    const isLinked =
      child?.lastCommit !== undefined &&
      equalBytes(child.header.validatorsHash, validatorsHashOf(set)) &&
      equalBytes(child.header.parentHash, blockHashOf(certified.block.header)) &&
      equalBytes(child.header.lastCommitHash, certificateHashOf(child.lastCommit));
    if (!isLinked) return [...linked, certified];
    linked.push({ block: certified.block, certificate: child.lastCommit });
  }
  return linked;
}

/** Checks that the certificate commits this very block, and that the set of its height signed it. */
export function refuseCommit({ certificate, block }: CertifiedBlock, set: VerifyContext): Refusal {
  if (certificate.type !== PRECOMMIT || certificate.height !== block.header.height) {
    return "its certificate is not a commit of its height";
  }
  if (!equalBytes(certificate.blockHash, blockHashOf(block.header)))
    return "its certificate is of another block";
  return refuseCertificate(set, certificate);
}

/** Verifies the parent's certificate that a block carries. The ledger checks that it names the parent. */
export function refuseParents(lastCommit: Certificate | undefined, set: VerifyContext): Refusal {
  const refusal = lastCommit === undefined ? undefined : refuseCertificate(set, lastCommit);
  return refusal === undefined ? undefined : `its certificate of the parent: ${refusal}`;
}
