// Our network as the trials see it: the daemons as they are shipped, with their defaults unless a trial names
// a setting.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { LocalNetwork, type LocalNode } from "../../harness/processes/local-network.ts";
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

async function blockOf(node: LocalNode, height: number): Promise<DecidedBlock> {
  const { timeMs } = await node.rpc<DecidedBlock>("getblock", [height]);
  return { timeMs };
}

function configure(node: LocalNode, { hasHistory, budgetMs }: Conditions): void {
  if (hasHistory !== undefined)
    node.editConfig("history", (keys) => ({ ...keys, enabled: hasHistory }));
  if (budgetMs !== undefined)
    node.editConfig("consensus", (keys) => ({ ...keys, blockBudgetMs: budgetMs }));
}

/** @param entry the compiled daemon. */
export const timecoin = (entry: string): Contender => ({
  name: "ours",
  mostTxPerSec: mostPaymentsPerSec,
  async create(conditions: Conditions): Promise<Chain> {
    const parameters = { emptyBlockIntervalMs: conditions.blockMs };
    const network = await LocalNetwork.create(conditions.validators, parameters, { entry });
    const first = network.node(0);
    for (const node of network.nodes) configure(node, conditions);
    const rpcUrls = network.nodes.map(({ plan }) => rpcUrlOf(plan));
    const rpc = observerOf(rpcUrlOf(first.plan));
    const { genesisText, payerKeyText } = network;
    const sentBy = async (node: LocalNode): Promise<number> =>
      metricSum(await node.metrics(), "timecoin_p2p_bytes_total", { direction: "out" });
    return {
      nodes: network.nodes,
      rpcUrls,
      height: () => rpc<number>("getblockcount"),
      block: (height) => blockOf(first, height),
      transactions: (chains) =>
        paymentsOn({ genesisText, payerKeyText, node: () => ({ rpc }) }, rpcUrls, chains),
      sentBytes: async () => total(await Promise.all(network.nodes.map(sentBy))),
      remove: () => network.remove(),
    };
  },
});
