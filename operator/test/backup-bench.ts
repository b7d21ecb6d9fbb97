/** A network with a bucket on the fake API server. The test must fake `Date`, which advances with each turn. */
import { vi } from "vitest";
import type { NetworkSpecInput } from "../src/api/network-spec.ts";
import { NetworkStatusSchema } from "../src/api/network-status.ts";
import { taskReconcile } from "../src/controllers/task/task.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import { argsOf, FakeBucket } from "./fake-bucket.ts";
import { GRANTED, NAMESPACE } from "./kube-harness.ts";
import { Crash, OperatorBench, OWNED } from "./operator-bench.ts";
import { TaskBench } from "./task-bench.ts";

export type Spec = Partial<NetworkSpecInput>;

export const CREDENTIALS = { AWS_ACCESS_KEY_ID: "the-key-id", AWS_SECRET_ACCESS_KEY: "the-secret" };
export const BUCKET = {
  endpoint: "https://s3.example",
  name: "chains",
  secretRef: { name: "s3" },
};
const NO_SHIPPING = { continuous: { enabled: false } };
export const ON_REQUEST = { schedule: "Never", ...NO_SHIPPING, bucket: BUCKET };
export const HOURLY = { schedule: "0 * * * *", keep: 2, ...NO_SHIPPING, bucket: BUCKET };
export const HOUR_MS = 3_600_000;

export class BackupBench {
  readonly bench: OperatorBench;
  readonly bucket: FakeBucket;
  readonly tasks: TaskBench;
  /** How often the operator has crashed. */
  deaths = 0;

  private constructor(bench: OperatorBench) {
    this.bench = bench;
    this.bucket = new FakeBucket(bench);
    this.tasks = new TaskBench(bench);
  }

  static async start(): Promise<BackupBench> {
    vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2027-03-01T10:05:00Z") });
    return new BackupBench(await OperatorBench.start());
  }

  async close(): Promise<void> {
    vi.useRealTimers();
    await this.bench.close();
  }

  createSecret(values: Readonly<Record<string, string>> = CREDENTIALS, name = "s3"): Promise<void> {
    const data = Object.fromEntries(Object.entries(values).map(([key, text]) => [key, btoa(text)]));
    const metadata = { name, namespace: NAMESPACE, labels: GRANTED };
    return this.bench.createForeign("Secret", { apiVersion: "v1", kind: "Secret", metadata, data });
  }

  status() {
    return NetworkStatusSchema.parse(this.bench.object("TimeCoinNetwork", "demo")?.status ?? {});
  }

  /** Reason and message of a condition of the network. */
  state(type = "BackedUp"): string {
    const found = this.status().conditions?.find((each) => each.type === type);
    return `${found?.reason}: ${found?.message}`;
  }

  skip(ms: number): void {
    vi.setSystemTime(Date.now() + ms);
  }

  async turns(count: number): Promise<void> {
    const { bench } = this;
    for (let i = 0; i < count; i++) {
      this.skip(1_000);
      await bench.pauses.advance(5_000);
      this.#endWaits();
      bench.cluster.turn();
      this.bucket.turn();
      await bench.reconcile();
      for (const name of bench.names("TimeCoinTask"))
        await bench.reconcileWith(taskReconcile, name);
    }
  }

  async until(holds: () => boolean): Promise<void> {
    for (let i = 0; !holds(); i++) {
      if (i === 120) throw new Error(`stuck at ${this.state("Ready")}; ${this.state()}`);
      await this.turns(1);
    }
  }

  reach(reason: string, type = "BackedUp"): Promise<void> {
    return this.until(() => this.state(type).startsWith(`${reason}:`));
  }

  /** Like `until`, but the operator crashes after each write. */
  async untilDying(holds: () => boolean): Promise<void> {
    const { bench } = this;
    while (!holds()) {
      if (this.deaths === 120) throw new Error(`it never ends: ${this.state("Ready")}`);
      bench.crashAt = bench.writes + 1;
      try {
        // A new operator must poll the members twice before the arbiter allows anything.
        for (let i = 0; i < 2; i++) await bench.reconcile();
        await this.until(holds);
      } catch (error) {
        if (!(error instanceof Crash)) throw error;
        this.deaths++;
        bench.restart();
      }
    }
    bench.crashAt = undefined;
  }

  /** The Secrets that a user would save now. */
  savedKeys(): readonly KubeObject[] {
    return this.bench.fake.table
      .all(KINDS.Secret)
      .filter(({ metadata }) => !metadata.ownerReferences);
  }

  restoreKey({ metadata: saved, ...secret }: KubeObject): Promise<void> {
    const { name = "", namespace = "", labels = {}, annotations = {} } = saved;
    const metadata = { name, namespace, labels, annotations };
    return this.bench.createForeign("Secret", { ...secret, metadata });
  }

  /** A new cluster has only the keys and this manifest. Its members will have the backup's blocks, and no sign states. */
  async applyInNewCluster(keys: readonly KubeObject[], spec: Spec): Promise<void> {
    const { bench, bucket } = this;
    for (const kind of [...OWNED, "Pod", "TimeCoinTask", "TimeCoinKeyReservation"] as const)
      for (const { metadata } of bench.fake.table.all(KINDS[kind])) {
        const row = bench.fake.table.row(KINDS[kind], metadata.namespace, metadata.name ?? "");
        if (row !== undefined) bench.fake.table.remove(row);
      }
    for (const secret of keys) {
      await this.restoreKey(secret);
      const { name = "" } = secret.metadata;
      if (!name.endsWith("-keys")) continue;
      const pod = name.replace(/-keys$/, "-0");
      if (name.includes("-val-")) bench.cluster.lostStates.add(pod);
      const newest = bucket.stored.at(-1)?.backup;
      bench.cluster.behind.set(pod, newest ? bucket.shipped.intactEndOf(newest).height : 0);
    }
    bench.reapplyNetwork({ spec });
    bench.restart();
  }

  nextActions(): string[] {
    return (this.status().nextSteps ?? []).map(({ action }) => action);
  }

  /** The commands that have let a validator sign again. */
  overrides(): string[] {
    return this.tasks.commands().filter((command) => command.includes("--signed-up-to"));
  }

  /** Once a quorum may sign again, the restored members get new blocks. */
  #endWaits(): void {
    const { cluster, fake } = this.bench;
    const inits = fake.table.all(KINDS.Pod).filter((pod) => argsOf(pod).includes("--signed-up-to"));
    const passed = inits.filter(({ status }) => status?.["containerStatuses"] !== undefined);
    if (3 * passed.length <= 2 * cluster.lostStates.size) return;
    cluster.lostStates.clear();
    cluster.behind.clear();
  }
}
