// Starts the nodes of a devnet (docs/design/performance.md#shared-cores). They load a few at a time, and then wait
// idly, so that none takes CPU time from those that are still loading. All begin to dial together.

import { availableParallelism } from "node:os";
import type { NodeProcess } from "./node-process.ts";

export type StartHeld = (name: string) => Pick<NodeProcess, "loaded" | "release">;

/** Resolves once all nodes are released. After `stop`, it starts no further one. */
export async function startInTurn(
  names: readonly string[],
  start: StartHeld,
  stop: AbortSignal,
  /** One more than the cores, because a start also waits for the disk. */
  atOnce = availableParallelism() + 1,
): Promise<void> {
  const stopped = new Promise((resolve) => stop.addEventListener("abort", resolve, { once: true }));
  const waiting = names.values();
  const held: ReturnType<StartHeld>[] = [];
  const loadNext = async (): Promise<void> => {
    for (const name of waiting) {
      if (stop.aborted) return;
      const node = start(name);
      held.push(node);
      await Promise.race([node.loaded, stopped]);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, loadNext));
  for (const node of held) node.release();
}
