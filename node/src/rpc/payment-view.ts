// Payments and cursors as clients see them, for listpayments and for subscriptions to addresses.

import { toHex } from "@timecoin/protocol/codec/hex";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import {
  cursorOn,
  networkCursorOf,
  type Payment,
  partsOf,
} from "@timecoin/sdk/node/payment-schema";
import type { AddressPayment, ChainPosition, PaymentHistory } from "../history/api.ts";
import type { NodeApi } from "./node-api.ts";
import { addressText, amounts, keyHashIn } from "./views.ts";

export const networkOf = (api: NodeApi): string => toHex(api.genesisHash);

export function paymentView(api: NodeApi, payment: AddressPayment): Payment {
  const { kind, height, position, timeMs } = payment;
  const cursor = `${height}:${position}`;
  return {
    cursor,
    networkCursor: networkCursorOf(cursor, networkOf(api)),
    kind,
    txid: toHex(payment.txid),
    height,
    timeMs,
    ...amounts(payment.change),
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
  readonly address: Uint8Array;
  /** Undefined if the parameters name none. */
  readonly start: ChainPosition | undefined;
}

/** @throws CodedError HISTORY_OFF. */
export function historyOf({ history }: NodeApi): PaymentHistory {
  if (history === undefined) throw new CodedError("HISTORY_OFF", "history.enabled is false");
  return history;
}

/** @throws CodedError ADDRESS_*, and as startOf() and historyOf(). */
export function historyQueryOf(
  api: NodeApi,
  params: StartParams & { readonly address: string },
  isDescending = false,
): HistoryQuery {
  const address = keyHashIn(api, params.address);
  const start = startOf(api, params, isDescending);
  return { history: historyOf(api), address, start };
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
  const { height, position, party } = partsOf(cursorOn(after, networkOf(api)));
  if (party !== undefined) return { height, position, party: party + 1 };
  return { height, position: position + (isDescending ? -1 : 1), party: 0 };
}
