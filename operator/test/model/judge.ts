/**
 * The operator's safety guarantees. Each method throws if an action violates one. It checks against the model's true
 * state, and excuses only what nobody can know yet: a ready pod that has just stopped or started signing.
 */

import type { TimeCoinNetwork } from "../../src/api/network.ts";
import type { RequestKind } from "../../src/plan/actions.ts";
import type { Decision } from "../../src/plan/decision.ts";
import { type Chain, MAX_CHANGES, MIN_VALIDATORS, quorumIn } from "./chain.ts";
import { type Cluster, NO_REPLICAS, type Seat } from "./cluster.ts";

/** Responses up to two seconds old, about the last three blocks. */
const BLIND_BLOCKS = 5;
/** A budget is based on responses up to 15 seconds old. */
const BUDGET_BLIND_BLOCKS = 18;

/** The part of the reserve that a set of this size can keep while one validator is stopped. */
export const keptIn = (size: number, reserve: number) =>
  Math.min(reserve, size - 1 - quorumIn(size));

function must(holds: boolean, otherwise: string): void {
  if (!holds) throw new Error(otherwise);
}

/** Its last response showed no signature. */
const isSeenSilent = ({ pod, observed }: Seat) =>
  observed !== "Registered" && pod?.response !== undefined && pod.signedAtMs !== pod.response.atMs;

export class Judge {
  /** When the operator last wrote the budget, and who could then be evicted regardless of the others. */
  #budget = { atMs: 0, height: 0, spare: [] as readonly Seat[], isReserved: false };
  readonly #cluster: Cluster;
  readonly #chain: Chain;

  constructor(cluster: Cluster, chain: Chain) {
    this.#cluster = cluster;
    this.#chain = chain;
  }

  /** Whether stopping it removes a vote from the current or the next set. */
  hasVoteToLose(seat: Seat): boolean {
    const { voters, comingVoters, height } = this.#chain;
    if (!this.#cluster.canSign(seat) || seat.awayFor !== undefined) return false;
    if (!voters.includes(seat)) return comingVoters.includes(seat);
    return seat.signedHeight === height || seat.from > height;
  }

  /** Spare are silent validators, those that an experiment stops, and with Replace the one being evicted. */
  budgetWritten(
    { spec }: TimeCoinNetwork,
    { experiment, task, disruptions, evict }: Decision,
  ): void {
    const { nowMs, seats } = this.#cluster;
    const restarted = experiment?.changes?.open === "Rollout" ? disruptions : [];
    const asked = [...(experiment?.down ?? []), ...restarted].map(({ member }) => member);
    if (spec.disruption.onDrain === "Replace" && evict !== undefined) asked.push(evict.member);
    const spare = seats.filter((each) => isSeenSilent(each) || asked.includes(each.name));
    const isReserved = experiment !== undefined || task !== undefined;
    this.#budget = { atMs: nowMs, height: this.#chain.height, spare, isReserved };
  }

  /** A stop for a rollout or a task. It is checked before the budget applies: the plan must be safe without it. */
  stop(network: TimeCoinNetwork, seat: Seat, cause: "Rollout" | "Task"): void {
    const { task, experiment, upgrade } = network.status;
    const { seats } = this.#cluster;
    if (isSeenSilent(seat)) {
      const known = seats.filter(({ observed }) => observed === "Voting" || observed === "Leaving");
      this.#enoughBeside(seat, { sets: [known], reserve: 0, act: "a stop of a silent one" });
    } else this.#enoughBeside(seat, { reserve: reserveOf(network), act: `a stop for a ${cause}` });
    this.#blocksAreDecided("a stop");
    must(experiment === undefined || experiment.changes?.open === cause, "a stop in an experiment");
    if (cause === "Task") return;
    must(task === undefined, "a rollout beside a task");
    must(!seats.some(({ awayFor }) => awayFor === "Rollout"), "two are away at once");
    must(upgrade === undefined || !seat.seen.includes(":missing"), "a stop for a missing image");
  }

  /**
   * An eviction by someone else that the budget allows. Kubernetes knows only readiness, so a pod that became ready
   * since the operator last looked counts as signing.
   */
  drain(network: TimeCoinNetwork, seat: Seat): void {
    const { atMs, height, spare, isReserved } = this.#budget;
    if (spare.includes(seat)) return;
    must(!isReserved, "a drain beside a task or an experiment");
    const counts = (each: Seat) =>
      this.#counts(each, height - BUDGET_BLIND_BLOCKS) ||
      (this.#cluster.isUp(each) && (each.pod?.upAtMs ?? 0) > atMs);
    this.#enoughBeside(seat, { reserve: reserveOf(network), act: "a drain", counts });
  }

  /** A request that the chain has just received. */
  request(network: TimeCoinNetwork, seat: Seat, kind: RequestKind): void {
    const { task, experiment, disruptions = [] } = network.status;
    const open = experiment?.changes?.open;
    must(disruptions.length === 0 && task === undefined, `${kind} beside an open permit`);
    must(
      experiment === undefined || open === "Join" || open === "Leave",
      `${kind} in an experiment`,
    );
    if (kind === "Register" || (kind === "Exit" && !Number.isFinite(seat.from))) return;
    const set = this.#chain.comingVoters;
    this.#enoughBeside(seat, { sets: [set], reserve: reserveOf(network), act: kind });
    this.#blocksAreDecided(kind);
    must(this.#chain.changes < MAX_CHANGES, "more changes than the epoch may have");
    if (kind === "Begin" || seat.isGuest) return;
    const { reserve = 0 } = network.spec.disruption;
    must(set.length >= MIN_VALIDATORS, "an exit below the minimum");
    const isKept = keptIn(set.length, reserve) === keptIn(set.length + 1, reserve);
    must(
      isKept || set.length < network.spec.validators.replicas,
      "an exit makes the reserve smaller",
    );
  }

  removal(seat: Seat): void {
    const { voters, comingVoters } = this.#chain;
    must(![...voters, ...comingVoters].includes(seat), "a voting member is removed");
  }

  /** The status that gives an experiment its permit. */
  experimentBegins({ status: { task, disruptions = [] } }: TimeCoinNetwork): void {
    const { voters, height, request } = this.#chain;
    const isAtRest = task === undefined && disruptions.length === 0 && request === undefined;
    must(isAtRest, "an experiment begins beside another change");
    const allSign = voters.every((each) => this.#counts(each, height - BLIND_BLOCKS));
    must(allSign, "an experiment begins beside a silent validator");
  }

  #blocksAreDecided(act: string): void {
    must(this.#cluster.nowMs - this.#chain.blockAtMs <= 5_000, `${act} while the chain is halted`);
  }

  /** It is ready, the plan has not stopped it, and it has signed above that height or had no vote up to it. */
  #counts(seat: Seat, aboveHeight: number): boolean {
    const isHeld = seat.awayFor === "Task" || seat.awayFor === "Experiment";
    const isStopped = isHeld && seat.written.endsWith(NO_REPLICAS);
    const lastHeight = Math.max(seat.signedHeight, seat.from);
    return this.#cluster.isUp(seat) && !isStopped && lastHeight > aboveHeight;
  }

  /** Quorum plus reserve must sign without `seat`. `sets` defaults to the current and the next set. */
  #enoughBeside(seat: Seat, { sets, reserve, act, counts }: Count): void {
    const { voters, comingVoters, height } = this.#chain;
    const signs = counts ?? ((each: Seat) => this.#counts(each, height - BLIND_BLOCKS));
    for (const set of sets ?? [voters, comingVoters].filter((each) => each.includes(seat))) {
      const signing = set.filter((each) => each !== seat && signs(each)).length;
      const needed = quorumIn(set.length) + Math.max(0, keptIn(set.length, reserve));
      must(signing >= needed, `${act} leaves ${signing} signers of ${set.length}, not ${needed}`);
    }
  }
}

interface Count {
  readonly sets?: readonly (readonly Seat[])[];
  readonly reserve: number;
  /** For the failure message. */
  readonly act: string;
  readonly counts?: (seat: Seat) => boolean;
}

/** An experiment may use it up. */
const reserveOf = ({ spec, status }: TimeCoinNetwork) =>
  status.experiment === undefined ? (spec.disruption.reserve ?? 1) : 0;
