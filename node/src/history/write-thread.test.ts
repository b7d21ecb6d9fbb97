// The history of a real store, written by real threads.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { payAll } from "@timecoin/protocol/test/ledger-fixtures";
import { ClassicLevel } from "classic-level";
import { expect, it, vi } from "vitest";
import { addressOf, chainOf, everything, FEE, play, SOON } from "../../test/history-chain.ts";
import { finished } from "../daemon/open-chain.ts";
import { WriteThread } from "./write-thread.ts";

const WAIT = { ...SOON, timeout: 60_000 };
const REAL = JSON.stringify(import.meta.resolve("./history-thread.ts"));

/** `prelude` runs in the thread before the real program. The first payment starts the thread. */
async function started(prelude = "", writeTimeoutMs = WAIT.timeout) {
  const chain = await chainOf();
  const program = join(chain.root, "thread.mjs");
  writeFileSync(
    program,
    `import { parentPort } from "node:worker_threads"; ${prelude}; await import(${REAL});`,
  );
  const log = { debug: vi.fn<() => void>(), warn: vi.fn<() => void>() };
  const thread = { isWanted: vi.fn<() => boolean>(() => true), log, program, writeTimeoutMs };
  const index = await chain.open(undefined, thread);
  await chain.add(payAll(await chain.coinsOf(addressOf(5)), 5, FEE));
  await vi.waitUntil(() => log.debug.mock.calls.length + log.warn.mock.calls.length, WAIT);
  return { chain, index, thread };
}

/** It opens the database as another program would, which fails while any thread has it open. */
async function recordsIn(directory: string): Promise<[string, string][]> {
  const db = new ClassicLevel(directory, { keyEncoding: "hex", valueEncoding: "hex" });
  const records = await db.iterator().all();
  await db.close();
  const isCheckpoint = (key: string): boolean => key.startsWith("68");
  expect(records.filter(([key]) => isCheckpoint(key))).toHaveLength(1);
  return records.filter(([key]) => !isCheckpoint(key));
}

it("adds and prunes the same records as the main thread, and reports the paid addresses", async () => {
  const apply = vi.spyOn(WriteThread.prototype, "apply");
  const { chain, index } = await started();
  const plain = await chain.open(join(chain.root, "plain"));
  chain.store.onCommitted((blocks) => [index, plain].forEach((one) => one.committed(blocks)));
  const [paid, paidPlain] = [index, plain].map((one) => {
    const names = new Set<string>();
    one.onChange((some) => {
      for (const name of some) names.add(name);
    });
    return names;
  });
  await play(chain);
  await finished((done) => chain.store.prune(5, done));
  await chain.add();
  await expect.poll(() => [index.range?.from, plain.range?.from], WAIT).toEqual([5, 5]);
  await Promise.all([index.close(), plain.close()]);
  expect(apply.mock.settledResults).toContainEqual({ type: "fulfilled", value: expect.any(Set) });
  apply.mockRestore();
  expect(paid).toEqual(paidPlain);
  expect(await recordsIn(join(chain.root, "history"))).toEqual(
    await recordsIn(join(chain.root, "plain")),
  );
});

const insteadOfConfirming = (action: string): string =>
  `const post = parentPort.postMessage.bind(parentPort);
   parentPort.postMessage = (message) => { if (message === "ready") post(message); else ${action} }`;

it.each<[string, string, number?]>([
  ["cannot start", "throw new Error('broken')"],
  ["dies before a write", "parentPort.on('message', () => process.exit(1))"],
  ["dies during a write", "parentPort.on('message', () => queueMicrotask(() => process.exit(1)))"],
  ["dies after a write", insteadOfConfirming("process.exit(1)")],
  ["hangs", "parentPort.on('message', () => { for (;;); })", 100],
])("loses nothing if the thread %s", async (_what, prelude, writeTimeoutMs) => {
  const { chain, index, thread } = await started(prelude, writeTimeoutMs);
  await play(chain);
  await expect.poll(() => index.range?.to, WAIT).toBe(chain.store.head()?.height);
  const lists = await everything(index);
  await index.close();
  expect(thread.log.warn).toHaveBeenCalledOnce();
  await recordsIn(join(chain.root, "history"));
  expect(await everything(await chain.open(join(chain.root, "later")))).toEqual(lists);
  expect(chain.failures()).toBe(0);
});

it("opens the database again if it refuses a write of the thread, as on a full disk", async () => {
  const database = JSON.stringify(import.meta.resolve("../adapters/level-store/database.ts"));
  const { chain, index, thread } = await started(
    `const { Database } = await import(${database});
     const error = Object.assign(new Error("IO error: No space left on device"), { code: "LEVEL_IO_ERROR" });
     Database.prototype.batch = () => { throw error; }`,
  );
  thread.isWanted.mockImplementation(() => chain.failures() === 0);
  await chain.add(payAll(await chain.coinsOf(addressOf(5)), 5, FEE));
  await expect.poll(() => index.range?.to, WAIT).toBe(2);
  expect([chain.failures(), chain.rebuilds()]).toEqual([1, 0]);
  expect(await everything(await chain.open(join(chain.root, "later")))).toEqual(
    await everything(index),
  );
});

it("ends the thread while it is not wanted, also without a block", async () => {
  const { chain, thread } = await started();
  const stop = vi.spyOn(WriteThread.prototype, "stop");
  thread.isWanted.mockReturnValue(false);
  await expect.poll(() => stop.mock.settledResults[0]?.type, WAIT).toBe("fulfilled");
  stop.mockRestore();
  thread.isWanted.mockReturnValue(true);
  await play(chain);
  await expect.poll(() => thread.log.debug.mock.calls.length, WAIT).toBe(2);
  expect(thread.log.warn).not.toHaveBeenCalled();
});
