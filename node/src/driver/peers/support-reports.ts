// Lets validators agree on whether all of them support rule changes, although a Byzantine one may show its support to
// some nodes only (docs/design/ledger.md#the-first-vote). Until the chain's first approval, each validator reports to
// the others whether every validator has announced support to it.
// - A leader needs the reports of a quorum. More than f power of those are honest, and have reported to everybody.
// - A voter needs the reports of more than f power, and counts one for WITHDRAWN_MS after it was withdrawn.
// So no choice of links makes an honest voter refuse an honest leader's block, and a Byzantine leader gets votes only if
// an honest validator has lately seen the support of all.
//
// Bound: one entry per validator that has reported.

import { toHex } from "@timecoin/protocol/codec/hex";
import { faultyPower, quorumPower, totalPowerOf } from "@timecoin/protocol/crypto/certificate";
import { MAX_VALIDATORS } from "@timecoin/protocol/types/limits";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import type { Clock, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Outbound } from "./outbound.ts";
import type { PeerBook } from "./peer-book.ts";

/** The first peer protocol with `ruleSupport`. */
const REPORTING_PROTOCOL = 6;
/** Longer than a proposal can be on its way. */
const WITHDRAWN_MS = 30_000;

export interface SupportReportsOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly chain: Pick<ChainState, "validators" | "selfIndex">;
  readonly peers: Pick<PeerBook, "get" | "validators">;
  readonly outbound: Pick<Outbound, "to">;
}

export class SupportReports {
  readonly #options: SupportReportsOptions;
  /** By peer id: the validator's node key in hex, and until when its report counts for a vote. */
  readonly #reports = new BoundedMap<string, { readonly nodeKey: string; untilMs: number }>(
    2 * MAX_VALIDATORS,
  );
  /** The peers to which this node's last report said that support is complete. */
  readonly #informed = new Set<string>();
  /** Until when this node's own report counts for its vote. */
  #ownUntilMs = -Infinity;
  #isRepeating = false;

  constructor(options: SupportReportsOptions) {
    this.#options = options;
  }

  /** Makes the next report go to every validator. An earlier one may have been lost, or ignored by a lagging peer. */
  repeat(): void {
    this.#isRepeating = true;
  }

  /** Reports this node's view to the validators that do not have it. */
  publish(isComplete: boolean): void {
    const { peers, outbound } = this.#options;
    this.#ownUntilMs = isComplete ? Infinity : Math.min(this.#ownUntilMs, this.#withdrawnUntilMs());
    for (const { peer } of peers.validators()) {
      const isInformed = !this.#isRepeating && this.#informed.has(peer.id) === isComplete;
      if (peer.version < REPORTING_PROTOCOL || isInformed) continue;
      if (!outbound.to(peer.id, { type: "ruleSupport", isComplete })) continue;
      if (isComplete) this.#informed.add(peer.id);
      else this.#informed.delete(peer.id);
    }
    this.#isRepeating = false;
  }

  received({ id, nodeKey }: Peer, isComplete: boolean): void {
    if (this.#options.peers.get(id)?.isVoter !== true) return;
    if (isComplete) this.#reports.set(id, { nodeKey: toHex(nodeKey), untilMs: Infinity });
    else this.#withdraw(id);
  }

  disconnected(peerId: string): void {
    this.#informed.delete(peerId);
    this.#withdraw(peerId);
  }

  /**
   * Whether a quorum reports complete support now, with this node. A peer of protocol 5 sends no reports and counts
   * as if it had, so that such a network can vote.
   */
  get isConfirmedByQuorum(): boolean {
    const { chain, peers } = this.#options;
    const { validators, selfIndex = -1 } = chain;
    let power = validators[selfIndex]?.power ?? 0;
    for (const { peer, validatorIndex = -1 } of peers.validators()) {
      if (peer.version < REPORTING_PROTOCOL || this.#reports.get(peer.id)?.untilMs === Infinity)
        power += validators[validatorIndex]?.power ?? 0;
    }
    return power >= quorumPower(totalPowerOf(validators));
  }

  /** False if a connected validator has protocol 5, and so judges a first approval by its own links. */
  get doAllReport(): boolean {
    return this.#options.peers.validators().every(({ peer }) => peer.version >= REPORTING_PROTOCOL);
  }

  /** Whether an honest validator has lately seen complete support: this node, or one of more than f power. */
  get isConfirmedByHonest(): boolean {
    const { chain, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#ownUntilMs) return true;
    const recent = [...this.#reports.values()].filter(({ untilMs }) => nowMs < untilMs);
    const nodeKeys = new Set(recent.map(({ nodeKey }) => nodeKey));
    const reporters = chain.validators.filter(({ nodeKey }) => nodeKeys.has(toHex(nodeKey)));
    return totalPowerOf(reporters) > faultyPower(totalPowerOf(chain.validators));
  }

  #withdraw(peerId: string): void {
    const report = this.#reports.get(peerId);
    if (report !== undefined) report.untilMs = Math.min(report.untilMs, this.#withdrawnUntilMs());
  }

  #withdrawnUntilMs(): number {
    return this.#options.clock.monotonicMs() + WITHDRAWN_MS;
  }
}
