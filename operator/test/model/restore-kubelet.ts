/**
 * The restore model's kubelet. A pod does what its spec says, whoever created it. It starts once all that it mounts
 * exists, and keeps those files until it is deleted.
 */

import { isDeepStrictEqual } from "node:util";
import { runInNewContext } from "node:vm";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { rfc3339 } from "../../src/api/rfc3339.ts";
import {
  CHECK_LABEL,
  MEMBER_LABEL,
  NEXT_REFERENCE_ANNOTATION,
  REFERENCE_ANNOTATION,
} from "../../src/desired/labels.ts";
import { KINDS } from "../../src/kube/kinds.ts";
import type { JsonObject, KubeObject } from "../../src/kube/types.ts";
import { fileIn } from "../../src/observe/keys/key-custody.ts";
import { listIn, objectIn, textIn } from "../../src/observe/object-facts.ts";
import { argsOf } from "../fake-bucket.ts";
import { archivedHeightOf, retentionOf } from "../fake-disks.ts";
import { isShippingPod } from "../fake-shipper.ts";
import { isSignerPod, referenceIn } from "../fake-signers.ts";
import type { OperatorBench } from "../operator-bench.ts";
import { type Mounts, RestoreCommands } from "./restore-commands.ts";
import { RestoreNode, Volume } from "./restore-node.ts";
import type { RestoreNodes } from "./restore-nodes.ts";

const BACKOFF_MS = 60_000;

interface Started extends Mounts {
  restarts: number;
  exitedAtMs?: number | undefined;
}

export class RestoreKubelet {
  /** By the UID of a PVC. A PVC without an entry is empty. */
  readonly volumes = new Map<string, Volume>();
  /** By the pod's UID, which is also its address. */
  readonly started = new Map<string, Started>();
  /** The names of the pods that no worker runs at present. */
  readonly unschedulable = new Set<string>();
  readonly commands: RestoreCommands;
  readonly #bench: OperatorBench;
  readonly #nodes: RestoreNodes;

  constructor(bench: OperatorBench, nodes: RestoreNodes) {
    this.#bench = bench;
    this.#nodes = nodes;
    this.commands = new RestoreCommands(bench, nodes);
    bench.fake.table.subscribe(({ deleted, after: { metadata } }) => {
      if (deleted && this.started.delete(metadata.uid ?? "")) nodes.own.delete(metadata.uid ?? "");
    });
  }

  /** Undefined if the PVC is missing, or has lost its volume. */
  volumeOf(claimName: string): Volume | undefined {
    const claim = this.#bench.object("PersistentVolumeClaim", claimName);
    if (claim === undefined || claim.status?.["phase"] === "Lost") return undefined;
    const { uid = "" } = claim.metadata;
    const volume = this.volumes.get(uid) ?? new Volume();
    this.volumes.set(uid, volume);
    return volume;
  }

  /** Starts the pods that can start, and connects the nodes to their signers. */
  startPods(): void {
    const { fake, cluster } = this.#bench;
    this.commands.bucket.shipper.turn();
    const pods = fake.table.all(KINDS.Pod).filter((pod) => !isShippingPod(pod));
    for (const pod of pods)
      if (!this.started.has(pod.metadata.uid ?? "") && pod.spec?.["schedulingGates"] === undefined)
        this.#start(pod);
    for (const key of [...cluster.signers.vault.values()].flat()) this.#nodes.addKey(key);
    for (const pod of pods) {
      const node = this.#nodes.own.get(pod.metadata.uid ?? "");
      if (node === undefined) continue;
      if (node.options.retainBlocks > 0) node.archivedHeight = archivedHeightOf(pod);
      node.signerProblem = cluster.signers.problemOf(pod);
      node.guard = cluster.signers.guardOf(pod.metadata.labels?.[MEMBER_LABEL] ?? "");
    }
  }

  /** Writes the status of each node and signer, and restarts the nodes whose backoff is over. */
  report(): void {
    for (const pod of this.#bench.fake.table.all(KINDS.Pod)) {
      const { uid = "" } = pod.metadata;
      const [started, node] = [this.started.get(uid), this.#nodes.own.get(uid)];
      if (started === undefined) continue;
      if (node !== undefined) this.#reportNode(pod, started, node);
      else if (isSignerPod(pod)) this.#reportSigner(pod);
    }
  }

  #reportSigner(pod: KubeObject): void {
    const status = this.#bench.cluster.signers.run(pod, "");
    const [ready] = listIn(status, "conditions");
    this.#write(pod, { state: { running: {} } }, ready?.["status"] === "True");
  }

  #reportNode(pod: KubeObject, started: Started, node: RestoreNode): void {
    const { exitCode: message } = node;
    const restartCount = started.restarts;
    if (message === undefined)
      return this.#write(pod, { restartCount, state: { running: {} } }, node.isReady);
    started.exitedAtMs ??= Date.now();
    const exitCode = message === "TRUST_OLD" ? DAEMON_EXITS.untrusting.number : 70;
    const terminated = { exitCode, message, finishedAt: rfc3339(started.exitedAtMs) };
    const state = { waiting: { reason: "CrashLoopBackOff" } };
    this.#write(pod, { restartCount, state, lastState: { terminated } });
    if (Date.now() - started.exitedAtMs < BACKOFF_MS) return;
    started.restarts += 1;
    started.exitedAtMs = undefined;
    this.#nodes.own.set(pod.metadata.uid ?? "", new RestoreNode(node.options));
  }

  #write(pod: KubeObject, container: JsonObject, isReady = false): void {
    const { name = "", uid = "" } = pod.metadata;
    const [before] = listIn(pod.status, "conditions");
    const ready = { type: "Ready", status: isReady ? "True" : "False" };
    const isSame = before?.["status"] === ready.status;
    const status = {
      ...(this.started.has(uid) && { podIP: uid }),
      conditions: [isSame ? before : { ...ready, lastTransitionTime: rfc3339(Date.now()) }],
      containerStatuses: [{ name: "timed", ...container }],
    };
    if (!isDeepStrictEqual(status, pod.status))
      this.#bench.change("Pod", name, (live) => ({ ...live, status }));
  }

  #start(pod: KubeObject): void {
    const { name = "", uid = "", labels = {} } = pod.metadata;
    const mounts = this.unschedulable.has(name) ? undefined : this.#mount(pod);
    if (mounts === undefined)
      return this.#write(pod, { state: { waiting: { reason: "ContainerCreating" } } });
    this.started.set(uid, { ...mounts, restarts: 0 });
    if (!passesInitContainers(pod))
      return this.#bench.change("Pod", name, () => ({ ...pod, status: { phase: "Failed" } }));
    if (isSignerPod(pod)) return this.#reportSigner(pod);
    if (argsOf(pod)[0] !== "run" || CHECK_LABEL in labels)
      return this.#write(pod, { state: this.commands.run(pod, mounts) });
    const node = mounts.openNode();
    if (!node.state.isLost) this.#nodes.begin(node);
    this.#nodes.own.set(uid, node);
  }

  #mount(pod: KubeObject): Mounts | undefined {
    const volumes = new Map<string, Volume>();
    const objects: KubeObject[] = [];
    for (const each of listIn(pod.spec, "volumes")) {
      const claimName = textIn(objectIn(each, "persistentVolumeClaim"), "claimName");
      const volume = this.volumeOf(claimName);
      if (volume !== undefined) volumes.set(textIn(each, "name"), volume);
      else if (claimName !== "") return undefined;
      for (const source of listIn(objectIn(each, "projected"), "sources")) {
        const isSecret = "secret" in source;
        const { name, optional } = objectIn(source, isSecret ? "secret" : "configMap");
        if (typeof name !== "string" || optional === true) continue;
        const object = this.#bench.object(isSecret ? "Secret" : "ConfigMap", name);
        if (object === undefined) return undefined;
        objects.push(object);
      }
    }
    const files = objects.flatMap((each) => keyIn(each, "validator.json"));
    const keys = files.map((file) => this.#nodes.addKey(file));
    const mounts = { volumes, objects, keys };
    return { ...mounts, openNode: () => this.#openNode(pod, mounts) };
  }

  #openNode(pod: KubeObject, { volumes, objects, keys }: Omit<Mounts, "openNode">): RestoreNode {
    const { name = "" } = pod.metadata;
    const [genesis = ""] = objects.flatMap(({ data }) => data?.["genesis.json"] ?? []);
    const chain = this.#nodes.chainOf(genesis);
    const volume = volumes.get("data") ?? new Volume();
    const remote = [REFERENCE_ANNOTATION, NEXT_REFERENCE_ANNOTATION]
      .flatMap((annotation) => referenceIn(pod, annotation) ?? [])
      .map(({ publicKey }) => toHex(publicKey));
    const [identity] = objects.flatMap((each) => keyIn(each, "node.json"));
    const [local] = remote.length > 0 ? [] : objects.flatMap((one) => keyIn(one, "validator.json"));
    // `timed init` with a signer mounts no Secret.
    const listed = volume.copies.get(chain.genesisHash)?.head.voters.get(remote[0] ?? "");
    return new RestoreNode({
      name,
      chain,
      volume,
      nodeId: identity === undefined ? (listed ?? "") : nodeIdOf(identity.publicKey),
      keys: remote.length > 0 ? remote : keys,
      seed: (local ?? identity)?.seed ?? new Uint8Array(),
      args: argsOf(pod),
      retainBlocks: retentionOf(pod),
    });
  }
}

type KeyFile = Readonly<Record<"publicKey" | "seed", Uint8Array>>;
/** By the text of the file, because deriving a public key is slow. */
const keyFiles = new Map<string | undefined, readonly KeyFile[]>();

/** The key in this file of a Secret, or none. */
export function keyIn(secret: KubeObject, file: string): readonly KeyFile[] {
  const text = secret.data?.[file];
  const keys = keyFiles.get(text) ?? [fileIn(secret, file)].filter((each) => each.ok);
  keyFiles.set(text, keys);
  return keys;
}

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
    const [, , script = ""] = (container["command"] ?? []) as readonly string[];
    runInNewContext(script, { process, console: { error: () => undefined } });
    return exitCode === 0;
  });
}
