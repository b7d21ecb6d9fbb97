// The network of lost-namespace.test.ts: it loses its namespace, and shows what its keys have signed. Sign states are
// read from the volumes' folders on the kind node, so they can be read without a pod, and after the loss.

import { decodeSignState } from "@timecoin/node/adapters/signer/sign-state";
import { toHex } from "@timecoin/protocol/codec/hex";
import { docker } from "../../../tools/cluster/docker.ts";
import type { KubeJson } from "../../../tools/network/kube-access.ts";
import { NetworkHandle } from "../../../tools/network/network-handle.ts";
import { untilEqual, WAIT_MS } from "../../bench/clusters/steps.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import type { BlockSignature, Signatures } from "./signatures.ts";

/** The most calls in one request. */
const BATCH = 10;

interface Commit {
  readonly height: number;
  readonly blockhash: string;
  readonly signers: readonly { readonly publicKey: string }[];
}

interface VolumeSpec {
  readonly persistentVolumeReclaimPolicy: string;
  readonly hostPath: { readonly path: string };
  readonly claimRef?: { readonly namespace: string; readonly name: string };
}

const specOf = ({ spec }: KubeJson): VolumeSpec => spec as unknown as VolumeSpec;

export class LostNetwork extends NetworkHandle {
  /** Every signature in the certificates of its chain. It needs a ready member. */
  async blockSignatures(): Promise<readonly BlockSignature[]> {
    const heights = [...(await this.nodeStatuses()).values()].map(({ height }) => height);
    const calls = Array.from({ length: Math.min(...heights) }, (_, i) => ["getcommit", i + 1]);
    const gateway = await KubeGateway.open(this);
    try {
      const commits: Commit[] = [];
      for (let from = 0; from < calls.length; from += BATCH)
        commits.push(...(await gateway.batch<Commit>(calls.slice(from, from + BATCH))));
      return commits.flatMap(({ height, blockhash: blockHash, signers }) =>
        signers.map(({ publicKey }) => ({ publicKey, height, blockHash })),
      );
    } finally {
      gateway.close();
    }
  }

  /** The last height that each validator has signed, by the sign state on its volume. */
  async lastHeights(): Promise<Signatures["lastHeights"]> {
    const node = `${this.kube.cluster.name}-control-plane`;
    const heights = new Map<string, number>();
    for (const { claimRef, hostPath } of (await this.#volumes()).map(specOf)) {
      if (claimRef?.name.startsWith(`${this.name}-val-`) !== true) continue;
      const read = ["exec", node, "head", "-n1", `${hostPath.path}/sign-state`];
      const state = decodeSignState(
        Buffer.from((await docker(read, { timeoutMs: WAIT_MS })).stdout),
      );
      if (!state.ok) throw new Error(`${claimRef.name}: ${state.reason}`);
      const { publicKey, last } = state.value;
      heights.set(toHex(publicKey), typeof last === "string" ? 0 : last.height);
    }
    return heights;
  }

  /** Deletes the namespace, and returns the last heights. All volumes stay, as `Released`. */
  async loseNamespace(): Promise<Signatures["lastHeights"]> {
    await this.setReclaimPolicy("Retain");
    await this.kube.run(["delete", "namespace", this.kube.namespace], { timeoutMs: WAIT_MS });
    return await this.lastHeights();
  }

  /** Deletes the objects of some retained volumes. Their disks stay, as they do when a cluster is lost. */
  async forgetVolumes(count: number): Promise<void> {
    const names = (await this.#volumes()).slice(0, count).map(({ metadata }) => metadata.name);
    await this.kube.run(["delete", "pv", ...names], { timeoutMs: WAIT_MS });
  }

  /** Deletes the volumes of a deleted namespace, with their data. */
  async loseVolumes(): Promise<void> {
    await this.setReclaimPolicy("Delete");
    await untilEqual("no volume is left", async () => (await this.#volumes()).length, 0);
  }

  async setReclaimPolicy(policy: "Retain" | "Delete"): Promise<void> {
    const names = (await this.#volumes())
      .filter((volume) => specOf(volume).persistentVolumeReclaimPolicy !== policy)
      .map(({ metadata }) => metadata.name);
    const patch = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: policy } });
    if (names.length > 0) await this.kube.run(["patch", "pv", ...names, "-p", patch]);
  }

  async #volumes(): Promise<readonly KubeJson[]> {
    const all = await this.kube.list("pv");
    return all.filter((volume) => specOf(volume).claimRef?.namespace === this.kube.namespace);
  }
}
