/** One history of operator.recovery: a restore world with its features, its partners and the user's saved keys. */

import { isDeepStrictEqual } from "node:util";
import type { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { generateKeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { MemberChange } from "@timecoin/protocol/types/member-votes";
import { RemoteError } from "@timecoin/sdk/client/rpc-client";
import type { Condition } from "../../src/api/condition.ts";
import type { NetworkStatus } from "../../src/api/network-status.ts";
import type { KubeObject } from "../../src/kube/types.ts";
import type { Mutation } from "../fake-apiserver/object-table.ts";
import { voteOn } from "../joint-chain.ts";
import { seedsOf } from "../key-holder.ts";
import { GRANTED } from "../kube-harness.ts";
import type { TaskFields } from "../task-bench.ts";
import { checkClaims } from "./recovery-claims.ts";
import { noteEffects } from "./recovery-effects.ts";
import {
  BUCKET_SECRET,
  externalIdOf,
  externalsOf,
  type Features,
  RETAIN_BLOCKS,
} from "./recovery-features.ts";
import { RecoveryJudge } from "./recovery-judge.ts";
import { SavedKeys } from "./recovery-keys.ts";
import { sourceOf } from "./restore-commands.ts";
import { RestoreNode, Volume } from "./restore-node.ts";
import type { RestoreWorld } from "./restore-world.ts";

export const MINUTE_MS = 60_000;
export const DAY_MS = 86_400_000;
/** The seconds without a reconcile after 0, 1, 2 and more steps in which nothing has happened. */
const IDLE_SECONDS = [0, 0, 4, 12, 25, 50];

export interface RunOptions {
  readonly features: Features;
  readonly random: SeededRandom;
  /** Gets a line for each fault, step of the user and change of the status. */
  readonly trace?: ((line: string) => void) | undefined;
}

export class RecoveryRun {
  readonly world: RestoreWorld;
  readonly features: Features;
  readonly random: SeededRandom;
  readonly judge: RecoveryJudge;
  readonly keys: SavedKeys;
  /** The features that have had no effect so far. */
  readonly withoutEffect: Set<keyof Features>;
  /** Set once the change has begun. */
  isChangeDone = (): boolean => false;
  /** The bucket has lost objects, and no backup has followed, so the status cannot know it. */
  hasUnnoticedLoss = false;
  /** The node ids of the validators that the user has asked the partners to vote out. */
  readonly askedRemovals = new Set<string>();
  readonly #genesis: string;
  readonly #trace: RunOptions["trace"];
  readonly #traced = new Map<string, string>();
  #idleSteps = 0;
  #taskCount = 0;

  /** The world must have its genesis. */
  constructor(world: RestoreWorld, { features, random, trace }: RunOptions) {
    this.world = world;
    this.features = features;
    this.random = random;
    this.#trace = trace;
    this.#genesis = world.bench.object("ConfigMap", "demo-genesis")?.data?.["genesis.json"] ?? "";
    this.keys = new SavedKeys(world);
    this.withoutEffect = new Set(Object.keys(features) as (keyof Features)[]);
    this.judge = new RecoveryJudge(world, world.nodes.chainOf(this.#genesis), this.saved);
    world.nodes.external.push(...externalsOf(features).map((each) => this.#startExternal(each)));
    world.bench.fake.table.subscribe((mutation) => {
      if (isActivity(mutation)) this.#idleSteps = 0;
    });
  }

  #startExternal(number: number): RestoreNode {
    const { validatorSeed: seed } = seedsOf(number);
    return new RestoreNode({
      name: `external validator ${number}`,
      chain: this.judge.chain,
      volume: new Volume(),
      nodeId: externalIdOf(number),
      keys: [this.world.nodes.addKey(generateKeyPair(seed))],
      seed,
      args: ["--init"],
      retainBlocks: this.features.retention ? RETAIN_BLOCKS : 0,
    });
  }

  /** The objects that the user can restore, by their names. */
  get saved(): ReadonlyMap<string, KubeObject> {
    return this.keys.objects;
  }

  get status(): NetworkStatus {
    return this.world.network?.status ?? {};
  }

  condition(type: string): Condition | undefined {
    return this.status.conditions?.find((each) => each.type === type);
  }

  /** The operator reports that it has applied the spec, and that the network is Ready. */
  get isSettled(): boolean {
    const holds = (type: string) => this.condition(type)?.status === "True";
    const isCurrent = this.status.observedGeneration === this.world.network?.metadata.generation;
    const isBusy = holds("Reconciling") || holds("Stalled") || this.status.task !== undefined;
    return isCurrent && holds("Ready") && !isBusy;
  }

  /** A task of the user that has not ended, although the network may be at rest. */
  get openTask(): string | undefined {
    const { bench, tasks } = this.world;
    return bench
      .names("TimeCoinTask")
      .find((name) => name.startsWith("task-") && !("completionTime" in tasks.status(name)));
  }

  get areKeysStored(): boolean {
    return this.condition("KeysSaved")?.reason === "Stored";
  }

  /** The conditions that explain a failure. */
  get summary(): string {
    const type = ["Stalled", "Reconciling"].find((each) => this.condition(each)?.status === "True");
    const found = this.condition(type ?? "Ready");
    return `${found?.type}=${found?.status} ${found?.reason}: ${found?.message}`;
  }

  note(line: string): void {
    const time = new Date().toISOString().slice(8, 19);
    this.#trace?.(`${time} block ${this.judge.chain.newest.height}: ${line}`);
  }

  /** One reconcile. The longer nothing has happened, the more time passes before it. */
  async step(writes?: number): Promise<void> {
    const seconds = IDLE_SECONDS[Math.min(this.#idleSteps++, IDLE_SECONDS.length - 1)] ?? 0;
    const awaitsTurn = seconds > 0 && this.#awaitsTurn();
    await this.world.runNodes(seconds, () => awaitsTurn && this.#isOwnTurnBeginning());
    await this.world.step(writes);
    await this.#letPartnerVote();
    if (this.#trace !== undefined) this.#traceChanges();
    await this.keys.readBucket(this.judge.chain);
    this.judge.checkNothingLost();
    // After a crash, the status is that of an earlier reconcile.
    if (writes === undefined && !this.hasUnnoticedLoss) checkClaims(this);
    noteEffects(this, this.withoutEffect);
  }

  /** The partners approve each candidate of this network, and a removal on request. One vote fits into a block. */
  async #letPartnerVote(): Promise<void> {
    const { chain } = this.judge;
    const vote = this.status.votes?.find(
      ({ kind, nodeId, missing }) =>
        missing > 0 && (kind === "Admit" || this.askedRemovals.has(nodeId)),
    );
    if (vote?.nodeKey === undefined) return;
    const nodeKey = fromHex(vote.nodeKey);
    const change: MemberChange =
      vote.publicKey === undefined
        ? { kind: "remove", nodeKey }
        : { kind: "admit", nodeKey, publicKey: fromHex(vote.publicKey) };
    for (const number of externalsOf(this.features))
      if (await isAccepted(voteOn(chain.ledgerAt(chain.newest), number, change))) {
        this.#idleSteps = 0;
        return;
      }
  }

  #awaitsTurn(): boolean {
    if (this.world.spec.consortium === undefined) return false;
    const { bench, tasks } = this.world;
    const awaitsTurn = (text = "") => text.includes("turn");
    const messages = this.status.conditions?.map(({ message }) => message) ?? [];
    const ofTasks = bench.names("TimeCoinTask").map((name) => tasks.state(name));
    return [...messages, ...ofTasks].some(awaitsTurn);
  }

  #isOwnTurnBeginning(): boolean {
    return [...this.world.nodes.own.values()].some(
      ({ turn, options }) => turn?.holder === options.nodeId && turn.elapsedMs < 3_000,
    );
  }

  /** Steps until `holds`, for at most this long. Returns whether it holds. */
  async runFor(ms: number, holds = () => false): Promise<boolean> {
    for (const endMs = Date.now() + ms; !holds() && Date.now() < endMs;) await this.step();
    return holds();
  }

  /** Lets days pass between two blocks, and waits for the backup that is then due. */
  async passDays(days: number): Promise<void> {
    const { world, features } = this;
    await world.skip(days * DAY_MS);
    await world.runNodes(1, () => false);
    const { height } = this.judge.chain.newest;
    await this.step();
    if (features.bucket === "none") return;
    const isBackedUp = () =>
      this.condition("BackedUp")?.status === "True" &&
      world.kubelet.commands.bucket.stored.some(
        ({ backup }) => backup.id === this.status.backup?.last?.id && backup.height >= height,
      );
    if (!(await this.runFor(10 * MINUTE_MS, isBackedUp)))
      throw new Error(`wait: no backup is taken: ${this.condition("BackedUp")?.message}`);
    if (features.storedKeys && !(await this.runFor(10 * MINUTE_MS, () => this.areKeysStored)))
      throw new Error(`wait: the keys are not stored: ${this.condition("KeysSaved")?.message}`);
    this.hasUnnoticedLoss = false;
    checkClaims(this);
  }

  /** Another network of the chain writes a backup, with its own list of validators. */
  backUpPartner(): void {
    const [partner] = this.world.nodes.external;
    if (partner === undefined || this.features.bucket !== "shared") return;
    const { keys, nodeId: nodeID } = partner.options;
    const roster = { nextNumber: 1, validators: [{ name: "val-0", publicKey: keys[0], nodeID }] };
    const note = JSON.stringify({ type: "timecoin/members/1", roster, firstMembers: roster });
    const { bucket } = this.world.kubelet.commands;
    bucket.add(sourceOf(partner), "partner", { genesis: this.#genesis, note });
  }

  /** Returns the task's name. */
  createTask(fields: TaskFields): string {
    const name = `task-${++this.#taskCount}`;
    this.world.tasks.apply(fields, name);
    return name;
  }

  #traceChanges(): void {
    const { bench, tasks } = this.world;
    const lines = [
      ["network", this.summary],
      ["truth", this.judge.defect ?? "healthy"],
      ...bench
        .names("TimeCoinTask")
        .filter((name) => !name.startsWith("demo-backup-"))
        .map((name) => [name, tasks.state(name)]),
    ];
    for (const [name = "", text = ""] of lines) {
      if (this.#traced.get(name) !== text) this.note(`  ${name}: ${text}`);
      this.#traced.set(name, text);
    }
  }
}

/** The chain refuses a vote that it has already, a second rotation, and a coin that another payment spends. */
export async function isAccepted(sending: Promise<unknown>): Promise<boolean> {
  try {
    await sending;
    return true;
  } catch (error) {
    if (error instanceof RemoteError || error instanceof CodedError) return false;
    throw error;
  }
}

/** False for the writes that continue at rest: heights in a status, limits of pruning, and budgets. */
function isActivity({ kind: { kind }, before, after, deleted }: Mutation): boolean {
  if (before === undefined || deleted) return true;
  if (kind === "Pod")
    return !isDeepStrictEqual([before.spec, before.status], [after.spec, after.status]);
  if (kind === "TimeCoinNetwork") return stageOf(before) !== stageOf(after);
  return !["TimeCoinNode", "TimeCoinGroup", "PodDisruptionBudget"].includes(kind);
}

function stageOf({ metadata, status }: KubeObject): string {
  const { conditions, task, disruptions, restore }: NetworkStatus = status ?? {};
  const reasons = conditions?.map(({ reason }) => reason);
  return JSON.stringify([metadata.generation, reasons, task, disruptions, restore?.hasData]);
}

export function createBucketSecret(world: RestoreWorld): void {
  const data = { AWS_ACCESS_KEY_ID: btoa("id"), AWS_SECRET_ACCESS_KEY: btoa("secret") };
  world.create({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: BUCKET_SECRET, labels: GRANTED },
    data,
  });
}
