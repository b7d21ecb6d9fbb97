// The coins that some addresses can spend, as a node reports them. check-inputs.ts verifies their values.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { outPointText } from "@timecoin/protocol/codec/out-point";
import * as z from "zod";
import { ask, boundedArray, type RpcClient } from "../client/rpc-client.ts";
import type { Coin } from "./build-transfer.ts";

const MAX_UNSPENT = 10_000;
/** Final outputs, and as many pending ones. */
const Unspent = boundedArray(
  z.object({
    txid: z.string().regex(/^[0-9a-f]{64}$/),
    vout: z.int().min(0),
    satoshi: z
      .string()
      .regex(/^\d{1,20}$/)
      .transform(BigInt),
    height: z.int().min(0),
    spentByPending: z.boolean(),
  }),
  2 * MAX_UNSPENT,
);

export interface OwnedCoin extends Coin {
  readonly address: string;
}

export interface CoinQuery {
  readonly client: RpcClient;
  readonly addresses: readonly string[];
  /** Only this many of each address's largest coins are considered. */
  readonly limit: number | undefined;
  /** Also the change of pending payments. */
  readonly pendingChange: boolean;
  /** Coins that open payments spend, as TXID:INDEX. They are left out, even if the node lacks those payments. */
  readonly reserved?: ReadonlySet<string> | undefined;
  /** Also the coins that pending payments spend. */
  readonly listsHeld?: boolean;
}

export interface CoinList {
  readonly coins: readonly OwnedCoin[];
  /** True if pending payments spend further coins. */
  readonly isAnyHeld: boolean;
  /** True if the node offers a reserved coin: it lacks an open payment, and so that payment's change. */
  readonly lacksOpenPayment: boolean;
  /** Names the coins that the node shows as spent or created by pending payments, so that two lists can be compared. */
  readonly pendingState?: string;
  /** What an error about funds should add; "" if the list is all that the addresses own. */
  readonly note: string;
}

export async function listCoins(query: CoinQuery): Promise<CoinList> {
  const { client, limit = MAX_UNSPENT, pendingChange } = query;
  const coins: OwnedCoin[] = [];
  const notes = new Set<string>();
  const pending: string[] = [];
  let held = 0n;
  let lacksOpenPayment = false;
  for (const address of query.addresses) {
    const unspent = await ask(client, "listunspent", { address, limit, pendingChange }, Unspent);
    if (unspent.length >= limit)
      notes.add(`only the largest ${limit} of its outputs are considered: merge small ones first`);
    for (const { txid, vout: index, satoshi: value, height, spentByPending } of unspent) {
      const outPoint = { txid: fromHex(txid, 32), index };
      const isReserved = query.reserved?.has(outPointText(outPoint)) === true;
      if (spentByPending || height === 0) pending.push(`${txid}:${index}:${spentByPending}`);
      lacksOpenPayment ||= isReserved && !spentByPending;
      if ((spentByPending || isReserved) && query.listsHeld !== true) held += value;
      else coins.push({ outPoint, value, height, address });
    }
  }
  if (held > 0n) notes.add(`pending payments spend coins of ${formatTime(held)} TIME`);
  return {
    coins,
    isAnyHeld: held > 0n,
    lacksOpenPayment,
    pendingState: pending.join(),
    note: notes.size === 0 ? "" : ` (${[...notes].join("; ")})`,
  };
}
