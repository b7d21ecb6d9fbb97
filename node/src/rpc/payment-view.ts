// Payments and cursors as clients see them, for listpayments and for subscriptions to addresses.

import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeReceiver, type Receiver } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { refuseOtherNetwork } from "@timecoin/sdk/node/cursor-network";
import {
  blockCursorOf,
  END_OF_BLOCK,
  markOf,
  networkCursorOf,
  type Payment,
  partsOf,
  refuseUndone,
} from "@timecoin/sdk/node/payment-schema";
import type { AddressPayment, ChainPosition, KnownBlock, PaymentHistory } from "../history/api.ts";
import type { NodeApi } from "./node-api.ts";
import { keptFrom } from "./stored-block.ts";
import { addressText, amounts } from "./views.ts";

export const networkOf = (api: NodeApi): string => toHex(api.genesisHash);

const hashAt = (api: NodeApi, height: Height): string | undefined =>
  height === 0 ? networkOf(api) : api.blockHashAt?.(height);

/** The longer forms of a cursor. Clients of 0.3.0 refuse a longer `cursor` or `networkCursor`, so each has its own field. */
export function cursorsOf(
  api: NodeApi,
  cursor: string,
  { height, timeMs }: Pick<Payment, "height" | "timeMs">,
): Pick<Payment, "networkCursor" | "blockCursor"> {
  const [networkCursor, hash] = [networkCursorOf(cursor, networkOf(api)), hashAt(api, height)];
  if (hash === undefined) return { networkCursor };
  return { networkCursor, blockCursor: blockCursorOf(networkCursor, { height, hash, timeMs }) };
}

/** The cursor that continues with the block after this one. */
export function endCursorOf(api: NodeApi, { height, blockHash, timestampMs }: KnownBlock): string {
  const cursor = networkCursorOf(`${height}:${END_OF_BLOCK}`, networkOf(api));
  return blockCursorOf(cursor, { height, hash: toHex(blockHash), timeMs: timestampMs });
}

/** What a payment means to one address. */
export function amountsOf({
  kind,
  change,
  isSender,
  references,
}: Pick<AddressPayment, "kind" | "change" | "isSender" | "references">): Pick<
  Payment,
  "amount" | "satoshi" | "receivedFromOthers" | "references"
> {
  const { amount, satoshi } = amounts(change);
  if (kind !== "transaction" || isSender)
    return { amount, satoshi, receivedFromOthers: "0", references: [] };
  const paid = references.map((one) => ({
    reference: toHex(one.reference),
    ...amounts(one.value),
  }));
  return { amount, satoshi, receivedFromOthers: amount, references: paid };
}

export function paymentView(api: NodeApi, payment: AddressPayment): Payment {
  const { kind, height, position, timeMs } = payment;
  const cursor = `${height}:${position}`;
  return {
    cursor,
    ...cursorsOf(api, cursor, payment),
    kind,
    txid: toHex(payment.txid),
    height,
    timeMs,
    ...amountsOf(payment),
    from: payment.from.map((address) => addressText(api, address)),
    to: payment.to.map((address) => addressText(api, address)),
    fee: amounts(payment.fee),
  };
}

interface StartParams {
  readonly after?: string | null | undefined;
  readonly fromHeight?: Height | null | undefined;
}

/** `party` counts the addresses of the payment at that position. */
export interface StreamPosition extends ChainPosition {
  readonly party: number;
}

export interface HistoryQuery {
  readonly history: PaymentHistory;
  readonly receiver: Receiver;
  /** Undefined if the parameters name none. */
  readonly start: ChainPosition | undefined;
  /** The cursor, if it names no block. requireOwnPayment() checks it. */
  readonly looseCursor: string | undefined;
}

/** @throws CodedError HISTORY_OFF. */
export function historyOf({ history }: NodeApi): PaymentHistory {
  if (history === undefined) throw new CodedError("HISTORY_OFF", "history.enabled is false");
  return history;
}

/** @throws CodedError CURSOR_UNDONE, NODE_BEHIND or HISTORY_INCOMPLETE, unless the cursor's block is on this chain. */
export function requireOnChain(api: NodeApi, { after }: StartParams): void {
  if (typeof after !== "string") return;
  const [mark, { height, timestampMs: timeMs }] = [markOf(after), api.head()];
  const hash = mark.hash === "" ? "" : hashAt(api, mark.height);
  refuseUndone(mark, { height, timeMs }, hash);
  if (hash !== undefined) return;
  const reason = `this node lacks block ${mark.height} of the cursor${keptFrom(api)}`;
  throw new CodedError("HISTORY_INCOMPLETE", reason);
}

/** @throws CodedError ADDRESS_*, and as startOf(), historyOf() and requireOnChain(). */
export function historyQueryOf(
  api: NodeApi,
  params: StartParams & { readonly address: string },
  isDescending = false,
): HistoryQuery {
  const network = addressNetworkOf(api.genesis.profile);
  const receiver = orThrow(decodeReceiver(params.address, network), "address ");
  const start = startOf(api, params, isDescending);
  const history = historyOf(api);
  requireOnChain(api, params);
  const after = params.after ?? "0:0";
  const { height, hash } = markOf(after);
  return { history, receiver, start, looseCursor: height > 0 && hash === "" ? after : undefined };
}

/**
 * A cursor without a block fits every chain that is long enough, and would skip the payments of a successor or of a
 * restored chain. So it counts only if the address has a payment there.
 * @returns false if the history has not reached the cursor's block.
 * @throws CodedError CURSOR_NETWORK or CURSOR_UNDONE, and as PaymentHistory.read().
 */
export async function requireOwnPayment(
  api: NodeApi,
  { history, receiver, looseCursor }: HistoryQuery,
): Promise<boolean> {
  if (looseCursor === undefined) return true;
  const start = partsOf(looseCursor);
  const { to, payments } = await history.read({
    ...receiver,
    start,
    isDescending: false,
    limit: 1,
  });
  if (to < start.height) return false;
  if (payments[0]?.height === start.height && payments[0].position === start.position) return true;
  const reason = `the address has no payment at the cursor ${looseCursor}`;
  throw api.genesis.state === undefined || looseCursor.includes("@")
    ? new CodedError(
        "CURSOR_UNDONE",
        `${reason}. The chain was restored or reset, or the cursor is of another address`,
      )
    : new CodedError(
        "CURSOR_NETWORK",
        `${reason}. It may be of the chain whose coins this one has inherited`,
      );
}

/** The first position that is wanted. @throws CodedError RPC_INVALID_PARAMS or CURSOR_NETWORK. */
export function startOf(
  api: NodeApi,
  { after, fromHeight }: StartParams,
  isDescending = false,
): StreamPosition | undefined {
  if (typeof fromHeight === "number") {
    if (typeof after === "string")
      throw new CodedError("RPC_INVALID_PARAMS", "give after or fromHeight, not both");
    return { height: fromHeight, position: isDescending ? Infinity : 0, party: 0 };
  }
  if (typeof after !== "string") return undefined;
  refuseOtherNetwork(after, networkOf(api));
  const { height, position, party } = partsOf(after);
  if (party !== undefined) return { height, position, party: party + 1 };
  // The history may begin with the next block.
  if (position === END_OF_BLOCK && !isDescending)
    return { height: height + 1, position: 0, party: 0 };
  return { height, position: position + (isDescending ? -1 : 1), party: 0 };
}
