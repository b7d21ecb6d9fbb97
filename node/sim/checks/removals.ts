// Checks removals for inactivity against the signatures that decided blocks carry: nobody is removed before
// maxSilentBlocks have passed, nor under rules version 2 before their time has. The second ledger checks that a
// removal which is due takes place.

import { hexOf } from "@timecoin/protocol/test/naive/naive-bytes";
import type { Law } from "@timecoin/protocol/test/naive/naive-law";
import { wishesIn } from "@timecoin/protocol/test/naive/naive-validators";
import type { Block, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { Member } from "@timecoin/protocol/types/validator-state";
import type { Coverage } from "./coverage.ts";

const EPOCH_BLOCKS = 60;

export interface RemovalsOptions {
  readonly genesisMs: number;
  readonly setAt: (height: Height) => ValidatorSet;
  readonly coverage: Coverage;
  readonly report: (what: string) => void;
}

export class Removals {
  readonly #options: RemovalsOptions;
  /** By height. */
  readonly #timesMs: number[];
  /** By node key. */
  readonly #lastSigned = new Map<string, Height>();

  constructor(options: RemovalsOptions) {
    this.#options = options;
    this.#timesMs = [options.genesisMs];
  }

  /** The next block is decided, with these members in its state. Returns those that it removes for inactivity. */
  decided(block: Block, members: readonly Member[], law: Law): readonly Member[] {
    const { coverage, report, setAt } = this.#options;
    const { height } = block.header;
    const isExit = ({ validator }: Member): boolean =>
      wishesIn(block).some(
        ({ kind, key }) => kind === "exit" && key === hexOf(validator.publicKey),
      );
    const removed = members.filter(
      (one) => one.until === height + 2 && one.convictedAt !== height && !isExit(one),
    );
    for (const { validator } of removed) {
      const unmetLimit = this.#unmetLimit(validator.nodeKey, height, law);
      if (unmetLimit === undefined) coverage.count("silentRemovals");
      else
        report(`inactivity: block ${height} removes a validator before its ${unmetLimit} passed`);
    }
    const isSpared = ({ nodeKey }: ValidatorSet[number]): boolean =>
      this.#unmetLimit(nodeKey, height, law) === "time";
    if (height % EPOCH_BLOCKS === 1 && setAt(height).some(isSpared)) coverage.count("sparedByTime");
    this.#recordSigners(block);
    return removed;
  }

  /** The limit that has not passed at `height`. */
  #unmetLimit(nodeKey: Uint8Array, height: Height, law: Law): "blocks" | "time" | undefined {
    const { maxSilentBlocks, emptyBlockIntervalMs, rulesVersion } = law;
    const last = this.#lastSigned.get(hexOf(nodeKey)) ?? 0;
    if (maxSilentBlocks === 0 || height - last <= maxSilentBlocks) return "blocks";
    const silentMs = (this.#timesMs[height - 1] ?? 0) - (this.#timesMs[last] ?? 0);
    const isEarly = rulesVersion >= 2 && silentMs < maxSilentBlocks * emptyBlockIntervalMs;
    return isEarly ? "time" : undefined;
  }

  #recordSigners({ header, lastCommit, latePrecommits = [] }: Block): void {
    this.#timesMs[header.height] = header.timestampMs;
    const signed = (height: Height, index: number): void => {
      const key = hexOf(this.#options.setAt(height)[index]?.nodeKey ?? new Uint8Array());
      this.#lastSigned.set(key, Math.max(height, this.#lastSigned.get(key) ?? 0));
    };
    for (const [index, hasSigned] of lastCommit?.signers.entries() ?? [])
      if (hasSigned) signed(header.height - 1, index);
    for (const { height, validatorIndex } of latePrecommits) signed(height, validatorIndex);
  }
}
