import type { Transaction, ValidatorSet } from "@timecoin/protocol/types/chain";
import { describe, expect, it } from "vitest";
import type { MempoolEntry } from "../../mempool/rate-order.ts";
import { AdmissionWindow } from "./admission.ts";
import { Backlog, type Source } from "./backlog.ts";

const TX_BYTES = 200;
const BLOCK_TXS = 1_000;
const VALIDATORS = 10;
/** Stands for a transaction that pays this rate. */
const paying = (rate: number | undefined) => ({ rate }) as unknown as Transaction;

function node() {
  const backlog = new Backlog();
  const window = new AdmissionWindow({
    backlog,
    chain: { validators: { length: VALIDATORS } as ValidatorSet },
    pool: { feeRateOf: (tx) => (tx as unknown as { rate: number | undefined }).rate },
    target: { bytes: BLOCK_TXS * TX_BYTES, heightMs: 800 },
  });
  const add = (admittedHeight: number, rate = 1, source: Source = "clients", peerId?: string) => {
    const entry = { sizeBytes: TX_BYTES, rate, admittedHeight } as MempoolEntry;
    backlog.add({
      entry,
      source,
      peerId,
      admittedAtMs: 0,
      passedBlocks: 0,
      isOutbidding: false,
      resendsUntil: Infinity,
      isAnnounced: false,
      forHeight: 0,
    });
  };
  const fill = (height: number): void => {
    while (window.isOpen()) add(height);
  };
  return { backlog, window, add, fill };
}

/** Ten nodes whose leaders take the oldest transactions, from all nodes in turn. */
function network() {
  const nodes = Array.from({ length: VALIDATORS }, node);
  let height = 0;
  /** Floods the first `busy` nodes. Returns the last block's transactions by node, and the longest wait in blocks. */
  const run = (blocks: number, busy: number, blockTxs = BLOCK_TXS) => {
    let byNode: number[] = [];
    let longest = 0;
    for (let i = 0; i < blocks; i++) {
      for (const { fill } of nodes.slice(0, busy)) fill(height);
      height++;
      const pending = nodes.flatMap(({ backlog }) =>
        backlog.records.map(({ entry }, place) => ({
          entry,
          turn: place / backlog.records.length,
        })),
      );
      pending.sort((a, b) => a.entry.admittedHeight - b.entry.admittedHeight || a.turn - b.turn);
      const block = new Set(pending.slice(0, blockTxs).map(({ entry }) => entry));
      for (const entry of block) longest = Math.max(longest, height - entry.admittedHeight);
      byNode = nodes.map(({ backlog, window }) => {
        const own = backlog.sweep((entry) => !block.has(entry));
        window.committed(height, block.size * TX_BYTES, own);
        return own.length;
      });
    }
    return { byNode, longest };
  };
  return { nodes, run };
}

describe("the admission window", () => {
  it("gives one busy node whole blocks after its first", () => {
    const { run } = network();
    expect(run(2, 1).byNode[0]).toBe(BLOCK_TXS);
    expect(run(20, 1)).toMatchObject({ longest: 2 });
  });

  it("evens out when the other nodes become busy, and no transaction waits more than four blocks", () => {
    const { run } = network();
    run(10, 1);
    const { byNode, longest } = run(60, VALIDATORS);
    expect(longest).toBeLessThanOrEqual(4);
    expect(Math.min(...byNode)).toBeGreaterThan(BLOCK_TXS / VALIDATORS / 2);
  });

  it("shrinks if blocks take less than this node's target", () => {
    const { run } = network();
    run(30, 3, BLOCK_TXS / 5);
    const waits = Array.from({ length: 40 }, () => run(1, 3, BLOCK_TXS / 5).longest);
    expect(Math.max(...waits)).toBeLessThanOrEqual(4);
  });

  it("keeps a useful size if missing links delay each transaction, while the blocks are nearly empty", () => {
    const { window, backlog, fill } = node();
    let taken = 0;
    for (let height = 1; height <= 400; height++) {
      fill(height - 1);
      const own = backlog.sweep(({ admittedHeight }) => height - admittedHeight < 4);
      window.committed(height, own.length * TX_BYTES, own);
      if (height > 300) taken += own.length;
    }
    // A window of one transaction would take 25.
    expect(taken).toBeGreaterThan(150);
  });

  it("lets a higher fee pass, at a price that grows with the excess", () => {
    const { window, add, fill } = node();
    fill(0);
    expect([1, 1.9, 2, undefined].map((rate) => window.skipsQueue(paying(rate)))).toEqual([
      false,
      false,
      true,
      true,
    ]);
    while (window.skipsQueue(paying(10))) add(0, 10);
    expect(window.pendingBytes).toBeLessThan(2 * window.windowBytes);
    expect(window.skipsQueue(paying(20))).toBe(true);
    expect(window.retryAfterMs()).toBe(800);
  });

  it.each(["clients", "validators"] as const)(
    "of the %s lets nothing pass for free on a chain without fees",
    (source) => {
      const { window, add } = node();
      add(0, 0, source);
      expect([0, 1].map((rate) => window.outbids(paying(rate), source))).toEqual([false, true]);
      expect(window.outbidRate()).toBe(source === "clients" ? 1 : Infinity);
    },
  );

  it.each(["validators", "untrusted"] as const)(
    "bounds one flooding peer among the %s, and leaves another its share",
    (source) => {
      const { window, add, backlog } = node();
      while (window.capacityOf("flooder", source, 2) > 0) add(0, 1, source, "flooder");
      expect(backlog.bytesOf(source)).toBeLessThanOrEqual(4 * BLOCK_TXS * TX_BYTES);
      expect(window.capacityOf("other", source, 2)).toBeGreaterThanOrEqual(100 * TX_BYTES);
      expect(window.isOpen()).toBe(true);
    },
  );
});
