// Payments and cursors as clients see them, for listpayments and for subscriptions to an address.

import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import type { Height } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import type { Payment } from "@timecoin/sdk/node/payment-schema";
import type { AddressPayment, ChainPosition, PaymentHistory } from "../history/api.ts";
import type { NodeFacts } from "./node-facts.ts";
import { addressText, amounts } from "./views.ts";

export function paymentView(facts: NodeFacts, payment: AddressPayment): Payment {
  const { kind, height, position, timeMs } = payment;
  return {
    cursor: `${height}:${position}`,
    kind,
    txid: toHex(payment.txid),
    height,
    timeMs,
    ...amounts(payment.change),
    from: payment.from.map((address) => addressText(facts, address)),
    to: payment.to.map((address) => addressText(facts, address)),
    fee: amounts(payment.fee),
  };
}

interface HistoryParams {
  readonly address: string;
  readonly after?: string | null | undefined;
  readonly fromHeight?: Height | null | undefined;
}

export interface HistoryQuery {
  readonly history: PaymentHistory;
  readonly address: Uint8Array;
  /** Undefined if the parameters name none. */
  readonly start: ChainPosition | undefined;
}

/** @throws CodedError ADDRESS_*, RPC_INVALID_PARAMS or HISTORY_OFF. */
export function historyQueryOf(
  { history, genesis }: NodeFacts,
  params: HistoryParams,
  isDescending = false,
): HistoryQuery {
  const network = addressNetworkOf(genesis.profile);
  const address = orThrow(decodeAddress(params.address, network), "address ");
  const start = startOf(params, isDescending);
  if (history === undefined) throw new CodedError("HISTORY_OFF", "history.enabled is false");
  return { history, address, start };
}

function startOf(
  { after, fromHeight }: HistoryParams,
  isDescending: boolean,
): ChainPosition | undefined {
  if (typeof fromHeight === "number") {
    if (typeof after === "string")
      throw new CodedError("RPC_INVALID_PARAMS", "give after or fromHeight, not both");
    return { height: fromHeight, position: isDescending ? Infinity : 0 };
  }
  if (typeof after !== "string") return undefined;
  const [height = 0, position = 0] = after.split(":").map(Number);
  return { height, position: position + (isDescending ? -1 : 1) };
}
