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
} as const;
