// Gives each committed block to the protocol's turn tracker, with its validators as node ids.

import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Turn, TurnTracker } from "@timecoin/protocol/turns";
import type { Certificate, CertifiedBlock, ValidatorSet } from "@timecoin/protocol/types/chain";
import type { ChainState } from "../../driver/chain/chain-state.ts";

export class ChainTurns {
  readonly #chain: Pick<ChainState, "validatorsAt">;
  readonly #tracker: TurnTracker;
  /** A node id costs a hash, and the set seldom changes. */
  readonly #ids = new WeakMap<ValidatorSet, readonly string[]>();

  constructor(chain: Pick<ChainState, "validatorsAt">, emptyBlockIntervalMs: number) {
    this.#chain = chain;
    this.#tracker = new TurnTracker(emptyBlockIntervalMs);
  }

  add({ block: { header, lastCommit }, certificate }: CertifiedBlock, nowMs: number): void {
    const { height, timestampMs } = header;
    const signed = {
      signers: this.#signersOf(certificate),
      parentSigners: this.#signersOf(lastCommit),
    };
    this.#tracker.add({ height, timestampMs, validators: this.#idsAt(height), ...signed }, nowMs);
  }

  read(nodeId: string, nowMs: number): Turn | undefined {
    return this.#tracker.read(nodeId, nowMs);
  }

  #signersOf(certificate: Certificate | undefined): readonly string[] {
    if (certificate === undefined) return [];
    return this.#idsAt(certificate.height).filter((_, index) => certificate.signers[index]);
  }

  #idsAt(height: number): readonly string[] {
    const set = this.#chain.validatorsAt(height);
    const ids = this.#ids.get(set) ?? set.map(({ nodeKey }) => nodeIdOf(nodeKey));
    this.#ids.set(set, ids);
    return ids;
  }
}
