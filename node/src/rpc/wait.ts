// How a call waits for a commit: in one of the RPC's slots, and until its timeout, a shutdown or its client's disconnect.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { CallContext } from "./method.ts";
import type { NodeApi } from "./node-api.ts";

export const MAX_WAIT_MS = 120_000;

export type WaitEnd = "timeout" | "stopping" | "gone";

/**
 * @param listen subscribes to what ends the wait, before this function returns. It returns the functions that unsubscribe.
 * @throws CodedError RPC_BUSY if no slot is free.
 */
export function waitAtMost<T>(
  { stopping }: Pick<NodeApi, "stopping">,
  timeoutMs: number,
  context: CallContext,
  listen: (finish: (value: T) => void) => readonly (() => void)[],
): Promise<T | WaitEnd> {
  const release = context.takeWaitingSlot();
  if (release === undefined)
    throw new CodedError("RPC_BUSY", "too many calls are waiting for transactions");
  const gone = context.signal;
  return new Promise((resolve) => {
    const finish = (end: T | WaitEnd): void => {
      clearTimeout(timer);
      gone.removeEventListener("abort", onGone);
      stopping.removeEventListener("abort", onStopping);
      for (const unsubscribe of subscriptions) unsubscribe();
      release();
      resolve(end);
    };
    const onGone = (): void => finish("gone");
    const onStopping = (): void => finish("stopping");
    const timer = setTimeout(() => finish("timeout"), timeoutMs);
    gone.addEventListener("abort", onGone);
    stopping.addEventListener("abort", onStopping);
    const subscriptions = listen(finish);
    if (gone.aborted) finish("gone");
    else if (stopping.aborted) finish("stopping");
  });
}
