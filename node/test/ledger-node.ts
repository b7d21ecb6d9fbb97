// A FakeNode that admits only what the ledger's rules accept, for tests of wallets. Under rules version 4 it has the
// real mempool's rules, and writes markers.

import { toHex } from "@timecoin/protocol/codec/hex";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { isNamed, markerOutPointOf } from "@timecoin/protocol/crypto/payment-id";
import { type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { BlockMarkers, markerEndOf } from "@timecoin/protocol/ledger/markers";
import { outputsOf } from "@timecoin/protocol/ledger/utxo-view";
import {
  checkSpend,
  checkWitnesses,
  identify,
} from "@timecoin/protocol/ledger/validate-transaction";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { ok, type Result } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import { Mempool } from "../src/mempool/mempool.ts";
import { currentParams } from "../src/rpc/node-api.ts";
import { FakeNode, GENESIS_TIME_MS, outPointKey } from "./fake-node.ts";

export class LedgerNode extends FakeNode {
  readonly #verified = new Set<string>();

  constructor(rulesVersion = 1) {
    super();
    this.rulesVersion = rulesVersion;
  }

  override submit = (transaction: Transaction): Result<Uint8Array> => {
    if (this.rulesVersion >= PAYMENT_ID_RULES) return this.#admit(transaction);
    const unspent = this.#unspent();
    const utxo = (wanted: OutPoint): Utxo | undefined =>
      unspent.find(({ outPoint }) => outPointKey(outPoint) === outPointKey(wanted));
    const params = currentParams(this.api);
    const priced = checkSpend(identify(transaction), { utxo }, params);
    const checked = priced.ok
      ? checkWitnesses(priced.value, { params, verify: verifySignature })
      : priced;
    if (!checked.ok) return checked;
    this.pending.set(toHex(checked.value.txid), transaction);
    return ok(checked.value.txid);
  };

  /** Gives a key coins, as rewards. */
  reward({ publicKey }: KeyPair, ...values: readonly bigint[]): void {
    for (const value of values) {
      const payout = { height: this.utxos.length, value, address: keyHashOf(publicKey) };
      this.utxos.push({ ...payout, outPoint: { txid: payoutIdOf(payout), index: 0 } });
    }
  }

  /** Returns a function that puts the chain back to its present state. Later blocks then differ from the lost ones. */
  backUp(): () => void {
    const [height, utxos] = [this.blocks.length, [...this.utxos]];
    return () => {
      this.blocks.length = height;
      this.utxos.splice(0, Infinity, ...utxos);
      this.pending.clear();
      this.delayMs += 3_600_000;
    };
  }

  /** Makes all pending transactions final. */
  settle(): void {
    const height = this.blocks.length + 1;
    const timestampMs = GENESIS_TIME_MS + height * 1000 + this.delayMs;
    if (this.rulesVersion >= PAYMENT_ID_RULES) this.#keep(this.#mempool(timestampMs - 1));
    const transactions = [...this.pending.values()];
    const rows = new Map(this.#unspent().map((row) => [outPointKey(row.outPoint), row]));
    const markers = new BlockMarkers(
      {
        utxo: (outPoint) => rows.get(outPointKey(outPoint)),
        put: (row) => void rows.set(outPointKey(row.outPoint), row),
        delete: (row) => void rows.delete(outPointKey(row.outPoint)),
      },
      height,
    );
    for (const [position, { body }] of transactions.entries()) {
      const { terms } = body;
      if (terms === undefined) continue;
      const named = isNamed(terms) ? { txid: txidOf(body), orderHash: terms.orderHash } : undefined;
      markers.add(markerOutPointOf(terms), { height, position, named }, markerEndOf(terms));
    }
    markers.finish(timestampMs);
    this.utxos.splice(0, Infinity, ...rows.values());
    this.commit(transactions);
  }

  /** Those of the pending transactions that are still valid. Tests change `pending` and `utxos` directly. */
  #mempool(timestampMs = this.api.head().timestampMs) {
    const isVerified = (id: string): boolean => this.#verified.has(id);
    const pool = new Mempool({
      params: currentParams(this.api),
      verify: verifySignature,
      isVerified,
    });
    const rows = new Map(this.utxos.map((row) => [outPointKey(row.outPoint), row]));
    const view = { utxo: (outPoint: OutPoint) => rows.get(outPointKey(outPoint)) };
    const head = { height: this.blocks.length, timestampMs };
    const admit = (transaction: Transaction) => pool.admit(identify(transaction), view, head);
    for (const transaction of this.pending.values()) admit(transaction);
    return { pool, admit };
  }

  #keep({ pool }: { readonly pool: Mempool }): void {
    const entries = [...pool.entries()];
    this.pending.clear();
    for (const { txidHex, tx, id } of entries) {
      this.pending.set(txidHex, tx);
      this.#verified.add(id);
    }
  }

  #admit(transaction: Transaction): Result<Uint8Array> {
    const mempool = this.#mempool();
    const admitted = mempool.admit(transaction);
    this.#keep(mempool);
    return admitted.ok ? ok(admitted.value.entry.txid) : admitted;
  }

  #unspent(): readonly Utxo[] {
    const height = this.blocks.length + 1;
    const made = [...this.pending.values()].flatMap((tx) => outputsOf(tx, txidOf(tx.body), height));
    return [...this.utxos, ...made].filter(({ outPoint }) => !this.api.mempool.isSpent(outPoint));
  }
}
