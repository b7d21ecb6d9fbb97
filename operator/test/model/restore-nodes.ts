/**
 * The restore model's kubelet, volumes and nodes. A pod does what its spec says, whoever created it. Each signature is
 * recorded with its volume, and a second one of a key at one height throws. These nodes lack the real ones' checks of
 * heights and certificates, so that those cannot mask a mistake of the operator.
 */

import { randomUUID } from "node:crypto";
import { runInNewContext } from "node:vm";
import { firstStartToken } from "@timecoin/sdk/node/first-start";
import { CHECK_LABEL, GENESIS_HASH_ANNOTATION } from "../../src/desired/labels.ts";
import { KINDS } from "../../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../src/kube/types.ts";
import type { NodeProbe } from "../../src/observe/health/collector.ts";
import type { NodeResponse, ProbeTarget } from "../../src/observe/health/node-probe.ts";
import { fileIn } from "../../src/observe/keys/key-custody.ts";
import { listIn, nodeContainerIn, objectIn, textIn } from "../../src/observe/object-facts.ts";
import type { ObjectTable } from "../fake-apiserver/object-table.ts";
import { FakeChain } from "../fake-chain.ts";
import { claimNameOf, keysNameOf } from "../fake-first-starts.ts";
import { NAMESPACE } from "../kube-harness.ts";

export const QUORUM = 3;
/** The blocks that a validator with a lost sign state waits for. */
const WAIT_BLOCKS = 3;

export interface Volume {
  /** By genesis hash. */
  readonly heights: Map<string, number>;
  /** By signer. */
  readonly states: Map<string, "known" | "lost">;
}

interface Process {
  readonly pod: string;
  readonly genesisHash: string;
  readonly seed: Uint8Array;
  /** A key on a chain. */
  readonly signer: string;
  readonly volume: Volume;
  readonly nonce: string;
  waited: number;
}

const ended = (exitCode: number, message = ""): JsonObject => ({
  containerStatuses: [{ name: "timed", state: { terminated: { exitCode, message } } }],
});

export class RestoreNodes implements NodeProbe {
  table: ObjectTable | undefined;
  /** The image is one before 0.2.0. */
  isOld = false;
  /** By the UID of a claim. A claim without an entry is empty. */
  readonly volumes = new Map<string, Volume>();
  /** By signer: the volume that last had its sign state. */
  readonly #latest = new Map<string, Volume>();
  /** By signer and height: the volume that it was signed from. */
  readonly #signed = new Map<string, Map<number, Volume>>();
  /** By the pod's UID, which is also its address. */
  readonly #processes = new Map<string, Process>();
  /** By genesis hash. They only serve the list of validators. */
  readonly #chains = new Map<string, FakeChain>();

  get signers(): readonly Process[] {
    return [...this.#processes.values()].filter((each) => !isLost(each));
  }

  /** False for an old copy, which must never be restored (docs/reference/signing.md#limits). */
  isCurrent(volume: Volume): boolean {
    return [...volume.states.keys()].every((key) => (this.#latest.get(key) ?? volume) === volume);
  }

  /** The owner accepts that the heights above this one are signed again. */
  forgive(aboveHeight: number): void {
    for (const heights of this.#signed.values())
      for (const height of heights.keys()) if (height > aboveHeight) heights.delete(height);
  }

  /** Starts the pods that have all that they mount, and lets the nodes vote. */
  tick(): void {
    const pods = this.table?.all(KINDS.Pod) ?? [];
    for (const uid of this.#processes.keys())
      if (pods.every(({ metadata }) => metadata.uid !== uid)) this.#processes.delete(uid);
    for (const pod of pods) {
      const isDue = pod.status === undefined && pod.spec?.["schedulingGates"] === undefined;
      const status = isDue ? this.#start(pod) : undefined;
      const row = status && this.table?.row(KINDS.Pod, NAMESPACE, pod.metadata.name ?? "");
      if (row && status) this.table?.put({ ...row, object: { ...pod, status } });
    }
    const byChain = Map.groupBy(this.#processes.values(), (each) => each.genesisHash);
    for (const [genesisHash, processes] of byChain) this.#vote(genesisHash, processes);
  }

  #start(pod: KubeObject): JsonObject | undefined {
    if (pod.metadata.labels?.[CHECK_LABEL] !== undefined) return ended(0, "rules 1");
    const process = this.#mounted(pod);
    if (process === undefined) return undefined;
    if (!passesInitContainers(pod)) return { phase: "Failed" };
    const { volume, signer } = process;
    const args = nodeContainerIn(pod.spec)?.["args"] as readonly string[];
    if (args[0] === "init") {
      this.#begin(process);
      return ended(0);
    }
    if (!volume.states.has(signer) && args.includes("--init")) this.#begin(process);
    if (!volume.states.has(signer)) volume.states.set(signer, "lost");
    const podIP = pod.metadata.uid ?? "";
    this.#processes.set(podIP, process);
    const containerStatuses = [{ name: "timed", state: { running: {} } }];
    return { podIP, conditions: [{ type: "Ready", status: "True" }], containerStatuses };
  }

  #mounted(pod: KubeObject): Process | undefined {
    const find = (kind: keyof typeof KINDS, name: string) =>
      this.table?.row(KINDS[kind], NAMESPACE, name)?.object;
    const genesis = find("ConfigMap", "demo-genesis");
    const secret = find("Secret", keysNameOf(pod));
    const uid = find("PersistentVolumeClaim", claimNameOf(pod))?.metadata.uid;
    const file = secret && fileIn(secret, "validator.json");
    if (genesis === undefined || uid === undefined || file?.ok !== true) return undefined;
    const genesisHash = genesis.metadata.annotations?.[GENESIS_HASH_ANNOTATION] ?? "";
    if (!this.#chains.has(genesisHash))
      this.#chains.set(genesisHash, new FakeChain(genesis.data?.["genesis.json"] ?? ""));
    const volume = this.volumes.get(uid) ?? { heights: new Map(), states: new Map() };
    this.volumes.set(uid, volume);
    const signer = `${genesisHash} ${file.publicKey.join()}`;
    const nonce = randomUUID().replaceAll("-", "");
    const name = pod.metadata.name ?? "";
    return { pod: name, genesisHash, seed: file.seed, signer, volume, nonce, waited: 0 };
  }

  #begin({ volume, signer }: Process): void {
    volume.states.set(signer, "known");
    this.#latest.set(signer, volume);
  }

  #vote(genesisHash: string, processes: readonly Process[]): void {
    const top = Math.max(...processes.map(heightOf));
    const voters = processes.filter((each) => !isLost(each));
    for (const { signer, volume, pod } of voters) {
      const heights = this.#signed.get(signer) ?? new Map<number, Volume>();
      if ((heights.get(top + 1) ?? volume) !== volume)
        throw new Error(`the key of ${pod} signs height ${top + 1} twice`);
      this.#signed.set(signer, heights.set(top + 1, volume));
    }
    const isDecided = voters.length >= QUORUM;
    for (const process of processes) {
      process.volume.heights.set(genesisHash, top + Number(isDecided));
      if (isDecided && isLost(process) && ++process.waited === WAIT_BLOCKS) this.#begin(process);
    }
  }

  async status({ address }: ProbeTarget): Promise<NodeResponse | undefined> {
    const process = this.#processes.get(address);
    if (process === undefined) return undefined;
    const { genesisHash, nonce } = process;
    const height = heightOf(process);
    const isStateLost = isLost(process);
    const isRunning = height > 0 && this.signers.length >= QUORUM;
    return {
      genesisHash,
      height,
      lastCommitAtMs: isRunning ? Date.now() : undefined,
      lastSignedHeight: isStateLost || height === 0 ? undefined : height,
      isStateLost,
      ...(this.isOld ? {} : { firstStartNonce: isStateLost ? nonce : null }),
      isCaughtUp: true,
      membersHash: await this.#chains.get(genesisHash)?.membersHash(),
    };
  }

  async firstStart({ address }: ProbeTarget, token: string): Promise<boolean> {
    const process = this.#processes.get(address);
    if (process === undefined || token !== firstStartToken(process.seed, process)) return false;
    this.#begin(process);
    return true;
  }

  async safety() {
    return { safe: true, reason: "" };
  }

  async finality() {
    return { transactions: 0, waitedMs: 0 };
  }

  rpc({ address }: ProbeTarget) {
    const chain = this.#chains.get(this.#processes.get(address)?.genesisHash ?? "");
    return chain?.client() ?? { url: address, call: () => Promise.reject(new Error("no node")) };
  }
}

const isLost = ({ volume, signer }: Process): boolean => volume.states.get(signer) === "lost";
const heightOf = ({ volume, genesisHash }: Process): number => volume.heights.get(genesisHash) ?? 0;

/** Runs each init container's script with the variables that the kubelet would set. */
function passesInitContainers({ metadata, spec }: KubeObject): boolean {
  const valueOf = (path: string) =>
    path === "metadata.uid"
      ? metadata.uid
      : (metadata.annotations?.[path.split("'")[1] ?? ""] ?? "");
  return listIn(spec, "initContainers").every((container) => {
    const variables = listIn(container, "env").map((each) => [
      textIn(each, "name"),
      valueOf(textIn(objectIn(objectIn(each, "valueFrom"), "fieldRef"), "fieldPath")),
    ]);
    let exitCode = 0;
    const process = {
      env: Object.fromEntries(variables),
      exit: (code: number) => (exitCode = code),
    };
    const [, , script = ""] = container["command"] as readonly string[];
    runInNewContext(script, { process, console: { error: () => undefined } });
    return exitCode === 0;
  });
}
