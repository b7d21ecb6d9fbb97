// Makes the coins of a load out of one large coin of a funded key: split into a few, and these into hundreds each.
// Two blocks later all are final. What the load does not need stays with the key, for the next one.

import * as z from "zod";
import { encodeTransaction } from "../../codec/chain.ts";
import { fromHex, toHex } from "../../codec/hex.ts";
import { addressOf } from "../../crypto/address.ts";
import { openSigningKey, type SigningKey } from "../../crypto/keys.ts";
import { type KeyPair, keyHashOf } from "../../crypto/pure-keys.ts";
import { addressNetworkOf } from "../../genesis.ts";
import type { Satoshi, Transaction } from "../../types/chain.ts";
import { CodedError } from "../../types/errors.ts";
import { askAll, listOf, type Question } from "../rpc-batch.ts";
import { type Accounts, afterFee, type FeeRules, type OwnedCoin } from "./accounts.ts";
import { type Coin, coinsOf, payCoin } from "./signed-payment.ts";

/** Outputs of one payment that makes coins: at most 512, and 64 KiB. */
const SPLIT = 250;
/** Below the time that an answer may take. */
const WAIT_MS = 25_000;
/** A coin pays thousands of fees, and each costs a thousandth of it at least. */
const LEAST_COIN: Satoshi = 100_000_000n;
const MOST_PART: Satoshi = 10n * LEAST_COIN * BigInt(SPLIT);

const Chain = z.object({
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  genesisHash: z.string(),
  blocks: z.int(),
});
const Pool = z.object({
  minFeeSatoshi: z.string().transform(BigInt),
  feePermille: z.int(),
});
const Unspent = listOf(z.object({ txid: z.string(), vout: z.int(), satoshi: z.string() }));

const question = (method: string, ...params: readonly unknown[]): Question => ({ method, params });

export interface ChainRules {
  readonly genesisHash: Uint8Array;
  readonly height: number;
  readonly profile: z.output<typeof Chain>["profile"];
  readonly rules: FeeRules;
}

async function one<T>(url: string, asked: Question, schema: z.ZodType<T>): Promise<T> {
  const [answer] = await askAll(url, [asked], schema);
  if (answer === undefined) throw new RangeError("a question without an answer");
  return answer;
}

/** What payments of this network need to know. */
export async function chainRules(url: string): Promise<ChainRules> {
  const { genesisHash, blocks, profile } = await one(url, question("getblockchaininfo"), Chain);
  const pool = await one(url, question("getmempoolinfo"), Pool);
  const rules = { minFee: pool.minFeeSatoshi, feePermille: pool.feePermille };
  return { genesisHash: fromHex(genesisHash, 32), height: blocks, profile, rules };
}

export interface Funder {
  /** RPC of a member. */
  readonly url: string;
  readonly keys: KeyPair;
  readonly chain: ChainRules;
}

/** Hands a transaction in, and waits until it is final. */
async function settle(url: string, tx: Transaction): Promise<void> {
  const txid = await one(
    url,
    question("sendrawtransaction", toHex(encodeTransaction(tx))),
    z.string(),
  );
  await one(
    url,
    question("waitfortransaction", txid, WAIT_MS),
    z.object({ txid: z.literal(txid) }),
  );
}

/** The largest coin of the key. */
async function largestCoin({ url, keys, chain }: Funder): Promise<Coin> {
  const address = addressOf(keys.publicKey, addressNetworkOf(chain.profile));
  const [coin] = await one(url, question("listunspent", address, 1), Unspent);
  if (coin === undefined)
    throw new CodedError("FUNDS_INSUFFICIENT", `${address} holds no coin to pay with`);
  const { txid, vout, satoshi } = coin;
  return { value: BigInt(satoshi), outPoint: { txid: fromHex(txid, 32), index: vout } };
}

/**
 * So many coins of equal value, spread over the accounts.
 * @throws CodedError FUNDS_INSUFFICIENT where the key holds too little, and those of the RPC.
 */
export async function makeCoins(
  funder: Funder,
  accounts: Accounts,
  shape: { readonly coins: number; readonly accounts: number },
): Promise<readonly OwnedCoin[]> {
  const { url, chain } = funder;
  const key: SigningKey = openSigningKey(Uint8Array.from(funder.keys.seed));
  try {
    const coin = await largestCoin(funder);
    const parts = Math.ceil(shape.coins / SPLIT);
    const available = afterFee(coin.value, chain.rules);
    const change = available - MOST_PART * BigInt(parts);
    const hasChange = change >= LEAST_COIN;
    const part = hasChange ? MOST_PART : available / BigInt(parts);
    const value = afterFee(part, chain.rules) / BigInt(SPLIT);
    if (value < LEAST_COIN)
      throw new CodedError("FUNDS_INSUFFICIENT", `${shape.coins} coins would be worth too little`);
    const own = { value: part, address: keyHashOf(key.publicKey) };
    const first = payCoin(
      coin,
      [
        ...Array.from({ length: parts }, () => own),
        ...(hasChange ? [{ ...own, value: change }] : []),
      ],
      key,
      chain.genesisHash,
    );
    await settle(url, first);
    const owners = Array.from({ length: SPLIT }, (_, place) => place % shape.accounts);
    const outputs = owners.map((owner) => accounts.output(owner, value));
    const splits = coinsOf(first)
      .slice(0, parts)
      .map((one) => payCoin(one, outputs, key, chain.genesisHash));
    await Promise.all(splits.map((split) => settle(url, split)));
    return splits
      .flatMap((split) =>
        coinsOf(split).map((made, place) => ({ ...made, owner: owners[place] ?? 0 })),
      )
      .slice(0, shape.coins);
  } finally {
    key.destroy();
  }
}
