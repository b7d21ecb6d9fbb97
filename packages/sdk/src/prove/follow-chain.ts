// Verifies the chain from a trusted block to a later one, without trusting the node. If too many validators changed in
// between, it bisects. An earlier block is proven by following parent hashes from the trusted one.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeBlock } from "@timecoin/protocol/codec/chain";
import { decodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import {
  isApart,
  judgeLightBlock,
  type LightRules,
  type TrustedHeader,
} from "@timecoin/protocol/ledger/light-client";
import type { Block, BlockHeader, Height, LightBlock } from "@timecoin/protocol/types/chain";
import { CodedError, invariant, orThrow } from "@timecoin/protocol/types/errors";
import { RemoteError, type RpcClient } from "../client/rpc-client.ts";
import { decodeShown, getBlockHex, getLightBlockHex } from "./shown-blocks.ts";

/** The light block of `height` as the node shows it; nothing of it is proven yet. */
export async function lightBlockAt(client: RpcClient, height: Height): Promise<LightBlock> {
  return decodeShown(client, await getLightBlockHex(client, height), decodeLightBlock);
}

/** The block of `height` as the node shows it; nothing of it is proven yet. */
export async function blockAt(client: RpcClient, height: Height): Promise<Block> {
  return decodeShown(client, await getBlockHex(client, height), decodeBlock);
}

/** Concurrent requests while following parent hashes. */
const WINDOW = 4;

/**
 * The header of `target`, at or below the trusted one. It needs no signature, so its age does not matter.
 * @throws CodedError CHAIN_UNPROVEN.
 */
export async function followParents(
  client: RpcClient,
  trusted: BlockHeader,
  target: Height,
): Promise<BlockHeader> {
  let proven = trusted;
  while (proven.height > target) {
    const { height } = proven;
    const heights = Array.from(
      { length: Math.min(WINDOW, height - target) },
      (_, i) => height - 1 - i,
    );
    for (const { header } of await Promise.all(heights.map((below) => blockAt(client, below)))) {
      if (!equalBytes(blockHashOf(header), proven.parentHash))
        throw new CodedError(
          "CHAIN_UNPROVEN",
          `${client.url}: block ${proven.height - 1} is not the parent of block ${proven.height}`,
        );
      proven = header;
    }
  }
  return proven;
}

export interface Followed {
  readonly block: LightBlock;
  /** Light blocks that were verified. */
  readonly steps: number;
}

/** @throws CodedError CHAIN_UNPROVEN if the node's chain does not extend the trusted block. */
export async function followChain(
  client: RpcClient,
  start: TrustedHeader,
  target: Height,
  rules: LightRules,
): Promise<Followed> {
  let trusted = start;
  const last = await lightBlockAt(client, target).catch((cause: unknown) => {
    if (!(cause instanceof RemoteError)) throw cause;
    throw new CodedError(
      "CHAIN_UNPROVEN",
      `${client.url} claims block ${target} and does not show it: ${cause.message}`,
      { cause },
    );
  });
  /** Fetched and not yet proven, the lowest last. Each is verified once, when it is near enough. */
  const above: LightBlock[] = [];
  for (let [next, steps] = [last, 0]; ;) {
    if (isApart(trusted, next, rules)) {
      above.push(next);
      const middle = Math.floor((trusted.header.height + next.header.height) / 2);
      next = await lightBlockAt(client, middle);
      if (next.header.height !== middle)
        throw new CodedError("CHAIN_UNPROVEN", `${client.url} shows another block for ${middle}`);
      continue;
    }
    const verdict = orThrow(judgeLightBlock(trusted, next, rules), `${client.url}: `);
    invariant(verdict === "proven", "a block that is not apart is proven or refused");
    steps++;
    const higher = above.pop();
    if (higher === undefined) return { block: last, steps };
    [trusted, next] = [next, higher];
  }
}
