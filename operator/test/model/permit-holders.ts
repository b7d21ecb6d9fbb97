/** The model's task and experiment: each waits for the network's permit, uses it, and ends. One of each at a time. */
import { ChaosSpecSchema, type TimeCoinChaos } from "../../src/api/chaos.ts";
import type { NetworkStatus } from "../../src/api/network-status.ts";
import { rfc3339 } from "../../src/api/rfc3339.ts";
import type { TimeCoinTask } from "../../src/api/task.ts";
import type { WorkerFacts } from "../../src/plan/facts.ts";
import { GENESIS_HASH } from "../facts-fixture.ts";
import { type Cluster, NO_REPLICAS, type Seat } from "./cluster.ts";

const CHANGES = ["Rollout", "Join", "Leave"] as const;
const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
const ONLY_FAULTS = ChaosSpecSchema.parse({ steps: [{ name: "kill", for: "1m", faults }] });
const WITH_CHANGES = ChaosSpecSchema.parse({
  steps: CHANGES.map((change) => ({ name: change.toLowerCase(), for: "1m", change, faults })),
});

/** What the runner asks for in each step, once its members are down. */
const ASKED = [
  { open: "Rollout", rollouts: 1, guests: 0 },
  { open: "Join", rollouts: 1, guests: 1 },
  { open: "Leave", rollouts: 1, guests: 0 },
] as const;
const STEP_MS = 15_000;
const WORK_MS = 8_000;

export class PermitHolders {
  task: TimeCoinTask | undefined;
  /** It outlives a task that is deleted. */
  worker: (WorkerFacts & { readonly seat: Seat }) | undefined;
  experiment: TimeCoinChaos | undefined;
  #victims: readonly string[] = [];
  #downAtMs: number | undefined;
  #objects = 0;
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  applyTask(action: "Snapshot" | "Restore", { name: member }: Seat): void {
    const plan = { genesisHash: GENESIS_HASH, members: [member], steps: [], risks: [] };
    this.task ??= {
      ...this.#head(),
      spec: { networkRef: { name: "demo" }, action, member, approvedPlan: "hash" },
      status: { plan, planHash: "hash" },
    };
  }

  applyExperiment(victim: Seat | undefined, hasChanges: boolean): void {
    if (this.experiment !== undefined) return;
    const spec = hasChanges ? WITH_CHANGES : ONLY_FAULTS;
    this.experiment = { ...this.#head(), spec, writtenSpec: {}, specFaults: "", status: {} };
    this.#victims = victim === undefined ? [] : [victim.name];
    this.#downAtMs = undefined;
  }

  /** Advances both according to the stored status. */
  tick(status: NetworkStatus): void {
    const { nowMs } = this.#cluster;
    if (nowMs >= (this.worker?.createdAtMs ?? 0) + WORK_MS) this.worker = undefined;
    this.task &&= this.#nextOfTask(this.task, status);
    this.experiment &&= this.#nextOfExperiment(this.experiment, status);
  }

  #head() {
    const name = `object-${this.#objects++}`;
    return { name, uid: name, namespace: "chain", generation: 1, createdAtMs: this.#cluster.nowMs };
  }

  #nextOfTask(task: TimeCoinTask, { task: permit }: NetworkStatus): TimeCoinTask | undefined {
    const { nowMs, seats } = this.#cluster;
    const seat = seats.find(({ name }) => name === task.spec.member);
    if (seat === undefined) return undefined;
    if (permit?.uid !== task.uid) return task;
    const { step, startTime = rfc3339(nowMs) } = task.status;
    const at = (next: typeof step) => ({
      ...task,
      status: { ...task.status, startTime, step: next },
    });
    if (step === undefined) return at("Stopping");
    if (step === "Working") return this.worker === undefined ? at("Starting") : task;
    if (step === "Starting") return this.#cluster.canSign(seat) ? undefined : task;
    const isDown = [seat.written, seat.seen].every((each) => each.endsWith(NO_REPLICAS));
    if (!isDown || !permit.held.includes(seat.name)) return task;
    const state = { deleting: false, hasPassed: false, hasFailed: false, message: "" };
    this.worker = { ...this.#head(), ...state, task: task.uid, isOnClaim: true, seat };
    return at("Working");
  }

  #nextOfExperiment(
    experiment: TimeCoinChaos,
    { experiment: permit }: NetworkStatus,
  ): TimeCoinChaos | undefined {
    const { nowMs, seats } = this.#cluster;
    const { startTime } = experiment.status;
    if (permit?.uid !== experiment.uid) return startTime === undefined ? experiment : undefined;
    const victims = seats.filter(({ name }) => this.#victims.includes(name));
    const down = victims.map(({ name }) => ({ member: name, action: "Kill" as const }));
    if (victims.every(({ seen }) => seen.endsWith(NO_REPLICAS))) this.#downAtMs ??= nowMs;
    const status = { startTime: startTime ?? rfc3339(nowMs), down };
    if (this.#downAtMs === undefined) return { ...experiment, status };
    const changes = ASKED[Math.floor((nowMs - this.#downAtMs) / STEP_MS)];
    return changes && { ...experiment, status: { ...status, changes } };
  }
}
