// The mempool with transactions of version 2: one for each payment, replacement and expiry.

import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import {
  ledgerWorld,
  outputOf,
  type PaymentChoice,
  payAll,
  payOnce,
  sampleGenesis,
  walletOf,
} from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { MAX_TX_LIFETIME_MS } from "@timecoin/protocol/types/limits";
import { describe, expect, it } from "vitest";
import {
  DEFAULT_MEMPOOL_LIMITS,
  MAX_REPLACEMENTS,
  Mempool,
  type MempoolLimits,
  MIN_BID_MS,
} from "./mempool.ts";

const world = ledgerWorld(sampleGenesis(8, { rulesVersion: 4, feePermille: 0 }));
const HEAD_MS = world.head.timestampMs;
const FEE = 20_000n;
const { minFee } = world.params;
const coin = (i: number): Utxo => world.utxos[i] as Utxo;
const attempt = (from: Utxo, choice: PaymentChoice = {}): Transaction =>
  payOnce([from], 1, { name: "rent", payer: walletOf(0).address, ...choice });

function scene(limits: Partial<MempoolLimits> = {}, rules = world.rules) {
  const pool = new Mempool(rules, { ...DEFAULT_MEMPOOL_LIMITS, ...limits });
  const rows = new Map(world.utxos.map((utxo) => [outPointKey(utxo.outPoint), utxo]));
  const view = { utxo: (at: OutPoint) => rows.get(outPointKey(at)) };
  const admit = (tx: Transaction, nowMs = HEAD_MS): string => {
    const result = pool.admit(identify(tx), view, { ...world.head, nowMs });
    pool.checkInvariants();
    return result.ok ? "admitted" : result.code;
  };
  const commit = (timestampMs: number, ...transactions: Transaction[]) => {
    const all = transactions.map(identify);
    for (const { marker } of all) if (marker) rows.set(outPointKey(marker), coin(0));
    const removal = pool.removeCommitted(all, { height: 1, timestampMs });
    pool.checkInvariants();
    return removal;
  };
  return { pool, admit, commit, held: () => [...pool.entries()].map(({ tx }) => tx) };
}

describe("a second transaction of a pending payment", () => {
  it.each([0, 2])("needs the minimum fee more, with coin %i", (i) => {
    const { admit, held } = scene();
    const first = attempt(coin(0));
    admit(first);
    admit(payAll([outputOf(first, 0)], 2));
    expect(admit(attempt(coin(i), { fee: FEE + minFee - 1n }))).toBe("TX_PAYMENT_PENDING");
    const second = attempt(coin(i), { fee: FEE + minFee });
    expect(admit(second)).toBe("admitted");
    expect(held()).toEqual([second]);
    expect(admit(first)).toBe("TX_PAYMENT_PENDING");
  });

  it("changes nothing if it is forged, builds on the first, or takes the coin of another payment", () => {
    const { admit, held } = scene();
    const kept = [attempt(coin(0)), payOnce([coin(2)], 1)] as const;
    for (const tx of kept) admit(tx);
    const fee = 2n * FEE;
    const forged = { ...attempt(coin(0), { fee }), witnesses: kept[0].witnesses };
    const tried = [forged, attempt(outputOf(kept[0], 0), { fee }), attempt(coin(2), { fee })];
    expect(tried.map((tx) => admit(tx))).toEqual(["TX_SIGNATURE", "TX_CONFLICT", "TX_CONFLICT"]);
    expect(held()).toEqual(kept);
  });

  it("takes the place of the first in a full pool and a full family", () => {
    const { admit, held } = scene({ maxTxs: 2, maxDescendants: 1 });
    const parent = payAll([coin(0)], 0, 10n * FEE);
    const second = attempt(outputOf(parent, 0), { fee: 2n * FEE });
    for (const tx of [parent, attempt(outputOf(parent, 0)), second]) admit(tx);
    expect(held()).toEqual([parent, second]);
  });

  it("is refused after a bounded number of replacements", () => {
    const { admit } = scene();
    const verdicts = Array.from({ length: MAX_REPLACEMENTS + 2 }, (_, i) =>
      admit(attempt(coin(0), { fee: FEE + BigInt(i) * minFee })),
    );
    expect(verdicts.indexOf("TX_PAYMENT_PENDING")).toBe(MAX_REPLACEMENTS + 1);
  });
});

describe("a block", () => {
  it("with another transaction of the payment removes the pending one, and no further one enters", () => {
    const { admit, commit } = scene();
    const first = attempt(coin(0));
    for (const tx of [first, payAll([outputOf(first, 0)], 2), payAll([coin(3)], 2)]) admit(tx);
    expect(commit(HEAD_MS + 1, attempt(coin(2))).superseded).toHaveLength(2);
    const late = [first, attempt(coin(3)), attempt(coin(4), { expiresAtMs: 1 })];
    expect(new Set(late.map((tx) => admit(tx)))).toEqual(new Set(["TX_PAYMENT_ID_USED"]));
  });

  it("that spends the coin of a pending payment makes way for its next transaction", () => {
    const { admit, commit } = scene();
    admit(attempt(coin(0)));
    commit(HEAD_MS + 1, payAll([coin(0)], 5));
    expect(admit(attempt(coin(2)))).toBe("admitted");
  });

  it("removes exactly what no later block may hold, with its descendants, also after a halt", () => {
    const { admit, commit, pool } = scene();
    const all = [500, 501, 2_000, 86_400_000, 86_400_001].map((afterMs, i) =>
      payOnce([coin(i)], 1, { expiresAtMs: HEAD_MS + afterMs }),
    );
    for (const tx of [...all, payAll([outputOf(all[0] as Transaction, 0)], 2)]) admit(tx);
    const expired = [499, 500, 1_999, 86_400_000].map((ms) => commit(HEAD_MS + ms).expired.length);
    expect([expired, pool.size]).toEqual([[0, 2, 1, 2], 1]);
  });
});

describe("an expiry", () => {
  const DAY_MS = 86_400_000;

  it.each([
    [0, 0, "TX_EXPIRED"],
    [1, DAY_MS, "admitted"],
    [MAX_TX_LIFETIME_MS + 2, 0, "TX_EXPIRY_TOO_LATE"],
    [MAX_TX_LIFETIME_MS + DAY_MS, DAY_MS, "admitted"],
    [MAX_TX_LIFETIME_MS, -DAY_MS, "admitted"],
  ])("%i ms after the head, by a clock that is %i ms after it: %s", (afterMs, clockMs, verdict) => {
    const tx = attempt(coin(0), { expiresAtMs: HEAD_MS + afterMs });
    expect(scene().admit(tx, HEAD_MS + clockMs)).toBe(verdict);
  });

  it("that is near takes the priority from a high fee", () => {
    const { admit } = scene({ maxTxs: 1 });
    admit(payAll([coin(2)], 1));
    const bid = (afterMs: number) =>
      admit(attempt(coin(0), { fee: 10n * FEE, expiresAtMs: HEAD_MS + afterMs }));
    expect([bid(MIN_BID_MS - 1), bid(MIN_BID_MS + 1)]).toEqual(["MEMPOOL_FULL", "admitted"]);
  });

  it("is not judged under older rules, which refuse the version", () => {
    const { admit } = scene({}, ledgerWorld().rules);
    expect(admit(attempt(coin(0), { expiresAtMs: 1 }))).toBe("TX_VERSION");
  });
});
