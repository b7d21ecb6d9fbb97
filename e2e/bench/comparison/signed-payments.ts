// The payments of the benchmarks: one input and two outputs, from and to 1,000 addresses, all with the same fee. Our
// network and CometBFT with the ledger application get the same kind. From rules version 4 on, they have version 2.

import {
  type Coin,
  coinsOf,
  payAsClient,
  payCoin,
  type Signing,
} from "@timecoin/chaos/load/signed-payment";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Transaction, UnixMs } from "@timecoin/protocol/types/chain";
import { OfferedLoad } from "./offered-load.ts";
import { type ChainApi, type Encoded, Transactions } from "./transactions.ts";

const ADDRESSES = 1_000;
/** What a payment's second output holds, in satoshi. The first holds the rest, and is spent next. */
const PAID = 1_000n;
/** Twice the default minimum of rules version 2. */
const FLAT_FEE = 2_000n;
/** Outputs of a transaction that splits a coin. */
const SPLIT = 250;
/** The splits are spread over this many blocks: hashing all their outputs in one would outlast a round. */
const SPLIT_BLOCKS = 8;
const SPLIT_SECONDS = 300;
/** From its signing. A payment that expires would count as lost, so a longer load must name a longer time. */
export const LIFETIME_MS = 2 * 3_600_000;

export interface Account {
  readonly key: SigningKey;
  readonly address: Uint8Array;
}

export interface OwnedCoin extends Coin {
  readonly owner: Account;
}

/** A running network, and one large coin on it. */
export interface Funds {
  readonly api: ChainApi;
  readonly rpcUrls: readonly string[];
  readonly genesisHash: Uint8Array;
  readonly rulesVersion: number;
  readonly coin: OwnedCoin;
}

export interface FundingOptions {
  readonly splitBlocks?: number;
  readonly maker?: PaymentMaker | undefined;
  /** Returns the expiry of a payment that is signed now. */
  readonly expiry?: () => UnixMs;
}

export function accountOf(seed: Uint8Array): Account {
  const key = openSigningKey(seed);
  return { key, address: keyHashOf(key.publicKey) };
}

let accounts: readonly Account[] | undefined;

/** One of the 1,000 accounts, whose keys are the same in every run. */
export function accountAt(index: number): Account {
  accounts ??= Array.from({ length: ADDRESSES }, (_, one) =>
    accountOf(sha256(Buffer.from(`benchmark account ${one}`))),
  );
  const account = accounts[index % ADDRESSES];
  if (account === undefined) throw new RangeError(`there is no account ${index}`);
  return account;
}

const encoded = (tx: Transaction): Encoded => ({
  bytes: Buffer.from(encodeTransaction(tx)),
  txid: txidOf(tx.body),
});

/** Enough for a split under any rules. */
const splitFeeOf = ({ value }: Coin): bigint => value / 500n + 1_000n;

/** Rules version 1 ask for one permille. A node refuses a fee that is far above what its rules ask for. */
const feeOf = ({ value }: Coin, { rulesVersion }: Signing): bigint =>
  FLAT_FEE + (rulesVersion < 2 ? value / 1_000n : 0n);

/** Equal parts for the accounts from number `first` on. */
function split(coin: OwnedCoin, parts: number, first: number, genesisHash: Uint8Array) {
  const value = (coin.value - splitFeeOf(coin)) / BigInt(parts);
  const outputs = Array.from({ length: parts }, (_, index) => ({
    value,
    address: accountAt(first + index).address,
  }));
  const tx = payCoin(coin, outputs, coin.owner.key, genesisHash);
  const coins = coinsOf(tx).map((part, index) => ({ ...part, owner: accountAt(first + index) }));
  return { tx, coins };
}

/** Sends transactions that do not depend on each other, and waits until all are final. */
async function finalize(
  { api, rpcUrls }: Funds,
  all: readonly Transaction[],
  blocks = 1,
): Promise<void> {
  const transactions = new Transactions(api, all.length, (index) => {
    const tx = all[index];
    if (tx === undefined) throw new RangeError(`there is no transaction ${index}`);
    return encoded(tx);
  });
  const { sent, refusals } = await new OfferedLoad(rpcUrls, transactions.prepare(all.length)).send({
    mode: "window",
    size: Math.ceil(all.length / blocks),
    seconds: SPLIT_SECONDS,
    drainMs: SPLIT_SECONDS * 1_000,
    pollMs: 100,
  });
  const final = sent.filter(({ finalHeight }) => finalHeight !== undefined).length;
  if (final < all.length) {
    const codes = [...refusals.keys()].join(", ") || "none";
    throw new Error(`${final} of ${all.length} splits of a coin became final; refusals: ${codes}`);
  }
}

/**
 * Makes the payment with a given number, which must be asked for in order. Each of `coins` begins a chain, in which a
 * payment spends the first output of the one before it.
 */
export function paymentMaker(
  coins: readonly OwnedCoin[],
  signing: () => Signing,
): (index: number) => Encoded {
  const heads = [...coins];
  return (index) => {
    const chain = index % heads.length;
    const [coin, first] = [heads[chain], coins[chain]];
    if (coin === undefined || first === undefined)
      throw new Error("there are no coins to pay with");
    // Multiples of numbers that share no factor with 1,000 visit every account.
    const [owner, payee] = [accountAt(7 * index + 1), accountAt(13 * index + 500)];
    const terms = signing();
    const value = coin.value - PAID - feeOf(first, terms);
    const outputs = [
      { value, address: owner.address },
      { value: PAID, address: payee.address },
    ];
    const payment = encoded(payAsClient(coin, outputs, coin.owner.key, terms));
    heads[chain] = { value, owner, outPoint: { txid: payment.txid, index: 0 } };
    return payment;
  };
}

export type PaymentMaker = typeof paymentMaker;

/**
 * Like `paymentMaker`, but each receiver passes its whole coin on, so the number of unspent outputs is constant. The
 * fee suits rules version 2, and is so small that a coin lasts for millions of payments.
 */
export const wholeCoinPaymentMaker: PaymentMaker = (coins, signing) => {
  const heads = [...coins];
  return (index) => {
    const chain = index % heads.length;
    const coin = heads[chain];
    if (coin === undefined) throw new Error("there are no coins to pay with");
    // The second term gives the coin another receiver each time.
    const owner = accountAt(7 * index + Math.floor(index / heads.length) + 1);
    const value = coin.value - FLAT_FEE;
    const outputs = [{ value, address: owner.address }];
    const payment = encoded(payAsClient(coin, outputs, coin.owner.key, signing()));
    heads[chain] = { value, owner, outPoint: { txid: payment.txid, index: 0 } };
    return payment;
  };
};

/**
 * Splits the coin into `chains` final coins, at most 128,000, and returns the payments that spend them, none signed
 * yet. At most `chains` payments can be under way at once.
 */
export async function fundedPayments(
  funds: Funds,
  chains: number,
  options: FundingOptions = {},
): Promise<Transactions> {
  const { api, genesisHash, rulesVersion, coin } = funds;
  const { splitBlocks = SPLIT_BLOCKS, maker = paymentMaker } = options;
  const { expiry = () => Date.now() + LIFETIME_MS } = options;
  const root = split(coin, Math.ceil(chains / SPLIT), 0, genesisHash);
  await finalize(funds, [root.tx]);
  const leaves = root.coins.map((part, index) => split(part, SPLIT, index * SPLIT, genesisHash));
  await finalize(
    funds,
    leaves.map(({ tx }) => tx),
    splitBlocks,
  );
  const coins = leaves.flatMap((leaf) => leaf.coins).slice(0, chains);
  const signing = (): Signing => ({ genesisHash, rulesVersion, expiresAtMs: expiry() });
  return new Transactions(api, chains, maker(coins, signing));
}
