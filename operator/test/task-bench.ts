/** Runs the task and network controllers in turn with the fake cluster. */
import { randomUUID } from "node:crypto";
import { API_VERSION } from "../src/api/network.ts";
import { NetworkStatusSchema } from "../src/api/network-status.ts";
import { rfc3339 } from "../src/api/rfc3339.ts";
import { type TaskSpec, TaskStatusSchema } from "../src/api/task.ts";
import { taskReconcile } from "../src/controllers/task/task.ts";
import { TASK_LABEL } from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { nodeContainerIn, workerFactsOf } from "../src/observe/object-facts.ts";
import { NAMESPACE } from "./kube-harness.ts";
import { Crash, type OperatorBench } from "./operator-bench.ts";

export type TaskFields = Omit<TaskSpec, "networkRef">;

function commandOf({ spec }: KubeObject): string {
  const args = nodeContainerIn(spec)?.["args"];
  return Array.isArray(args) ? args.map(String).join(" ") : "";
}

export class TaskBench {
  readonly #bench: OperatorBench;
  /** The arguments of each task pod, by its UID. */
  readonly #commands = new Map<string, string>();

  constructor(bench: OperatorBench) {
    this.#bench = bench;
    bench.fake.table.subscribe(({ kind, after }) => {
      if (kind.kind === "Pod" && after.metadata.labels?.[TASK_LABEL] !== undefined)
        this.#commands.set(after.metadata.uid ?? "", commandOf(after));
    });
  }

  /** The commands of the task pods, in order. */
  commands(): string[] {
    return [...this.#commands.values()];
  }

  apply(fields: TaskFields, name = "a"): void {
    const own = { name, namespace: NAMESPACE, uid: randomUUID(), generation: 1 };
    const metadata = { ...own, creationTimestamp: rfc3339(Date.now()) };
    const spec = { networkRef: { name: "demo" }, ...fields };
    const object = { apiVersion: API_VERSION, kind: "TimeCoinTask", metadata, spec };
    this.#bench.fake.table.put({ kind: KINDS.TimeCoinTask, object, ownership: new Map() });
  }

  approve(approvedPlan = this.status().planHash): void {
    this.#bench.change("TimeCoinTask", "a", (task) => ({
      ...task,
      spec: { ...task.spec, approvedPlan },
    }));
  }

  status(name = "a") {
    return TaskStatusSchema.parse(this.#bench.object("TimeCoinTask", name)?.status ?? {});
  }

  /** Reason and message of the condition Complete. */
  state(name = "a"): string {
    const [complete] = this.status(name).conditions ?? [];
    return `${complete?.reason}: ${complete?.message}`;
  }

  permit() {
    return NetworkStatusSchema.parse(this.#bench.object("TimeCoinNetwork", "demo")?.status ?? {})
      .task;
  }

  workers(): string[] {
    return this.#bench.names("Pod").filter((name) => !name.startsWith("demo-"));
  }

  /** Creates a claim as a user would. */
  async makeClaim(name: string, labels: Record<string, string>): Promise<void> {
    await this.#bench.createForeign("PersistentVolumeClaim", {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name, namespace: NAMESPACE, labels },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    });
  }

  /** Sets the container state of the next task pod before it can succeed. Returns its name. */
  async stopWorker(state: JsonObject): Promise<string> {
    await this.until(() => this.workers().length > 0);
    const [name = ""] = this.workers();
    const status = { containerStatuses: [{ name: "timed", state }] };
    this.#bench.change("Pod", name, (pod) => ({ ...pod, status }));
    return name;
  }

  failWorker(): Promise<string> {
    return this.stopWorker({
      terminated: { exitCode: 1, reason: "Error", message: "the disk is full" },
    });
  }

  /** Advances the cluster `count` times, reconciling the network and each task every time. */
  async turns(count: number): Promise<void> {
    const bench = this.#bench;
    for (let i = 0; i < count; i++) {
      // A successful `timed init` that names the latest block restores the member's sign state.
      const word = `--signed-up-to ${bench.cluster.chainOf("demo")?.head.height}`;
      for (const pod of bench.fake.table
        .all(KINDS.Pod)
        .filter((each) => commandOf(each).endsWith(word)))
        for (const { name } of workerFactsOf([pod]).filter(({ hasPassed }) => hasPassed))
          bench.cluster.lostStates.delete(`demo-${name.split("-").slice(2).join("-")}-0`);
      bench.cluster.turn();
      await bench.reconcile();
      for (const name of bench.names("TimeCoinTask"))
        await bench.reconcileWith(taskReconcile, name);
    }
  }

  async until(holds: () => boolean): Promise<void> {
    for (let i = 0; !holds(); i++) {
      if (i === 80) throw new Error(`the task is stuck at ${this.state()}`);
      await this.turns(1);
    }
  }

  async reach(reason: string, name = "a"): Promise<void> {
    await this.until(() => this.state(name).startsWith(`${reason}:`));
  }

  /** Runs until the task is done and its permit released, approving each plan. */
  async finish(): Promise<void> {
    await this.until(() => {
      if (this.state().startsWith("AwaitingApproval")) this.approve();
      return this.state().startsWith("Done") && this.permit() === undefined;
    });
  }

  /** Like `finish`, but the operator crashes after each write. Returns the number of crashes. */
  async finishDying(): Promise<number> {
    const bench = this.#bench;
    for (let deaths = 0; deaths < 60; deaths++) {
      bench.crashAt = bench.writes + 1;
      try {
        // A new operator must poll the members twice before the arbiter allows anything.
        for (let i = 0; i < 2; i++) await bench.reconcile();
        await this.finish();
        bench.crashAt = undefined;
        return deaths;
      } catch (error) {
        if (!(error instanceof Crash)) throw error;
        bench.restart();
      }
    }
    throw new Error(`the task never ends: ${this.state()}`);
  }
}
