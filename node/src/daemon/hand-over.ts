// A client that was told "taken" does not send its transaction again. The pool is in memory only, so a node that is told
// to stop first goes on until the transactions that wait in it are final. Called by daemon.ts, once the RPC is closed.

import type { Mempool } from "../mempool/mempool.ts";
import type { Clock, Log } from "../ports.ts";
import type { NodeFacts } from "../rpc/node-facts.ts";

/** Longer than any gossip takes to pass them on. Where no block comes in this time, peers have them all the same. */
export const HAND_OVER_MS = 3_000;

export interface HandOverOptions {
  readonly mempool: Pick<Mempool, "entries" | "has">;
  readonly facts: Pick<NodeFacts, "onCommit">;
  readonly clock: Pick<Clock, "startTimer">;
  readonly log: Pick<Log, "warn">;
  readonly timeoutMs: number;
}

/** Resolves when all that waits now has left the pool, or after `timeoutMs`. What peers bring meanwhile is theirs. */
export function handOver(options: HandOverOptions): Promise<void> {
  const { mempool, facts, clock, log, timeoutMs } = options;
  let waiting = Array.from(mempool.entries(), ({ id }) => id);
  if (waiting.length === 0) return Promise.resolve();
  return new Promise((resolve) => {
    const stopListening = facts.onCommit(() => {
      waiting = waiting.filter((id) => mempool.has(id));
      if (waiting.length === 0) end();
    });
    const timer = clock.startTimer(timeoutMs, () => {
      log.warn(
        { transactions: waiting.length },
        "stopping with transactions that are not final: those that no peer has taken must be sent again",
      );
      end();
    });
    function end(): void {
      stopListening();
      timer.cancel();
      resolve();
    }
  });
}
