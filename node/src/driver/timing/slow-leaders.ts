// Limits the time that slow leaders can take (docs/reference/protocol.md#slow-leaders). A leader can prolong its round by
// delivering its block slowly, while it collects votes, or by letting the round fail. Up to the usual time that is free:
// a multiple of what the rounds of a quorum of leaders take, and of this node's own work for a block. Byzantine leaders
// can raise neither by waiting. Time beyond that is a debt, which shrinks slowly.
// - Votes are not relayed through a leader in debt.
// - A leader deep in debt must propose within the usual time, and its block parts earn no more.
// A wrong verdict costs one round or more frames, and never safety.
//
// Bound: one debt per validator of the current set.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { HashHex, Height, Round } from "@timecoin/protocol/types/chain";
import type { CoreView } from "../../consensus/core-view.ts";
import type { Clock } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import { allToAllMs, type CoreSharing, isLargeSet } from "../peers/all-to-all.ts";
import type { Warnings } from "../peers/warnings.ts";
import { LeaderSamples } from "./leader-samples.ts";

const USUAL_FACTOR = 3;
/** A debt is at most this and the usual time. */
const MAX_DEBT_MS = 3_000;
/** The share of the time by which a debt shrinks: 1 s in about 6 minutes. */
const REPAID_SHARE = 0.003;
/** A debt up to this and the usual time may be chance. It is below the shortest wait for a collector, 150 ms. */
const TOLERATED_MS = 100;
/** A debt beyond this and the usual time shortens T_propose, to no less than MIN_PROPOSE_MS. */
const DEEP_DEBT_MS = 1_000;
const MIN_PROPOSE_MS = 50;

export interface SlowLeadersOptions extends CoreSharing {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly core: Pick<CoreView, "context">;
  readonly chain: Pick<ChainState, "blockWorkMs">;
  readonly warnings: Pick<Warnings, "warn">;
}

/** A round of another leader, once it has ended here. */
export interface EndedRound {
  readonly leader: number;
  readonly tookMs: number;
  /** How long it was prolonged for block parts, beyond the usual time. */
  readonly extraMs: number;
  /** How long this node's votes were with the leader alone. */
  readonly relayedMs: number;
  /** How long it was waited for, if it failed; at most its ordinary timeouts. */
  readonly failedMs: number;
}

interface LeaderRecord {
  /** The debt at the time `chargedAtMs`. */
  debtMs: number;
  chargedAtMs: number;
}

export class SlowLeaders {
  readonly #options: SlowLeadersOptions;
  readonly #rounds = new LeaderSamples();
  /** By public key. */
  readonly #records = new Map<HashHex, LeaderRecord>();
  /** The time of a quorum's rounds, as of this height. */
  #quorum = { height: 0, ms: 0 };
  #firstHeight: Height | undefined;

  constructor(options: SlowLeadersOptions) {
    this.#options = options;
  }

  /** R: the time within which leaders with a quorum of the power have recently ended their rounds. */
  get quorumRoundMs(): number {
    const { height, validators, self } = this.#options.core.context;
    if (this.#quorum.height !== height)
      this.#quorum = { height, ms: this.#rounds.quorumMs(validators, self) };
    return this.#quorum.ms;
  }

  /** How long a round may take without a debt. */
  get usualMs(): number {
    const { core, chain } = this.#options;
    const { validators } = core.context;
    // R is 0 until f + 1 validators have led, which takes minutes in a large set.
    const assumedMs = isLargeSet(validators) ? allToAllMs(validators, this.#options) / 4 : 0;
    return USUAL_FACTOR * ((this.quorumRoundMs || assumedMs) + chain.blockWorkMs);
  }

  /** Whether this leader has been so slow that votes should not go through it. */
  isSlow(leader: number): boolean {
    return this.#owes(leader, TOLERATED_MS);
  }

  /** The most that a proposal of this leader is waited for. It doubles with each round, so the chain stays live. */
  proposeLimitMs(leader: number, round: Round): number {
    if (!this.#owes(leader, DEEP_DEBT_MS)) return Infinity;
    return Math.ceil(Math.max(MIN_PROPOSE_MS, this.usualMs) * 2 ** round);
  }

  ended({ leader, tookMs, extraMs, relayedMs, failedMs }: EndedRound): void {
    const { core, warnings } = this.#options;
    const { height, validators } = core.context;
    const key = this.#keyOf(leader);
    const debtMs = Math.max(extraMs, Math.max(relayedMs, failedMs) - this.usualMs);
    this.#rounds.add(key, { height, ms: tookMs });
    this.#firstHeight ??= height;
    // A large set that restarts needs seconds to connect, and its first leader would bear that debt for many minutes.
    if (height === this.#firstHeight && isLargeSet(validators)) return;
    if (debtMs <= 0) return;
    const record = this.#records.get(key) ?? this.#newRecord(key);
    record.debtMs = Math.min(this.#debtMs(leader) + debtMs, MAX_DEBT_MS + this.usualMs);
    record.chargedAtMs = this.#nowMs();
    if (!this.#owes(leader, DEEP_DEBT_MS)) return;
    const fields = { height, proposerIndex: leader, tookMs: Math.round(tookMs) };
    warnings.warn(`validator ${leader}`, fields, "a leader is much slower than the others");
  }

  /** Also forgets the validators that have left. */
  #newRecord(key: HashHex): LeaderRecord {
    const { validators } = this.#options.core.context;
    const members = new Set(validators.map(({ publicKey }) => toHex(publicKey)));
    for (const known of this.#records.keys()) if (!members.has(known)) this.#records.delete(known);
    const record = { debtMs: 0, chargedAtMs: 0 };
    this.#records.set(key, record);
    return record;
  }

  /** Whether its debt exceeds this much and the usual time. */
  #owes(leader: number, ms: number): boolean {
    const debtMs = this.#debtMs(leader);
    return debtMs > ms && debtMs > ms + this.usualMs;
  }

  #debtMs(leader: number): number {
    const record = this.#recordOf(leader);
    if (record === undefined) return 0;
    return Math.max(0, record.debtMs - (this.#nowMs() - record.chargedAtMs) * REPAID_SHARE);
  }

  #recordOf(leader: number): LeaderRecord | undefined {
    return this.#records.size === 0 ? undefined : this.#records.get(this.#keyOf(leader));
  }

  #keyOf(leader: number): HashHex {
    return toHex(this.#options.core.context.validators[leader]?.publicKey ?? new Uint8Array());
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}
