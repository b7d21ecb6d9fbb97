// Verifies the chain from a trusted block to a later one, without trusting the node. If too many validators changed in
// between, it bisects, above the heights that the node no longer shows. An earlier block is proven by following parent
// hashes from the trusted one.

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
import { CodedError, invariant, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { isNotShown } from "../client/error-code.ts";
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

const IF_MISSING =
  "Nodes forget the validators of blocks older than the evidence age, and may prune those blocks. Trust a newer block: `time-cli trusted-block` prints one from a node that you trust. If the trusted block is recent, try another node. Without a recent block, `time-cli verify --old-trust` continues unprotected at a node that keeps all blocks.";

/** A proof needs a light block that the node does not show. Honest nodes do that too, so it disproves nothing. */
export function missingBlockError(height: Height, what: string, cause: unknown): CodedError {
  return new CodedError("CHAIN_UNPROVEN", `${what}: ${reasonOf(cause)}`, {
    cause,
    action: IF_MISSING,
    details: { missingHeight: height },
  });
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

/**
 * A block between two heights. A node lacks only old light blocks, so the search moves up from one that is not shown.
 * @throws CodedError CHAIN_UNPROVEN if not even the one below `high` is shown.
 */
async function lightBlockBetween(
  client: RpcClient,
  low: Height,
  high: Height,
): Promise<LightBlock> {
  const middle = Math.floor((low + high) / 2);
  try {
    const block = await lightBlockAt(client, middle);
    if (block.header.height === middle) return block;
    throw new CodedError("CHAIN_UNPROVEN", `${client.url} shows another block for ${middle}`);
  } catch (cause) {
    if (!isNotShown(cause)) throw cause;
    if (middle + 1 < high) return await lightBlockBetween(client, middle, high);
    const what = `${client.url} does not show block ${middle}, and too few trusted validators have signed block ${high}`;
    throw missingBlockError(middle, what, cause);
  }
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
    const what = `${client.url} claims block ${target} and does not show it`;
    throw missingBlockError(target, what, cause);
  });
  /** Fetched and not yet proven, the lowest last. Each is verified once, when it is near enough. */
  const above: LightBlock[] = [];
  for (let [next, steps] = [last, 0]; ;) {
    if (isApart(trusted, next, rules)) {
      above.push(next);
      next = await lightBlockBetween(client, trusted.header.height, next.header.height);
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
