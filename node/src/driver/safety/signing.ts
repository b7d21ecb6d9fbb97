// Signs a vote or proposal for the core, unless there is no key or the double-sign guard refuses. The result passes
// the same verification as a peer's message, so this node never sends what others would refuse. SignHold has already
// allowed it.

import { equalBytes, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { proposalSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import type { Height } from "@timecoin/protocol/types/chain";
import type { ProposalMessage, Vote } from "@timecoin/protocol/types/consensus";
import { invariant } from "@timecoin/protocol/types/errors";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Log, Metrics, Signer, SignPosition, SignRefusal, SignRequest } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { refuseProposal, refuseVote } from "../chain/verify-message.ts";
import { type SignProposal, type SignVote, signPositionOf } from "../core/sign-position.ts";

const CONTRADICTION = {
  ok: false,
  code: "SIGN_CONFLICT",
  reason: "a peer has sent another message that this key signed for the same round and step",
} as const;

export interface SigningOptions {
  readonly chain: ChainState;
  readonly core: Pick<CoreView, "context" | "voteIn" | "proposalIn">;
  readonly signer: Signer | undefined;
  readonly log: Log;
  readonly metrics: Metrics;
}

export class Signing {
  readonly #options: SigningOptions;

  constructor(options: SigningOptions) {
    this.#options = options;
  }

  vote(effect: SignVote): Vote | undefined {
    const { chain } = this.#options;
    const { height, round, voteType: type } = effect;
    const blockHash = effect.blockHash ?? ZERO_HASH;
    const body = { type, height, round, blockHash };
    const signature = this.#sign(effect);
    if (signature === undefined) return undefined;
    const vote = { ...body, validatorIndex: this.#index(height), signature };
    const context = height > chain.head.height ? chain.verifyContext : chain.contextAt(height);
    const refusal = refuseVote(context, vote);
    invariant(refusal === undefined, `own vote would be refused: ${refusal}`);
    return vote;
  }

  proposal(effect: SignProposal): ProposalMessage | undefined {
    const { chain } = this.#options;
    const { height, round, validRound, block, polc } = effect;
    const body = { height, round, validRound, blockHash: effect.blockHash };
    const signature = this.#sign(effect);
    if (signature === undefined) return undefined;
    const message = {
      proposal: { ...body, proposerIndex: this.#index(height), signature },
      block,
      polc,
    };
    const refusal = refuseProposal(chain.verifyContext, message);
    invariant(refusal === undefined, `own proposal would be refused: ${refusal}`);
    return message;
  }

  #index(height: Height): number {
    const { chain } = this.#options;
    const index = height > chain.head.height ? chain.selfIndex : chain.selfIndexAt(height);
    invariant(index !== undefined, "only a validator signs");
    return index;
  }

  #sign(effect: SignVote | SignProposal): Uint8Array | undefined {
    const { signer, chain } = this.#options;
    if (signer === undefined) return undefined;
    const request = signRequestOf(chain.verifyContext.genesisHash, effect);
    const result = this.contradictsCore(effect) ? CONTRADICTION : signer.sign(request);
    if (result.ok) return result.signature;
    reportRefusal(this.#options, request, result);
    return undefined;
  }

  /** After a lost sign state, the core holds own messages that the guard does not know (gossip/own-message-return.ts). */
  contradictsCore(effect: SignVote | SignProposal): boolean {
    const { core } = this.#options;
    const { height, self } = core.context;
    if (effect.height !== height || self === undefined) return false;
    const own =
      effect.type === "signVote"
        ? core.voteIn(effect.round, effect.voteType, self)
        : core.proposalIn(effect.round)?.proposal;
    return own !== undefined && !equalBytes(own.blockHash, effect.blockHash ?? ZERO_HASH);
  }
}

export function signRequestOf(
  genesisHash: Uint8Array,
  effect: SignVote | SignProposal,
): SignRequest {
  const { height, round, step } = signPositionOf(effect);
  const blockHash = effect.blockHash ?? ZERO_HASH;
  const signBytes =
    effect.type === "signProposal"
      ? proposalSignBytes(genesisHash, effect)
      : voteSignBytes(genesisHash, { type: effect.voteType, height, round, blockHash });
  return { height, round, step, signBytes };
}

/** A double-sign guard has refused a signature. */
export function reportRefusal(
  { log, metrics }: Pick<SigningOptions, "log" | "metrics">,
  { height, round, step }: SignPosition,
  { code, reason }: { readonly code: SignRefusal; readonly reason: string },
): void {
  metrics.count("double_sign_refused_total", { code });
  log.error({ height, round, step, code }, `signature refused: ${reason}`);
}
