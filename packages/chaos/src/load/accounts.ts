// The accounts of a load. Their keys are derived from the payer's secret, so nobody else can spend from them and the
// payer can always recover its coins. A payment sends a whole coin to the next account, so coins are never split.

import { createHmac } from "node:crypto";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey, publicKeyOfNative, type SigningKey } from "@timecoin/protocol/crypto/keys";
import { KEY_HASH_BYTES, keyHashOf, type Seed } from "@timecoin/protocol/crypto/pure-keys";
import { type LedgerParams, minimumFee, TX_VERSION } from "@timecoin/protocol/ledger/params";
import type { Satoshi, Transaction, TxOutput, UnixMs } from "@timecoin/protocol/types/chain";
import { type Coin, coinsOf, payAsClient } from "./signed-payment.ts";

/** A node keeps a payment's marker for about this long. A payment that waits longer is signed again. */
export const LIFETIME_MS = 600_000;

/** A coin and the index of its owner among the accounts. */
export interface OwnedCoin extends Coin {
  readonly owner: number;
}

/** A payment that is ready to be sent. */
export interface SignedPayment {
  readonly txid: string;
  readonly hex: string;
  /** The coin that the payment creates. */
  readonly coin: OwnedCoin;
}

export type FeeRules = Pick<LedgerParams, "rulesVersion" | "minFee" | "feePermille" | "dust">;

/** The value that remains after the minimum fee. */
export const afterFee = (value: Satoshi, rules: FeeRules): Satoshi =>
  value - minimumFee(value, rules);

export interface AccountsOptions {
  /** Number of accounts that pay each other. */
  readonly count: number;
  /** The payer's seed. */
  readonly secret: Seed;
  /** Loads of one payer with different labels share no account. */
  readonly label: string;
  readonly genesisHash: Uint8Array;
  readonly rules: FeeRules;
  /** The time from which expiries count. */
  readonly unixMs?: () => UnixMs;
}

export class Accounts {
  readonly #options: AccountsOptions;
  readonly #keys = new Map<number, SigningKey>();

  constructor(options: AccountsOptions) {
    this.#options = options;
  }

  /** Also works for an account beyond `count`, which an earlier load may have used. */
  publicKey(account: number): Uint8Array {
    return this.#keys.get(account)?.publicKey ?? publicKeyOfNative(this.#seed(account));
  }

  output(account: number, value: Satoshi): TxOutput {
    return { value, address: keyHashOf(this.#key(account).publicKey) };
  }

  /** Whether the coin can be spent once more and still cover the fee for its return. */
  canPay({ value }: Coin): boolean {
    const { rules } = this.#options;
    return afterFee(afterFee(value, rules) - 1n, rules) >= rules.dust;
  }

  /**
   * Pays a coin to the next account.
   * @param less subtracted from the amount, so that two payments of one coin differ.
   */
  pay(coin: OwnedCoin, less: Satoshi = 0n): SignedPayment {
    const { count, rules } = this.#options;
    const owner = (coin.owner + 1) % count;
    const outputs = [this.output(owner, afterFee(coin.value, rules) - less)];
    const tx = this.#sign(coin, outputs);
    const [made] = coinsOf(tx);
    if (made === undefined) throw new RangeError("a payment without an output");
    return { ...named(tx), coin: { ...made, owner } };
  }

  /** A payment with an invalid signature, which leaves the coin unspent. Each serial gives a different txid. */
  payFalsely(coin: OwnedCoin, serial: number): SignedPayment {
    const { rules, genesisHash } = this.#options;
    const address = sha256(new TextEncoder().encode(String(serial))).slice(0, KEY_HASH_BYTES);
    const key = this.#key(coin.owner);
    const outputs = [{ value: afterFee(coin.value, rules), address }];
    const { body } = this.#sign(coin, outputs);
    const signature = key.sign(genesisHash);
    return { ...named({ body, witnesses: [{ publicKey: key.publicKey, signature }] }), coin };
  }

  /** One payment that spends coins of several accounts. */
  gather(coins: readonly OwnedCoin[], output: TxOutput): Pick<SignedPayment, "txid" | "hex"> {
    const inputs = coins.map(({ outPoint }) => outPoint);
    const body = { version: TX_VERSION, inputs, outputs: [output], payload: new Uint8Array() };
    const message = txSignBytes(this.#options.genesisHash, txidOf(body));
    const witnesses = coins.map(({ owner }) => {
      const key = this.#key(owner);
      return { publicKey: key.publicKey, signature: key.sign(message) };
    });
    return named({ body, witnesses });
  }

  #sign(coin: OwnedCoin, outputs: readonly TxOutput[]): Transaction {
    const { genesisHash, rules, unixMs = Date.now } = this.#options;
    const [rulesVersion, expiresAtMs] = [rules.rulesVersion ?? 1, unixMs() + LIFETIME_MS];
    const signing = { genesisHash, rulesVersion, expiresAtMs };
    return payAsClient(coin, outputs, this.#key(coin.owner), signing);
  }

  /** This derivation must never change: it is how the coins of a killed load are recovered. */
  #seed(account: number): Seed {
    const { secret, label, genesisHash } = this.#options;
    const hmac = createHmac("sha256", secret).update(genesisHash);
    return Uint8Array.from(hmac.update(`timecoin load ${label}, account ${account}`).digest());
  }

  #key(account: number): SigningKey {
    const key = this.#keys.get(account) ?? openSigningKey(this.#seed(account));
    this.#keys.set(account, key);
    return key;
  }
}

const named = (tx: Transaction): { readonly txid: string; readonly hex: string } => ({
  txid: toHex(txidOf(tx.body)),
  hex: toHex(encodeTransaction(tx)),
});
