// The RPC calls that a load makes before and after its payments: chain rules, coins of a key, and finality. Every
// function throws CodedError RPC_UNREACHABLE or RPC_BAD_ANSWER.

import { fromHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError } from "@timecoin/protocol/types/errors";
import { nameOf, type Target } from "@timecoin/sdk/client/endpoint";
import {
  ask,
  askAll,
  createRpcClient,
  listOf,
  RemoteError,
  type RpcCall,
  rpcCall,
} from "@timecoin/sdk/client/rpc-client";
import type { Schema } from "@timecoin/sdk/validate";
import * as z from "zod";
import type { FeeRules } from "./accounts.ts";
import type { Coin } from "./signed-payment.ts";

/** A node lists at most this many outputs per call. */
const MAX_UNSPENT = 10_000;
const SUBMIT_MS = 30_000;

const satoshi = z
  .string()
  .regex(/^\d{1,20}$/)
  .transform(BigInt);
const hash = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .transform((hex) => fromHex(hex, 32));

const Chain = z.object({
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  genesisHash: hash,
  blocks: z.int(),
  caughtUp: z.boolean(),
});
const Pool = z.object({
  minFeeSatoshi: satoshi,
  feePermille: z.int(),
  dustSatoshi: satoshi,
  rulesVersion: z.int().default(1),
});
const Unspent = listOf(
  z.object({ txid: hash, vout: z.int(), satoshi, spentByPending: z.boolean() }),
);

export interface ChainRules {
  readonly genesisHash: Uint8Array;
  readonly height: number;
  readonly isCaughtUp: boolean;
  readonly profile: z.output<typeof Chain>["profile"];
  readonly rules: FeeRules;
}

async function askOne<T>(url: Target, call: RpcCall, schema: Schema<T>): Promise<T> {
  const [result] = await askAll(url, [call], schema);
  if (result === undefined) throw new RangeError("a call without a result");
  return result;
}

export async function chainRules(url: Target): Promise<ChainRules> {
  const info = await askOne(url, rpcCall("getblockchaininfo"), Chain);
  const pool = await askOne(url, rpcCall("getmempoolinfo"), Pool);
  return {
    genesisHash: info.genesisHash,
    height: info.blocks,
    isCaughtUp: info.caughtUp,
    profile: info.profile,
    rules: {
      rulesVersion: pool.rulesVersion,
      minFee: pool.minFeeSatoshi,
      feePermille: pool.feePermille,
      dust: pool.dustSatoshi,
    },
  };
}

export const addressOn = ({ profile }: ChainRules, publicKey: Uint8Array): string =>
  addressOf(publicKey, addressNetworkOf(profile));

export interface ListedCoin extends Coin {
  /** A pending transaction spends it. */
  readonly isHeld: boolean;
}

/** Sorted by value, largest first. */
export async function coinsAt(url: Target, address: string): Promise<readonly ListedCoin[]> {
  const unspent = await askOne(url, rpcCall("listunspent", address, MAX_UNSPENT), Unspent);
  return unspent.map(({ txid, vout, satoshi: value, spentByPending }) => ({
    value,
    outPoint: { txid, index: vout },
    isHeld: spentByPending,
  }));
}

/** Repeats the payment while the node is busy. @throws also CodedError RPC_BUSY, if it stays so. */
export async function submit(url: Target, hex: string, signal?: AbortSignal): Promise<string> {
  const client = createRpcClient(url, { timeoutMs: SUBMIT_MS, signal });
  try {
    return await ask(client, "sendrawtransaction", { hex }, z.string());
  } catch (cause) {
    if (!(cause instanceof RemoteError)) throw cause;
    const code = cause.code === "RPC_BUSY" ? "RPC_BUSY" : "RPC_BAD_ANSWER";
    throw new CodedError(
      code,
      `${nameOf(url)}: sendrawtransaction: ${cause.code}: ${cause.message}`,
      {
        cause,
        action: cause.action,
      },
    );
  }
}

export async function awaitFinal(url: Target, txid: string, waitMs: number): Promise<void> {
  const Final = z.object({ txid: z.literal(txid) });
  await askOne(url, rpcCall("waitfortransaction", txid, waitMs), Final);
}
