import { describe, expect, it, vi } from "vitest";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import type { MempoolEntry } from "../mempool/rate-order.ts";
import { handOver } from "./hand-over.ts";
import { CommitListeners } from "./status/rpc-facts.ts";

function stopping(...ids: string[]) {
  const pool = new Set(ids);
  const commits = new CommitListeners();
  const clock = new VirtualClock();
  const warn = vi.fn();
  let isOver = false;
  void handOver({
    mempool: {
      entries: () => [...pool].map((id) => ({ id }) as MempoolEntry).values(),
      has: (id) => pool.has(id),
    },
    facts: { onCommit: (listener) => commits.add(listener) },
    clock,
    log: { warn },
    timeoutMs: 3_000,
  }).then(() => {
    isOver = true;
  });
  return {
    pool,
    clock,
    warn,
    block(id: string): void {
      pool.delete(id);
      commits.tell(1);
    },
    isOver: () => Promise.resolve().then(() => isOver),
  };
}

describe("a node that is told to stop", () => {
  it("does not wait with an empty pool", async () => {
    expect(await stopping().isOver()).toBe(true);
  });

  it("waits for what it had taken, and not for what comes later", async () => {
    const node = stopping("a", "b");
    node.pool.add("later");
    node.block("a");
    expect(await node.isOver()).toBe(false);
    node.block("b");
    expect(await node.isOver()).toBe(true);
    node.clock.advance(3_000);
    expect(node.warn).not.toHaveBeenCalled();
  });

  it("gives up after its time, and says how many are left", async () => {
    const node = stopping("a", "b");
    node.block("a");
    node.clock.advance(3_000);
    expect(await node.isOver()).toBe(true);
    expect(node.warn).toHaveBeenCalledWith({ transactions: 1 }, expect.any(String));
  });
});
