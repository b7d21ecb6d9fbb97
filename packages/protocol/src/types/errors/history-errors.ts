// Errors of the payment history and of subscriptions.

import { entry } from "./error-entry.ts";

export const HISTORY_ERRORS = {
  HISTORY_OFF: entry(
    "The node keeps no history of payments.",
    "Use another node, or set history.enabled in this node's configuration.",
  ),
  HISTORY_INCOMPLETE: entry(
    "The node lacks a part of the chain that the request needs. Its history of payments begins above the requested height, or it cannot rule out that a transaction is final: it prunes, is catching up, or is still checking its blocks after a start.",
    "Use a caught-up node that keeps all blocks, or list payments from the height that the message names. Do not pay again: send the same bytes.",
  ),
  CURSOR_NETWORK: entry(
    "The cursor is from another network, such as a devnet before its reset. On a successor or a copy, so may be a cursor that names no network.",
    "Check which network the node serves. For a new network, discard the cursor, and start at height 0. A successor chain has the old balances, so the sales up to its starting block stay paid (docs/incidents/applications.md#on-a-successor).",
  ),
  CURSOR_UNDONE: entry(
    "The block of a cursor, or the last block that an iterator has read, is not on the chain. The chain was restored from a backup that ends below that block. A cursor that names no block gets this error if the address has no payment at its position.",
    "Take back the recorded payments whose cursors are undone, and continue after the newest cursor that is not (docs/incidents/applications.md).",
  ),
  SUBSCRIPTION_LIMIT: entry(
    "The node has rpc.maxSubscribers subscribers or follows rpc.maxSubscribedAddresses addresses, or a connection or a subscription is full.",
    "Use another node or connection, end a subscription, or raise that limit on the node.",
  ),
  RPC_ORIGIN_REFUSED: entry(
    "The WebSocket handshake has an Origin header that the node does not list.",
    "Add the page's origin to rpc.corsOrigins. A program that is not a browser should send no Origin header.",
  ),
} as const;
