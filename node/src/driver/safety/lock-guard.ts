// Replaces a vote by nil if it would break the lock of a returned precommit (consensus/returned-locks.ts). Nil is
// always safe, and a missing vote could stall the round. If such locks halt the chain, the status names their block,
// and only `consensus.abandonBlock` gives it up.
//
// Bound: rounds that fail by nil votes follow each other at once, and would fill every validator's log within minutes.
// So each replaced vote waits twice as long as the last one, unless the next leader can propose the locked block.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { HashHex } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../consensus/core-view.ts";
import { type Clock, comparePositions, type DurableSigner } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { type SignProposal, type SignVote, signPositionOf } from "../core/sign-position.ts";
import { signRequestOf } from "./signing.ts";

const FIRST_PAUSE_MS = 250;

export interface LockGuardOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly chain: Pick<ChainState, "verifyContext">;
  readonly core: Pick<
    CoreView,
    "context" | "round" | "validHash" | "hasReturnedLock" | "lockedBlocksAgainst"
  >;
  readonly signer: DurableSigner | undefined;
  /** Returned precommits for this block lock nothing. */
  readonly abandonBlock?: HashHex | undefined;
}

export class LockGuard {
  readonly #options: LockGuardOptions;
  /** The last vote for a block, if it was replaced. */
  #replaced: SignVote | undefined;
  #pause: { readonly vote: SignVote; readonly fromMs: number; readonly forMs: number } | undefined;

  constructor(options: LockGuardOptions) {
    this.#options = options;
  }

  /** The block whose lock has replaced the validator's last vote for a block. */
  get lockedBlock(): HashHex | undefined {
    return this.#replaced && this.#lockAgainst(this.#replaced);
  }

  /** Why the validator votes for no block; undefined if it does. */
  get refusal(): string | undefined {
    const hash = this.lockedBlock;
    if (hash === undefined) return undefined;
    return `it votes only for block ${hash}, which its key precommitted before the loss of its data, and which may be final. If the chain stays halted, start every node that may have that block. If none has it, set consensus.abandonBlock to its hash`;
  }

  /** What to sign for this request. Undefined if it must be asked again later. */
  permitted(effect: SignVote | SignProposal): SignVote | SignProposal | undefined {
    if (!this.#options.core.hasReturnedLock) return effect;
    if (effect.type === "signProposal" || effect.blockHash === undefined) return effect;
    const isPermitted = this.#wasSigned(effect) ?? this.#lockAgainst(effect) === undefined;
    this.#replaced = isPermitted ? undefined : effect;
    if (isPermitted) return effect;
    return this.#isPaused(effect) ? undefined : { ...effect, blockHash: undefined };
  }

  #isPaused(vote: SignVote): boolean {
    const { clock, core } = this.#options;
    const { round, validHash } = core;
    if (vote.round !== round) return false;
    if (validHash !== undefined && toHex(validHash) === this.#lockAgainst(vote)) return false;
    if (this.#pause?.vote !== vote) {
      const last = this.#pause;
      const forMs = last?.vote.height === vote.height ? 2 * last.forMs : FIRST_PAUSE_MS;
      this.#pause = { vote, fromMs: clock.monotonicMs(), forMs };
    }
    return clock.monotonicMs() < this.#pause.fromMs + this.#pause.forMs;
  }

  /** The hash of a locked block that forbids this vote. */
  #lockAgainst(vote: SignVote): HashHex | undefined {
    const { core, abandonBlock } = this.#options;
    if (vote.height !== core.context.height) return undefined;
    return core
      .lockedBlocksAgainst(vote)
      .map((hash) => toHex(hash))
      .find((hash) => hash !== abandonBlock);
  }

  /**
   * Whether the last signature was for this vote's block; undefined if it has another position. After a restart the
   * last vote is requested again, and must be repeated even if the locks have changed since.
   */
  #wasSigned(vote: SignVote): boolean | undefined {
    const { signer, chain } = this.#options;
    if (signer?.last === undefined) return undefined;
    if (comparePositions(signPositionOf(vote), signer.last) !== 0) return undefined;
    // At its last position, the double-sign guard only compares.
    return signer.sign(signRequestOf(chain.verifyContext.genesisHash, vote)).ok;
  }
}
