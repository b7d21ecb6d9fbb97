// The bounds and close codes of subscriptions; docs/reference/subscriptions.md shows them.

import { HEARTBEAT_MS } from "@timecoin/sdk/node/subscription-schema";

export const SUBSCRIPTION_LIMITS = {
  perConnection: 16,
  /** Enough for the addresses of one message. */
  maxMessageBytes: 16 * 1024,
  /** Messages and pings of a client. */
  messagesPerSec: 10,
  messageBurst: 100,
  /** Of all that a client sends, so that empty fragments count too. */
  bytesPerSec: 64 * 1024,
  /** No event is sent while a client has not confirmed this much. */
  windowBytes: 64 * 1024,
  /** A client must answer a ping within this time. */
  readTimeoutMs: 30_000,
  heartbeatMs: HEARTBEAT_MS,
};
export type SubscriptionLimits = Readonly<typeof SUBSCRIPTION_LIMITS>;

/** Why the node closes a connection. `graceMs` is the time for the client to read the close frame. */
export const CLOSES = {
  stopping: { code: 1001, reason: "the node is stopping", graceMs: 500 },
  binary: { code: 1003, reason: "send JSON as text", graceMs: 1_000 },
  rate: { code: 1008, reason: "too many messages", graceMs: 1_000 },
  replaced: { code: 1013, reason: "too many subscribers from this address", graceMs: 1_000 },
  slow: { code: 4000, reason: "slow reader: resume after the last event", graceMs: 30_000 },
} as const;
export type CloseCause = keyof typeof CLOSES;
