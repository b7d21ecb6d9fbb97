/**
 * The guarantee between parties: no planned act leaves the chain below its quorum. A validator that has just failed is
 * excused, because nobody can know that yet. One that any party has stopped never is, even while it still signs.
 */

import type { TimeCoinNetwork } from "../../src/api/network.ts";
import type { RequestKind } from "../../src/plan/actions.ts";
import { type Chain, quorumIn } from "./chain.ts";
import type { Cluster, Seat } from "./cluster.ts";
import type { Judging } from "./operator.ts";

/** Responses up to two seconds old, about the last three blocks. */
const BLIND_BLOCKS = 5;
/** A drain evicts by a budget of this age if the operator is running. */
const BUDGET_MS = 2_000;

export class PartyJudge implements Judging {
  #budgetAtMs = 0;
  readonly #cluster: Cluster;
  readonly #chain: Chain;
  readonly #hasBeenHalted: () => boolean;

  /** @param hasBeenHalted whether a long halt lasts, or has only just ended. */
  constructor(cluster: Cluster, chain: Chain, hasBeenHalted: () => boolean) {
    this.#cluster = cluster;
    this.#chain = chain;
    this.#hasBeenHalted = hasBeenHalted;
  }

  get isBudgetCurrent(): boolean {
    return this.#cluster.nowMs - this.#budgetAtMs <= BUDGET_MS;
  }

  hasVoteToLose(seat: Seat): boolean {
    const { voters, comingVoters } = this.#chain;
    return this.#cluster.canSign(seat) && [...voters, ...comingVoters].includes(seat);
  }

  budgetWritten(): void {
    this.#budgetAtMs = this.#cluster.nowMs;
  }

  stop(_: TimeCoinNetwork, seat: Seat, cause: string): void {
    if (this.#hasBeenHalted()) return;
    for (const set of [this.#chain.voters, this.#chain.comingVoters])
      this.#keepsQuorum(set, seat, `a stop for a ${cause}`);
  }

  request(_: TimeCoinNetwork, seat: Seat, kind: RequestKind): void {
    if (kind === "Register" || (kind === "Exit" && !Number.isFinite(seat.from))) return;
    this.#keepsQuorum(this.#chain.comingVoters, undefined, kind);
  }

  removal(seat: Seat): void {
    if (this.#chain.voters.includes(seat)) throw new Error("a voting member is removed");
  }

  experimentBegins(): void {
    throw new Error("an experiment begins on a chain of several parties");
  }

  #keepsQuorum(set: readonly Seat[], subject: Seat | undefined, act: string): void {
    const blind = this.#chain.height - BLIND_BLOCKS;
    const { length } = set.filter(
      (each) =>
        each !== subject && !each.isStopped && Math.max(each.signedHeight, each.from) > blind,
    );
    if (length >= quorumIn(set.length)) return;
    const states = set.map((each) => {
      const missed = this.#chain.height - each.signedHeight;
      return `${each === subject ? "subject, " : ""}${each.isStopped ? "stopped, " : ""}missed ${missed}`;
    });
    throw new Error(`${act} leaves ${length} signers of ${set.length}: ${states.join("; ")}`);
  }
}
