/** What the pods of checks, tasks and backups do to the restore model's volumes. */

import type { BackupChecked } from "@timecoin/sdk/node/backup";
import { rfc3339 } from "../../src/api/rfc3339.ts";
import { CHECK_LABEL } from "../../src/desired/labels.ts";
import type { JsonObject, KubeObject } from "../../src/kube/types.ts";
import { objectIn, textIn } from "../../src/observe/object-facts.ts";
import { argsOf, FakeBucket } from "../fake-bucket.ts";
import { stateAfter } from "../fake-state-pods.ts";
import type { OperatorBench } from "../operator-bench.ts";
import type { BackupSource } from "../shipped-objects.ts";
import { descendsFrom } from "./restore-chain.ts";
import { type Copy, type RestoreNode, Volume } from "./restore-node.ts";
import type { RestoreNodes } from "./restore-nodes.ts";

export interface Mounts {
  /** By their names in the pod. */
  readonly volumes: ReadonlyMap<string, Volume>;
  /** Its Secrets and ConfigMaps, as they were at its start. */
  readonly objects: readonly KubeObject[];
  /** The validator keys in those Secrets. */
  readonly keys: readonly string[];
  readonly openNode: () => RestoreNode;
}

/** The state of a container that has ended. */
function ended(exitCode: number, message = ""): JsonObject {
  const reason = exitCode === 0 ? "Completed" : "Error";
  return { terminated: { exitCode, reason, message, finishedAt: rfc3339(Date.now()) } };
}

export const sourceOf = ({ copy, head, options }: RestoreNode): BackupSource => ({
  genesisHash: options.chain.genesisHash,
  firstHeight: copy.baseHeight,
  height: head.height,
  blockHash: head.hash,
  blockTime: new Date(head.timeMs).toISOString(),
  signer: options.nodeId,
});

export class RestoreCommands {
  readonly bucket: FakeBucket;
  readonly #bench: OperatorBench;
  readonly #nodes: RestoreNodes;
  /** The lowest block of the last restore. */
  #restoredFrom = 1;

  constructor(bench: OperatorBench, nodes: RestoreNodes) {
    this.#bench = bench;
    this.#nodes = nodes;
    this.bucket = new FakeBucket(bench, (url) => {
      const node = nodes.own.get(new URL(url).hostname);
      return node && node.exitCode === undefined ? sourceOf(node) : undefined;
    });
    this.bucket.shipper.continues = (source, last) =>
      source.firstHeight <= last.height + 1 &&
      descendsFrom(this.copyIn(source).head, this.copyIn(last).head);
    this.bucket.onRestore = (_, lowestBlock) => (this.#restoredFrom = lowestBlock);
    this.bucket.blocksOf = (name) => {
      const node = nodes.own.get(bench.object("Pod", name)?.metadata.uid ?? "");
      if (node === undefined || node.exitCode !== undefined) return undefined;
      return {
        get lowestBlock(): number {
          return node.copy.baseHeight;
        },
        set lowestBlock(height: number) {
          node.copy.baseHeight = height;
        },
      };
    };
  }

  /** The blocks of a backup. */
  copyIn({ genesisHash, blockHash, firstHeight }: BackupSource): Copy {
    const head = this.#nodes.chainWith(genesisHash)?.byHash.get(blockHash);
    if (head === undefined) throw new Error(`no block has the hash ${blockHash}`);
    return { head, baseHeight: firstHeight };
  }

  /** Returns the state of the pod's container. */
  run(pod: KubeObject, mounts: Mounts): JsonObject {
    if (pod.metadata.labels?.[CHECK_LABEL] !== undefined)
      return ended(0, `rules ${this.#nodes.newestRules}`);
    const line = argsOf(pod).join(" ");
    const { volumes } = mounts;
    const data = volumes.get("data") ?? volumes.get("running-data") ?? new Volume();
    const transfer = volumes.get("transfer") ?? new Volume();
    if (line.startsWith("init")) return this.#init(mounts.openNode(), line);
    if (line.startsWith("backup")) return this.#useBucket(pod, data, line);
    const backup = volumes.get("backup") ?? new Volume();
    if (line.startsWith("chain save")) return copyChain(data, backup, line);
    if (/^chain (check|restore)/.test(line)) return copyChain(backup, data, line);
    if (line.startsWith("chain drop")) return drop(data, line);
    if (/^(chain last-state|state create)/.test(line)) return this.#readLastState(pod, data);
    if (line.startsWith("chain move"))
      return /--to.\/transfer/.test(line) ? move(data, transfer) : move(transfer, data);
    throw new Error(`the model lacks the command ${line}`);
  }

  #init(node: RestoreNode, line: string): JsonObject {
    const [, signedUpTo] = /--signed-up-to.(\d+)/.exec(line) ?? [];
    if (signedUpTo !== undefined && !node.state.isLost) return ended(1, "SIGN_STATE_KEPT");
    this.#nodes.begin(node);
    return ended(0);
  }

  #useBucket(pod: KubeObject, volume: Volume, line: string): JsonObject {
    const state = this.bucket.end(pod);
    const end = objectIn(state, "terminated");
    if (!line.startsWith("backup restore") || end["exitCode"] !== 0) return state;
    const { backup } = JSON.parse(textIn(end, "message")) as BackupChecked;
    const copy = this.copyIn(backup);
    const retained = Number(/--retain-blocks=(\d+)/.exec(line)?.[1] ?? Infinity);
    copy.baseHeight = Math.max(this.#restoredFrom, backup.height - retained + 1);
    drop(volume, line);
    volume.copies.set(backup.genesisHash, copy);
    return state;
  }

  /** The balances are not those of the ledger, because the model does not start the successor. */
  #readLastState({ metadata }: KubeObject, { copies, isCorrupt }: Volume): JsonObject {
    if (isCorrupt) return ended(1, "STORE_CORRUPT");
    const [[genesisHash = "", copy] = []] = copies;
    const { height = 0, hash: blockHash = "0".repeat(64) } = copy?.head ?? {};
    const ancestors: string[] = [];
    for (let at = copy?.head.parent; at?.parent && ancestors.length < 1_000; at = at.parent)
      ancestors.push(at.hash);
    const { summary } = stateAfter({ genesisHash, height, blockHash }, 1);
    this.#bench.fake.logs.set(metadata.name ?? "", { ...summary, ancestors });
    return ended(0, JSON.stringify({ height, blockHash, isProven: true, owners: 1 }));
  }
}

function drop(volume: Volume, line: string): JsonObject {
  if (line.includes("--keep-old")) volume.setAside.push(...volume.copies.values());
  volume.copies.clear();
  volume.isCorrupt = false;
  return ended(0, "the chain is dropped");
}

function copyChain(from: Volume, to: Volume, line: string): JsonObject {
  const [[genesisHash = "", copy] = []] = from.copies;
  if (copy === undefined || copy.head.height === 0) return ended(1, "there is no block to copy");
  drop(to, line);
  to.copies.set(genesisHash, { ...copy });
  const { height, hash: blockHash } = copy.head;
  return ended(0, JSON.stringify({ firstHeight: copy.baseHeight, height, blockHash }));
}

function move(from: Volume, to: Volume): JsonObject {
  if (from.movedTo === to) return ended(0, "the data is moved");
  if (from.movedTo !== undefined || to.states.size > 0) return ended(1, "MOVE_REFUSED");
  Object.assign(to, from);
  Object.assign(from, new Volume(), { movedTo: to });
  return ended(0, "the data is moved");
}
