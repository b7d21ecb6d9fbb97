// The jobs whose input is a whole chain. They share one generated chain, which the previous release can follow too.

import assert from "node:assert/strict";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import type { Balance } from "@timecoin/sdk";
import { type LocalNode, withNetwork } from "../../harness/processes/local-network.ts";
import { restoreDataLater, SNAPSHOT_READY } from "../chain/catch-up.ts";
import { flagsForMadeChain, writeMadeChain } from "../chain/write-chain.ts";
import type { Programs } from "./compile.ts";
import { createState, startDevnet } from "./copy-jobs.ts";
import { type Cost, type JobRun, runClient, WAIT_MS } from "./cost.ts";
import type { JobSetup } from "./job-group.ts";
import {
  type LongChain,
  PAYMENTS_PER_BLOCK,
  payerOf,
  rebuildHistory,
  restart,
  syncNewNode,
  VALIDATORS,
} from "./long-chain.ts";

const BLOCKS = 1_000;

/** The first node serves the chain for the duration of `use`, with a snapshot of its last block. */
export const withLongChain = <T>(
  { programs, say, size }: JobSetup,
  rulesVersion: number,
  use: (chain: LongChain) => Promise<T>,
): Promise<T> =>
  withNetwork({ validators: VALIDATORS, entry: programs.timed, rulesVersion }, async (network) => {
    const [server, blocks] = [network.node(0), size(BLOCKS)];
    await writeMadeChain(network, { blocks, payments: PAYMENTS_PER_BLOCK, nodes: 1 }, say);
    const serving = ["--history-enabled", "false", "--store-snapshot-every-blocks", `${blocks}`];
    server.start(...flagsForMadeChain(blocks), ...serving);
    await server.waitForLog(SNAPSHOT_READY, WAIT_MS);
    return await use({ network, blocks });
  });

async function joinBySnapshot(chain: LongChain, node: LocalNode): Promise<Cost> {
  using _data = restoreDataLater(node);
  const hash = await chain.network.node(0).rpc<string>("getblockhash", [chain.blocks]);
  const cost = await syncNewNode(chain, node, `${chain.blocks}:${hash}`);
  assert.match(node.log(), /joined by snapshot/);
  return cost;
}

async function listPayments(programs: Programs, chain: LongChain, node: LocalNode): Promise<Cost> {
  // A snapshot in the background would count as the cost of the list.
  node.start(...flagsForMadeChain(chain.blocks), "--store-snapshot-every-blocks", "0");
  await node.waitForHeight(chain.blocks, WAIT_MS);
  const args = [programs.listPayments, rpcUrlOf(node.plan), payerOf(chain)];
  const { cost, result } = await runClient(node, args);
  // The first block has one transaction, which makes the coins.
  assert.equal(result, 1 + (chain.blocks - 1) * PAYMENTS_PER_BLOCK);
  await node.end("SIGTERM");
  return cost;
}

/** In the order of a node's life: each job finds the data that the one before has left. */
export async function runChainJobs(
  programs: Programs,
  chain: LongChain,
): Promise<readonly JobRun[]> {
  const [server, node] = [chain.network.node(0), chain.network.node(VALIDATORS - 1)];
  using _data = restoreDataLater(node);
  const { amount } = await server.rpc<Balance>("getbalance", [payerOf(chain)]);
  const costs: Readonly<Record<string, Cost>> = {
    "a join by snapshot": await joinBySnapshot(chain, chain.network.node(1)),
    "a new node's sync": await syncNewNode(chain, node),
    "the history's rebuild": await rebuildHistory(chain, node),
    "a restart": await restart(chain, node),
    "listpayments of all pages": await listPayments(programs, chain, node),
    "timed state create": await createState(programs.timed, chain, node),
    "timed devnet --state": await startDevnet(programs.timed, chain, amount),
  };
  return Object.entries(costs).map(([job, cost]) => ({
    job,
    input: chain.blocks,
    unit: "blocks",
    ...cost,
  }));
}
