// Errors of the payment history and of subscriptions.

import { entry } from "./error-entry.ts";

export const HISTORY_ERRORS = {
  HISTORY_OFF: entry(
    "The node keeps no history of payments.",
    "Use another node, or set history.enabled in this node's configuration.",
  ),
  HISTORY_INCOMPLETE: entry(
    "The node's history of payments begins above the requested height.",
    "Start at the height that the message names, or use a node that keeps all blocks.",
  ),
  SUBSCRIPTION_LIMIT: entry(
    "The node has rpc.maxSubscribers subscribers, or the connection has all the subscriptions that it may have.",
    "Use another node or connection, end a subscription, or raise rpc.maxSubscribers on the node.",
  ),
  RPC_ORIGIN_REFUSED: entry(
    "The WebSocket handshake has an Origin header that the node does not list.",
    "Add the page's origin to rpc.corsOrigins. A program that is not a browser should send no Origin header.",
  ),
} as const;
