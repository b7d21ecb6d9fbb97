// One load on a running network, with what it cost: CPU time and memory of the nodes, and CPU time of the client.

import type { ChainNode } from "./chain.ts";
import { type LoadFigures, loadFiguresOf } from "./load-figures.ts";
import type { Offer, OfferedLoad, Outcome } from "./offered-load.ts";
import { total } from "./total.ts";

/** What is pending when a load ends has this long to become final. */
const DRAIN_MS = 60_000;
const BYTES_IN_MIB = 2 ** 20;

export interface MeasuredLoad extends LoadFigures {
  readonly outcome: Outcome;
  /** CPU time of a validator, all threads, for each final transaction; the mean over the validators. */
  readonly cpuUsPerTx: number;
  /** Cores that all nodes kept busy, and the client. */
  readonly nodeCores: number;
  readonly clientCores: number;
  /** The largest resident size that any node has had since its start, in millions of bytes. */
  readonly peakMB: number;
}

type Measured = { readonly nodes: readonly Pick<ChainNode, "cpuMs" | "peakResidentMiB">[] };

function usageOf({ nodes }: Measured) {
  const { user, system } = process.cpuUsage();
  return {
    atMs: performance.now(),
    nodesMs: total(nodes.map((node) => node.cpuMs())),
    clientMs: (user + system) / 1_000,
  };
}

/**
 * The offer's seconds are measured after the ramp. Its transactions must be prepared.
 * @throws if they are used up before the end of a window or a flood.
 */
export async function measureLoad(
  chain: Measured,
  load: OfferedLoad,
  offer: Offer & { readonly rampSeconds: number },
): Promise<MeasuredLoad> {
  const seconds = offer.rampSeconds + offer.seconds;
  let from = usageOf(chain);
  let to: typeof from | undefined;
  const timers = [
    setTimeout(() => (from = usageOf(chain)), offer.rampSeconds * 1_000),
    setTimeout(() => (to = usageOf(chain)), seconds * 1_000),
  ];
  const outcome = await load
    .send({ drainMs: DRAIN_MS, ...offer, seconds })
    .finally(() => timers.forEach(clearTimeout));
  if (offer.mode !== "even" && outcome.endMs - outcome.startMs < seconds * 1_000) {
    throw new Error(`the signed transactions were used up after ${outcome.sent.length}`);
  }
  to ??= usageOf(chain);
  const figures = loadFiguresOf(outcome, offer.rampSeconds * 1_000);
  const nodeCores = (to.nodesMs - from.nodesMs) / (to.atMs - from.atMs);
  return {
    ...figures,
    outcome,
    cpuUsPerTx: (1e6 * nodeCores) / chain.nodes.length / figures.finalPerSec,
    nodeCores,
    clientCores: (to.clientMs - from.clientMs) / (to.atMs - from.atMs),
    peakMB: (Math.max(...chain.nodes.map((node) => node.peakResidentMiB())) * BYTES_IN_MIB) / 1e6,
  };
}
