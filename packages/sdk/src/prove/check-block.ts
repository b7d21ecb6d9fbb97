// Finds out whether a block that the client has seen is still on the node's chain. A restore from a backup replaces the
// later blocks, and keeps the genesis (docs/design/payments.md#restores).

import { CodedError } from "@timecoin/protocol/types/errors";
import { isNotShown } from "../client/error-code.ts";
import { type Chain, chainIn } from "../client/network-client.ts";
import { ask, type RpcClient } from "../client/rpc-client.ts";
import { type BlockMark, refuseUndone } from "../node/payment-schema.ts";
import { HashText } from "../validate.ts";
import { lightBlockHashAt } from "./shown-blocks.ts";

export function unlessNotFound(error: unknown): undefined {
  if (!isNotShown(error)) throw error;
  return undefined;
}

export const chainAt = async (client: RpcClient): Promise<Chain> =>
  chainIn(await client.call("getblockchaininfo", {}), client.url);

/** Undefined above the head, and if the node has pruned both the block and its header. */
export async function blockHashAt(client: RpcClient, height: number): Promise<string | undefined> {
  const hash = await ask(client, "getblockhash", { height }, HashText).catch(unlessNotFound);
  return hash ?? (await lightBlockHashAt(client, height).catch(unlessNotFound));
}

/**
 * Returns the mark with its hash, as far as the node has that.
 * @throws CodedError CURSOR_UNDONE or NODE_BEHIND; RPC_NOT_FOUND if the mark has a hash, and the node has pruned it.
 */
export async function checkMark(client: RpcClient, mark: BlockMark): Promise<BlockMark> {
  const { height } = mark;
  if (height === 0) return mark;
  const { blocks, bestblockhash, timeMs, baseHeight } = await chainAt(client);
  const atHead = height === blocks ? bestblockhash : undefined;
  const hash = height > blocks ? undefined : (atHead ?? (await blockHashAt(client, height)));
  refuseUndone(mark, { height: blocks, timeMs }, hash);
  if (hash !== undefined) return { height, hash, timeMs: Math.min(mark.timeMs, timeMs) };
  if (mark.hash === "") return mark;
  const reason = `${client.url} does not show block ${height}, so it cannot show that no restore has undone that block`;
  // A load balancer may have asked another node for the hash.
  if (height >= baseHeight) throw new CodedError("NODE_BEHIND", reason);
  throw new CodedError("RPC_NOT_FOUND", reason, {
    action:
      "Add a node that keeps all blocks to connect(). If there is none and the chain was restored, take back the payments above the restored height, and start with the next height as fromHeight (docs/incidents/applications.md#shops).",
  });
}
