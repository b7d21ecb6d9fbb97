/**
 * A model of a network, against which the real plan runs: cluster, chain, operator, a task and an experiment. Its
 * methods are what an owner, a drain, a failure or time can do. They throw if the operator violates a guarantee
 * (judge.ts). It has validators only, each with its key and claim.
 */
import type { NetworkSpecInput } from "../../src/api/network-spec.ts";
import { networkOf } from "../facts-fixture.ts";
import { Chain } from "./chain.ts";
import { Cluster, NO_REPLICAS, type Pod, type Seat } from "./cluster.ts";
import { Judge } from "./judge.ts";
import { Operator } from "./operator.ts";
import { PermitHolders } from "./permit-holders.ts";

const ALLOWS_FAULTS = {
  chain: { id: "demo-1", profile: "Testnet", genesis: { create: { faultInjection: true } } },
  chaos: { policy: "AllowQuorumLoss" },
} as const;
/** How often the members of a large network are polled, unless the plan needs fresh responses. */
const POLL_MS = 3_000;

export class World {
  readonly cluster = new Cluster();
  readonly chain = new Chain(this.cluster);
  readonly holders = new PermitHolders(this.cluster);
  readonly operator: Operator;
  /** The pods that a drain waits for. */
  readonly draining = new Map<Seat, Pod>();
  /** Evictions of signing validators by drains. */
  drains = 0;
  readonly #judge = new Judge(this.cluster, this.chain);
  #spec: Partial<NetworkSpecInput>;

  constructor(replicas: number, reserve?: number, onDrain?: "Wait" | "Replace") {
    this.#spec = { ...ALLOWS_FAULTS, validators: { replicas }, disruption: { reserve, onDrain } };
    const { cluster, chain, holders } = this;
    const network = networkOf({ spec: this.#spec });
    this.operator = new Operator({ cluster, chain, holders, judge: this.#judge, network });
    this.run(9);
  }

  get tags(): readonly string[] {
    return this.cluster.seats.map(({ pod }) => /:(\S+)/.exec(pod?.template ?? "")?.[1] ?? "");
  }

  get signers(): number {
    return this.chain.voters.filter((seat) => this.cluster.canSign(seat)).length;
  }

  condition(type: string) {
    return this.operator.network.status.conditions?.find((each) => each.type === type);
  }

  /** `index` is any whole number. */
  seat(index: number): Seat {
    const { seats } = this.cluster;
    return seats[index % seats.length] as Seat;
  }

  change(spec: Partial<NetworkSpecInput>): void {
    this.#spec = { ...this.#spec, ...spec };
    this.operator.change(this.#spec);
  }

  /**
   * Skipped while an exit is pending: a spec that reverts it would hide it from the operator
   * (docs/design/rollouts.md#scaling).
   */
  scale(replicas: number): void {
    const coming = this.chain.comingVoters;
    if (this.cluster.seats.some((each) => each.observed === "Voting" && !coming.includes(each)))
      return;
    this.change({ validators: { ...this.#spec.validators, replicas } });
  }

  fence(...indices: readonly number[]): void {
    const names = new Set(indices.map((index) => this.seat(index).name));
    const members = [...names].map((name) => ({ name, state: "Stop" as const }));
    const { replicas } = this.operator.network.spec.validators;
    this.change({ validators: { replicas, members } });
  }

  setTag(tag: string): void {
    this.change({ image: { repository: "registry.example/timed", tag } });
  }

  crash(index: number, forMs: number): void {
    const { pod } = this.seat(index);
    if (pod === undefined) return;
    pod.upAtMs = this.cluster.nowMs + forMs;
    pod.restarts += 1;
  }

  freeze(index: number, forMs: number): void {
    const { pod } = this.seat(index);
    if (pod !== undefined) pod.thawsAtMs = this.cluster.nowMs + forMs;
  }

  sicken(index: number): void {
    const { pod } = this.seat(index);
    if (pod !== undefined) pod.isSick = true;
  }

  /** As `kubectl drain`: it cordons, and tries again until the pod is gone. `isBound` matters with Replace only. */
  drain(index: number, isBound = false): void {
    const seat = this.seat(index);
    if (seat.pod === undefined) return;
    seat.pod.isCordoned = true;
    if (isBound && this.operator.network.spec.disruption.onDrain === "Replace") seat.isBound = true;
    this.draining.set(seat, seat.pod);
    this.#evictDrained();
  }

  /** The operator crashes after this many writes of a reconcile. The next one has no responses, and polls first. */
  die(writes: number): void {
    this.reconcile(writes);
    for (const { pod } of this.cluster.seats)
      Object.assign(pod ?? {}, { response: undefined, signedAtMs: undefined });
    this.chain.poll();
  }

  reconcile(writes?: number): void {
    this.operator.reconcile(writes);
    this.#evictDrained();
  }

  /** A second, in which the operator does nothing. */
  tick(): void {
    const { cluster, chain, holders } = this;
    cluster.tick();
    chain.tick();
    holders.tick(this.operator.network.status);
    if (holders.worker?.seat.pod !== undefined) throw new Error("a member runs beside a worker");
    const { voters, height } = chain;
    for (const seat of cluster.seats) {
      const isDown = seat.written.endsWith(NO_REPLICAS);
      const isBack = seat.signedHeight === height && cluster.canSign(seat) && !isDown;
      const isMeantDown = seat.seen.includes(":fenced") || (isDown && seat.awayFor === "Rollout");
      if (isBack || isMeantDown || !voters.includes(seat)) seat.awayFor = undefined;
    }
  }

  /** Runs this many seconds without any delay. */
  run(seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      this.cluster.control();
      this.tick();
      if (this.operator.needsFreshResponses || this.cluster.nowMs % POLL_MS === 0)
        this.chain.poll();
      this.reconcile();
    }
  }

  #evictDrained(): void {
    for (const [seat, pod] of this.draining) {
      if (seat.pod !== pod) this.draining.delete(seat);
      if (seat.pod !== pod || !this.cluster.mayEvict(seat)) continue;
      if (this.#judge.hasVoteToLose(seat)) {
        this.#judge.drain(this.operator.network, seat);
        this.drains += 1;
      }
      seat.pod = undefined;
      this.draining.delete(seat);
    }
  }
}
