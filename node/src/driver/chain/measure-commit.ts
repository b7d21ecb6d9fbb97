// The metrics of a committed block: pace, load and signers. Signers are read from the parent's certificate inside the
// block. That one is the same on every node and includes late votes, unlike the first quorum that a node sees.
// The last signed height also follows late precommits, because a distant validator may have no other signatures.

import { blockSizeBytes } from "@timecoin/protocol/codec/chain";
import { totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import type { Block, Certificate, Height, LatePrecommit } from "@timecoin/protocol/types/chain";
import type { Clock, Metrics } from "../../ports.ts";
import type { ChainState } from "./chain-state.ts";

export interface CommitMeterOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly metrics: Metrics;
  /** The sets of the block's height, and of the height before, whose certificate it carries. */
  readonly chain: Pick<ChainState, "validatorsAt" | "selfIndexAt">;
}

export class CommitMeter {
  readonly #options: CommitMeterOptions;
  /** Undefined before the first block of this process. */
  #lastAtMs: number | undefined;
  #signedHeight: Height = 0;

  constructor(options: CommitMeterOptions) {
    this.#options = options;
  }

  committed(block: Block): void {
    const nowMs = this.#options.clock.monotonicMs();
    const previousMs = this.#lastAtMs;
    this.#lastAtMs = nowMs;
    measure(this.#options, block);
    this.#measureSignedHeight(block);
    if (previousMs !== undefined)
      this.#options.metrics.observe("block_interval_seconds", (nowMs - previousMs) / 1_000);
  }

  #measureSignedHeight({ lastCommit, latePrecommits = [] }: Block): void {
    const { chain, metrics } = this.#options;
    const signed =
      lastCommit?.signers[chain.selfIndexAt(lastCommit.height) ?? -1] === true
        ? lastCommit
        : this.#newestOwn(latePrecommits);
    if (signed === undefined) return;
    this.#signedHeight = signed.height;
    metrics.gauge("validator_last_signed_height", signed.height);
  }

  #newestOwn(precommits: readonly LatePrecommit[]): LatePrecommit | undefined {
    const newer = precommits.filter(({ height }) => height > this.#signedHeight).toReversed();
    // The set of an older height is computed, so it is looked up once for each height.
    for (const [height, ofHeight] of Map.groupBy(newer, (one) => one.height)) {
      const self = this.#options.chain.selfIndexAt(height);
      const own = ofHeight.find(({ validatorIndex }) => validatorIndex === self);
      if (own !== undefined) return own;
    }
    return undefined;
  }
}

function measure({ metrics, chain }: CommitMeterOptions, block: Block): void {
  const { height, timestampMs } = block.header;
  const validators = chain.validatorsAt(height);
  metrics.gauge("block_height", height);
  metrics.gauge("block_timestamp_seconds", timestampMs / 1_000);
  metrics.observe("block_txs", block.transactions.length);
  metrics.observe("block_bytes", blockSizeBytes(block));
  metrics.count("txs_total", {}, block.transactions.length);
  metrics.gauge("validators", validators.length);
  metrics.gauge("validators_power", totalPowerOf(validators));
  if (block.lastCommit !== undefined) {
    measureSigners(metrics, block.lastCommit, chain.selfIndexAt(height - 1));
  }
}

function measureSigners(metrics: Metrics, commit: Certificate, self: number | undefined): void {
  metrics.gauge("missing_validators", commit.signers.filter((signed) => !signed).length);
  if (self !== undefined && commit.signers[self] !== true)
    metrics.count("validator_missed_blocks_total");
}
