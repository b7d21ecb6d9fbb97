/**
 * Gives the fake cluster volumes: what each claim holds, how full it is, and what its node reports of that. It follows
 * the node's rules for pruning, for a start from a snapshot and for `timed chain move`, and Kubernetes' rule that a pod
 * keeps its claims from being deleted.
 */

import { quantityBytes } from "../src/api/quantity.ts";
import { rfc3339 } from "../src/api/rfc3339.ts";
import {
  ARCHIVED_HEIGHT_ANNOTATION,
  CONFIG_ANNOTATION,
  MEMBER_LABEL,
} from "../src/desired/labels.ts";
import { KINDS } from "../src/kube/kinds.ts";
import type { KubeObject } from "../src/kube/types.ts";
import type { NodeResponse } from "../src/observe/health/node-probe.ts";
import { listIn, nodeContainerIn, objectIn, textIn } from "../src/observe/object-facts.ts";
import { sizedClaimFactsOf } from "../src/observe/storage/claim-facts.ts";
import type { FakeBucket } from "./fake-bucket.ts";
import { claimNameOf } from "./fake-first-starts.ts";
import type { OperatorBench } from "./operator-bench.ts";

export interface Volume {
  /** Names the sign state on it, which is that of the pod that first wrote there. */
  readonly signState: string;
  lowestBlock: number;
  usedBytes: number;
  /** The UID of the claim that it was moved to. */
  movedTo?: string;
}

/** What a volume needs once its node has pruned. */
const PRUNED_BYTES = 2 ** 20;
const PROTECTION = "kubernetes.io/pvc-protection";

function argsOf({ spec }: KubeObject): string {
  const args = nodeContainerIn(spec)?.["args"];
  return Array.isArray(args) ? args.join(" ") : "";
}

export const retentionOf = (pod: KubeObject | undefined): number =>
  Number(
    /retainBlocks: (\d+)/.exec(pod?.metadata.annotations?.[CONFIG_ANNOTATION] ?? "")?.[1] ?? 0,
  );

export const archivedHeightOf = ({ spec, metadata }: KubeObject): number =>
  JSON.stringify(spec).includes(ARCHIVED_HEIGHT_ANNOTATION)
    ? Number(metadata.annotations?.[ARCHIVED_HEIGHT_ANNOTATION] ?? 0)
    : Number.POSITIVE_INFINITY;

export class FakeDisks {
  readonly #bench: OperatorBench;
  /** By the UID of the claim. */
  readonly #volumes = new Map<string, Volume>();
  /** The UIDs of the task pods that have run. */
  readonly #ran = new Set<string | undefined>();
  #isHalted = false;
  /** Added to every height, so that a long chain costs no time. */
  skippedBlocks = 0;
  /** By member: it has synced only this far. */
  readonly syncedTo = new Map<string, number>();
  /** Whether a volume gets the size that its claim requests. */
  isResizing = true;
  daysLeft: number | undefined;
  /** The moves that the node would refuse. */
  readonly faults: string[] = [];

  constructor(bench: OperatorBench) {
    this.#bench = bench;
    const { cluster } = bench;
    const [turn, status] = [cluster.turn.bind(cluster), cluster.status.bind(cluster)];
    cluster.turn = () => {
      const stalls = cluster.stalls.length;
      turn();
      this.#isHalted = cluster.stalls.length > stalls;
      this.#turn();
    };
    cluster.status = async (target) => {
      const response = await status(target);
      const pod = this.#pods().find((each) => each.status?.["podIP"] === target.address);
      return response && pod && this.#withStorage(response, pod);
    };
  }

  /** Lets the bucket's commands write to these volumes. */
  connect(bucket: FakeBucket): void {
    bucket.onRestore = (pod, lowestBlock) => {
      const claimUid = this.#claim(claimNameOf(pod))?.metadata.uid ?? "";
      this.#volumes.set(claimUid, { signState: claimUid, lowestBlock, usedBytes: 0 });
    };
    bucket.blocksOf = (name) => {
      const pod = this.#bench.object("Pod", name);
      const member = pod?.metadata.labels?.[MEMBER_LABEL] ?? "";
      return pod?.status?.["podIP"] === undefined ? undefined : this.volumeOf(member);
    };
  }

  volumeOf(member: string): Volume {
    const volume = this.#volumes.get(this.#claim(`demo-${member}-data`)?.metadata.uid ?? "");
    if (volume === undefined) throw new Error(`the claim of ${member} is empty`);
    return volume;
  }

  /** The names of the existing claims on which a node could start with this sign state. */
  holdersOf(signState: string): string[] {
    return this.#bench.names("PersistentVolumeClaim").filter((name) => {
      const volume = this.#volumes.get(this.#claim(name)?.metadata.uid ?? "");
      return volume?.signState === signState && volume.movedTo === undefined;
    });
  }

  /** Sets the used share of a member's volume. At 1 its node crashes. */
  fill(member: string, share: number): void {
    this.volumeOf(member).usedBytes = Math.floor(share * this.#capacityOf(`demo-${member}-data`));
  }

  #pods = (): readonly KubeObject[] => this.#bench.fake.table.all(KINDS.Pod);

  #claim = (name: string) => this.#bench.object("PersistentVolumeClaim", name);

  #capacityOf(name: string): number {
    const claim = this.#claim(name);
    return (claim && sizedClaimFactsOf(claim).capacityBytes) ?? quantityBytes("10Gi");
  }

  #turn(): void {
    for (const name of this.#bench.names("PersistentVolumeClaim")) this.#keepClaim(name);
    for (const pod of this.#pods()) {
      if (pod.status?.["podIP"] !== undefined) this.#runNode(pod);
      else if (JSON.stringify(pod.status ?? {}).includes('"exitCode":0')) this.#runCommand(pod);
    }
  }

  #keepClaim(name: string): void {
    const claim = this.#claim(name);
    if (claim === undefined) return;
    const isMounted = this.#pods().some(({ spec }) =>
      listIn(spec, "volumes").some(
        (each) => textIn(objectIn(each, "persistentVolumeClaim"), "claimName") === name,
      ),
    );
    if (claim.metadata.deletionTimestamp !== undefined) {
      if (!isMounted) this.#bench.remove("PersistentVolumeClaim", name);
      return;
    }
    const { sizeBytes, capacityBytes } = sizedClaimFactsOf(claim);
    if (sizeBytes === capacityBytes || (capacityBytes !== undefined && !this.isResizing)) return;
    this.#bench.change("PersistentVolumeClaim", name, () => ({
      ...claim,
      metadata: { ...claim.metadata, finalizers: [PROTECTION] },
      status: { phase: "Bound", capacity: { storage: `${sizeBytes}` } },
    }));
  }

  #runNode(pod: KubeObject): void {
    const { name = "", uid = "" } = pod.metadata;
    const claimUid = this.#claim(claimNameOf(pod))?.metadata.uid ?? "";
    const trusted = /--trust (\d+):(?!.*=Genesis)/.exec(argsOf(pod))?.[1];
    const volume = this.#volumes.get(claimUid) ?? { signState: uid, lowestBlock: 0, usedBytes: 0 };
    this.#volumes.set(claimUid, volume);
    volume.lowestBlock ||= Number(trusted ?? 1);
    const retained = retentionOf(pod);
    const pruned = Math.min(this.skippedBlocks - retained, archivedHeightOf(pod));
    if (retained > 0 && pruned > 0) {
      volume.lowestBlock = Math.max(volume.lowestBlock, pruned + 1);
      volume.usedBytes = PRUNED_BYTES;
    }
    if (volume.movedTo !== undefined) this.#crash(name, "DATA_DIR_MOVED");
    else if (volume.usedBytes >= this.#capacityOf(claimNameOf(pod)))
      this.#crash(name, "STORE_DISK_FULL");
  }

  #crash(name: string, message: string): void {
    const terminated = { exitCode: 70, message, finishedAt: rfc3339(Date.now()) };
    const state = { waiting: { reason: "CrashLoopBackOff" } };
    this.#bench.change("Pod", name, (pod) => ({
      ...pod,
      metadata: { ...pod.metadata, creationTimestamp: terminated.finishedAt },
      status: {
        containerStatuses: [{ name: "timed", restartCount: 3, state, lastState: { terminated } }],
      },
    }));
  }

  #runCommand(pod: KubeObject): void {
    if (this.#ran.has(pod.metadata.uid)) return;
    this.#ran.add(pod.metadata.uid);
    const args = argsOf(pod);
    const [own = "", transfer = ""] = ["data", "transfer"].map(
      (end) => this.#claim(claimNameOf(pod).replace(/data$/, end))?.metadata.uid,
    );
    const volume = this.#volumes.get(own);
    if (args.startsWith("chain drop") && volume !== undefined)
      Object.assign(volume, { lowestBlock: 0, usedBytes: 0 });
    if (!args.startsWith("chain move")) return;
    const [from, to] = args.includes("--to /transfer") ? [own, transfer] : [transfer, own];
    const source = this.#volumes.get(from);
    if (source?.movedTo === to) return;
    if (
      source === undefined ||
      source.movedTo !== undefined ||
      to === "" ||
      this.#volumes.has(to)
    ) {
      this.faults.push(`pod ${pod.metadata.name} would fail`);
      return;
    }
    this.#volumes.set(to, { ...source });
    source.movedTo = to;
  }

  #withStorage(response: NodeResponse, pod: KubeObject): NodeResponse {
    const member = pod.metadata.labels?.[MEMBER_LABEL] ?? "";
    const { lowestBlock, usedBytes } = this.volumeOf(member);
    const totalBytes = this.#capacityOf(claimNameOf(pod));
    const disk = { totalBytes, freeBytes: totalBytes - usedBytes, daysLeft: this.daysLeft };
    const { height, lastSignedHeight } = response;
    return {
      ...response,
      height: this.syncedTo.get(member) ?? height + this.skippedBlocks,
      lastSignedHeight: lastSignedHeight && lastSignedHeight + this.skippedBlocks,
      lastCommitAtMs: this.#isHalted ? undefined : response.lastCommitAtMs,
      storage: { disk, lowestBlock },
    };
  }
}
