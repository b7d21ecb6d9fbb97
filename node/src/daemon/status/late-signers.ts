// Finds the late precommits of a block that show a validator to be signing now. On a busy chain, a distant validator has
// no other signatures. The ledger counts a precommit for 20 blocks, which on a slow chain is long after its signer may
// have stopped.

import type { Block, Height, UnixMs } from "@timecoin/protocol/types/chain";
import { RECENT_BLOCKS } from "@timecoin/protocol/types/limits";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";

/** From the signed block to the block that carries the precommit, usually seven heights later. */
const MAX_LATE_MS = 5_000;

export class LateSigners {
  readonly #timestampsMs = new BoundedMap<Height, UnixMs>(RECENT_BLOCKS + 2);

  /** Call it with each block, in order. Returns the signers' indices by the signed height. */
  add({ header, latePrecommits = [] }: Block): ReadonlyMap<Height, ReadonlySet<number>> {
    this.#timestampsMs.set(header.height, header.timestampMs);
    const signers = new Map<Height, Set<number>>();
    for (const { height, validatorIndex } of latePrecommits) {
      const lateMs = header.timestampMs - (this.#timestampsMs.get(height) ?? -Infinity);
      if (lateMs > MAX_LATE_MS) continue;
      signers.set(height, (signers.get(height) ?? new Set<number>()).add(validatorIndex));
    }
    return signers;
  }
}
