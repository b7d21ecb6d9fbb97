// Real threads with the ledger. The virtual clock alone decides when they start and stop.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import { accumulate } from "@timecoin/protocol/ledger/state-root";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import {
  checkedOf,
  GENESIS_HASH,
  ledgerWorld,
  payAll,
  sampleGenesis,
  VALIDATORS,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { describe, expect, it, onTestFinished } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import {
  IDLE_MS,
  MANY_SIGNATURES,
  REVIEW_MS,
  SOME_SIGNATURES,
  START_MS,
  VerifyThreads,
  type VerifyThreadsOptions,
} from "./verify-threads.ts";

const PAYMENTS = 20;
const world = ledgerWorld(sampleGenesis(2 * PAYMENTS));
const coins = new Map(world.utxos.map((utxo) => [outPointKey(utxo.outPoint), utxo]));
const view = { utxo: (at: OutPoint) => coins.get(outPointKey(at)) };
const payments = Array.from({ length: PAYMENTS }, (_, i) =>
  payAll(world.utxos.slice(2 * i, 2 * i + 2), i, 30_000n),
);

/** A block of the payments in which the signature of this number is false; -1: none is. */
function blockWith(falseAt: number) {
  const transactions = payments.map((tx, i) => ({
    ...tx,
    witnesses: tx.witnesses.map(({ publicKey, signature }, j) => ({
      publicKey,
      signature: signature.map((byte, at) => byte ^ Number(2 * i + j === falseAt && at === 40)),
    })),
  }));
  const lax = { ...world.rules, verify: () => true };
  const draft = {
    view,
    head: world.head,
    lastCommit: undefined,
    round: 0,
    proposer: VALIDATORS[0]?.publicKey ?? new Uint8Array(),
    timestampMs: world.head.timestampMs + 1,
    candidates: checkedOf(transactions, view, lax),
    evidence: [],
  };
  return { view, head: world.head, block: buildBlock(draft, lax).block };
}

const blocks = Array.from({ length: 2 * PAYMENTS + 1 }, (_, i) => blockWith(i - 1));
const verdicts = blocks.map((block) => applyBlock(block, world.rules));

function setUp(options: Partial<VerifyThreadsOptions> = {}) {
  const clock = new VirtualClock();
  const metrics = new RecordedMetrics();
  const warnings: object[] = [];
  const ignore = (): void => undefined;
  const log = { debug: ignore, info: ignore, error: ignore, warn: (f: object) => warnings.push(f) };
  const given = { genesisHash: GENESIS_HASH, threads: () => 2, clock, metrics, log, ...options };
  const threads = new VerifyThreads(given);
  onTestFinished(() => threads.stop());
  const { verify, verifyAhead } = threads;
  const one = identify(payments[0] as Transaction);
  return {
    threads,
    hashed: () => metrics.value("outputs_hashed_by_threads_total"),
    clock,
    warnings,
    running: () => metrics.value("verify_threads"),
    ahead: () => metrics.value("verified_ahead_total"),
    announce: (signatures: number) =>
      verifyAhead(Array.from({ length: signatures / 2 }, () => one)),
    judgeAll: () => blocks.map((at) => applyBlock(at, { ...world.rules, verify, verifyAhead })),
  };
}

/** A thread's program in which `verify` runs this code. */
function programWith(code: string): string {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-thread-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "thread.mjs");
  const text = `
    import { workerData } from "node:worker_threads";
    import { SharedWork } from "${new URL("shared-work.ts", import.meta.url).href}";
    new SharedWork(workerData, () => { ${code} }).run();`;
  writeFileSync(path, text);
  return path;
}

describe("VerifyThreads", () => {
  it("judges a block as one thread does, wherever its false signature is", async () => {
    expect(verdicts.map(({ ok }) => ok)).toEqual(blocks.map((_, i) => i === 0));
    const { announce, judgeAll, ahead, warnings } = setUp();
    announce(MANY_SIGNATURES);
    while (ahead() < 1_000 && warnings.length === 0) {
      expect(judgeAll()).toEqual(verdicts);
      await new Promise(setImmediate);
    }
    expect(warnings).toEqual([]);
  });

  it("hashes outputs as one thread does", async () => {
    const { announce, threads, hashed, warnings } = setUp();
    const utxos = Array.from({ length: 900 }, (_, i) => ({
      ...(world.utxos[0] as Utxo),
      height: i,
    }));
    const sumBy = (hash: typeof accumulate): Uint8Array => {
      const sum = LtHash.empty();
      hash(sum, { created: utxos.slice(300), spent: utxos.slice(0, 300) });
      return sum.toBytes();
    };
    const expected = sumBy(accumulate);
    announce(MANY_SIGNATURES);
    while (hashed() < 2_000 && warnings.length === 0) {
      expect(sumBy(threads.accumulate)).toEqual(expected);
      await new Promise(setImmediate);
    }
    expect(warnings).toEqual([]);
  });

  it("judges the same while its threads hang", async () => {
    const channel = new BroadcastChannel("hanging thread");
    onTestFinished(() => channel.close());
    const hangs = new Promise((resolve) => channel.addEventListener("message", resolve));
    const program = programWith(`
      new BroadcastChannel("${channel.name}").postMessage(1);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`);
    const { announce, judgeAll, running } = setUp({ program, threads: () => 1 });
    announce(MANY_SIGNATURES);
    await hangs;
    expect(judgeAll()).toEqual(verdicts);
    expect(running()).toBe(1);
  });

  it.each([
    ["throws", 'throw new Error("broken")', "broken"],
    ["ends", "process.exit(3)", "it ended with code 3"],
  ])("judges the same when a thread %s, and tries again later", async (_, code, reason) => {
    const { announce, judgeAll, running, warnings, clock } = setUp({ program: programWith(code) });
    announce(MANY_SIGNATURES);
    expect(judgeAll()).toEqual(verdicts);
    await expect.poll(() => warnings).toEqual([{ reason }]);
    expect(judgeAll()).toEqual(verdicts);
    announce(MANY_SIGNATURES);
    expect(running()).toBe(0);
    clock.advance(IDLE_MS);
    announce(MANY_SIGNATURES);
    expect(running()).toBe(2);
  });

  it("continues if no thread can be created", () => {
    const { announce, judgeAll, running, warnings } = setUp({ program: "no path" });
    announce(MANY_SIGNATURES);
    expect([running(), warnings.length]).toEqual([0, 1]);
    expect(judgeAll()).toEqual(verdicts);
  });

  it("starts threads only for many signatures at once, and ends them when few come", () => {
    const { announce, running, clock } = setUp();
    for (let second = 0; second < 3; second++) {
      clock.advance(START_MS + 1);
      announce(MANY_SIGNATURES - 2);
    }
    expect(running()).toBe(0);
    announce(2);
    expect(running()).toBe(2);
    announce(MANY_SIGNATURES);
    clock.advance(IDLE_MS);
    expect(running()).toBe(2);
    announce(MANY_SIGNATURES - 2);
    clock.advance(IDLE_MS);
    expect(running()).toBe(0);
  });

  it("starts a fixed number of threads at a light load", () => {
    const { announce, running } = setUp({ threads: 3 });
    announce(SOME_SIGNATURES - 2);
    expect(running()).toBe(0);
    announce(2);
    expect(running()).toBe(3);
  });

  it("ends them once other processes need the cores", () => {
    let spare = 1;
    const { announce, running, clock } = setUp({ threads: () => spare });
    const runningAfter = (ms: number): number => {
      clock.advance(ms);
      announce(MANY_SIGNATURES);
      return running();
    };
    expect([runningAfter(0), runningAfter(REVIEW_MS)]).toEqual([1, 1]);
    spare = 0;
    expect([runningAfter(REVIEW_MS - 1), runningAfter(1)]).toEqual([1, 0]);
  });

  it("starts none if no core is spare", () => {
    const { announce, running } = setUp({ threads: () => 0 });
    announce(MANY_SIGNATURES);
    expect(running()).toBe(0);
  });
});
