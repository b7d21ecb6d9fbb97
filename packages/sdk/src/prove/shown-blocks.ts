// Fetches encoded blocks from an untrusted node, and reads the parts that a payment needs. Nothing here is proven.

import { headerWithin, transactionsWithin } from "@timecoin/protocol/codec/block-parts";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { hashEncodedHeader } from "@timecoin/protocol/crypto/ids";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod/mini";
import { ask, type RpcClient } from "../client/rpc-client.ts";

const Encoded = z.object({ hex: z.string() });

/**
 * Decodes hex from an untrusted node.
 * @throws CodedError RPC_BAD_ANSWER
 */
export function decodeShown<T>(
  { url }: RpcClient,
  hex: string,
  decode: (bytes: Uint8Array) => T,
): T {
  try {
    return decode(fromHex(hex));
  } catch (cause) {
    if (!(cause instanceof CodedError)) throw cause;
    throw new CodedError("RPC_BAD_ANSWER", `${url}: ${cause.message}`, { cause });
  }
}

export async function getLightBlockHex(client: RpcClient, height: Height): Promise<string> {
  const { hex } = await ask(client, "getlightblock", { height }, Encoded);
  if (decodeShown(client, hex, headerWithin).height === height) return hex;
  throw new CodedError("RPC_BAD_ANSWER", `${client.url} shows another block than ${height}`);
}

export const getBlockHex = (client: RpcClient, height: Height): Promise<string> =>
  ask(client, "getblock", { block: height, verbosity: 0 }, z.string());

export async function lightBlockHashAt(client: RpcClient, height: Height): Promise<string> {
  const { encoded } = decodeShown(client, await getLightBlockHex(client, height), headerWithin);
  return toHex(hashEncodedHeader(encoded));
}

export const transactionsAt = async (
  client: RpcClient,
  height: Height,
): Promise<readonly Transaction[]> =>
  decodeShown(client, await getBlockHex(client, height), transactionsWithin);
