// A block that a quorum certified, but that this node's ledger rejects on top of the same parent. Either this node's
// state differs from theirs (a damaged store, another version of the rules), or more than f validators broke the
// protocol. The driver detects it, and the halt marker records it.

import type { CertifiedBlock, ValidatorSet } from "./chain.ts";

export interface Divergence {
  readonly certified: CertifiedBlock;
  /** Why the ledger rejects it. */
  readonly reason: string;
  readonly validators: ValidatorSet;
}
