// How long a new node takes from the start of its process to the head of a generated chain, which three of four
// validators have. sync.thousand fetches blocks: empty ones, blocks of 50 payments, and full ones with and without a
// thread that verifies signatures (docs/design/performance.md#threads). sync.snapshot joins by snapshot from a trusted
// block.

import { waitFor } from "../../../tools/programs/wait-for.ts";
import { compiledDaemon } from "../../harness/processes/compiled-daemon.ts";
import { type LocalNetwork, withNetwork } from "../../harness/processes/local-network.ts";
import type { Benchmark, Say } from "../benchmark.ts";
import { catchUp, restoreDataLater, SNAPSHOT_READY } from "../chain/catch-up.ts";
import { startOnMadeChain } from "../chain/write-chain.ts";
import { median } from "../comparison/median.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, below, check, exactly, figure, timed } from "../figure.ts";
import { signatureCheckUs } from "../signature-check.ts";

const SERVERS = 3;
const PAYMENTS = 50;
/** A full block of payments with one input and two outputs. */
const FULL_BLOCK = 4_500;
/** Blocks that the servers make themselves before the one of the snapshot. */
const OWN_BLOCKS = 5;
const WAIT_MS = 600_000;

const withFour = <T>(use: (network: LocalNetwork) => Promise<T>): Promise<T> =>
  withNetwork({ validators: SERVERS + 1, entry: compiledDaemon() }, use);

/** Times the last node from its start to `height`, and then resets its data. */
async function catchUpOnce(network: LocalNetwork, height: number, options: readonly string[] = []) {
  const node = network.node(SERVERS);
  using _data = restoreDataLater(node);
  return await catchUp(node, network.node(0), height, options);
}

const fetchBlocks = (say: Say, blocks: number, payments: number, repeats: number) =>
  withFour(async (network) => {
    await startOnMadeChain(network, { blocks, payments, nodes: SERVERS }, say);
    const runs = [];
    while (runs.length < repeats) runs.push(await catchUpOnce(network, blocks));
    const count = figure("payments in the last block", runs[0]?.payments ?? 0, exactly(PAYMENTS));
    return { seconds: median(runs.map(({ ms }) => ms)) / 1_000, count };
  });

/** One server runs alone and makes no block, so a core is free for the thread. */
const threadRuns = (say: Say, payments: number, pairs: number) =>
  withFour(async (network) => {
    const blocks = 7;
    const chain = { blocks, payments, nodes: SERVERS };
    await startOnMadeChain(network, chain, say, ["--verify-threads", "0"]);
    await Promise.all(network.nodes.slice(1).map((node) => node.end("SIGTERM")));
    const runs = [];
    for (let pair = 0; pair < pairs; pair++)
      for (const threads of pair % 2 === 0 ? [0, 1] : [1, 0]) {
        const run = await catchUpOnce(network, blocks, ["--verify-threads", `${threads}`]);
        runs.push({ path: "catch-up", threads, ...run });
      }
    return runs;
  });

async function measureBlocks(say: Say, scale: number, repeats: number) {
  const blocks = Math.max(10, Math.round(1_000 * scale));
  const empty = await fetchBlocks(say, blocks, 0, repeats);
  const paid = await fetchBlocks(say, blocks, PAYMENTS, repeats);
  const ratio = (1e6 * paid.seconds) / (blocks * PAYMENTS * signatureCheckUs());
  const runs = await threadRuns(say, Math.ceil(FULL_BLOCK * scale), repeats);
  const msWith = (threads: number) =>
    total(runs.map((run) => (run.threads === threads ? run.ms : 0)));
  const figures = [
    paid.count,
    timed("empty blocks", empty.seconds, undefined, "s"),
    timed("blocks of 50 payments", paid.seconds, below(300), "s"),
    timed("the same, against verifying their signatures", ratio, atMost(2.5), "times"),
    timed("speed-up of full blocks by one thread", msWith(0) / msWith(1), undefined, "times"),
  ];
  return { figures, tables: { runs } };
}

async function joinBySnapshot(network: LocalNetwork, say: Say, blocks: number) {
  const chain = { blocks: blocks - OWN_BLOCKS, outputs: blocks, nodes: SERVERS };
  await startOnMadeChain(network, chain, say, ["--store-snapshot-every-blocks", `${blocks}`]);
  for (const node of network.nodes.slice(0, SERVERS))
    await waitFor(`the snapshot of ${node.plan.name}`, WAIT_MS, async () =>
      node.log().includes(SNAPSHOT_READY) ? { done: undefined } : { waiting: "not logged" },
    );
  const server = network.node(0);
  await server.waitForHeight(blocks + 1, WAIT_MS);
  const height = await server.height();
  const trusted = `${height}:${await server.rpc<string>("getblockhash", [height])}`;
  const { ms, skipped, isEqual } = await catchUpOnce(network, height, ["--trust", trusted]);
  return [
    figure("blocks skipped", skipped, atLeast(1)),
    timed("time to the head", ms / 1_000, below(15), "s"),
    check("equal state root", isEqual),
  ];
}

export const SYNC_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "sync.thousand",
    target:
      "under 5 minutes, and at most 2.5 times what one core takes to verify the payments' signatures",
    what: "a new node fetches 1,000 blocks, process start included",
    measure: (say, scale, { repeats = Math.ceil(3 * scale) } = {}) =>
      measureBlocks(say, scale, repeats),
  },
  {
    name: "sync.snapshot",
    target: "under 15 s, with an equal state root",
    what: "a new node joins by snapshot at height 100,000 with 100,000 outputs, process start included",
    measure: (say, scale) =>
      withFour(async (network) => ({
        figures: await joinBySnapshot(network, say, Math.max(100, Math.round(100_000 * scale))),
      })),
  },
];
