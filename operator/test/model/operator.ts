/**
 * The model's operator: it gives the real plan the facts that a reconcile would observe, and performs the decided
 * actions in the order of the network controller. The plan sees only responses, which may be stale. The judge checks
 * each action.
 */

import type { TimeCoinNetwork } from "../../src/api/network.ts";
import type { NetworkSpecInput } from "../../src/api/network-spec.ts";
import { validatorBudget } from "../../src/desired/drain/budgets.ts";
import { checkName } from "../../src/desired/upgrade/check-pod.ts";
import { imageOf } from "../../src/desired/upgrade/member-image.ts";
import { listWorkloadsToWrite } from "../../src/plan/actions.ts";
import type { Decision } from "../../src/plan/decision.ts";
import type { ChainFacts, CheckFacts, Facts, MemberFacts } from "../../src/plan/facts.ts";
import type { Assessment } from "../../src/status/conditions.ts";
import { networkStatus } from "../../src/status/network-status.ts";
import { assessed, genesisOf, healthyFacts, networkOf, podOf } from "../facts-fixture.ts";
import type { Chain } from "./chain.ts";
import { type Budget, type Cluster, NO_REPLICAS, type Seat } from "./cluster.ts";
import type { Judge } from "./judge.ts";
import type { PermitHolders } from "./permit-holders.ts";

/** Keys and claims for all validators that a history may come to have. */
const POOL = healthyFacts({ spec: { validators: { replicas: 100 } } });
const GENESIS = genesisOf(100);
const OPERATOR = { namespace: undefined, clusterDomain: "" };
/** The writes of one reconcile, including the status. */
export const WRITES = 6;

export type Judging = Omit<Judge, "drain">;

interface OperatorOptions {
  readonly cluster: Cluster;
  readonly chain: Chain;
  readonly holders: PermitHolders;
  readonly judge: Judging;
  /** What it last read of the chain, if that is not `chain.observed`. */
  readonly observed?: () => ChainFacts;
  readonly network: TimeCoinNetwork;
}

export class Operator {
  network: TimeCoinNetwork;
  needsFreshResponses = true;
  /** Templates for which a signing member was stopped in a rollout. */
  readonly stops: string[] = [];
  readonly counts = { states: 0, stops: 0, joins: 0, exits: 0, tasks: 0, experiments: 0 };
  #checks: readonly CheckFacts[] = [];
  /** The experiment that last requested a rollout. */
  #restartedBy = "";
  #numbers = 0;
  readonly #options: OperatorOptions;

  constructor(options: OperatorOptions) {
    this.#options = options;
    this.network = options.network;
    for (let i = 0; i < this.network.spec.validators.replicas; i++) {
      const seat = this.#add(false);
      Object.assign(seat, { written: this.#wanted(seat), from: 0, observed: "Voting" });
    }
  }

  change(spec: Partial<NetworkSpecInput>): void {
    const { network } = this;
    this.network = {
      ...network,
      spec: networkOf({ spec }).spec,
      generation: network.generation + 1,
    };
  }

  /** One reconcile. If `writes` is below WRITES, the operator crashes after that many. */
  reconcile(writes = WRITES): void {
    this.counts.states += 1;
    const facts = this.#facts();
    const decision = assessed(facts);
    this.needsFreshResponses = decision.needsFreshResponses;
    let isDown = false;
    const acts = [
      () => this.#writeBudget(decision),
      () => (isDown = this.#takeDown(decision)),
      () => this.#writeWorkloads(decision, isDown),
      () => this.#rollOut(decision),
      () => this.#scale(decision),
      () => this.#writeStatus(facts, decision),
    ];
    for (const act of acts.slice(0, writes)) act();
  }

  #observed(): ChainFacts {
    return this.#options.observed?.() ?? this.#options.chain.observed;
  }

  #seat(name: string | undefined): Seat | undefined {
    return this.#options.cluster.seats.find((each) => each.name === name);
  }

  #writeBudget(decision: Decision): void {
    const manifest = validatorBudget(
      { network: this.network, operator: OPERATOR },
      decision.budget,
    );
    this.#options.cluster.budget = manifest.spec as unknown as Budget;
    this.#options.judge.budgetWritten(this.network, decision);
  }

  /** Applies the faults of an experiment. Returns false if the budget denies one. */
  #takeDown({ experiment }: Decision): boolean {
    for (const { member } of experiment?.down ?? []) {
      const seat = this.#seat(member);
      if (seat === undefined || !this.#isHeldDown(seat)) continue;
      if (!this.#options.cluster.mayEvict(seat)) return false;
      seat.pod = undefined;
      seat.awayFor = "Experiment";
    }
    return true;
  }

  #writeWorkloads(decision: Decision, isDown: boolean): void {
    const { experiment } = decision;
    const toWrite = listWorkloadsToWrite(decision);
    const { cluster, judge } = this.#options;
    const due = cluster.seats.filter((seat) => {
      const goesDown = isDown && experiment?.down.some(({ member }) => member === seat.name);
      return toWrite.includes(seat.name) && (goesDown === true || !this.#isHeldDown(seat));
    });
    const running = due.filter(({ written }) => !written.endsWith(NO_REPLICAS));
    for (const seat of due) seat.written = this.#wanted(seat);
    for (const seat of running) {
      if (!seat.written.endsWith(NO_REPLICAS) || this.network.spec.suspend) continue;
      if (!judge.hasVoteToLose(seat)) continue;
      judge.stop(this.network, seat, "Task");
      seat.awayFor = "Task";
      this.counts.tasks += 1;
    }
  }

  #rollOut({ evict, upgrade }: Decision): void {
    const { network } = this;
    const { cluster, judge, chain } = this.#options;
    const hasPassed = !network.spec.image.tag.startsWith("missing");
    this.#checks = (upgrade.checks ?? []).map((check) => ({
      name: checkName(network, check),
      uid: "",
      hasPassed,
      failure: hasPassed ? "" : "ErrImagePull",
    }));
    const seat = this.#seat(evict?.member);
    if (seat === undefined) return;
    if (seat.seen !== this.#wanted(seat)) throw new Error("a stop for an old template");
    const losesVote = judge.hasVoteToLose(seat);
    if (losesVote) judge.stop(network, seat, "Rollout");
    if (!cluster.mayEvict(seat)) return;
    cluster.stop(seat);
    if (!losesVote || !chain.voters.includes(seat)) return;
    seat.awayFor = "Rollout";
    this.stops.push(seat.seen);
    this.counts.stops += 1;
  }

  #scale({ scale }: Decision): void {
    const { cluster, chain, judge } = this.#options;
    if (scale?.kind === "Add") this.#add(scale.isGuest === true);
    if (scale === undefined || scale.kind === "Add") return;
    if (scale.kind === "Withdraw") throw new Error(`${scale.member} is withdrawn, but has its key`);
    const seat = this.#seat(scale.member);
    // Like the controller, it rereads the chain, and the treasury pays for one request at a time.
    if (seat === undefined || chain.chainStateOf(seat) !== seat.observed) return;
    if (chain.request !== undefined || chain.changes !== this.#observed().setChanges) return;
    if (scale.kind === "Remove") {
      judge.removal(seat);
      cluster.seats = cluster.seats.filter((each) => each !== seat);
      return;
    }
    chain.request = { kind: scale.kind, seat };
    judge.request(this.network, seat, scale.kind);
    this.counts.joins += Number(scale.kind === "Begin");
    this.counts.exits += Number(scale.kind === "Exit");
  }

  #writeStatus(facts: Facts, decision: Assessment): void {
    const before = this.network.status.experiment;
    this.network = { ...this.network, status: networkStatus(facts, decision) };
    const { experiment } = decision;
    if ((experiment?.changes?.rollouts ?? 0) > 0) this.#restartedBy = experiment?.uid ?? "";
    if (before !== undefined || experiment === undefined) return;
    this.#options.judge.experimentBegins(this.network);
    this.counts.experiments += 1;
  }

  #add(isGuest: boolean): Seat {
    const base = POOL.members[this.#numbers++];
    if (base === undefined) throw new Error("validators are added without end");
    const never = Number.POSITIVE_INFINITY;
    const seat: Seat = {
      name: base.member.name,
      base,
      isGuest,
      written: "",
      seen: "",
      pod: undefined,
      isRegistered: false,
      from: never,
      until: never,
      signedHeight: 0,
      observed: "New",
      awayFor: undefined,
    };
    this.#options.cluster.seats = [...this.#options.cluster.seats, seat];
    return seat;
  }

  #isHeldDown({ name }: Seat): boolean {
    return this.network.status.experiment?.down.some(({ member }) => member === name) === true;
  }

  #wanted(seat: Seat): string {
    const { spec, status } = this.network;
    const isFenced = spec.validators.members.some(({ name }) => name === seat.name);
    const isDown = spec.suspend || this.#isHeldDown(seat) || status.task?.held.includes(seat.name);
    const stops = `${isFenced ? " :fenced" : ""}${isDown === true ? NO_REPLICAS : ""}`;
    return `${imageOf(this.network, seat.name)} ${spec.restartedAt}${this.#restartedBy}${stops}`;
  }

  #facts(): Facts {
    const { cluster, holders } = this.#options;
    const validators = cluster.seats.flatMap(({ base, isGuest }) => {
      const entry = GENESIS.validators[base.member.index];
      return entry === undefined ? [] : [isGuest ? { ...entry, isGuest } : entry];
    });
    const roster = { nextNumber: this.#numbers, validators };
    const { task, experiment, worker } = holders;
    return {
      ...POOL,
      nowMs: cluster.nowMs,
      network: this.network,
      genesis: { state: "Present", genesis: { ...GENESIS, roster } },
      chain: this.#observed(),
      members: cluster.seats.map((seat) => this.#memberFacts(seat)),
      cordons: cluster.seats
        .filter(({ isBound, pod }) => isBound ?? pod?.isCordoned)
        .map(({ name, isBound }) => ({
          member: name,
          worker: name,
          way: isBound ? "Replace" : "Move",
        })),
      checks: this.#checks,
      tasks: task === undefined ? [] : [task],
      workers: worker === undefined ? [] : [worker],
      experiments: experiment === undefined ? [] : [experiment],
    };
  }

  #memberFacts(seat: Seat): MemberFacts {
    const { base, written, seen, pod } = seat;
    const { cluster } = this.#options;
    const wanted = this.#wanted(seat);
    const isUp = cluster.isUp(seat);
    const signedAgeMs = pod?.signedAtMs && cluster.nowMs - pod.signedAtMs;
    return {
      ...base,
      chainState: seat.observed,
      wanted: { intent: wanted, templateHash: wanted.replace(NO_REPLICAS, "") },
      workload: written === "" ? undefined : { intent: written, observed: written === seen },
      pod:
        pod &&
        podOf("demo", seat.name, {
          uid: pod.uid,
          templateHash: pod.template,
          image: pod.template.split(" ")[0] ?? "",
          ready: isUp,
          running: isUp,
          readyTurnedAtMs: pod.upAtMs,
          createdAtMs: pod.createdAtMs,
          restarts: pod.restarts,
        }),
      response: pod?.response && {
        ...pod.response,
        ageMs: cluster.nowMs - pod.response.atMs,
        signedAgeMs,
      },
      // The node always agrees, so that it cannot mask a mistake of the plan.
      safety: { ageMs: 0, safe: true, reason: "" },
    };
  }
}
