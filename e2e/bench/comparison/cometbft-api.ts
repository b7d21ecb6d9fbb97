// CometBFT's JSON-RPC as a load uses it.

import type { Rpc } from "./json-post.ts";
import type { ChainApi, Refusal } from "./transactions.ts";

/** The end of a transaction in base64 names it: it is part of a signature. */
const KEY_DIGITS = 24;

interface Response {
  readonly id: number;
  readonly result?: { readonly code: number; readonly log: string };
  readonly error?: { readonly data?: string };
}

function refusalOf({ id, result, error }: Response): readonly Refusal[] {
  if (result !== undefined) {
    return result.code === 0 ? [] : [{ index: id, code: result.log || `code ${result.code}` }];
  }
  if (id < 0) throw new Error(`the whole request was refused: ${error?.data}`);
  if (error?.data?.includes("already exists") === true) return [];
  return [{ index: id, code: error?.data?.split(":")[0] ?? "error" }];
}

export const cometbftApi = (rpc: Rpc): ChainApi => ({
  call: (id, bytes) =>
    JSON.stringify({
      jsonrpc: "2.0",
      id,
      method: "broadcast_tx_sync",
      params: { tx: bytes.toString("base64") },
    }),
  // A batch of one call gets a response that is not a list.
  refusalsIn: (text) =>
    [JSON.parse(text) as Response | readonly Response[]].flat().flatMap(refusalOf),
  keyOf: ({ bytes }) => bytes.toString("base64").slice(-KEY_DIGITS),
  async keysIn(height) {
    type Reply = { readonly block: { readonly data: { readonly txs: readonly string[] } } };
    const { block } = await rpc<Reply>("block", [`${height}`]);
    return block.data.txs.map((tx) => tx.slice(-KEY_DIGITS));
  },
  // `status` would report a block when it is stored. The application reports it when it is executed, as ours does.
  async height() {
    type Reply = { readonly response: { readonly last_block_height?: string } };
    return Number((await rpc<Reply>("abci_info")).response.last_block_height ?? 0);
  },
});
