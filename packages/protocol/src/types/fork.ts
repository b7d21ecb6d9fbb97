// Two certified blocks at one height: more than f validators broke the protocol, and the node halts permanently. The
// driver detects it, consensus/conflict.ts names the validators responsible, and the halt marker records it.

import type { Certificate, Height, ValidatorSet } from "./chain.ts";

export type Conflict =
  /** Validator indices, ascending: each signed two precommits of one round. */
  | { readonly kind: "sameRound"; readonly culprits: readonly number[] }
  /** Validator indices, ascending: each precommitted the earlier block, then the later one. */
  | { readonly kind: "crossRound"; readonly suspects: readonly number[] };

/** Two verified commit certificates of one height, and the validators responsible. */
export interface ForkFound {
  readonly height: Height;
  readonly ours: Certificate;
  readonly theirs: Certificate;
  readonly conflict: Conflict;
  readonly validators: ValidatorSet;
}

/** The indices of validators that signed both certificates. They are provably guilty if the rounds are equal. */
export const namedIn = (conflict: Conflict): readonly number[] =>
  conflict.kind === "sameRound" ? conflict.culprits : conflict.suspects;
