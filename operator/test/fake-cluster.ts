/**
 * What a full reconcile needs beyond the fake API server: StatefulSets get pods, pods become Ready, and their nodes
 * respond for a fake chain, which grows by a block per step while a quorum runs. `turn` is one step. Nothing here
 * depends on the operator's state.
 */

import { isDeepStrictEqual } from "node:util";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { generateKeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import { intentHash } from "../src/desired/intent-hash.ts";
import {
  BUCKET_LABEL,
  CHECK_LABEL,
  CONFIG_ANNOTATION,
  GENESIS_HASH_ANNOTATION,
  KEY_LABEL,
  NETWORK_LABEL,
  NEXT_REFERENCE_ANNOTATION,
  RUNNER_LABEL,
  TASK_LABEL,
} from "../src/desired/labels.ts";
import { NEXT_KEY_PATH } from "../src/desired/member/paths.ts";
import { isJsonObject } from "../src/kube/errors.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import type { NodeProbe } from "../src/observe/health/collector.ts";
import type { NodeResponse } from "../src/observe/health/node-probe.ts";
import { fileIn } from "../src/observe/keys/key-custody.ts";
import { listIn, objectIn, podFactsOf, textIn } from "../src/observe/object-facts.ts";
import type { FakeApiServer } from "./fake-apiserver/server.ts";
import { FakeChain } from "./fake-chain.ts";
import { FakeFirstStarts, nonceOf } from "./fake-first-starts.ts";
import { FakeSigners, isSignerPod, referenceIn } from "./fake-signers.ts";
import { NAMESPACE } from "./kube-harness.ts";

export class FakeCluster implements NodeProbe {
  readonly #fake: FakeApiServer;
  /** Images that never start. */
  readonly brokenTags = new Set<string>();
  /** How the pod ends that looks for an earlier chain. Without a FakeBucket, the bucket is empty. */
  searchBucket = (_pod: KubeObject): JsonObject => ({
    terminated: { exitCode: 0, message: '{"chains":[]}' },
  });
  /** Images that pass their check and crash as members. */
  readonly crashingTags = new Set<string>();
  /** Pods that do not respond. */
  readonly mute = new Set<string>();
  /** Pods whose sign state is lost: they respond, but do not sign. */
  readonly lostStates = new Set<string>();
  /** By pod: the block on which it is locked. The chain is halted until the pod's settings abandon that block. */
  readonly lockedBlocks = new Map<string, string>();
  /** Pods without peers: they respond, but do not sign. */
  readonly alone = new Set<string>();
  /** By pod name: the source of RPC connections that its node has limited. */
  readonly limitedPeers = new Map<string, NodeResponse["limitedPeer"]>();
  /** Pods that get no block above a height. */
  readonly behind = new Map<string, number>();
  /** Configuration keys that no image knows. */
  readonly unknownKeys = new Set<string>();
  /** By image tag or pod name: the release that a node reports. Others report none. */
  readonly versions = new Map<string, string>();
  readonly firstStarts: FakeFirstStarts;
  readonly signers: FakeSigners;
  /** By tag, the newest version of the rules; 0 for an image without rule changes. Others have this release's. */
  readonly newestRules = new Map<string, number>();
  /** The image ID that a worker's runtime reports for a check pod. */
  imageIdOn: (worker: unknown) => string = () => "";
  /** Pods of members evicted so far, in order. */
  readonly evicted: string[] = [];
  /** The network's name, for each step after the first block in which too few voters ran for a block. */
  readonly stalls: string[] = [];
  /** External validators by public key, and whether each signs. */
  readonly outsiders = new Map<string, boolean>();
  /** The node id of the validator whose turn has just begun. Without one, the nodes report no turn. */
  turnHolder: string | undefined;
  /** Picks a new pod's worker by the pod's name; "" for unschedulable. Defaults to one of seven. */
  schedule: ((pod: string) => string) | undefined;
  #addresses = 0;

  constructor(fake: FakeApiServer) {
    this.#fake = fake;
    this.firstStarts = new FakeFirstStarts(fake);
    this.signers = new FakeSigners(fake);
    fake.table.subscribe(({ kind, after, deleted }) => {
      if (kind.kind === "Pod" && deleted && !isCheck(after))
        this.evicted.push(after.metadata.name ?? "");
    });
  }

  /** One step: every StatefulSet is observed and gets its pod, and the chain grows. */
  turn(): void {
    for (const set of this.#fake.table.all(KINDS.StatefulSet)) {
      const observedGeneration = set.metadata.generation ?? 1;
      if (set.status?.["observedGeneration"] !== observedGeneration) {
        const updateRevision = revisionOf(set);
        this.#put("StatefulSet", { ...set, status: { observedGeneration, updateRevision } });
      }
      const name = `${set.metadata.name ?? ""}-0`;
      const row = this.#fake.table.row(KINDS.Pod, NAMESPACE, name);
      const isWanted = set.spec?.["replicas"] !== 0;
      if (row === undefined && isWanted) this.#startPod(set, name);
      if (row !== undefined && !isWanted) this.#fake.table.remove(row);
    }
    for (const pod of this.#fake.table.all(KINDS.Pod)) {
      if (
        pod.metadata.name?.includes("-find-chain-") === true &&
        !pod.status?.["containerStatuses"]
      ) {
        const containerStatuses = [{ name: "timed", state: this.searchBucket(pod) }];
        this.#put("Pod", { ...pod, status: { containerStatuses } });
      }
      // fake-bucket.ts runs the others.
      if (pod.metadata.labels?.[BUCKET_LABEL] !== undefined) continue;
      if (isCheck(pod)) {
        this.#runCheck(pod);
        continue;
      }
      if (pod.metadata.labels?.[RUNNER_LABEL] !== undefined) continue;
      const set = (pod.metadata.name ?? "").replace(/-0$/, "");
      const row = this.#fake.table.row(KINDS.Pod, NAMESPACE, pod.metadata.name ?? "");
      const isOwned = this.#fake.table.row(KINDS.StatefulSet, NAMESPACE, set) !== undefined;
      // Like the garbage collector, one step later.
      if (!isOwned && row !== undefined && this.#orphans.has(set)) this.#fake.table.remove(row);
      if (isOwned) this.#orphans.delete(set);
      else this.#orphans.add(set);
    }
    this.#retryMounts();
    this.#runSigners();
    for (const network of this.#networks()) this.#grow(network);
  }

  #runSigners(): void {
    for (const pod of this.#fake.table.all(KINDS.Pod).filter(isSignerPod)) {
      if (pod.status?.["podIP"] === undefined) continue;
      const status = this.signers.run(pod, imageTag(pod.spec ?? {}));
      if (!isDeepStrictEqual(status, pod.status)) this.#put("Pod", { ...pod, status });
    }
  }

  #runCheck(pod: KubeObject): void {
    if (pod.status?.["containerStatuses"] !== undefined) return;
    if (pod.spec?.["schedulingGates"] !== undefined) return;
    const config = pod.metadata.annotations?.[CONFIG_ANNOTATION] ?? "";
    const refuses = [...this.unknownKeys].some((key) => config.includes(`${key}:`));
    const newest = this.#newestRulesOf(pod);
    const message = this.#savedBy(pod) ?? (newest === 0 || refuses ? "" : `rules ${newest}`);
    const state = this.brokenTags.has(imageTag(pod.spec ?? {}))
      ? { waiting: { reason: "ImagePullBackOff", message: "not found" } }
      : {
          terminated: {
            exitCode: Number(refuses),
            reason: refuses ? "Error" : "Completed",
            message,
          },
        };
    const imageID = this.imageIdOn(pod.spec?.["nodeName"]);
    this.#put("Pod", {
      ...pod,
      status: { containerStatuses: [{ name: "timed", state, imageID }] },
    });
  }

  /** The report of `timed chain save`; undefined for another command. */
  #savedBy({ spec, metadata }: KubeObject): string | undefined {
    if (!JSON.stringify(spec).includes('"chain","save"')) return undefined;
    const head = this.chainOf(metadata.labels?.[NETWORK_LABEL] ?? "")?.head;
    return (
      head &&
      JSON.stringify({ firstHeight: 1, height: head.height, blockHash: toHex(head.blockHash) })
    );
  }

  #newestRulesOf(pod: KubeObject): number {
    return this.newestRules.get(imageTag(pod.spec ?? {})) ?? NEWEST_RULES;
  }

  async finality() {
    return { transactions: 0, waitedMs: 0 };
  }

  readonly #orphans = new Set<string>();

  /** Adds a block if a quorum of the voters is running. */
  #grow(network: string): void {
    const chain = this.chainOf(network);
    if (chain === undefined) return;
    const running = new Set(this.#runningKeys(network, chain.head.height));
    for (const [key, signs] of this.outsiders)
      if (signs) running.add(toHex(keyHashOf(fromHex(key))));
    const signs = (key: string): boolean => running.has(toHex(keyHashOf(fromHex(key))));
    const { voters } = chain;
    if (voters.filter(signs).length > (2 * voters.length) / 3) chain.grow(signs);
    else if (chain.head.height > 0) this.stalls.push(network);
  }

  #runningKeys(network: string, height: number): readonly string[] {
    return this.#fake.table
      .all(KINDS.Pod)
      .filter((pod) => pod.metadata.labels?.[NETWORK_LABEL] === network)
      .filter((pod) => pod.status?.["podIP"] !== undefined)
      .filter((pod) => !this.#isLost(pod) && this.signers.problemOf(pod) === undefined)
      .filter((pod) => !this.alone.has(pod.metadata.name ?? ""))
      .filter((pod) => height < (podFactsOf(pod).stopHeight ?? Infinity))
      .flatMap((pod) => this.#keyHashesOf(pod));
  }

  #keyHashesOf(pod: KubeObject): readonly string[] {
    const next = this.#nextKeys.get(pod.metadata.uid ?? "");
    const own = pod.metadata.labels?.[KEY_LABEL] ?? "";
    return next === undefined ? [own] : [own, toHex(keyHashOf(fromHex(next)))];
  }

  /** By pod UID: the next key that it read at startup. */
  readonly #nextKeys = new Map<string, string>();

  #loadNextKey(pod: KubeObject): void {
    const { spec, metadata } = pod;
    const reference = referenceIn(pod, NEXT_REFERENCE_ANNOTATION);
    if (reference) this.#nextKeys.set(metadata.uid ?? "", toHex(reference.publicKey));
    const mounted = listIn(spec, "volumes")
      .flatMap((volume) => listIn(objectIn(volume, "projected"), "sources"))
      .map((source) => objectIn(source, "secret"))
      .find((secret) => listIn(secret, "items").some(({ path }) => path === NEXT_KEY_PATH));
    const secret = this.#fake.table.row(KINDS.Secret, NAMESPACE, textIn(mounted, "name"));
    const file = secret && fileIn(secret.object, "validator.json");
    if (file?.ok === true)
      this.#nextKeys.set(metadata.uid ?? "", toHex(generateKeyPair(file.seed).publicKey));
  }

  #networks(): readonly string[] {
    const labels = this.#fake.table
      .all(KINDS.Pod)
      .filter(({ metadata }) => metadata.labels?.[CHECK_LABEL] === undefined)
      .map(({ metadata }) => metadata.labels?.[NETWORK_LABEL] ?? "");
    return [...new Set(labels)];
  }

  async status(target: { readonly address: string }): Promise<NodeResponse | undefined> {
    const pod = this.#podAt(target.address);
    const chain = this.chainOf(pod?.metadata.labels?.[NETWORK_LABEL] ?? "");
    if (pod === undefined || chain === undefined) return undefined;
    if (this.mute.has(pod.metadata.name ?? "")) return undefined;
    const { name, stopHeight = Infinity } = podFactsOf(pod);
    const height = Math.min(chain.head.height, stopHeight, this.behind.get(name) ?? Infinity);
    const own = this.#keyHashesOf(pod);
    const votes = chain.voters.some((key) => own.includes(toHex(keyHashOf(fromHex(key)))));
    const isStateLost = this.#isLost(pod);
    const withoutSigner = this.#fake.table
      .all(KINDS.Pod)
      .filter((each) => this.signers.problemOf(each));
    const isLocked = this.#fake.table.all(KINDS.Pod).some((each) => this.#lockOf(each));
    const isHalted =
      isLocked || this.lostStates.size + withoutSigner.length >= chain.voters.length / 3;
    const newest = this.#newestRulesOf(pod);
    return {
      ...(newest === 0 ? {} : { rules: { ...chain.rules, newest } }),
      version: this.versions.get(name) ?? this.versions.get(imageTag(pod.spec ?? {})),
      genesisHash: chain.genesisHash,
      height,
      blockHash: toHex(chain.head.blockHash),
      lastCommitAtMs: height === 0 || isHalted ? undefined : Date.now(),
      lastSignedHeight: votes && height > 0 && !isStateLost && !isLocked ? height : undefined,
      isStateLost,
      lockedBlock: this.#lockOf(pod),
      firstStartNonce: isStateLost ? nonceOf(pod) : undefined,
      ...(this.alone.has(name) ? { isAlone: true } : {}),
      limitedPeer: this.limitedPeers.get(name),
      signerProblem: this.signers.problemOf(pod),
      nextKey: this.#nextKeys.get(pod.metadata.uid ?? ""),
      ...(this.turnHolder && { turn: { ...NEW_TURN, holder: this.turnHolder } }),
      isCaughtUp: height === chain.head.height,
      membersHash: await chain.membersHash(),
      signedRecently: chain.voters.filter((key) => this.outsiders.get(key) !== false),
    };
  }

  #lockOf({ metadata }: KubeObject): string | undefined {
    const hash = this.lockedBlocks.get(metadata.name ?? "");
    return hash && !JSON.stringify(metadata.annotations).includes(hash) ? hash : undefined;
  }

  #isLost(pod: KubeObject): boolean {
    return this.lostStates.has(pod.metadata.name ?? "") || this.firstStarts.isAwaited(pod);
  }

  async firstStart(target: { readonly address: string }, token: string): Promise<boolean> {
    const pod = this.#podAt(target.address);
    return pod !== undefined && this.#isLost(pod) && this.firstStarts.grant(pod, token);
  }

  rpc(target: { readonly address: string }): RpcClient {
    const network = this.#podAt(target.address)?.metadata.labels?.[NETWORK_LABEL] ?? "";
    const chain = this.chainOf(network);
    const gone = new CodedError("RPC_UNREACHABLE", `nobody listens at ${target.address}`);
    return chain?.client() ?? { url: target.address, call: () => Promise.reject(gone) };
  }

  /** A pod's daemon halts, as on a fork, and its container is not restarted yet. */
  halt(name: string, exitCode = 71): void {
    const row = this.#fake.table.row(KINDS.Pod, NAMESPACE, name);
    if (row === undefined) throw new Error(`no pod ${name}`);
    const ended = { terminated: { exitCode, reason: "Error" } };
    const waiting = { waiting: { reason: "CrashLoopBackOff" } };
    const containerStatuses = [{ state: waiting, lastState: ended }];
    this.#put("Pod", { ...row.object, status: { containerStatuses } });
  }

  async safety(): Promise<{ readonly safe: boolean; readonly reason: string }> {
    return { safe: true, reason: "" };
  }

  #startPod(set: KubeObject, name: string): void {
    const template = isJsonObject(set.spec?.["template"]) ? set.spec["template"] : {};
    const metadata = isJsonObject(template["metadata"]) ? template["metadata"] : {};
    const labels = isJsonObject(metadata["labels"]) ? metadata["labels"] : {};
    const spec = isJsonObject(template["spec"]) ? template["spec"] : {};
    const crashes = this.crashingTags.has(imageTag(spec));
    const waiting = { reason: crashes ? "CrashLoopBackOff" : "ImagePullBackOff" };
    const works =
      spec["schedulingGates"] === undefined && !crashes && !this.brokenTags.has(imageTag(spec));
    this.#addresses += 1;
    const nodeName = this.schedule?.(name) ?? `node-${this.#addresses % 7}`;
    const status: JsonObject = works
      ? {
          podIP: `10.0.0.${this.#addresses}`,
          conditions: [{ type: "Ready", status: "True" }],
          containerStatuses: [{ state: { running: {} } }],
          ...this.#withBrokenSidecar(spec),
        }
      : {
          containerStatuses: [{ name: "timed", restartCount: Number(crashes), state: { waiting } }],
        };
    const pod: KubeObject = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        ...metadata,
        labels: { ...labels, [REVISION_LABEL]: revisionOf(set) },
        name,
        namespace: NAMESPACE,
        uid: `${name}-${this.#addresses}`,
      },
      spec: { ...spec, nodeName },
      status: nodeName === "" ? UNSCHEDULABLE : status,
    };
    if (works && nodeName !== "" && !isSignerPod(pod) && this.#lacksKeys(pod)) {
      this.#unmounted.set(pod.metadata.uid, status);
      this.#put("Pod", { ...pod, status: UNMOUNTED });
    } else this.#runPod(pod, works);
  }

  /** By the UID of a pod that waits for a key Secret: the status that it gets once it starts. */
  readonly #unmounted = new Map<string | undefined, JsonObject>();

  #lacksKeys({ spec }: KubeObject): boolean {
    return listIn(spec, "volumes")
      .flatMap((volume) => [volume, ...listIn(objectIn(volume, "projected"), "sources")])
      .map((source) => objectIn(source, "secret"))
      .map((secret) => textIn(secret, "name") || textIn(secret, "secretName"))
      .filter((name) => /-keys(-\d+)?$/.test(name))
      .some((name) => this.#fake.table.row(KINDS.Secret, NAMESPACE, name) === undefined);
  }

  #retryMounts(): void {
    for (const pod of this.#fake.table.all(KINDS.Pod)) {
      const status = this.#unmounted.get(pod.metadata.uid);
      if (status === undefined || this.#lacksKeys(pod)) continue;
      this.#unmounted.delete(pod.metadata.uid);
      this.#runPod({ ...pod, status }, true);
    }
  }

  #runPod(pod: KubeObject, works: boolean): void {
    this.#loadNextKey(pod);
    if (works && podFactsOf(pod).hasInit === true) this.firstStarts.begin(pod);
    // If a quota or limit rejects the pod, the StatefulSet exists without it.
    if (this.#fake.admission(pod) === undefined) this.#put("Pod", pod);
  }

  /** The node runs, and the pod is not ready. Empty if all sidecars start. */
  #withBrokenSidecar(spec: JsonObject): JsonObject {
    const broken = listIn(spec, "containers").find((container) =>
      this.brokenTags.has(imageTag({ containers: [container] })),
    );
    if (broken === undefined) return {};
    return {
      conditions: [{ type: "Ready", status: "False" }],
      containerStatuses: [
        { name: broken["name"], ready: false, state: { waiting: { reason: "ImagePullBackOff" } } },
        { name: "timed", ready: true, state: { running: {} } },
      ],
    };
  }

  #put(kind: "Pod" | "StatefulSet", object: KubeObject): void {
    const { name = "" } = object.metadata;
    const row = this.#fake.table.row(KINDS[kind], NAMESPACE, name);
    const ownership = row?.ownership ?? new Map();
    this.#fake.table.put({ kind: KINDS[kind], object, ownership });
  }

  #podAt(address: string): KubeObject | undefined {
    return this.#fake.table.all(KINDS.Pod).find((pod) => pod.status?.["podIP"] === address);
  }

  /** The chain of the network's genesis. */
  chainOf(network: string): FakeChain | undefined {
    const row = this.#fake.table.row(KINDS.ConfigMap, NAMESPACE, `${network}-genesis`);
    const text = row?.object.data?.["genesis.json"];
    if (text === undefined) return undefined;
    const hash = row?.object.metadata.annotations?.[GENESIS_HASH_ANNOTATION];
    const known = this.#chains.get(text) ?? new FakeChain(text, [], hash);
    this.#chains.set(text, known);
    return known;
  }

  /** By the text of the genesis; bounded by the networks of one test. */
  readonly #chains = new Map<string, FakeChain>();
}

/** Whether the pod runs to completion: an image check, or a task's pod. */
const isCheck = ({ metadata: { labels = {} } }: KubeObject) =>
  CHECK_LABEL in labels || TASK_LABEL in labels || BUCKET_LABEL in labels;

const UNSCHEDULABLE: JsonObject = {
  conditions: [
    { type: "PodScheduled", status: "False", reason: "Unschedulable", message: "no node fits" },
  ],
};

const UNMOUNTED: JsonObject = {
  containerStatuses: [{ name: "timed", state: { waiting: { reason: "ContainerCreating" } } }],
};

const NEW_TURN = {
  number: 1,
  lengthMs: 30_000,
  windowMs: 10_000,
  elapsedMs: 0,
  own: null,
  unsteady: [],
  isSilent: false,
};

const REVISION_LABEL = "controller-revision-hash";

/** Stable for the same template, like a real StatefulSet's revision. */
const revisionOf = ({ metadata, spec }: KubeObject): string =>
  `${metadata.name}-${intentHash(spec?.["template"]).slice(0, 10)}`;

function imageTag(spec: JsonObject): string {
  const [container] = Array.isArray(spec["containers"]) ? spec["containers"] : [];
  const image = isJsonObject(container) ? container["image"] : undefined;
  return typeof image === "string" ? image.replace(/@.*/, "").replace(/.*:/, "") : "";
}
