// sync.memory: a new node fetches a generated chain from one server, and their link is cut ten times on the way. Both
// processes run from start to end, so whatever a block or an interruption leaks adds up. No garbage collection is forced.

import { waitFor } from "../../../tools/programs/wait-for.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import { groups } from "../../harness/processes/faults/cuts.ts";
import { CuttableLinks } from "../../harness/processes/faults/cuttable-links.ts";
import {
  type LocalNetwork,
  type LocalNode,
  withNetwork,
} from "../../harness/processes/local-network.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { startOnMadeChain } from "../chain/write-chain.ts";
import { below, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { residentFigure } from "../memory-benchmarks.ts";

const VALIDATORS = 4;
const WAIT_MS = 600_000;
const POLL_MS = 100;

interface Size {
  readonly blocks: number;
  /** In each block. */
  readonly payments: number;
  readonly interruptions: number;
}

/** The first half is long enough to fill the cache of 131,072 outputs. */
const WHOLE: Size = { blocks: 4_000, payments: 100, interruptions: 10 };

const growthFigure = (role: string, node: LocalNode, halfwayMiB: number): Figure =>
  timed(
    `${role} node: growth of the peak in the second half`,
    100 * (node.peakResidentMiB() / halfwayMiB - 1),
    below(10),
    "%",
  );

/** Closes the server's links at a height of the node, until the node has noticed it. Returns its height at that time. */
async function interrupt(links: CuttableLinks, node: LocalNode, atHeight: number): Promise<number> {
  // A request for the status has a short timeout, which a busy node may miss throughout its sync.
  const poll = async () =>
    (await node.height()) >= atHeight ? { done: undefined } : { waiting: "a lower one" };
  await waitFor(`height ${atHeight}`, WAIT_MS, poll, POLL_MS);
  links.cut({ name: "the server", cuts: groups(VALIDATORS, 1), isClosed: true });
  const reached = await waitFor("the link closes", WAIT_MS, async () => {
    const { peers, height } = await node.answer();
    return peers.connected === 0 ? { done: height } : { waiting: "it is open" };
  });
  links.heal();
  return reached;
}

async function sync(network: LocalNetwork, size: Size, say: Say): Promise<Figure[]> {
  const { blocks, payments, interruptions } = size;
  await using cleanUp = new AsyncDisposableStack();
  const links = cleanUp.adopt(await CuttableLinks.open(network), (open) => open.close());
  await startOnMadeChain(network, { blocks, payments, nodes: VALIDATORS - 1 }, say);
  await Promise.all(network.nodes.slice(1).map((node) => node.end("SIGTERM")));
  const [serving, syncing] = [network.node(0), network.node(VALIDATORS - 1)];
  syncing.start();
  const cutHeights = new Set<number>();
  let halfwayMiB = { syncing: Number.NaN, serving: Number.NaN };
  for (let cut = 1; cut <= interruptions; cut++) {
    const height = await interrupt(links, syncing, Math.ceil((blocks * cut) / (interruptions + 1)));
    if (height < blocks) cutHeights.add(height);
    const peakMiB = { syncing: syncing.peakResidentMiB(), serving: serving.peakResidentMiB() };
    if (cut === interruptions / 2) halfwayMiB = peakMiB;
    const [own, served] = [peakMiB.syncing, peakMiB.serving].map(Math.round);
    say(`cut at height ${height}; peaks so far: syncing ${own} MiB, serving ${served} MiB`);
    say(`the syncing node now has ${Math.round(syncing.anonymousMiB())} MiB without mapped files`);
  }
  await syncing.waitForHeight(blocks, WAIT_MS);
  const hashAt = (node: LocalNode) => node.rpc<string>("getblockhash", [blocks]);
  return [
    figure("interrupted syncs", cutHeights.size, exactly(interruptions)),
    check("equal last block", (await hashAt(syncing)) === (await hashAt(serving))),
    residentFigure("syncing node: peak memory", syncing.peakResidentMiB()),
    growthFigure("syncing", syncing, halfwayMiB.syncing),
    residentFigure("serving node: peak memory", serving.peakResidentMiB()),
    growthFigure("serving", serving, halfwayMiB.serving),
  ];
}

const withDaemons = <T>(use: (network: LocalNetwork) => Promise<T>): Promise<T> =>
  withNetwork({ validators: VALIDATORS, entry: compiledDaemon() }, use);

export const SYNC_MEMORY_BENCHMARK: Benchmark = {
  name: "sync.memory",
  target: "both nodes stay under 500 MB, and grow by under 10 % in the second half",
  what: "resident memory of a syncing and a serving node over 4,000 blocks of 100 payments, with ten interruptions",
  measure: (say, scale) =>
    withDaemons(async (network) => ({
      figures: await sync(network, { ...WHOLE, payments: Math.ceil(WHOLE.payments * scale) }, say),
    })),
};
