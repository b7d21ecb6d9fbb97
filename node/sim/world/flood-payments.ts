// The chain of a run under load, and the payments that flood it. Its blocks hold few transactions, so admission windows
// close after a few dozen payments and the run stays cheap.

import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Transaction } from "@timecoin/protocol/types/chain";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import { type Chain, type ChainOptions, paymentAfter, WALLETS, walletKey } from "./chain.ts";

/** Consecutive wallets. */
export interface Wallets {
  readonly first: number;
  readonly count: number;
}

/** Shared among the clients of a run. */
export const CLIENT_WALLETS: Wallets = { first: WALLETS, count: 48 };
/** Spent by Byzantine validators. */
export const FLOODER_WALLETS: Wallets = { first: WALLETS + CLIENT_WALLETS.count, count: 24 };

export const BUSY_CHAIN = {
  wallets: FLOODER_WALLETS.first + FLOODER_WALLETS.count,
  parameters: { maxBlockTxs: 16 },
} as const satisfies ChainOptions;

/** By chain and wallet. Runs share them, as transactions are immutable. */
const signed = new WeakMap<Chain, Transaction[][]>();

/** `depth` payments of one wallet to itself, each of which spends the one before. */
export function paymentsOf(chain: Chain, wallet: number, depth: number): readonly Transaction[] {
  const byWallet = signed.get(chain) ?? [];
  signed.set(chain, byWallet);
  const payments = byWallet[wallet] ?? [];
  byWallet[wallet] = payments;
  while (payments.length < depth) payments.push(paymentAfter(chain, wallet, payments.at(-1)));
  return payments.slice(0, depth);
}

export const walletsIn = ({ first, count }: Wallets): number[] =>
  Array.from({ length: count }, (_, i) => first + i);

/** An unspent output, and the wallet that owns it. */
export interface Coin extends Pick<Utxo, "outPoint" | "value"> {
  readonly wallet: number;
}

export interface CoinSpend {
  readonly coins: readonly Coin[];
  readonly to: number;
  /** With two outputs, the value is split equally. With more, all but the first are small. */
  readonly outputs: number;
  readonly fee: bigint;
  readonly payload?: Uint8Array;
}

const SMALL_OUTPUT = 2_000n;

/** Spends coins of any wallets to one wallet. */
export function spendOf({ genesisHash }: Chain, spend: CoinSpend): Transaction {
  const { coins, to, outputs: count, fee, payload = new Uint8Array(0) } = spend;
  const address = keyHashOf(walletKey(to).publicKey);
  const total = coins.reduce((sum, { value }) => sum + value, -fee);
  const part = count === 2 ? total / 2n : SMALL_OUTPUT;
  const others = Array.from({ length: count - 1 }, () => ({ value: part, address }));
  const outputs = [{ value: total - part * BigInt(count - 1), address }, ...others];
  const body = { version: 1, inputs: coins.map(({ outPoint }) => outPoint), outputs, payload };
  const signBytes = txSignBytes(genesisHash, txidOf(body));
  const witnesses = coins
    .map(({ wallet }) => walletKey(wallet))
    .map((key) => ({ publicKey: key.publicKey, signature: key.sign(signBytes) }));
  return { body, witnesses };
}

/** The outputs of a transaction that pays `wallet` alone. */
export function coinsOf({ body }: Transaction, wallet: number): Coin[] {
  const txid = txidOf(body);
  return body.outputs.map(({ value }, index) => ({ outPoint: { txid, index }, value, wallet }));
}
