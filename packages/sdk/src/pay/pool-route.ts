// Connects the delivery of a payment to a pool of nodes.

import type { Budget, NodePool } from "../client/node-pool.ts";

/** The members of a PaymentRoute that reach the nodes and measure the time. */
export function routeOver(pool: NodePool, budget: Budget) {
  // The delivery does the waiting, so each of its requests passes over the nodes only once.
  const client = pool.client({ ...budget, leftMs: () => 0 });
  return {
    client,
    leftMs: budget.leftMs,
    pause: budget.pause,
    signal: budget.signal,
    monotonicMs: (): number => performance.now(),
    onFinal: (height: number): void => pool.noteFinal(height),
    leaveNode: (): void => pool.leave(client.url),
  };
}
