// Our network as the trials see it: the daemons as they are shipped, with their defaults.

import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { LocalNetwork, type LocalNode } from "../../tools/processes/local-network.ts";
import { type PayingNetwork, SpreadCoins } from "../../tools/processes/spread-coins.ts";
import type { Chain, Conditions, Contender, DecidedBlock, Transactions } from "./chain.ts";
import { counterOf, total } from "./counters.ts";

/** More than may wait at once, so that a payment never spends what is still waiting. */
const COINS = 20_000;

interface BlockResult {
  readonly timeMs: number;
  readonly certificate: { readonly round: number };
  readonly tx: readonly string[];
}

async function blockOf(node: LocalNode, height: number): Promise<DecidedBlock> {
  const { timeMs, certificate } = await node.rpc<BlockResult>("getblock", [height]);
  return { timeMs, round: certificate.round };
}

/** Payments with one input and one output, signed beforehand: each of `mostCoins` coins is paid on and on. */
export async function signedPayments(
  network: PayingNetwork,
  count: number,
  mostCoins = COINS,
): Promise<Transactions> {
  const coins = new SpreadCoins(network);
  const parts = [...(await coins.many(Math.min(count, mostCoins)))];
  const places = new Map<string, number>();
  const calls = Array.from({ length: count }, (_, place) => {
    const turn = place % parts.length;
    const coin = parts[turn];
    if (coin === undefined) throw new Error("there are no coins to pay with");
    const { tx, parts: paid } = coins.spread(coin, 1);
    const [next = coin] = paid;
    parts[turn] = next;
    places.set(toHex(next.outPoint.txid), place);
    const params = [toHex(encodeTransaction(tx))];
    return JSON.stringify({ jsonrpc: "2.0", id: place, method: "sendrawtransaction", params });
  });
  return {
    count,
    call: (index) => calls[index] ?? "",
    refusalsIn: (response) => response.match(/"error":/g)?.length ?? 0,
    async placesIn(height) {
      const { tx } = await network.node(0).rpc<BlockResult>("getblock", [height]);
      return tx.flatMap((txid) => places.get(txid) ?? []);
    },
  };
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

/** @param entry the compiled daemon. */
export const timecoin = (entry: string): Contender => ({
  name: "ours",
  mostTxPerSec: 3_000,
  async create(conditions: Conditions): Promise<Chain> {
    const parameters = {
      ...timesOf(conditions),
      faultInjection: conditions.faultInjection === true,
    };
    const network = await LocalNetwork.create(conditions.validators, parameters, { entry });
    const first = network.node(0);
    const sentBy = async (node: LocalNode): Promise<number> =>
      counterOf(await node.metrics(), "timecoin_p2p_bytes_total", 'direction="out"');
    return {
      nodes: network.nodes.map((node) =>
        Object.assign(node, { hasSigned: (above: number) => hasSigned(node, above) }),
      ),
      rpcUrls: network.nodes.map(({ plan }) => rpcUrlOf(plan)),
      height: () => first.rpc<number>("getblockcount"),
      block: (height) => blockOf(first, height),
      transactions: (count) => signedPayments(network, count),
      waiting: async () => (await first.rpc<{ size: number }>("getmempoolinfo")).size,
      sentBytes: async () => total(await Promise.all(network.nodes.map(sentBy))),
      remove: () => network.remove(),
    };
  },
});
