/**
 * A model of several parties on one chain. Each has its own cluster and its own operator, which runs the real plan and
 * sees only its own nodes. The methods throw if the parties together violate the guarantee of party-judge.ts.
 */
import type { NetworkSpecInput } from "../../src/api/network-spec.ts";
import { NOW_MS, networkOf } from "../facts-fixture.ts";
import { Chain } from "./chain.ts";
import { Cluster, type Pod, type Seat } from "./cluster.ts";
import { Operator } from "./operator.ts";
import { PartyJudge } from "./party-judge.ts";
import { type Block, PartyNodes } from "./party-nodes.ts";
import { PermitHolders } from "./permit-holders.ts";

const NAMES = ["north", "east", "south", "west"];
/** How often members are polled and reconciled at rest. */
const POLL_MS = 5_000;
/** A halt of two turns lets every validator be stopped. The last response may show it for a moment longer. */
const HALT_MS = 58_000;

export class Party {
  readonly cluster = new Cluster();
  readonly holders = new PermitHolders(this.cluster);
  readonly nodes: PartyNodes;
  readonly operator: Operator;
  readonly draining = new Map<Seat, Pod>();
  /** Evictions of signing validators by drains. */
  drains = 0;
  /** Until then its operator neither polls nor reconciles. */
  awayUntilMs = 0;
  readonly #judge: PartyJudge;
  #spec: Partial<NetworkSpecInput>;

  constructor(shared: Consortium, spec: Partial<NetworkSpecInput>) {
    const { cluster, holders } = this;
    const { chain } = shared;
    this.#spec = spec;
    this.#judge = new PartyJudge(cluster, chain, () => shared.hasBeenHalted);
    this.nodes = new PartyNodes(cluster, shared);
    const parts = { cluster, chain, holders, judge: this.#judge, network: networkOf({ spec }) };
    this.operator = new Operator({ ...parts, observed: () => this.nodes.facts });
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

  drain(index: number): void {
    const seat = this.seat(index);
    if (seat.pod === undefined) return;
    seat.pod.isCordoned = true;
    this.draining.set(seat, seat.pod);
    this.evictDrained();
  }

  /** An eviction that a budget allows because its operator is away counts as a failure, not as a planned act. */
  evictDrained(): void {
    for (const [seat, pod] of this.draining) {
      if (seat.pod !== pod) this.draining.delete(seat);
      if (seat.pod !== pod || !this.cluster.mayEvict(seat)) continue;
      const isPlanned = this.#judge.isBudgetCurrent;
      if (isPlanned && this.#judge.hasVoteToLose(seat)) {
        this.#judge.stop(this.operator.network, seat, "drain");
        this.drains += 1;
      }
      this.cluster.stop(seat, isPlanned);
    }
  }
}

export class Consortium {
  readonly parties: readonly Party[] = [];
  readonly blocks: Block[] = [];
  readonly chain: Chain;
  /** The most validators that have been unable to sign at one time. */
  mostDown = 0;
  #haltSeenAtMs = 0;
  #waitedMs = 0;

  /** @param sizes the validators of each party. */
  constructor(sizes: readonly number[], disruption: NetworkSpecInput["disruption"] = {}) {
    this.chain = new Chain(this);
    this.parties = sizes.map((replicas, index) => {
      const validators = { replicas, allowNoFaultTolerance: true };
      const consortium = { party: NAMES[index] ?? "" };
      return new Party(this, { consortium, validators, disruption, upgrade: { observe: "10s" } });
    });
    this.run(25);
    this.mostDown = 0;
  }

  get nowMs(): number {
    return this.parties[0]?.cluster.nowMs ?? NOW_MS;
  }

  get seats(): readonly Seat[] {
    return this.parties.flatMap(({ cluster }) => cluster.seats);
  }

  get hasBeenHalted(): boolean {
    return this.nowMs - this.#haltSeenAtMs <= 3_000;
  }

  /** `index` is any whole number. */
  party(index: number): Party {
    return this.parties[index % this.parties.length] as Party;
  }

  nodeIdOf(seat: Seat): string {
    const party = this.parties.findIndex(({ cluster }) => cluster.seats.includes(seat));
    return `${seat.name}.${party}`;
  }

  canSign(seat: Seat): boolean {
    return this.party(0).cluster.canSign(seat);
  }

  responds(seat: Seat): boolean {
    return this.party(0).cluster.responds(seat);
  }

  /** A second, in which no operator does anything. */
  tick(): void {
    const { chain, parties } = this;
    const { voters, height } = chain;
    for (const { cluster } of parties) cluster.tick();
    const down = voters.filter((seat) => !this.canSign(seat));
    this.mostDown = Math.max(this.mostDown, down.length);
    chain.tick();
    if (chain.height > height) this.#addBlock(voters, down);
    if (this.nowMs - chain.blockAtMs > HALT_MS) this.#haltSeenAtMs = this.nowMs;
    for (const party of parties) {
      party.nodes.follow();
      party.holders.tick(party.operator.network.status);
      party.evictDrained();
    }
  }

  /** Runs this many seconds, in which each operator that is not away works at its own pace. */
  run(seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      for (const { cluster } of this.parties) cluster.control();
      this.tick();
      for (const party of this.parties) {
        const isDue = party.operator.needsFreshResponses || this.nowMs % POLL_MS === 0;
        if (party.awayUntilMs > this.nowMs) continue;
        if (isDue) party.nodes.poll();
        if (isDue || party.condition("Progressing")?.status !== "False") party.operator.reconcile();
      }
    }
  }

  /** A validator that is down fails its rounds, so transactions wait longer. */
  #addBlock(voters: readonly Seat[], down: readonly Seat[]): void {
    this.#waitedMs += down.length === 0 ? 1_000 : 6_000;
    this.blocks.push({
      height: this.chain.height,
      timestampMs: this.nowMs,
      validators: voters.map((seat) => this.nodeIdOf(seat)),
      signers: voters.filter((seat) => !down.includes(seat)).map((seat) => this.nodeIdOf(seat)),
      parentSigners: this.blocks.at(-1)?.signers ?? [],
      waitedMs: this.#waitedMs,
    });
  }
}
