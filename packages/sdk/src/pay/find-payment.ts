// Reads what has become of a payment with an idempotency key. It needs no paying key, and changes nothing.

import { formatTime } from "@timecoin/protocol/codec/amount";
import type { UnixMs } from "@timecoin/protocol/types/chain";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import { getFeeRules } from "../draft/coin-offer.ts";
import { type ShownOutput, showOutputs } from "../draft/draft-file.ts";
import { rulesTooOld } from "../draft/draft-transfer.ts";
import { readRecord, refuseOtherOrder } from "../records/payment-records.ts";
import { confirmFinal, confirmPayment, getTransactionState } from "./follow-transfer.ts";
import { getNamedPayment } from "./ledger-payment.ts";
import { listPayers } from "./make-payment.ts";
import type { FinalTransfer } from "./payment-result.ts";
import type { PaymentRoute } from "./payment-route.ts";
import { findPlain } from "./plain-payment.ts";
import { lacksBlocks } from "./search-chain.ts";
import { type DecodedPayment, decodePayment } from "./signed-payment.ts";

export interface FoundPayment extends Partial<FinalTransfer> {
  /** "cancelled": its cancellation is final. "unknown": this node has no transaction of it, but another may. */
  readonly status: "final" | "cancelled" | "pending" | "unknown";
  readonly payer: string;
  /** Absent for a payment that 0.3.0 made. */
  readonly paymentId?: string;
  /** Of the final or pending transaction, which may be a cancellation. */
  readonly txid?: string;
  /** These four are absent if the node no longer has the transaction. */
  readonly hex?: string;
  /** Its change is among them. */
  readonly outputs?: readonly ShownOutput[];
  readonly fee?: string;
  readonly expiresAtMs?: UnixMs;
  /** If unknown: a payment that became final on this chain at or after this time would have been found. */
  readonly completeFromMs?: UnixMs;
}

function describe({ txid, hex, body }: DecodedPayment, { network }: PaymentRoute) {
  const outputs = showOutputs({ body, network });
  const { terms } = body;
  return {
    txid,
    hex,
    outputs,
    ...(terms && { fee: formatTime(terms.fee), expiresAtMs: terms.expiresAtMs }),
  };
}

/** @throws CodedError RULES_TOO_OLD or CHAIN_UNPROVEN; what the client and the store throw. */
export async function findPayment(
  route: PaymentRoute,
  addresses: readonly string[],
  idempotencyKey: string,
): Promise<FoundPayment> {
  const record = route.store && (await readRecord(route.store, idempotencyKey));
  for (const attempt of record?.plain ?? []) {
    refuseOtherOrder(attempt, route.genesisHash, undefined);
    const { hex, from: payer, fee } = attempt.transfer;
    const [state, facts] = [
      await findPlain(route, attempt),
      { payer, fee, ...describe(decodePayment(hex), route) },
    ];
    if (typeof state === "object") return { status: "final", ...facts, ...state };
    if (state === "pending") return { status: "pending", ...facts };
    if (state === "unsure" && record?.claim === undefined)
      throw await lacksBlocks(route.client, `whether ${facts.txid} is final`);
  }
  const { isCancelled, end, transfer } = record?.plain.at(-1) ?? {};
  if (isCancelled && transfer && end && "conflictTxid" in end) {
    const txid = end.conflictTxid;
    const shown = await getTransactionState(route.client, txid);
    if (typeof shown === "object")
      return {
        status: "cancelled",
        payer: transfer.from,
        txid,
        ...(await confirmFinal(route, txid, shown)),
      };
  }
  const state = await getNamedPayment(route, {
    payers: listPayers(route, addresses, record),
    idempotencyKey,
  });
  const { status, payer, paymentId, txid, shown, completeFromMs } = state;
  if (status === "unknown" || txid === undefined) {
    const { rulesVersion } = await getFeeRules(route.client);
    if (rulesVersion < PAYMENT_ID_RULES) throw rulesTooOld("an idempotency key", rulesVersion);
    return { status: "unknown", payer, paymentId, completeFromMs };
  }
  const facts = { payer, paymentId, txid, ...(shown && describe(shown, route)) };
  if (status === "pending") return { status, ...facts };
  const final = await confirmPayment(route, { ...state, txid });
  return { status: state.cancelled ? "cancelled" : "final", ...facts, ...final };
}
