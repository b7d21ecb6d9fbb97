// A network on the cluster that receives payments at a constant rate while the operator changes it. A payment counts
// as lost if a node accepted it and no block contains it.

import { KubeGateway } from "../../tools/network/kube-gateway.ts";
import { NetworkHandle } from "../../tools/network/network-handle.ts";
import { smallNetwork } from "../../tools/network/small-network.ts";
import { seconds } from "../benchmark.ts";
import { OfferedLoad, refusedIn } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { onCluster } from "../on-cluster.ts";
import { type BlockFacts, blockFigures } from "../stress/blocks.ts";
import { Payer, payingNetwork } from "../stress/stress-network.ts";

/** The payments last so long, and no change may take longer. */
export const CHANGE_MS = 400_000;
/** What was sent last gets so long to become final. */
const AFTER_MS = 5_000;
/** At most so many payments are under way at once. */
const CHAINS = 20_000;
const POLL_MS = 500;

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
    const { txPerSec } = run;
    return await changeUnderLoad(network, { payer, txPerSec }, () => run.change(network, prepared));
  });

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
  const top = await gateway.rpc<number>("getblockcount");
  const blocks: BlockFacts[] = [];
  for (let height = from + 1; height <= top; height++) {
    blocks.push(await gateway.rpc<BlockFacts>("getblock", [height]));
  }
  let [slowestMs, lost] = [0, 0];
  for (const { dueMs, admittedHeight, finalHeight, finalMs = dueMs } of outcome.sent) {
    if (finalHeight === undefined) {
      if (admittedHeight !== undefined) lost++;
      continue;
    }
    // The newest block has none after it, so the time when the client saw it counts.
    const nextMs = blocks[finalHeight - from]?.timeMs ?? performance.timeOrigin + finalMs;
    slowestMs = Math.max(slowestMs, nextMs - performance.timeOrigin - dueMs);
  }
  const counts = { sent: outcome.sent.length, refused: refusedIn(outcome), lost };
  return { ...counts, tookMs, slowestMs, longestIntervalMs: blockFigures(blocks).longestMs };
}
