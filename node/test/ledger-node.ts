// A FakeNode that admits only what the ledger's rules accept, for tests of wallets.

import { toHex } from "@timecoin/protocol/codec/hex";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { type KeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { outputsOf } from "@timecoin/protocol/ledger/utxo-view";
import {
  checkSpend,
  checkWitnesses,
  identify,
} from "@timecoin/protocol/ledger/validate-transaction";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import { ok, type Result } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { currentParams } from "../src/rpc/node-api.ts";
import { FakeNode, outPointKey } from "./fake-node.ts";

export class LedgerNode extends FakeNode {
  override submit = (transaction: Transaction): Result<Uint8Array> => {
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
    this.utxos.splice(0, Infinity, ...this.#unspent());
    this.commit([...this.pending.values()]);
  }

  #unspent(): readonly Utxo[] {
    const height = this.blocks.length + 1;
    const made = [...this.pending.values()].flatMap((tx) => outputsOf(tx, txidOf(tx.body), height));
    return [...this.utxos, ...made].filter(({ outPoint }) => !this.api.mempool.isSpent(outPoint));
  }
}
