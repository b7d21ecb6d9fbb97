// A subscription is a cursor that its connection pulls. So old and new events take one path, and a reader that is slow
// has no queue: its cursor stays behind.

import type { Topic } from "@timecoin/sdk/node/subscription-schema";
import type { KnownBlock } from "../../history/api.ts";

/** `data` is an event as JSON. "wait": nothing until its topic changes. "load": call load(). "over": it has ended. */
export type Pulled = { readonly data: string } | "wait" | "load" | "over";

export interface Feed {
  readonly topic: Topic;
  /** Moves past the next event, if that is at hand. @throws CodedError, which ends the subscription. */
  pull(): Pulled;
  /** Reads a bounded number of events from disk. @throws as pull(). */
  load?(): Promise<void> | void;
  /** The block up to whose end pull() has returned every event, if it has returned none of a later block. */
  readonly passed?: KnownBlock | undefined;
  /** Follows further addresses. @throws CodedError, which leaves the subscription as it was. */
  add?(addresses: readonly string[], hasMore: boolean): void;
  close?(): void;
}
