// A generated chain with the shape of the production example, and the jobs of a node on it. Only the first node has
// the chain, so there is no quorum, and no new block disturbs a measurement.

import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import type { Methods } from "@timecoin/sdk/methods";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import type { LocalNetwork, LocalNode } from "../../harness/processes/local-network.ts";
import { catchUp } from "../chain/catch-up.ts";
import { flagsForMadeChain } from "../chain/write-chain.ts";
import { type Cost, WAIT_MS, watchUsage } from "./cost.ts";

export const VALIDATORS = 7;
export const PAYMENTS_PER_BLOCK = 10;
/** A response with all metrics costs the measured node CPU time. */
const HISTORY_POLL_MS = 100;
const START_POLL_MS = 20;

export interface LongChain {
  readonly network: LocalNetwork;
  readonly blocks: number;
}

/** The address that makes all payments. */
export const payerOf = ({ network }: LongChain): string => network.plan.accounts[0]?.address ?? "";

/** A new node catches up with the first node, which must be running. It is stopped afterwards. */
export async function syncNewNode(
  { network, blocks }: LongChain,
  node: LocalNode,
  trust?: string,
): Promise<Cost> {
  const server = network.node(0);
  const serverUsage = watchUsage(server);
  const options = trust === undefined ? [] : ["--trust", trust];
  const { ms, cpuMs, peakMiB, isEqual } = await catchUp(node, server, blocks, options);
  assert(isEqual, "the new node has the state root of its peer");
  return { ms, usage: { "new node": { cpuMs, peakMiB }, peer: serverUsage() } };
}

/** Starts a stopped node, and stops it once it has the chain and the whole history. */
async function measureStart(chain: LongChain, node: LocalNode, everyMs: number): Promise<Cost> {
  const { blocks } = chain;
  const startedAtMs = performance.now();
  node.start(...flagsForMadeChain(blocks));
  const hasHistory = async () => {
    const height = metricSum(await node.metrics(), "timecoin_history_height");
    return height >= blocks ? { done: undefined } : { waiting: `height ${height}` };
  };
  await waitFor(`the history of ${node.plan.name}`, WAIT_MS, hasHistory, everyMs);
  const ms = performance.now() - startedAtMs;
  const usage = { node: { cpuMs: node.cpuMs(), peakMiB: node.peakResidentMiB() } };
  const newest = [payerOf(chain), PAYMENTS_PER_BLOCK, null, "desc"];
  const page = await node.rpc<Methods["listpayments"]["result"]>("listpayments", newest);
  const { tx } = await node.rpc<{ tx: string[] }>("getblock", [blocks]);
  assert.deepEqual([page.completeFrom, page.completeTo], [0, blocks]);
  assert.deepEqual(
    page.payments.map(({ txid }) => txid),
    tx.toReversed(),
  );
  await node.end("SIGTERM");
  return { ms, usage };
}

/** The stopped node has the chain, and has run before. */
export function rebuildHistory(chain: LongChain, node: LocalNode): Promise<Cost> {
  rmSync(join(node.dataDirectory, "history"), { recursive: true });
  return measureStart(chain, node, HISTORY_POLL_MS);
}

/** The stopped node has the chain and its history. */
export const restart = (chain: LongChain, node: LocalNode): Promise<Cost> =>
  measureStart(chain, node, START_POLL_MS);
