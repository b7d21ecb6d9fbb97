import { describe, expect, it } from "vitest";
import {
  checkedOf,
  commitOf,
  ledgerWorld,
  payOnce,
  sampleGenesis,
  VALIDATORS,
  walletOf,
} from "../../test/ledger-fixtures.ts";
import { NaiveMarkers } from "../../test/naive/naive-markers.ts";
import { toHex } from "../codec/hex.ts";
import { isMarkerRow, outPointText } from "../codec/out-point.ts";
import { txidOf, witnessIdOf } from "../crypto/ids.ts";
import { markerOutPointOf, UNNAMED } from "../crypto/payment-id.ts";
import type { PaymentTerms, Transaction } from "../types/chain.ts";
import type { Utxo } from "../types/ledger.ts";
import {
  MAX_BLOCK_TXS,
  MAX_GENESIS_DURATION_MS,
  MAX_TX_LIFETIME_MS,
  UNNAMED_MARKER_MS,
} from "../types/limits.ts";
import { applyBlock, txRootOf } from "./apply-block.ts";
import { buildBlock } from "./build-block.ts";
import {
  BlockMarkers,
  countMarkers,
  findMarker,
  MAX_DELETION_STEPS,
  type MarkerRows,
  markerEndOf,
} from "./markers.ts";
import { identify } from "./validate-transaction.ts";

class Rows extends Map<string, Utxo> {
  readonly view: MarkerRows = {
    utxo: (at) => this.get(outPointText(at)),
    put: (row) => void this.set(outPointText(row.outPoint), row),
    delete: (row) => void this.delete(outPointText(row.outPoint)),
  };
}

const world = ledgerWorld(sampleGenesis(8, { rulesVersion: 4, slotReward: 0n }));
const START_MS = world.head.timestampMs;
const EXPIRY_MS = START_MS + 5_000;
const payer = walletOf(0).address;
const termsOf = ({ body }: Transaction) => body.terms as PaymentTerms;

/** An attempt at the one payment of these tests, from the coin of a wallet. */
const attempt = (wallet: number, choice: Partial<PaymentTerms> = {}): Transaction =>
  payOnce([world.utxos[wallet] as Utxo], 7, {
    name: "invoice 17",
    payer,
    expiresAtMs: EXPIRY_MS,
    ...choice,
  });

class Chain {
  readonly rows = new Rows(world.utxos.map((utxo) => [outPointText(utxo.outPoint), utxo]));
  readonly view = this.rows.view;
  head = world.head;

  #build(timestampMs: number, transactions: readonly Transaction[]) {
    const { view, head } = this;
    const lastCommit = head.height === 0 ? undefined : commitOf(head.height, head.blockHash);
    const proposer = VALIDATORS[0]?.publicKey ?? new Uint8Array();
    // Checked against the genesis, as by a mempool that admitted them then.
    const candidates = checkedOf(transactions, new Chain().view, world.rules);
    const draft = { view, head, lastCommit, round: 0, proposer, timestampMs, evidence: [] };
    return buildBlock({ ...draft, candidates }, world.rules);
  }

  /** Adds the block of an honest leader, and returns the candidates that it refused. */
  next(timestampMs: number, ...transactions: Transaction[]): Transaction[] {
    const { view, head } = this;
    const { block, applied, refused } = this.#build(timestampMs, transactions);
    expect(applyBlock({ view, head, block }, world.rules)).toEqual({ ok: true, value: applied });
    for (const row of applied.spent) view.delete(row);
    for (const row of applied.created) view.put(row);
    this.head = applied.head;
    return transactions.filter((tx) => refused.map(toHex).includes(toHex(witnessIdOf(tx))));
  }

  /** Why a node that has verified these transactions before rejects a block with them. */
  refusal(timestampMs: number, ...transactions: Transaction[]): string | undefined {
    const { block: empty } = this.#build(timestampMs, []);
    const header = { ...empty.header, txRoot: txRootOf(transactions.map(identify)) };
    const onHead = { view: this.view, head: this.head, block: { ...empty, header, transactions } };
    const applied = applyBlock(onHead, { ...world.rules, isVerified: () => true });
    return applied.ok ? undefined : applied.reason;
  }
}

describe("a payment id", () => {
  it("is paid once, within a block and in later ones", () => {
    const chain = new Chain();
    const [first, second] = [attempt(1), attempt(2)];
    expect(chain.refusal(START_MS + 1, first, second)).toMatch("transaction 1: TX_PAYMENT_ID_USED");
    expect(chain.next(START_MS + 1, first, second)).toEqual([second]);
    for (const again of [first, second]) {
      expect(chain.refusal(chain.head.timestampMs + 1, again)).toMatch("TX_PAYMENT_ID_USED");
      expect(chain.next(chain.head.timestampMs + 1, again)).toEqual([again]);
    }
  });

  it("belongs to its payer", () => {
    const first = attempt(1);
    const other = attempt(2, { payer: walletOf(2).address, paymentId: termsOf(first).paymentId });
    expect(new Chain().next(START_MS + 1, first, other)).toEqual([]);
  });

  it("is remembered with its place, and if it is named with its txid and order", () => {
    const chain = new Chain();
    const [unnamed, named] = [payOnce([world.utxos[3] as Utxo], 7), attempt(1)];
    chain.next(START_MS + 1, unnamed, named);
    const details = { txid: txidOf(named.body), orderHash: termsOf(named).orderHash };
    expect(
      [unnamed, named].map((tx) => findMarker(chain.view, markerOutPointOf(termsOf(tx)))),
    ).toEqual([
      { height: 1, position: 0 },
      { height: 1, position: 1, named: details },
    ]);
    expect([countMarkers(chain.view), chain.head.supply]).toEqual([2, world.head.supply - 40_000n]);
  });

  it("of an unnamed payment is free again a minute after its expiry", () => {
    const chain = new Chain();
    chain.next(START_MS + 1, attempt(1, { orderHash: UNNAMED }));
    const endMs = EXPIRY_MS + UNNAMED_MARKER_MS;
    const again = attempt(2, { orderHash: UNNAMED, expiresAtMs: endMs + 10 });
    expect(chain.next(endMs - 1, again)).toEqual([again]);
    // A block deletes markers after its transactions.
    expect(chain.next(endMs, again)).toEqual([again]);
    expect([...chain.rows.values()].filter(({ outPoint }) => isMarkerRow(outPoint))).toEqual([]);
    expect(chain.next(endMs + 1, again)).toEqual([]);
    expect(findMarker(chain.view, markerOutPointOf(termsOf(again)))).toMatchObject({ height: 4 });
  });

  it("of a named payment is remembered for 35 days after its expiry, and then leaves no row", () => {
    const terms = termsOf(attempt(1));
    expect(markerEndOf(terms)).toBe(EXPIRY_MS + 35 * 86_400_000);
    const rows = new Rows();
    const markers = new BlockMarkers(rows.view, 1);
    const named = { txid: new Uint8Array(32).fill(1), orderHash: terms.orderHash };
    markers.add(markerOutPointOf(terms), { height: 1, position: 0, named }, EXPIRY_MS);
    markers.finish(START_MS);
    expect(rows.size).toBe(5);
    new BlockMarkers(rows.view, 2).finish(EXPIRY_MS);
    expect(rows.size).toBe(0);
  });
});

describe("the expiry", () => {
  it.each([
    [0, undefined],
    [-1, "TX_EXPIRED"],
    [MAX_TX_LIFETIME_MS, undefined],
    [MAX_TX_LIFETIME_MS + 1, "TX_EXPIRY_TOO_LATE"],
  ])("%i ms after the block gives %s, for a leader and for the others", (aheadMs, code) => {
    const chain = new Chain();
    const tx = attempt(1, { expiresAtMs: EXPIRY_MS + aheadMs });
    // With valid transactions, only the root of the empty block is wrong.
    expect(chain.refusal(EXPIRY_MS, tx)).toMatch(code ?? "state root");
    expect(chain.next(EXPIRY_MS, tx)).toEqual(code === undefined ? [] : [tx]);
  });
});

describe("the deletion of markers", () => {
  it("is faster than blocks can add them", () => {
    expect(MAX_DELETION_STEPS).toBeGreaterThan(MAX_BLOCK_TXS + MAX_GENESIS_DURATION_MS / 1_000);
  });

  it("is bounded in each block, and continues within a second", () => {
    const [rows, naive] = [new Rows(), new NaiveMarkers()];
    const model = termsOf(attempt(1, { orderHash: UNNAMED }));
    const block = (height: number, timeMs: number, added: number): number => {
      const markers = new BlockMarkers(rows.view, height);
      for (let position = 0; position < added; position++) {
        const paymentId = new Uint8Array(16);
        paymentId.set([height, position >> 8, position & 0xff]);
        const terms = { ...model, paymentId };
        markers.add(markerOutPointOf(terms), { height, position }, markerEndOf(terms));
        naive.add(terms, "", { height, position });
      }
      markers.finish(timeMs);
      naive.end(height, timeMs);
      return countMarkers(rows.view);
    };
    for (const height of [1, 2]) block(height, START_MS + height, MAX_BLOCK_TXS);
    const endMs = markerEndOf(model);
    // 64 steps pass the seconds without markers.
    expect(block(3, endMs, 0)).toBe(64);
    const expected = naive
      .rows()
      .map(([key, bytes, height]) => [key.replace("/", ":"), toHex(bytes), height]);
    const actual = [...rows].map(([key, { address, height }]) => [key, toHex(address), height]);
    expect(actual.map(String).toSorted()).toEqual(expected.map(String).toSorted());
    expect([block(4, endMs + 1, 0), rows.size]).toEqual([0, 0]);
  });
});
