// Our JSON-RPC as a load uses it, and payments on any network of ours: a local one, or one on a cluster.

import { toHex } from "@timecoin/protocol/codec/hex";
import { loadSeed } from "@timecoin/protocol/crypto/key-file";
import { genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { PayingNetwork } from "../../harness/processes/spread-coins.ts";
import type { Rpc } from "./json-post.ts";
import { accountOf, type FundingOptions, fundedPayments } from "./signed-payments.ts";
import type { ChainApi, Refusal, Transactions } from "./transactions.ts";

interface Response {
  readonly id: number;
  readonly error?: { readonly data: { readonly code: string; readonly retryAfterMs?: number } };
}

/** @throws if the text is not the response to a batch. */
function refusalsIn(text: string): readonly Refusal[] {
  if (text.startsWith("[") && !text.includes('"error"')) return [];
  return (JSON.parse(text) as readonly Response[]).flatMap(({ id, error }) =>
    error === undefined || error.data.code === "TX_KNOWN"
      ? []
      : { index: id, code: error.data.code, retryAfterMs: error.data.retryAfterMs },
  );
}

export const timecoinApi = (rpc: Rpc): ChainApi => ({
  call: (id, bytes) =>
    JSON.stringify({
      jsonrpc: "2.0",
      id,
      method: "sendrawtransaction",
      params: [bytes.toString("hex")],
    }),
  refusalsIn,
  keyOf: ({ txid }) => toHex(txid),
  keysIn: async (height) => (await rpc<{ tx: readonly string[] }>("getblock", [height])).tx,
  height: () => rpc<number>("getblockcount"),
});

/** Payments from the first coin of the genesis, none signed yet. At most `chains` can be under way at once. */
export async function paymentsOn(
  network: PayingNetwork,
  rpcUrls: readonly string[],
  chains: number,
  options?: FundingOptions,
): Promise<Transactions> {
  const genesis = orThrow(parseGenesis(network.genesisText));
  const genesisHash = genesisHashOf(genesis);
  const coin = {
    outPoint: { txid: genesisHash, index: 0 },
    value: genesis.allocations[0]?.amount ?? 0n,
    owner: accountOf(orThrow(loadSeed(network.payerKeyText, "the payer's key")).seed),
  };
  const api = timecoinApi((method, params) => network.node(0).rpc(method, params));
  const { rulesVersion = 1 } = genesis.parameters;
  return await fundedPayments({ api, rpcUrls, genesisHash, rulesVersion, coin }, chains, options);
}
