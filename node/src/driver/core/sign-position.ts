// The position (height, round, step) of a signature that the core requests. Signing and replay must agree on it.

import { PREVOTE } from "@timecoin/protocol/types/chain";
import type { Effect } from "../../consensus/api.ts";
import type { SignPosition } from "../../ports.ts";

export type SignVote = Extract<Effect, { type: "signVote" }>;
export type SignProposal = Extract<Effect, { type: "signProposal" }>;

export function signPositionOf(effect: SignVote | SignProposal): SignPosition {
  const { height, round } = effect;
  if (effect.type === "signProposal") return { height, round, step: 1 };
  return { height, round, step: effect.voteType === PREVOTE ? 2 : 3 };
}
