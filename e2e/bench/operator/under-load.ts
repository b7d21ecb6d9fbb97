// A network on the cluster that receives payments at a constant rate while the operator changes it. A payment counts
// as lost if a node accepted it and no block contains it.

import type { NetworkHandle } from "../../../tools/network/network-handle.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { seconds } from "../benchmark.ts";
import { countLost, OfferedLoad, refusedIn } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { type BlockFacts, blockFigures } from "../stress/blocks.ts";
import { type Payer, payingNetwork } from "../stress/stress-network.ts";

/** The payments last this long, and no change may take longer. */
export const CHANGE_MS = 400_000;
/** The time that the last payments get to become final. */
const AFTER_MS = 5_000;
/** The most payments that are pending at once. */
const CHAINS = 20_000;
const POLL_MS = 500;

export interface LoadFigures {
  readonly sent: number;
  /** The call failed, or the node refused it. */
  readonly refused: number;
  readonly lost: number;
  readonly longestIntervalMs: number;
}

/** `payer` owns the first allocation of the network's genesis. */
export async function changeUnderLoad(
  network: NetworkHandle,
  { payer, txPerSec }: { readonly payer: Payer; readonly txPerSec: number },
  change: () => Promise<void>,
): Promise<LoadFigures> {
  const gateway = await KubeGateway.open(network);
  try {
    const count = (txPerSec * CHANGE_MS) / 1_000;
    const [paying, urls] = [await payingNetwork(network, gateway, payer), [gateway.rpcUrl]];
    const load = new OfferedLoad(urls, await paymentsOn(paying, urls, Math.min(count, CHAINS)));
    load.prepare(count);
    return await during(gateway, load, txPerSec, change);
  } finally {
    gateway.close();
  }
}

async function during(
  gateway: KubeGateway,
  load: OfferedLoad,
  txPerSec: number,
  change: () => Promise<void>,
): Promise<LoadFigures> {
  const from = await gateway.rpc<number>("getblockcount");
  const startedMs = performance.now();
  const sending = load.send({
    mode: "even",
    txPerSec,
    seconds: CHANGE_MS / 1_000,
    inBatch: txPerSec / 10,
    drainMs: AFTER_MS,
    pollMs: POLL_MS,
  });
  await change().finally(() => load.stop());
  const tookMs = performance.now() - startedMs;
  if (tookMs > CHANGE_MS)
    throw new Error(`the change took ${seconds(tookMs)}, longer than the load`);
  const outcome = await sending;
  const blocks = await gateway.blocksFrom<BlockFacts>(from + 1);
  const counts = {
    sent: outcome.sent.length,
    refused: refusedIn(outcome),
    lost: countLost(outcome),
  };
  return { ...counts, longestIntervalMs: blockFigures(blocks).longestMs };
}
