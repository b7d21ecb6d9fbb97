// Verifies the values that a node reports for the coins of a version 1 transaction. Such a transaction states no fee, so
// a malicious node could understate a coin and turn the difference into fee. A txid commits to the values, so the
// creating transaction is fetched and hashed. The id of a reward or bond payout is the hash of its own value. A genesis
// output is checked against the genesis file, if one was given.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { payoutIdOf, txidOf } from "@timecoin/protocol/crypto/ids";
import type { Genesis } from "@timecoin/protocol/genesis";
import type { Satoshi, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod/mini";
import { isNotShown } from "../client/error-code.ts";
import type { RpcClient } from "../client/rpc-client.ts";
import type { Coin } from "./build-transfer.ts";

const Found = z.object({ hex: z.string() });

export interface InputTrust {
  readonly client: RpcClient;
  readonly genesisHash: Uint8Array;
  /** The owner's 20-byte key hash. */
  readonly address: Uint8Array;
  /** If undefined, the node's values for genesis outputs are trusted. */
  readonly genesis: Genesis | undefined;
  /** Trust the node's value if it has pruned the transaction that created a coin. */
  readonly isNodeTrusted: boolean;
  /** The node's responses by txid, so that a transaction that created many of the coins is fetched once. */
  readonly makers?: Map<string, unknown>;
}

/** @throws CodedError COIN_UNPROVEN if the node lacks the transaction, as after joining by snapshot. */
async function makerOf(coin: Coin, { client, isNodeTrusted }: InputTrust): Promise<unknown> {
  const txid = toHex(coin.outPoint.txid);
  try {
    return await client.call("gettransaction", { txid });
  } catch (error) {
    if (!isNotShown(error)) throw error;
    if (isNodeTrusted) return undefined;
    const reason = `${client.url} no longer has transaction ${txid}, which made one of the coins`;
    throw new CodedError("COIN_UNPROVEN", reason, { cause: error });
  }
}

/** Undefined if the transaction did not create the coin. */
const valueIn = ({ body }: Transaction, { txid, index }: Coin["outPoint"]): Satoshi | undefined =>
  equalBytes(txidOf(body), txid) ? body.outputs[index]?.value : undefined;

async function realValue(
  coin: Coin,
  trust: InputTrust,
): Promise<{ readonly value: Satoshi | undefined; readonly maker?: string }> {
  const { outPoint, value, height = 0 } = coin;
  const { txid, index } = outPoint;
  if (equalBytes(txid, trust.genesisHash)) {
    return {
      value: trust.genesis === undefined ? value : trust.genesis.allocations[index]?.amount,
    };
  }
  const payoutId = payoutIdOf({ height, value, address: trust.address });
  if (equalBytes(txid, payoutId)) return { value };
  const result = trust.makers?.get(toHex(txid)) ?? (await makerOf(coin, trust));
  trust.makers?.set(toHex(txid), result);
  if (result === undefined) return { value };
  const maker = Found.safeParse(result).data?.hex;
  if (maker === undefined) return { value: undefined };
  return { value: valueIn(decodeTransaction(fromHex(maker)), outPoint), maker };
}

/**
 * Returns the transaction that created the coin, as hex, if that is its proof.
 * @throws CodedError RPC_BAD_ANSWER if the coin's value differs from what the node reported.
 */
export async function checkInput(coin: Coin, trust: InputTrust): Promise<string | undefined> {
  const { value, maker } = await realValue(coin, trust);
  if (value === coin.value) return maker;
  const name = `${toHex(coin.outPoint.txid)}:${coin.outPoint.index}`;
  throw new CodedError(
    "RPC_BAD_ANSWER",
    `${trust.client.url}: output ${name} does not have the value that the node reports; do not trust this node`,
  );
}
