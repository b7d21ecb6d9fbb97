// Keeps an iterator on one chain. It remembers the last block that the reader has passed, and each new connection must
// have that block. The client checks this itself, because a reader may have passed blocks without an event.

import { toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { RpcClient } from "../client/rpc-client.ts";
import { type BlockMark, blockCursorOf, markOf } from "../node/payment-schema.ts";
import type { EventOf, Topic } from "../node/subscription-schema.ts";
import { chainAt, checkMark } from "../prove/check-block.ts";
import { lightBlockAt } from "../prove/follow-chain.ts";
import { withCursor } from "./report-payment.ts";
import type { Position } from "./subscribe.ts";

/** Where a reader starts: after a block or a payment that it has seen, or at a height, which may be a future one. */
export type Origin = BlockMark | number;

/** The head, for a reader that starts with the next block. */
export async function headMarkOf(client: RpcClient): Promise<BlockMark> {
  const { blocks, bestblockhash, timeMs } = await chainAt(client);
  return { height: blocks, hash: bestblockhash, timeMs };
}

class Anchor {
  #origin: Origin;

  constructor(origin: Origin) {
    this.#origin = origin;
  }

  /** @throws as checkMark does. */
  async check(client: RpcClient): Promise<void> {
    const origin = this.#origin;
    if (typeof origin !== "number") return this.move(await checkMark(client, origin));
    if (origin <= 1 || (await chainAt(client)).blocks < origin - 1) return;
    this.move(await checkMark(client, { height: origin - 1, hash: "", timeMs: Infinity }));
  }

  move(mark: BlockMark): void {
    this.#origin = mark;
  }
}

export function anchoredBlocks(position: Position<"blocks">, origin: Origin): Position<"blocks"> {
  const anchor = new Anchor(origin);
  return {
    params: () => position.params(),
    check: (client) => anchor.check(client),
    advance(event) {
      const block = position.advance(event);
      if (block !== undefined) anchor.move(block);
      return block;
    },
  };
}

/** @throws CodedError NODE_BEHIND if the node's block is not the payment's. The next connection finds out why. */
async function blockOf(
  client: RpcClient,
  { height, timeMs }: EventOf<"address">,
): Promise<BlockMark> {
  if (height === 0) return { height, hash: "", timeMs };
  const { header } = await lightBlockAt(client, height);
  if (header.timestampMs === timeMs) return { height, hash: toHex(blockHashOf(header)), timeMs };
  throw new CodedError("NODE_BEHIND", `${client.url} has shown two blocks of height ${height}`);
}

/**
 * The position and the reader get each event with its block in every cursor.
 * @param hasProgress without it the reader stays at its last payment, so a restore of later blocks does not concern it.
 */
export function anchoredPayments<T extends Extract<Topic, "address" | "addresses">, Event>(
  position: Position<T, Event>,
  origin: Origin,
  hasProgress: boolean,
): Position<T, Event> {
  const anchor = new Anchor(origin);
  /** Of the next event. */
  let block: BlockMark = { height: 0, hash: "", timeMs: 0 };
  return {
    params: () => position.params(),
    begin: async (stream) => void (await (position.begin?.(stream) ?? stream.opened())),
    check: (client) => anchor.check(client),
    async prepare(event, client) {
      const { blockCursor, height, timeMs } = event;
      if (blockCursor !== undefined) block = markOf(blockCursor);
      // A node that cannot read the block does not name it.
      else if (block.height !== height || block.timeMs !== timeMs)
        block = await blockOf(client, event);
    },
    advance(event) {
      const blockCursor = blockCursorOf(event.networkCursor, block);
      const payment = position.advance(withCursor({ ...event, blockCursor }, blockCursor));
      if (payment !== undefined) anchor.move(block);
      return payment;
    },
    pass(cursor) {
      const progress = hasProgress ? position.pass?.(cursor) : undefined;
      if (progress !== undefined) anchor.move(markOf(cursor));
      return progress;
    },
  };
}
