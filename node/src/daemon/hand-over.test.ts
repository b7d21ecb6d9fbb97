import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { ok } from "@timecoin/protocol/types/errors";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { VirtualClock } from "../../test/memory/virtual-clock.ts";
import type { MempoolEntry } from "../mempool/rate-order.ts";
import { formatOfWaiting, type HandOverOptions, handOver, takeOver } from "./hand-over.ts";

/** Its payload is its name. */
const named = (name: string): Transaction => ({
  body: { version: 1, inputs: [], outputs: [], payload: new TextEncoder().encode(name) },
  witnesses: [],
});

function stopping(...ids: string[]) {
  const dataDir = mkdtempSync(join(tmpdir(), "timecoin-stop-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const pool = new Set(ids);
  const listeners = new Set<(height: number) => void>();
  const clock = new VirtualClock();
  const warn = vi.fn();
  const submitted: string[] = [];
  const options: HandOverOptions = {
    config: { dataDir, shutdownTimeoutMs: 8_000 },
    mempool: {
      entries: () => [...pool].map((id) => ({ id }) as MempoolEntry).values(),
      has: (id) => pool.has(id),
      get: (id) => (pool.has(id) ? ({ tx: named(id) } as MempoolEntry) : undefined),
    },
    driver: {
      submit({ body }) {
        submitted.push(new TextDecoder().decode(body.payload));
        return ok(new Uint8Array());
      },
    },
    api: {
      onCommit(listener) {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    },
    clock,
    log: { info: () => undefined, warn },
  };
  const stopped = handOver(options).then(() => true);
  return {
    dataDir,
    pool,
    clock,
    warn,
    block(id: string): void {
      pool.delete(id);
      for (const listener of listeners) listener(1);
    },
    isOver: () => Promise.race([stopped, new Promise((done) => setImmediate(done, false))]),
    /** What a start submits. */
    start(): string[] {
      takeOver(options);
      return submitted.splice(0);
    },
  };
}

describe("a stopping node", () => {
  it("does not wait with an empty pool", async () => {
    expect(await stopping().isOver()).toBe(true);
  });

  it("waits for what it had accepted, and not for what arrives later", async () => {
    const node = stopping("a", "b");
    node.pool.add("later");
    node.block("a");
    expect(await node.isOver()).toBe(false);
    node.block("b");
    expect(await node.isOver()).toBe(true);
    expect(node.start()).toEqual([]);
  });

  it("keeps what is not final after its time, in order and for one start", async () => {
    const node = stopping("a", "b", "c");
    node.block("a");
    node.clock.advance(3_000);
    expect(await node.isOver()).toBe(true);
    expect(node.start()).toEqual(["b", "c"]);
    expect(node.start()).toEqual([]);
    expect(node.warn).not.toHaveBeenCalled();
  });

  it("records the format where an older node ignores it", async () => {
    const node = stopping("a", "b");
    node.clock.advance(3_000);
    expect(await node.isOver()).toBe(true);
    const text = readFileSync(join(node.dataDir, "waiting-transactions"), "utf8");
    expect(formatOfWaiting(text)).toBe("timecoin/waiting-transactions/1");
    // As a node that knows no format marker reads it.
    const read = text.match(/.+/g)?.map((line) => decodeTransaction(Buffer.from(line, "hex")));
    expect(read?.map(encodeTransaction)).toEqual([named("a"), named("b")].map(encodeTransaction));
  });

  it("starts again beside a damaged file, and warns", () => {
    const node = stopping();
    writeFileSync(join(node.dataDir, "waiting-transactions"), "00ff\n");
    expect(node.start()).toEqual([]);
    expect(node.warn).toHaveBeenCalledOnce();
  });
});
