// A network on the cluster that receives payments at a constant rate while the operator changes it. Each payment is
// sent once, and counts as lost if a node accepted it and no block contains it.

import { setTimeout as delay } from "node:timers/promises";
import { KubeGateway } from "../../tools/network/kube-gateway.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { seconds } from "../benchmark.ts";
import type { Transactions } from "../comparison/chain.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { signedPayments } from "../comparison/timecoin.ts";
import { onCluster } from "../on-cluster.ts";
import { type BlockFacts, blockFigures } from "../stress/blocks.ts";
import { Payer, payingNetwork } from "../stress/stress-network.ts";

/** The payments last so long, and no change may take longer. */
export const CHANGE_MS = 400_000;
/** What was sent last gets so long to become final. */
const AFTER_MS = 5_000;

export interface LoadFigures {
  readonly tookMs: number;
  readonly sent: number;
  /** The call failed, or the node said no. */
  readonly refused: number;
  readonly lost: number;
  readonly longestIntervalMs: number;
  /** From when a payment was due to the time of the block after its own, by when it was final. */
  readonly slowestMs: number;
}

export interface LoadedRun<Prepared> {
  readonly validators: number;
  readonly txPerSec: number;
  readonly blockInterval: string;
  /** Before the network is there. */
  readonly prepare: (network: NetworkHandle) => Promise<Prepared>;
  readonly change: (network: NetworkHandle, prepared: Prepared) => Promise<void>;
}

export const underLoad = <Prepared>(run: LoadedRun<Prepared>): Promise<LoadFigures> =>
  onCluster("under-load", async (kube, product) => {
    const network = new NetworkHandle(kube, "demo");
    const prepared = await run.prepare(network);
    const payer = new Payer();
    const create = { allocations: payer.allocations, blockInterval: run.blockInterval };
    await kube.apply(
      smallNetwork("demo", product, {
        chain: { id: "demo", profile: "Devnet", genesis: { create } },
        validators: { replicas: run.validators },
        upgrade: { observe: "15s" },
      }),
    );
    await network.waitForCondition("Ready", "True", CHANGE_MS);
    const gateway = await KubeGateway.open(network);
    try {
      const count = (run.txPerSec * CHANGE_MS) / 1_000;
      const payments = await signedPayments(await payingNetwork(network, gateway, payer), count);
      return await during(gateway, payments, run.txPerSec, () => run.change(network, prepared));
    } finally {
      gateway.close();
    }
  });

async function during(
  gateway: KubeGateway,
  payments: Transactions,
  txPerSec: number,
  change: () => Promise<void>,
): Promise<LoadFigures> {
  const taken = new Set<number>();
  const refusalsIn = (text: string): number => {
    const responses = JSON.parse(text) as readonly { id: number; result?: string }[];
    for (const { id, result } of responses) if (result !== undefined) taken.add(id);
    return payments.refusalsIn(text);
  };
  const load = new OfferedLoad({ rpcUrls: [gateway.rpcUrl] }, { ...payments, refusalsIn });
  const from = await gateway.rpc<number>("getblockcount");
  const startedMs = performance.now();
  const sending = load.send({ txPerSec, seconds: CHANGE_MS / 1_000, inBatch: txPerSec / 10 });
  await change().finally(() => load.stop());
  const tookMs = performance.now() - startedMs;
  if (tookMs > CHANGE_MS)
    throw new Error(`the change took ${seconds(tookMs)}, longer than the load`);
  await sending;
  await delay(AFTER_MS);
  const top = await gateway.rpc<number>("getblockcount");
  const blocks: BlockFacts[] = [];
  let slowestMs = 0;
  for (let height = from; height < top; height++) {
    const next = await gateway.rpc<BlockFacts>("getblock", [height + 1]);
    blocks.push(next);
    for (const place of await payments.placesIn(height)) {
      taken.delete(place);
      slowestMs = Math.max(
        slowestMs,
        next.timeMs - performance.timeOrigin - (load.dueMs[place] ?? 0),
      );
    }
  }
  const counts = { sent: load.dueMs.length, refused: load.refused, lost: taken.size };
  return { ...counts, tookMs, slowestMs, longestIntervalMs: blockFigures(blocks).longestMs };
}
