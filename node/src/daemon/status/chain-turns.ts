// Gives each committed block to the protocol's turn tracker, with its validators as node ids.

import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Turn, TurnTracker } from "@timecoin/protocol/turns";
import type { Certificate, CertifiedBlock } from "@timecoin/protocol/types/chain";
import type { ChainState } from "../../driver/chain/chain-state.ts";
import { LateSigners } from "./late-signers.ts";

export class ChainTurns {
  readonly #chain: Pick<ChainState, "validatorsAt">;
  readonly #tracker: TurnTracker;
  readonly #lateSigners = new LateSigners();
  /** By node key, because a node id costs a hash. */
  readonly #ids = new WeakMap<Uint8Array, string>();

  constructor(chain: Pick<ChainState, "validatorsAt">, emptyBlockIntervalMs: number) {
    this.#chain = chain;
    this.#tracker = new TurnTracker(emptyBlockIntervalMs);
  }

  add({ block, certificate }: CertifiedBlock, nowMs: number): void {
    const { height, timestampMs } = block.header;
    const late = [...this.#lateSigners.add(block)].flatMap(([signedHeight, indices]) =>
      this.#idsAt(signedHeight).filter((_, index) => indices.has(index)),
    );
    const signed = {
      signers: [...this.#signersOf(certificate), ...late],
      parentSigners: this.#signersOf(block.lastCommit),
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
    return this.#chain.validatorsAt(height).map(({ nodeKey }) => {
      const known = this.#ids.get(nodeKey);
      if (known !== undefined) return known;
      const id = nodeIdOf(nodeKey);
      this.#ids.set(nodeKey, id);
      return id;
    });
  }
}
