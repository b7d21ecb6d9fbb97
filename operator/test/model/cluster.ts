/**
 * The model's Kubernetes: StatefulSets, pods, and the eviction API with its budget. An image's tag determines its
 * behaviour: good, missing, crash, mute, slow, or late, which slows the chain only if a quorum needs its vote.
 */
import type { ChainState, MemberFacts, ResponseFacts } from "../../src/plan/facts.ts";
import { NOW_MS } from "../facts-fixture.ts";

export interface Pod {
  readonly uid: string;
  /** Image, restart time and fence. */
  readonly template: string;
  readonly createdAtMs: number;
  upAtMs: number;
  restarts: number;
  /** It is ready but does not sign. */
  isSick: boolean;
  /** It is ready, but has no link to the chain. */
  isCutOff?: true;
  /** Until then it is ready, but neither signs nor responds. */
  thawsAtMs: number;
  /** Its worker is cordoned. */
  isCordoned?: true;
  /** What the operator knows: its last response, and when a response last showed a signature. */
  response: (ResponseFacts & { readonly atMs: number }) | undefined;
  signedAtMs: number | undefined;
}

/** One validator, as Kubernetes, the chain and the operator see it. */
export interface Seat {
  readonly name: string;
  readonly base: MemberFacts;
  readonly isGuest: boolean;
  /** The template as it was written, and as the StatefulSet controller has seen it; "" without a StatefulSet. */
  written: string;
  seen: string;
  pod: Pod | undefined;
  /** A deleted pod, which runs until then. */
  terminating?: { readonly pod: Pod; readonly untilMs: number; readonly isPlanned: boolean };
  /** A planned stop has taken its vote, or is about to, and its next pod has not signed. */
  isStopped?: boolean;
  /** Its volume cannot leave a cordoned worker. Its pod can still start there. */
  isBound?: true;
  isRegistered: boolean;
  /** It votes at heights in [from, until). Infinity if that has not happened. */
  from: number;
  until: number;
  signedHeight: number;
  /** Its state on the chain when the operator last polled. */
  observed: ChainState;
  /** Why the plan stopped it while it was signing. It has not signed since. */
  awayFor: "Rollout" | "Task" | "Experiment" | undefined;
}

export interface Budget {
  readonly minAvailable: number;
  readonly selector: { readonly matchExpressions?: readonly { readonly values: string[] }[] };
}

/** The suffix of the template of a StatefulSet with zero replicas. */
export const NO_REPLICAS = " suspended";

export class Cluster {
  nowMs = NOW_MS;
  seats: readonly Seat[] = [];
  budget: Budget = { minAvailable: 100, selector: {} };
  /** How long a pod takes to start. */
  startMs = 3_000;
  /** How long a deleted pod goes on running. */
  stopMs = 0;
  #pods = 0;

  /** The StatefulSet controller sees what was written. */
  control(): void {
    for (const seat of this.seats) {
      seat.seen = seat.written;
      if (seat.seen.endsWith(NO_REPLICAS)) this.stop(seat);
    }
  }

  /** Deletes its pod. */
  stop(seat: Seat, isPlanned = true): void {
    const { pod } = seat;
    if (pod === undefined) return;
    seat.isStopped ||= isPlanned && this.canSign(seat);
    if (this.stopMs > 0 && this.isUp(seat))
      seat.terminating = { pod, untilMs: this.nowMs + this.stopMs, isPlanned };
    seat.pod = undefined;
  }

  /** A second passes, and missing pods are created. */
  tick(): void {
    this.nowMs += 1_000;
    for (const seat of this.seats) {
      if ((seat.terminating?.untilMs ?? 0) <= this.nowMs) delete seat.terminating;
      if (this.canSign(seat)) seat.isStopped = seat.terminating?.isPlanned === true;
      const isWanted = seat.seen !== "" && !seat.seen.endsWith(NO_REPLICAS);
      if (isWanted && seat.terminating === undefined) seat.pod ??= this.#podOf(seat.seen);
    }
  }

  /** Whether the eviction API allows evicting this pod. */
  mayEvict(seat: Seat): boolean {
    const outside = this.budget.selector.matchExpressions?.[0]?.values ?? [];
    const healthy = this.seats.filter((each) => !outside.includes(each.name) && this.isUp(each));
    return !healthy.includes(seat) || healthy.length > this.budget.minAvailable;
  }

  /** Its pod runs and is ready. */
  isUp({ pod }: Pick<Seat, "pod">): boolean {
    if (pod === undefined || pod.upAtMs > this.nowMs) return false;
    return !/:(missing|crash|fenced)/.test(pod.template);
  }

  responds(seat: Pick<Seat, "pod">): boolean {
    return this.isUp(seat) && (seat.pod?.thawsAtMs ?? 0) <= this.nowMs;
  }

  /** A node can sign two seconds after it serves. */
  canSign(seat: Seat): boolean {
    const pod = seat.pod ?? seat.terminating?.pod;
    if (pod === undefined || pod.isSick || pod.isCutOff || pod.template.includes(":mute"))
      return false;
    return this.responds({ pod }) && pod.upAtMs + 2_000 <= this.nowMs;
  }

  #podOf(template: string): Pod {
    return {
      uid: `${this.#pods++}`,
      template,
      createdAtMs: this.nowMs,
      upAtMs: this.nowMs + this.startMs,
      restarts: Number(template.includes(":crash") && !template.includes(":fenced")),
      isSick: false,
      thawsAtMs: 0,
      response: undefined,
      signedAtMs: undefined,
    };
  }
}
