/** Experiments on the operator's bench. The test plays the Job controller and the runner, and sets the time. */
import { randomUUID } from "node:crypto";
import type { RunnerAnswer, RunnerRequest } from "@timecoin/chaos/plan/runner-protocol";
import { ChaosStatusSchema } from "../src/api/chaos.ts";
import { API_VERSION } from "../src/api/network.ts";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { experimentReconcile } from "../src/controllers/chaos/experiment.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import { NAMESPACE } from "./kube-harness.ts";
import type { OperatorBench } from "./operator-bench.ts";

export const RUNNING: RunnerAnswer = { progress: { resolved: [], injection: [] }, down: [] };

export class ExperimentBench {
  /** The runner's response; undefined if it hangs. */
  answer: RunnerAnswer | undefined = RUNNING;
  /** The last request to the runner. */
  request: RunnerRequest | undefined;
  /** The experiment controller's time; undefined for real time. */
  nowMs: number | undefined;
  readonly #bench: OperatorBench;

  constructor(bench: OperatorBench) {
    this.#bench = bench;
  }

  put(kind: "TimeCoinChaos" | "Pod", name: string, rest: Partial<KubeObject>): void {
    const own = { name, namespace: NAMESPACE, uid: randomUUID(), generation: 1 };
    const creationTimestamp = rfc3339(this.nowMs ?? Date.now());
    const metadata = { ...rest.metadata, ...own, creationTimestamp };
    const object = { ...rest, apiVersion: kind === "Pod" ? "v1" : API_VERSION, kind, metadata };
    this.#bench.fake.table.put({ kind: KINDS[kind], object, ownership: new Map() });
  }

  statusOf(name: string) {
    return ChaosStatusSchema.parse(this.#bench.object("TimeCoinChaos", name)?.status);
  }

  conditionOf(name: string, type: string) {
    return this.statusOf(name).conditions?.find((each) => each.type === type);
  }

  /** Reconciles one experiment once. */
  async reconcile(name: string): Promise<void> {
    const askRunner = (_address: string, request: RunnerRequest) => {
      this.request = request;
      return Promise.resolve(this.answer);
    };
    await this.#bench.reconcileWith((parts) => {
      const clock = { ...parts.clock, epochMs: () => this.nowMs ?? Date.now() };
      return experimentReconcile({ ...parts, clock, askRunner });
    }, name);
  }

  /** Runs both controllers and the cluster `count` times. */
  async steps(name: string, count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      await this.reconcile(name);
      await this.#bench.reconcile();
      this.#bench.cluster.turn();
    }
  }

  runnerTemplate(name: string): KubeObject {
    const job = this.#bench.object("Job", this.statusOf(name).job ?? "");
    return job?.spec?.["template"] as KubeObject;
  }

  /** Creates the running pod of the experiment's Job. */
  startRunner(name: string): void {
    const status = { podIP: "10.1.0.1", containerStatuses: [{ state: { running: {} } }] };
    this.put("Pod", "runner", { ...this.runnerTemplate(name), status });
  }

  /** Applies an experiment, and runs until its runner responds. */
  async start(name: string, spec: KubeObject["spec"] & object): Promise<void> {
    this.put("TimeCoinChaos", name, { spec });
    await this.steps(name, 5);
    this.startRunner(name);
    await this.steps(name, 1);
  }
}
