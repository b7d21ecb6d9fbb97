// Executes consecutive certified blocks during catch-up, so that one write can store them all
// (docs/design/storage.md#catch-up). Each needs a commit certificate from the set of its height and must pass every
// ledger rule on top of its parent, so the result is the same as one by one. The heights in between are never entered,
// voted on or signed.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { type AppliedBlock, applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { OverlayView } from "@timecoin/protocol/ledger/overlay-view";
import type { UtxoView } from "@timecoin/protocol/ledger/utxo-view";
import type { TxRules } from "@timecoin/protocol/ledger/validate-transaction";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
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
  /** Signatures of this height and the next are worth remembering. */
  readonly reached: (height: Height) => void;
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

  /** Adds the next block, or returns why it does not follow. */
  add(certified: CertifiedBlock): Refusal {
    const { rules, context, reached, clock, metrics } = this.#options;
    const head = this.#head;
    const { validatorState } = head;
    const { block } = certified;
    reached(head.height);
    const refusal =
      refuseCommit(certified, context(validatorState.validators)) ??
      refuseParents(block.lastCommit, context(validatorsAt(head, head.height)));
    if (refusal !== undefined) return refusal;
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
