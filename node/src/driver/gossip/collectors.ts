// Decides whether this node relays its votes, and who collects those of a round
// (docs/reference/protocol.md#vote-relay). The collector is the round's leader. If that is absent, the next two leaders
// that are not absent collect, so that one of them may be frozen or still catching up. In a large set on shared cores,
// they also collect if the leader is connected but silent. A round with a slow collector uses the mesh.
//
// Nodes may disagree on all of this: each has its own configuration, links and measurements. So a leader serves as the
// collector in every set in which others may relay, even if it does not relay itself.

import { quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { leaderOf } from "@timecoin/protocol/ledger/proposer";
import type { Round } from "@timecoin/protocol/types/chain";
import type { HeightContext } from "../../consensus/api.ts";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import {
  type CoreSharing,
  isLargeOnSharedCores,
  isLargeSet,
  RELAY_VALIDATORS,
} from "../peers/all-to-all.ts";
import type { PeerBook, PeerState } from "../peers/peer-book.ts";
import type { LiveLeaders } from "../timing/live-leaders.ts";
import type { SlowLeaders } from "../timing/slow-leaders.ts";

export type VoteRelayMode = "mesh" | "leader" | "auto";

/** On links with a shorter round trip, the relay's two further delays cost less than the mesh's frames. */
export const FAST_ROUND_TRIP_MS = 20;
const SUBSTITUTES = 2;

export interface CollectorsOptions extends CoreSharing {
  readonly voteRelay: VoteRelayMode;
  readonly core: Pick<CoreView, "context" | "proposalIn" | "hasBlockPrevote">;
  readonly chain: Pick<ChainState, "blockWorkMs">;
  readonly peers: Pick<PeerBook, "validators">;
  readonly leaders: Pick<LiveLeaders, "isAbsent" | "from">;
  readonly slowLeaders: Pick<SlowLeaders, "isSlow">;
}

export class Collectors {
  readonly #options: CollectorsOptions;
  #isOn = false;
  #nilRound: Round | undefined;

  constructor(options: CollectorsOptions) {
    this.#options = options;
  }

  /** Whether this node relays its votes at the current height. */
  get isOn(): boolean {
    return this.#isOn;
  }

  /** A height begins. */
  entered(context: HeightContext): void {
    const { voteRelay: mode } = this.#options;
    const { length } = context.validators;
    this.#nilRound = undefined;
    this.#isOn =
      mode === "leader" ||
      (mode === "auto" && isLargeSet({ length })) ||
      (mode === "auto" && length >= RELAY_VALIDATORS && this.#hasFastQuorum(context));
  }

  /** This node has prevoted nil in this round. */
  prevotedNil(round: Round): void {
    this.#nilRound = round;
  }

  /** Whether the leader of this round is absent or silent, so that nil votes are expected. */
  isSkipped(round: Round): boolean {
    const { core, leaders } = this.#options;
    return leaders.isAbsent(leaderOf(core.context, round)) || this.#isSilent(round);
  }

  /** Whether this node of a large set has given up on a leader that is connected, and has seen no sign of its block. */
  #isSilent(round: Round): boolean {
    const { core } = this.#options;
    if (round !== this.#nilRound || !isLargeOnSharedCores(core.context.validators, this.#options))
      return false;
    return core.proposalIn(round) === undefined && !core.hasBlockPrevote(round);
  }

  /** Whether this node leads this round, and must broadcast its polka and its commit. */
  servesAsLeader(round: Round): boolean {
    const { context } = this.#options.core;
    const mayBeRelayed = this.#isOn || context.validators.length >= RELAY_VALIDATORS;
    return mayBeRelayed && leaderOf(context, round) === context.self;
  }

  /** Whether this node may hold votes of this round that the other validators lack. */
  serves(round: Round): boolean {
    return this.servesAsLeader(round) || (this.#isOn && this.hasSelf(round));
  }

  /** Whether this node is a collector of this round. */
  hasSelf(round: Round): boolean {
    return this.#of(round).some((index) => index === this.#options.core.context.self);
  }

  /** The peer ids of this round's collectors, without this node; undefined if its votes cannot be relayed. */
  linksFor(round: Round): readonly string[] | undefined {
    if (!this.#isOn) return undefined;
    const { self } = this.#options.core.context;
    const collectors = this.#of(round);
    if (collectors.some((index) => this.#options.slowLeaders.isSlow(index))) return undefined;
    const links = this.#linksTo(collectors);
    const isServed = links.length > 0 || (self !== undefined && collectors.includes(self));
    return isServed ? links.map(({ id }) => id) : undefined;
  }

  /** The peer id of this round's leader, if it is connected. */
  leaderLinks(round: Round): readonly string[] {
    return this.#linksTo([leaderOf(this.#options.core.context, round)]).map(({ id }) => id);
  }

  /** The peer id of the validator that is expected to propose the next height's block, if it is connected. */
  nextHeightLinks(): readonly string[] {
    const { core, leaders } = this.#options;
    const next = leaders.from({ height: core.context.height + 1, round: 0 }, 1);
    return this.#linksTo(next).map(({ id }) => id);
  }

  #of(round: Round): readonly number[] {
    const { core, leaders } = this.#options;
    const { height } = core.context;
    return this.isSkipped(round)
      ? leaders.from({ height, round: round + 1 }, SUBSTITUTES)
      : leaders.from({ height, round }, 1);
  }

  #linksTo(indices: readonly number[]): readonly Peer[] {
    return this.#options.peers
      .validators()
      .filter(({ validatorIndex: index }) => index !== undefined && indices.includes(index))
      .map(({ peer }) => peer);
  }

  /** Under load a ping waits for a block's work at both ends. The mesh would add to that load. */
  #isFast({ leastRttMs, bestRttMs = Infinity }: PeerState): boolean {
    const waitMs = 2 * this.#options.chain.blockWorkMs;
    return leastRttMs <= FAST_ROUND_TRIP_MS && bestRttMs <= FAST_ROUND_TRIP_MS + waitMs;
  }

  #hasFastQuorum({ validators, self }: HeightContext): boolean {
    let power = self === undefined ? 0 : (validators[self]?.power ?? 0);
    for (const link of this.#options.peers.validators())
      if (this.#isFast(link)) power += validators[link.validatorIndex ?? -1]?.power ?? 0;
    return power >= quorumPower(totalPowerOf(validators));
  }
}
