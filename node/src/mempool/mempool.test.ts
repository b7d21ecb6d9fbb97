import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txidOf, witnessIdOf } from "@timecoin/protocol/crypto/ids";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import {
  ledgerWorld,
  outputOf,
  payAll,
  sampleGenesis,
  transfer,
  walletOf,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { describe, expect, it, vi } from "vitest";
import { DEFAULT_MEMPOOL_LIMITS, Mempool, type MempoolLimits } from "./mempool.ts";

const world = ledgerWorld(sampleGenesis(60));
const coin = (i: number): Utxo => world.utxos[i] as Utxo;
const viewOf = (utxos: readonly Utxo[]) => {
  const map = new Map(utxos.map((utxo) => [outPointKey(utxo.outPoint), utxo]));
  return { utxo: (outPoint: OutPoint) => map.get(outPointKey(outPoint)) };
};
const view = viewOf(world.utxos);
const IDLE_MS = world.params.emptyBlockIntervalMs;
const idleHead = (height: number) => ({ height, timestampMs: height * IDLE_MS });

const poolOf = (limits: Partial<MempoolLimits> = {}) =>
  new Mempool(world.rules, { ...DEFAULT_MEMPOOL_LIMITS, ...limits });
const idOf = (tx: Transaction): string => toHex(witnessIdOf(tx));

function admit(pool: Mempool, tx: Transaction, height = 0): string {
  const result = pool.admit(identify(tx), view, idleHead(height));
  pool.checkInvariants();
  return result.ok ? "admitted" : result.code;
}

const selected = (pool: Mempool, maxBytes: number, maxTxs: number): Transaction[] =>
  pool.select(maxBytes, maxTxs).map(({ tx }) => tx);

/** A chain of `length` transactions from coin `i` on. */
function chainFrom(i: number, length: number): Transaction[] {
  const chain = [payAll([coin(i)], 1)];
  while (chain.length < length) {
    chain.push(payAll([outputOf(chain.at(-1) as Transaction, 0)], 1));
  }
  return chain;
}

describe("admission", () => {
  it("takes a valid transaction once", () => {
    const pool = poolOf();
    const tx = payAll([coin(0)], 1);
    expect(admit(pool, tx)).toBe("admitted");
    expect(admit(pool, tx)).toBe("TX_KNOWN");
    expect(pool.has(idOf(tx))).toBe(true);
    expect(pool.getByTxid(toHex(txidOf(tx.body)))?.tx).toBe(tx);
    expect([pool.size, pool.sizeBytes]).toEqual([1, 182]);
  });

  it("does not keep the other transactions of a frame in memory", () => {
    const transactions = [0, 1].map((i) => payAll([coin(i)], 1));
    const frame = decodeFrame(encodeFrame({ type: "blockTxs", requestId: 1, transactions }));
    const pool = poolOf();
    for (const tx of frame.type === "blockTxs" ? frame.transactions : []) admit(pool, tx);
    const held = [...pool.entries()].map(({ tx }) => tx.witnesses[0]?.signature.buffer.byteLength);
    expect(held).toEqual([182, 182]);
  });

  it("keeps the first of two that spend the same output, whatever the second pays", () => {
    const pool = poolOf();
    expect(admit(pool, payAll([coin(0)], 1))).toBe("admitted");
    expect(admit(pool, payAll([coin(0), coin(1)], 2, 900_000n))).toBe("TX_CONFLICT");
    expect(admit(pool, payAll([coin(1)], 2))).toBe("admitted");
  });

  it("applies the ledger's rules", () => {
    const pool = poolOf();
    expect(admit(pool, payAll([coin(0)], 1, 999n))).toBe("TX_FEE_TOO_LOW");
    expect(admit(pool, payAll([outputOf(payAll([coin(1)], 1), 0)], 2))).toBe("TX_INPUT_MISSING");
    const tx = payAll([coin(0)], 1);
    const forged = { ...tx, witnesses: payAll([coin(0)], 2).witnesses };
    expect(admit(pool, forged)).toBe("TX_SIGNATURE");
    expect(pool.size).toBe(0);
  });

  it("lets transactions are on waiting ones, up to the bound", () => {
    const pool = poolOf({ maxAncestors: 3 });
    const verdicts = chainFrom(0, 5).map((tx) => admit(pool, tx));
    expect(verdicts).toEqual(["admitted", "admitted", "admitted", "admitted", "TX_CHAIN_TOO_LONG"]);
  });

  it("refuses an output that a waiting parent does not have", () => {
    const pool = poolOf();
    const parent = payAll([coin(0)], 1);
    admit(pool, parent);
    const output = outputOf(parent, 0);
    const beyond = { ...output, outPoint: { ...output.outPoint, index: 1 } };
    expect(admit(pool, payAll([beyond], 2))).toBe("TX_INPUT_MISSING");
  });
});

describe("a fee rate", () => {
  it("is that of the admission, and costs no signature check", () => {
    const verify = vi.fn(world.rules.verify);
    const pool = new Mempool({ ...world.rules, verify });
    const parent = payAll([coin(0)], 1, 10_000n);
    const child = payAll([outputOf(parent, 0)], 1, 50_000n);
    expect(pool.feeRateOf(identify(parent), view, idleHead(0))).toBe(10_000);
    expect([pool.size, verify.mock.calls.length]).toEqual([0, 0]);
    admit(pool, parent);
    expect(pool.feeRateOf(identify(child), view, idleHead(0))).toBe(30_000);
    admit(pool, child);
    expect(pool.get(idOf(child))?.rate).toBe(30_000);
  });

  it("is per fee unit: inputs cost nothing, and further outputs do", () => {
    const outputs = Array.from({ length: 3 }, () => ({ value: 1_000n, address: coin(0).address }));
    const rateOf = (tx: Transaction) => poolOf().feeRateOf(identify(tx), view, idleHead(0));
    expect(rateOf(payAll([coin(0), coin(1), coin(2)], 1, 50_000n))).toBe(50_000);
    expect(rateOf(transfer([coin(0)], outputs))).toBe(Number(coin(0).value - 3_000n) / 1.238);
  });

  it("is undefined for a known, a conflicting and an invalid transaction", () => {
    const pool = poolOf();
    const known = payAll([coin(0)], 1);
    admit(pool, known);
    for (const tx of [known, payAll([coin(0)], 2), payAll([coin(1)], 1, 999n)])
      expect(pool.feeRateOf(identify(tx), view, idleHead(0))).toBeUndefined();
  });
});

describe("a target size", () => {
  it("ends a selection with the package that reaches it, within the hard limits", () => {
    const pool = poolOf();
    for (const i of [0, 1, 2]) admit(pool, payAll([coin(i)], 1));
    const counts = [0, 182, 183, 10_000].map((target) => pool.select(10_000, 10, target).length);
    expect(counts).toEqual([1, 1, 2, 3]);
    expect(pool.select(363, 10, 183)).toHaveLength(1);
  });
});

describe("a full mempool", () => {
  it("gives way only to a higher fee rate, and gives up the lowest", () => {
    const pool = poolOf({ maxTxs: 3 });
    const [low, middle, high] = [20_000n, 30_000n, 40_000n].map((fee, i) =>
      payAll([coin(i)], 1, fee),
    );
    for (const tx of [middle, low, high]) expect(admit(pool, tx as Transaction)).toBe("admitted");
    expect(admit(pool, payAll([coin(5)], 1, 20_000n))).toBe("MEMPOOL_FULL");
    expect(admit(pool, payAll([coin(5)], 1, 20_001n))).toBe("admitted");
    expect(pool.has(idOf(low as Transaction))).toBe(false);
    expect(pool.size).toBe(3);
  });

  it("counts bytes too, and evicts as many as it takes", () => {
    const pool = poolOf({ maxBytes: 3 * 182 });
    for (const i of [0, 1, 2]) expect(admit(pool, payAll([coin(i)], 1))).toBe("admitted");
    // Two inputs: 314 bytes need the space of two.
    expect(admit(pool, payAll([coin(5), coin(6)], 1, 90_000n))).toBe("admitted");
    expect(pool.size).toBe(2);
    expect(admit(pool, payAll([coin(7), coin(8), coin(9), coin(10), coin(11)], 1, 999_000n))).toBe(
      "MEMPOOL_FULL",
    );
  });

  it("evicts no parent before its child, and no ancestor of the newcomer", () => {
    const pool = poolOf({ maxTxs: 2 });
    const [parent, child] = chainFrom(0, 2) as [Transaction, Transaction];
    const cheap = payAll([coin(0)], 1, 10_000n);
    expect(admit(pool, cheap)).toBe("admitted");
    const dear = payAll([outputOf(cheap, 0)], 1, 50_000n);
    expect(admit(pool, dear)).toBe("admitted");
    // The lowest is the parent, which stays; both together pay more than the newcomer.
    expect(admit(pool, payAll([coin(1)], 1, 20_000n))).toBe("MEMPOOL_FULL");
    expect(admit(pool, payAll([coin(1)], 1, 60_000n))).toBe("admitted");
    expect([pool.has(idOf(cheap)), pool.has(idOf(dear))]).toEqual([true, false]);
    const alone = poolOf({ maxTxs: 1 });
    expect(admit(alone, parent)).toBe("admitted");
    expect(admit(alone, payAll([outputOf(parent, 0)], 2, 90_000n))).toBe("MEMPOOL_FULL");
    expect(admit(alone, child)).toBe("MEMPOOL_FULL");
  });

  it("is not emptied by the descendants of one coin, which a rival spend drops for one fee", () => {
    const pool = poolOf({ maxTxs: 20, maxDescendants: 5 });
    for (let i = 1; i <= 20; i++) expect(admit(pool, payAll([coin(i)], 1))).toBe("admitted");
    const outputs = Array.from({ length: 19 }, () => ({
      value: 200_000n,
      address: walletOf(0).address,
    }));
    const parent = transfer([coin(0)], outputs);
    expect(admit(pool, parent)).toBe("admitted");
    const children = outputs.map((_, i) => payAll([outputOf(parent, i)], 0, 90_000n));
    const outcomes = children.map((child) => admit(pool, child));
    expect(outcomes.lastIndexOf("admitted")).toBe(4);
    expect(new Set(outcomes.slice(5))).toEqual(new Set(["TX_CHAIN_TOO_LONG"]));
    const grandchild = payAll([outputOf(children[0] as Transaction, 0)], 0, 90_000n);
    expect(admit(pool, grandchild)).toBe("TX_CHAIN_TOO_LONG");
    pool.removeCommitted([identify(payAll([coin(0)], 0))], idleHead(1));
    expect(pool.size).toBe(14);
  });

  it("evicts nobody for a transaction with a bad signature", () => {
    const pool = poolOf({ maxTxs: 1 });
    admit(pool, payAll([coin(0)], 1));
    const tx = payAll([coin(1)], 1, 900_000n);
    const forged = { ...tx, witnesses: payAll([coin(1)], 2).witnesses };
    expect(admit(pool, forged)).toBe("TX_SIGNATURE");
    expect(pool.size).toBe(1);
  });
});

describe("selection", () => {
  it("is by fee rate, parents first", () => {
    const pool = poolOf();
    const cheap = payAll([coin(0)], 1, 10_000n);
    const middle = payAll([coin(1)], 1, 30_000n);
    const dear = payAll([outputOf(cheap, 0)], 2, 60_000n);
    for (const tx of [cheap, middle, dear]) admit(pool, tx);
    expect(selected(pool, 1_000_000, 10)).toEqual([cheap, dear, middle]);
  });

  it("fills half of the block in the given order, by count or by bytes, and the rest by fee rate", () => {
    const pool = poolOf();
    const txs = [0, 1, 2, 3, 4, 5].map((i) => payAll([coin(i)], 1, 20_000n + BigInt(i)));
    for (const tx of txs) admit(pool, tx);
    const chosen = (maxTxs: number, targetBytes: number) =>
      pool.select(10_000, maxTxs, targetBytes, pool.entries()).map(({ tx }) => txs.indexOf(tx));
    expect(chosen(4, 10_000)).toEqual([0, 1, 5, 4]);
    expect(chosen(10, 4 * 182)).toEqual([0, 1, 5, 4]);
    expect(chosen(1, 10_000)).toEqual([0]);
    expect(chosen(10, 1)).toEqual([0]);
  });

  it("skips a chain that does not fit, and goes on", () => {
    const pool = poolOf();
    const cheap = payAll([coin(0)], 1, 10_000n);
    const dear = payAll([outputOf(cheap, 0)], 2, 60_000n);
    const middle = payAll([coin(1)], 1, 30_000n);
    for (const tx of [cheap, dear, middle]) admit(pool, tx);
    expect(selected(pool, 1_000_000, 1)).toEqual([middle]);
    expect(selected(pool, 363, 10)).toEqual([middle]);
    expect(selected(pool, 364, 10)).toEqual([cheap, dear]);
  });
});

describe("large transactions that pay next to nothing", () => {
  /** `inputs` coins of one transaction, as one transaction spends them into as many. */
  const large = (from: Transaction, inputs: number): Transaction =>
    transfer(
      Array.from({ length: inputs }, (_, index) => outputOf(from, index)),
      Array.from({ length: inputs }, (_, index) => ({
        value: (from.body.outputs[index]?.value ?? 0n) - 40n,
        address: walletOf(1).address,
      })),
    );
  const coins = transfer(
    [coin(0)],
    Array.from({ length: 300 }, () => ({ value: 33_000n, address: walletOf(1).address })),
  );

  it("carry nothing that does not fit into the smallest block with them", () => {
    const pool = poolOf();
    const first = large(coins, 300);
    const second = large(first, 150);
    expect([coins, first].map((tx) => admit(pool, tx))).toEqual(["admitted", "admitted"]);
    expect(admit(pool, second)).toBe("TX_CHAIN_TOO_LONG");
    pool.removeCommitted([identify(coins)], idleHead(1));
    expect(admit(pool, second)).toBe("TX_CHAIN_TOO_LONG");
  });

  it("do not come before others because a small child pays well", () => {
    const pool = poolOf();
    const cheap = large(coins, 300);
    const child = payAll([outputOf(cheap, 299)], 2, 29_000n);
    const fair = payAll([coin(1)], 1, 10_000n);
    for (const tx of [coins, cheap, child, fair]) expect(admit(pool, tx)).toBe("admitted");
    expect(selected(pool, 64 * 1024, 10)[0]).toBe(fair);
    // Once they are in a block, the child counts for what it pays itself.
    pool.removeCommitted([identify(coins), identify(cheap)], idleHead(1));
    pool.checkInvariants();
    expect(selected(pool, 64 * 1024, 10)).toEqual([child, fair]);
  });

  it("are refused on more waiting ones than a block may hold", () => {
    const params = { ...world.rules.params, maxBlockTxs: 2 };
    const pool = new Mempool({ ...world.rules, params });
    const verdicts = chainFrom(0, 3).map((tx) => admit(pool, tx));
    expect(verdicts).toEqual(["admitted", "admitted", "TX_CHAIN_TOO_LONG"]);
  });
});

it("finds the ancestors of many children without a look at inputs", () => {
  const pool = poolOf({ maxDescendants: 1_000 });
  const outputs = (count: number, value: bigint) =>
    Array.from({ length: count }, () => ({ value, address: walletOf(1).address }));
  const first = transfer([coin(0)], outputs(100, 90_000n));
  const second = transfer(
    first.body.outputs.map((_, index) => outputOf(first, index)),
    outputs(100, 80_000n),
  );
  const children = second.body.outputs.map((_, index) => payAll([outputOf(second, index)], 2));
  const all = [first, second, ...children];
  for (const tx of all) expect(pool.admit(identify(tx), view, idleHead(0)).ok).toBe(true);
  let looks = 0;
  for (const { body } of [first, second]) {
    const { inputs } = body;
    Object.defineProperty(body, "inputs", { get: () => (looks++, inputs) });
  }
  expect(selected(pool, 2 ** 20, 5_000)).toHaveLength(all.length);
  expect(looks).toBe(0);
});

describe("after a commit", () => {
  it("drops what the block holds and keeps its children", () => {
    const pool = poolOf();
    const [parent, child] = chainFrom(0, 2) as [Transaction, Transaction];
    admit(pool, parent);
    admit(pool, child);
    const removal = pool.removeCommitted([identify(parent)], idleHead(1));
    pool.checkInvariants();
    expect(removal.committed.map(({ tx }) => tx)).toEqual([parent]);
    expect(removal.conflicting).toEqual([]);
    expect(selected(pool, 1_000_000, 10)).toEqual([child]);
  });

  it("drops a transaction that the block holds with other witnesses", () => {
    const pool = poolOf();
    const tx = payAll([coin(0)], 1);
    admit(pool, tx);
    expect(
      pool.removeCommitted([identify({ ...tx, witnesses: [] })], idleHead(1)).committed,
    ).toHaveLength(1);
    expect(pool.size).toBe(0);
  });

  it("drops what the block made impossible, with all that is on it", () => {
    const pool = poolOf();
    for (const tx of chainFrom(0, 4)) admit(pool, tx);
    const stays = payAll([coin(1)], 1);
    admit(pool, stays);
    const removal = pool.removeCommitted([identify(payAll([coin(0)], 9))], idleHead(1));
    pool.checkInvariants();
    expect(removal.conflicting).toHaveLength(4);
    expect(selected(pool, 1_000_000, 10)).toEqual([stays]);
  });

  it.each([
    ["an idle chain", IDLE_MS, 0, [16, 17]],
    ["a slow chain", 5 * IDLE_MS, 0, [16, 17]],
    ["a chain of 20 times as many blocks", IDLE_MS / 20, 0, [206, 207]],
    ["a busy chain that was halted for an hour", IDLE_MS / 20, 3_600_000, [206, 207]],
  ])(
    "drops what nobody included on %s once blocks and time have passed",
    (_, blockMs, haltMs, heights) => {
      const pool = poolOf({ ttlBlocks: 10 });
      const droppedAt: number[] = [];
      for (let height = 1; height <= 300; height++) {
        const timestampMs = height * blockMs + (height > 5 ? haltMs : 0);
        const { tooOld: expired } = pool.removeCommitted([], { height, timestampMs });
        droppedAt.push(...expired.map(() => height));
        if (height === 5 || height === 6) admit(pool, payAll([coin(height)], 1), height);
        pool.checkInvariants();
      }
      expect(droppedAt).toEqual(heights);
    },
  );

  it("drops on request a transaction and its descendants", () => {
    const pool = poolOf();
    const chain = chainFrom(0, 3);
    for (const tx of chain) admit(pool, tx);
    expect(pool.remove(idOf(chain[1] as Transaction))).toHaveLength(2);
    pool.checkInvariants();
    expect(pool.remove("00")).toEqual([]);
    expect(selected(pool, 1_000_000, 10)).toEqual([chain[0]]);
  });
});
