/**
 * The model of restores. The real controllers run on the fake API server, because a restore brings back objects, which
 * the model of the plan (world.ts) lacks. Every write is a moment at which a backup may have been taken. A method throws
 * if a key signs twice (restore-nodes.ts), or if a chain begins again unasked. The world replaces `Date` until it is closed.
 */

import { randomUUID } from "node:crypto";
import { mock } from "node:test";
import { taskReconcile } from "../../src/controllers/task/task.ts";
import {
  BACKUP_LABEL,
  GENESIS_HASH_ANNOTATION,
  SIGNS_FOR_ANNOTATION,
} from "../../src/desired/labels.ts";
import { KINDS } from "../../src/kube/kinds.ts";
import type { KubeObject } from "../../src/kube/types.ts";
import { objectIn } from "../../src/observe/object-facts.ts";
import { type NetworkFields, networkObject } from "../facts-fixture.ts";
import type { Mutation } from "../fake-apiserver/object-table.ts";
import { claimNameOf } from "../fake-first-starts.ts";
import { NAMESPACE } from "../kube-harness.ts";
import { Crash, OperatorBench, OWNED } from "../operator-bench.ts";
import { TaskBench } from "../task-bench.ts";
import { RestoreKubelet } from "./restore-kubelet.ts";
import { type NodesOptions, RestoreNodes } from "./restore-nodes.ts";

export const RESTORED_KINDS = [...OWNED, "Pod", "TimeCoinNetwork", "TimeCoinTask"] as const;
type Kind = (typeof RESTORED_KINDS)[number];
export type Subset = (object: KubeObject) => boolean;

export type Spec = NonNullable<NetworkFields["spec"]>;

const START_MS = Date.parse("2027-03-01T10:05:00Z");

export class RestoreWorld {
  readonly bench: OperatorBench;
  readonly nodes: RestoreNodes;
  readonly kubelet: RestoreKubelet;
  readonly tasks: TaskBench;
  /** The UIDs of deleted objects, for the garbage collector. */
  readonly #deleted = new Set<string | undefined>();
  readonly #finishedTasks = new WeakSet<KubeObject>();
  /** Every change so far. */
  readonly #moments: Mutation[] = [];
  readonly #knownChains = new Set<string | undefined>();
  /** The spec in Git. */
  #spec: Spec;
  /** The UID of the network on which the owner has asked for a new chain, until that network has a chain. */
  #askedOn: string | undefined;
  #isOperatorWriting = false;
  #violation: string | undefined;

  private constructor(bench: OperatorBench, nodes: RestoreNodes, spec: Spec) {
    this.bench = bench;
    this.nodes = nodes;
    this.kubelet = new RestoreKubelet(bench, nodes);
    this.tasks = new TaskBench(bench);
    this.#spec = spec;
    bench.fake.table.subscribe((mutation) => {
      if (RESTORED_KINDS.includes(mutation.kind.kind as Kind)) this.#moments.push(mutation);
      if (mutation.deleted) this.#deleted.add(mutation.after.metadata.uid);
      if (this.#isOperatorWriting && mutation.after.metadata.name === "demo-genesis")
        this.#judgeGenesis(mutation);
    });
    this.applyFromGit();
  }

  static async start(spec: Spec, options: NodesOptions): Promise<RestoreWorld> {
    mock.timers.enable({ apis: ["Date"], now: START_MS });
    const nodes = new RestoreNodes(options);
    return new RestoreWorld(await OperatorBench.start({ probe: nodes }), nodes, spec);
  }

  async close(): Promise<void> {
    mock.timers.reset();
    await this.bench.close();
  }

  get spec(): Spec {
    return this.#spec;
  }

  get network(): KubeObject | undefined {
    return this.bench.object("TimeCoinNetwork", "demo");
  }

  /** The moment that is now. */
  get now(): number {
    return this.#moments.length;
  }

  /** The latest moment at which an object that matches was written. */
  lastWriteOf(matches: Subset): number {
    return this.#moments.findLastIndex(({ after, deleted }) => !deleted && matches(after)) + 1;
  }

  /** Time passes without a block or a reconcile. */
  async skip(ms: number): Promise<void> {
    mock.timers.tick(ms);
    this.bench.elapse(ms);
    await this.bench.pauses.advance(ms);
  }

  /** Only the nodes run, for this many seconds or until `isOver`. The operator then probes them. */
  async runNodes(seconds: number, isOver: () => boolean): Promise<void> {
    let passed = 0;
    for (; passed < seconds && !isOver(); passed++) {
      mock.timers.tick(1_000);
      this.nodes.tick();
    }
    if (passed === 0) return;
    this.bench.elapse(1_000 * passed);
    await this.bench.pauses.advance(1_000 * passed);
    await this.bench.probe();
  }

  /** A second passes. The operator crashes after `writes` writes, if it makes that many. */
  async step(writes = Number.POSITIVE_INFINITY): Promise<void> {
    const { bench } = this;
    await this.skip(1_000);
    this.#collectGarbage();
    this.#runStatefulSets();
    this.kubelet.startPods();
    this.nodes.tick();
    this.kubelet.report();
    bench.writesLeft = writes;
    this.#isOperatorWriting = true;
    try {
      await bench.reconcile();
      for (const task of bench.fake.table.all(KINDS.TimeCoinTask)) {
        if (this.#finishedTasks.has(task)) continue;
        await bench.reconcileWith(taskReconcile, task.metadata.name ?? "");
        if (task.status?.["completionTime"] !== undefined) this.#finishedTasks.add(task);
      }
    } catch (error) {
      if (!(error instanceof Crash)) throw error;
    }
    this.#isOperatorWriting = false;
    if ("genesisHash" in objectIn(this.network?.status, "chain")) this.#askedOn = undefined;
    if (bench.writesLeft < 0) bench.restart();
    if (this.#violation !== undefined) throw new Error(this.#violation);
  }

  /** GitOps creates the network if it is missing. */
  applyFromGit(): void {
    if (this.network === undefined) this.create(networkObject({ spec: { ...this.#spec } }));
  }

  /** The owner commits the hash of the current chain to Git. */
  pin(): void {
    const expectedGenesisHash = hashOf(this.bench.object("ConfigMap", "demo-genesis"));
    if (expectedGenesisHash === undefined || this.network === undefined) return;
    this.commit({ expectedGenesisHash });
  }

  /** The owner changes these fields in Git. An undefined field is removed. */
  commit(fields: Spec): void {
    this.#spec = JSON.parse(JSON.stringify({ ...this.#spec, ...fields })) as Spec;
    if (this.network !== undefined) this.bench.applyNetwork({ spec: this.#spec });
  }

  askToBeginAgain(): void {
    const uid = this.network?.metadata.uid;
    if (uid === undefined) return;
    this.#askedOn = uid;
    this.bench.askToBeginAgain();
  }

  makeBackupClaim(): void {
    const metadata = { name: "backup", labels: { [BACKUP_LABEL]: "demo" } };
    this.create({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: {} });
  }

  /** The owner runs RecoverQuorum, and accepts its risk if there is a plan. */
  async recoverQuorum(): Promise<void> {
    this.lose(({ kind }) => kind === "TimeCoinTask");
    this.tasks.apply({ action: "RecoverQuorum" });
    for (let i = 0; i < 3; i++) await this.step();
    const signedUpTo = this.tasks.status().plan?.signedUpTo;
    if (signedUpTo === undefined) return;
    this.nodes.forgive(signedUpTo);
    this.tasks.approve();
    for (let i = 0; i < 14; i++) await this.step();
  }

  /** Deletes these objects, with what they own and the pods that use them. */
  lose(subset: Subset): void {
    const lost = this.#objects().filter(subset);
    for (const { kind, metadata } of lost) this.bench.remove(kind as Kind, metadata.name ?? "");
    const dependsOnLost = (object: KubeObject) =>
      lost.some(
        ({ metadata: { uid, name } }) =>
          object.metadata.ownerReferences?.some((owner) => owner.uid === uid) === true ||
          (object.kind === "Pod" && claimNameOf(object) === name),
      );
    if (lost.length > 0) this.lose(dependsOnLost);
    // Longer than the operator caches a key.
    this.bench.elapse(5_000);
  }

  /** Creates those objects of an earlier moment that are missing now. It ignores labels that exclude them. */
  restore(moment: number, subset: Subset, withVolumes: boolean): void {
    const backup = new Map<string, Mutation>();
    for (const each of this.#moments.slice(0, moment))
      backup.set(`${each.kind.kind} ${each.after.metadata.name}`, each);
    for (const { after, deleted } of backup.values()) {
      const uid = !deleted && subset(after) ? this.create(after) : undefined;
      const volume = withVolumes ? this.kubelet.volumes.get(after.metadata.uid ?? "") : undefined;
      if (uid !== undefined && volume !== undefined && this.nodes.isCurrent(volume))
        this.kubelet.volumes.set(uid, volume);
    }
  }

  #objects(): readonly KubeObject[] {
    return RESTORED_KINDS.flatMap((kind) => this.bench.fake.table.all(KINDS[kind]));
  }

  /** As a client creates it: with a new UID, and without status or owners. Undefined if it exists. */
  create(source: KubeObject, owner?: KubeObject): string | undefined {
    const { status: _, metadata, ...rest } = source;
    const { name = "", labels = {}, annotations = {} } = metadata;
    if (this.bench.object(rest.kind as Kind, name) !== undefined) return undefined;
    const uid = randomUUID();
    const own = { name, namespace: NAMESPACE, labels, annotations, uid, generation: 1 };
    const ownerReferences = [owner ?? []].flat().map(({ apiVersion, kind, metadata: of }) => ({
      apiVersion,
      kind,
      name: of.name ?? "",
      uid: of.uid ?? "",
    }));
    const creationTimestamp = new Date().toISOString();
    const object = { ...rest, metadata: { ...own, creationTimestamp, ownerReferences } };
    this.bench.fake.table.put({ kind: KINDS[rest.kind as Kind], object, ownership: new Map() });
    return uid;
  }

  #collectGarbage(): void {
    if (this.#deleted.size === 0) return;
    const orphans = this.#objects().filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => this.#deleted.has(uid)),
    );
    this.#deleted.clear();
    for (const { kind, metadata } of orphans) this.bench.remove(kind as Kind, metadata.name ?? "");
  }

  #runStatefulSets(): void {
    for (const set of this.bench.fake.table.all(KINDS.StatefulSet)) {
      const { name = "", generation: observedGeneration } = set.metadata;
      if (set.status?.["observedGeneration"] !== observedGeneration)
        this.bench.change("StatefulSet", name, () => ({ ...set, status: { observedGeneration } }));
      const template = objectIn(set.spec, "template");
      const metadata = { ...objectIn(template, "metadata"), name: `${name}-0` };
      if (set.spec?.["replicas"] !== 0)
        this.create({ ...template, apiVersion: "v1", kind: "Pod", metadata }, set);
      else if (this.bench.object("Pod", metadata.name)) this.bench.remove("Pod", metadata.name);
    }
  }

  #judgeGenesis({ before, after, deleted }: Mutation): void {
    const isNew = before === undefined && !this.#knownChains.has(hashOf(after));
    this.#knownChains.add(hashOf(after));
    if (!isNew && !deleted) return;
    const objects = this.#objects();
    const hasBackup = objects.some(({ metadata }) => BACKUP_LABEL in (metadata.labels ?? {}));
    const hasMark = objects.some(({ metadata }) => metadata.annotations?.[SIGNS_FOR_ANNOTATION]);
    const isPinned = this.network?.spec?.["expectedGenesisHash"] !== undefined;
    const isAsked = this.#askedOn === this.network?.metadata.uid;
    const isWorthKeeping =
      hasBackup || (this.#spec.chain?.profile !== "Devnet" && (deleted || hasMark));
    if (isPinned || (isWorthKeeping && !isAsked))
      this.#violation = `a genesis is ${deleted ? "deleted" : "created beside an earlier chain"} unasked`;
  }
}

const hashOf = (genesis: KubeObject | undefined): string | undefined =>
  genesis?.metadata.annotations?.[GENESIS_HASH_ANNOTATION];
