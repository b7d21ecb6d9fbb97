// Starts the nodes of a devnet, and waits until each has committed a block. It polls only one node's /status until that
// node has a block, because each request takes CPU time from the start.

import { setTimeout as pause } from "node:timers/promises";
import { CodedError } from "@timecoin/protocol/types/errors";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import { type NodePlan, opsUrlOf } from "./devnet-plan.ts";
import { type StartHeld, startInTurn } from "./start-in-turn.ts";

const POLL_MS = 100;
/** Only for the error message. Until then, a busy node may take any time to respond. */
const LAST_STATUS_MS = 2_000;
/** A busy node responds late. One after the other, 256 of them take half a minute. */
const POLLS_AT_ONCE = 16;

/** `timeoutMs` covers the start too. */
export async function reachFirstBlock(
  nodes: readonly NodePlan[],
  start: StartHeld,
  timeoutMs: number,
  stop: AbortSignal,
): Promise<void> {
  const timeout = AbortSignal.timeout(timeoutMs);
  await startInTurn(
    nodes.map(({ name }) => name),
    start,
    AbortSignal.any([stop, timeout]),
  );
  await awaitFirstBlock(nodes, timeoutMs, stop, timeout);
}

/**
 * Resolves once every node is at height 1 or above, or `stop` is aborted.
 * @throws CodedError DEVNET_NO_BLOCK after `timeoutMs`, naming the nodes that lag.
 */
async function awaitFirstBlock(
  nodes: readonly NodePlan[],
  timeoutMs: number,
  stop: AbortSignal,
  timeout: AbortSignal,
): Promise<void> {
  const over = AbortSignal.any([stop, timeout]);
  const heights = new Map<NodePlan, number | undefined>();
  const lacksBlock = async (node: NodePlan, waitMs: number, signal: AbortSignal) => {
    if (!heights.get(node))
      heights.set(node, (await readStatus(opsUrlOf(node), waitMs, signal))?.height);
    return !heights.get(node);
  };
  const poll = async (waiting: Iterable<NodePlan>): Promise<void> => {
    for (const node of waiting)
      while (!over.aborted && (await lacksBlock(node, timeoutMs, over))) await pause(POLL_MS);
  };
  await poll(nodes.slice(0, 1));
  const others = nodes.slice(1).values();
  await Promise.all(Array.from({ length: POLLS_AT_ONCE }, () => poll(others)));
  if (!timeout.aborted) return;
  await Promise.all(nodes.map((node) => lacksBlock(node, LAST_STATUS_MS, stop)));
  const lagging = nodes.filter((node) => !heights.get(node));
  const [first] = lagging;
  if (first === undefined || stop.aborted) return;
  const isSilent = heights.get(first) === undefined;
  throw new CodedError(
    "DEVNET_NO_BLOCK",
    `${lagging.length} of ${nodes.length} nodes have no block after ${timeoutMs} ms; ` +
      `${first.name} ${isSilent ? "has no valid /status" : "is at height 0"}`,
  );
}
