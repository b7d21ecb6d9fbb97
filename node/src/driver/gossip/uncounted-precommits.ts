// Gets precommits into a block after they have missed their certificate, so that distant validators earn for them
// (docs/reference/protocol.md#late-precommits). A validator whose precommit is uncounted sends it to a leader that is
// far enough ahead to receive it in time, and to several if that one leaves it out. A precommit is kept only if its own signer sent it, so nobody can replace
// it, and is verified only when this node builds a block.
//
// Bound: one precommit per validator for each of the last RECENT_BLOCKS heights. Each own one is sent to at most seven leaders.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { isUncounted } from "@timecoin/protocol/ledger/late-precommits";
import {
  type Certificate,
  type Height,
  type LatePrecommit,
  PRECOMMIT,
} from "@timecoin/protocol/types/chain";
import type { Vote } from "@timecoin/protocol/types/consensus";
import { isNil } from "../../consensus/tally.ts";
import type { Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outbound } from "../peers/outbound.ts";
import type { PeerBook } from "../peers/peer-book.ts";
import type { LiveLeaders } from "../timing/live-leaders.ts";

/** At which age in blocks a precommit is sent, to how many leaders, and how many heights ahead the first one leads. */
const ATTEMPTS = [
  { age: 1, leaders: 1, ahead: 6 },
  { age: 9, leaders: 6, ahead: 5 },
] as const;

export interface UncountedPrecommitsOptions {
  readonly chain: Pick<ChainState, "head" | "validatorsAt" | "selfIndex">;
  readonly peers: Pick<PeerBook, "validators">;
  readonly outbound: Pick<Outbound, "toEach">;
  readonly leaders: Pick<LiveLeaders, "from">;
}

export class UncountedPrecommits {
  readonly #options: UncountedPrecommitsOptions;
  readonly #own = new Map<Height, { readonly vote: Vote; attempts: number }>();
  /** By height and validator index. */
  readonly #received = new Map<string, Vote>();

  constructor(options: UncountedPrecommitsOptions) {
    this.#options = options;
  }

  /** This node has signed a vote. */
  signed(vote: Vote): void {
    if (vote.type === PRECOMMIT && !isNil(vote.blockHash))
      this.#own.set(vote.height, { vote, attempts: 0 });
  }

  /** Whether this process has precommitted the block of this commit, in any round. */
  has({ height, blockHash }: Certificate): boolean {
    const own = this.#own.get(height);
    return own !== undefined && equalBytes(own.vote.blockHash, blockHash);
  }

  /** An unverified vote of a height below the head. */
  received(sender: Peer, vote: Vote): void {
    if (!this.#counts(vote)) return;
    const { height, validatorIndex } = vote;
    const signer = this.#options.chain.validatorsAt(height)[validatorIndex];
    if (signer !== undefined && equalBytes(signer.nodeKey, sender.nodeKey))
      this.#received.set(`${height}/${validatorIndex}`, vote);
  }

  /** For the block to be built now. */
  candidates(): readonly LatePrecommit[] {
    const own = [...this.#own.values()].map(({ vote }) => vote);
    return [...own, ...this.#received.values()]
      .filter((vote) => this.#counts(vote))
      .map(({ height, round, validatorIndex, signature }) => ({
        height,
        round,
        validatorIndex,
        signature,
      }));
  }

  /** A height has begun. */
  entered(): void {
    const { height: last } = this.#options.chain.head;
    for (const [key, vote] of this.#received) if (!this.#counts(vote)) this.#received.delete(key);
    for (const [height, own] of this.#own) {
      // The block after its height shows whether it was counted.
      if (height >= last) continue;
      const due = ATTEMPTS.findLastIndex(({ age }) => last - height >= age);
      const attempt = due >= own.attempts ? ATTEMPTS[due] : undefined;
      if (!this.#counts(own.vote)) this.#own.delete(height);
      else if (attempt !== undefined) {
        own.attempts = due + 1;
        this.#send(own.vote, last + attempt.ahead, attempt.leaders);
      }
    }
  }

  #counts(vote: Vote): boolean {
    const { head } = this.#options.chain;
    if (vote.type !== PRECOMMIT || !isUncounted(head, vote)) return false;
    const blockHash = head.validatorState.recentBlocks[head.height - 1 - vote.height];
    return blockHash !== undefined && equalBytes(blockHash, vote.blockHash);
  }

  #send(vote: Vote, height: Height, count: number): void {
    const { chain, leaders, peers, outbound } = this.#options;
    // This node's own turn may be skipped, because a distant leader's rounds fail more often.
    const others = leaders
      .from({ height, round: 0 }, count + 1)
      .filter((one) => one !== chain.selfIndex);
    const receivers = new Set<number | undefined>(others.slice(0, count));
    const links = peers.validators().filter(({ validatorIndex }) => receivers.has(validatorIndex));
    outbound.toEach(links, { type: "vote", vote });
  }
}
