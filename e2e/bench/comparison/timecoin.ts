// Our network as the trials see it: the daemons as they are shipped, with their defaults unless a trial names
// a setting.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { LocalNetwork, type LocalNode } from "../../tools/processes/local-network.ts";
import {
  type Chain,
  type Conditions,
  type Contender,
  type DecidedBlock,
  mostPaymentsPerSec,
} from "./chain.ts";
import { observerOf } from "./json-post.ts";
import { paymentsOn } from "./timecoin-api.ts";
import { total } from "./total.ts";

/** Not the first, which also serves the blocks to the client. */
const PROFILED = 1;

interface BlockResult {
  readonly timeMs: number;
  readonly certificate: { readonly round: number };
}

async function blockOf(node: LocalNode, height: number): Promise<DecidedBlock> {
  const { timeMs, certificate } = await node.rpc<BlockResult>("getblock", [height]);
  return { timeMs, round: certificate.round };
}

/** As the node reports it; the operator relies on the same field. */
async function hasSigned(node: LocalNode, above: number): Promise<boolean> {
  return ((await node.status())?.self.lastSignedHeight ?? 0) > above;
}

function timesOf({ blockMs }: Conditions) {
  if (blockMs === undefined) return {};
  return blockMs === 0
    ? { emptyBlockIntervalMs: 1, minBlockMs: 1 }
    : { emptyBlockIntervalMs: blockMs };
}

function configure(node: LocalNode, { nodeFlags = [], hasHistory, budgetMs }: Conditions): void {
  node.addNodeFlags(...nodeFlags);
  if (hasHistory !== undefined)
    node.editConfig("history", (keys) => ({ ...keys, enabled: hasHistory }));
  if (budgetMs !== undefined)
    node.editConfig("consensus", (keys) => ({ ...keys, blockBudgetMs: budgetMs }));
}

/**
 * @param entry the compiled daemon.
 * @param profileTo a directory for a CPU profile of the second node.
 */
export const timecoin = (entry: string, profileTo?: string): Contender => ({
  name: "ours",
  mostTxPerSec: mostPaymentsPerSec,
  async create(conditions: Conditions): Promise<Chain> {
    const parameters = timesOf(conditions);
    const network = await LocalNetwork.create(conditions.validators, parameters, { entry });
    const first = network.node(0);
    for (const node of network.nodes) configure(node, conditions);
    if (profileTo !== undefined) {
      network.node(PROFILED).addNodeFlags("--cpu-prof", `--cpu-prof-dir=${profileTo}`);
    }
    const rpcUrls = network.nodes.map(({ plan }) => rpcUrlOf(plan));
    const rpc = observerOf(rpcUrlOf(first.plan));
    const { genesisText, payerKeyText } = network;
    const sentBy = async (node: LocalNode): Promise<number> =>
      metricSum(await node.metrics(), "timecoin_p2p_bytes_total", { direction: "out" });
    return {
      nodes: network.nodes.map((node) =>
        Object.assign(node, { hasSigned: (above: number) => hasSigned(node, above) }),
      ),
      rpcUrls,
      height: () => rpc<number>("getblockcount"),
      block: (height) => blockOf(first, height),
      transactions: (chains) =>
        paymentsOn({ genesisText, payerKeyText, node: () => ({ rpc }) }, rpcUrls, chains),
      sentBytes: async () => total(await Promise.all(network.nodes.map(sentBy))),
      async remove() {
        // The profile is written at a regular exit.
        if (profileTo !== undefined) await network.node(PROFILED).end("SIGTERM");
        await network.remove();
      },
    };
  },
});
