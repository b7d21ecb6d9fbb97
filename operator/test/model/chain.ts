/**
 * The model's chain: voters, blocks, joins and exits, and the nodes' responses. Its quorum arithmetic is independent of
 * the operator's.
 */

import type { RequestKind } from "../../src/plan/actions.ts";
import type { ChainFacts, ChainState } from "../../src/plan/facts.ts";
import { CHAIN, GENESIS_HASH, NOW_MS } from "../facts-fixture.ts";
import type { Cluster, Seat } from "./cluster.ts";

const EPOCH = 30;
export const MAX_CHANGES = 2;
export const MIN_VALIDATORS = 4;

export const quorumIn = (size: number) => size - Math.ceil(size / 3) + 1;

/** All validators of the chain, in one cluster or in several. */
type Validators = Readonly<Pick<Cluster, "seats" | "nowMs" | "canSign" | "responds">>;

export class Chain {
  height = 100;
  blockAtMs = NOW_MS;
  /** Joins and exits in this epoch. */
  changes = 0;
  /** The pending request. The next block includes it, unless it is lost first. */
  request: { readonly kind: RequestKind; readonly seat: Seat } | undefined;
  /** What the operator last read. */
  observed: ChainFacts = CHAIN;
  #waitedMs = 0;
  readonly #cluster: Validators;

  constructor(cluster: Validators) {
    this.#cluster = cluster;
  }

  /** Those that vote on the next block. */
  get voters(): readonly Seat[] {
    const next = this.height + 1;
    return this.#cluster.seats.filter(({ from, until }) => from <= next && next < until);
  }

  /** The voters once all requests have taken effect. */
  get comingVoters(): readonly Seat[] {
    return this.#cluster.seats.filter((seat) => {
      const asked = this.request?.seat === seat ? this.request.kind : undefined;
      if (asked === "Exit" || Number.isFinite(seat.until)) return false;
      return asked === "Begin" || Number.isFinite(seat.from);
    });
  }

  chainStateOf({ isRegistered, from, until }: Seat): ChainState {
    if (Number.isFinite(until)) return until <= this.height ? "Left" : "Leaving";
    if (Number.isFinite(from)) return "Voting";
    return isRegistered ? "Registered" : "New";
  }

  /** A quorum decides a block. */
  tick(): void {
    const { voters } = this;
    const signing = voters.filter((seat) => this.#cluster.canSign(seat));
    if (signing.length < quorumIn(voters.length)) {
      // The operator never stops a running member of a halted chain, so sick pods recover by themselves here.
      for (const { pod } of voters) if (pod !== undefined) pod.isSick = false;
      return;
    }
    this.height += 1;
    this.blockAtMs = this.#cluster.nowMs;
    const without = (tag: string) => signing.filter(({ pod }) => !pod?.template.includes(tag));
    const isSlowed =
      without(":slow").length < signing.length || without(":late").length < quorumIn(voters.length);
    this.#waitedMs += isSlowed ? 2_000 : 1_000;
    for (const seat of signing) seat.signedHeight = this.height;
    this.#takeRequest();
    if (this.height % EPOCH === 0) this.changes = 0;
  }

  /** The set changes two blocks after the one that takes the request. */
  #takeRequest(): void {
    if (this.request === undefined) return;
    const { kind, seat } = this.request;
    this.request = undefined;
    if (kind === "Register") seat.isRegistered = true;
    if (kind === "Begin") seat.from = this.height + 2;
    const hasVote = Number.isFinite(seat.from);
    if (kind === "Exit") seat.until = this.height + (hasVote ? 2 : 0);
    this.changes += Number(hasVote);
  }

  /** The operator polls the nodes. Each reports its key's last signature, even one from an earlier pod. */
  poll(): void {
    const { seats, nowMs } = this.#cluster;
    const { height } = this;
    const responding = seats.filter((seat) => this.#cluster.responds(seat));
    for (const { pod, signedHeight } of responding) {
      if (pod === undefined) continue;
      if (signedHeight > height - 3) pod.signedAtMs = nowMs;
      pod.response = {
        atMs: nowMs,
        ageMs: 0,
        signedAgeMs: undefined,
        genesisHash: GENESIS_HASH,
        height,
        commitAgeMs: nowMs - this.blockAtMs,
        lastSignedHeight: signedHeight,
        isStateLost: false,
        firstHeight: pod.response?.firstHeight ?? height,
        finality: { transactions: 10 * height, waitedMs: this.#waitedMs },
      };
    }
    if (3 * responding.length <= seats.length) return;
    for (const seat of seats) seat.observed = this.chainStateOf(seat);
    this.observed = {
      ...CHAIN,
      height,
      minValidators: MIN_VALIDATORS,
      setChanges: this.changes,
      maxSetChanges: MAX_CHANGES,
      lastJoinHeight: Math.max(...seats.map(({ from }) => from).filter(Number.isFinite)),
      nextEpoch: height - (height % EPOCH) + EPOCH + 1,
    };
  }
}
