// What an application asks to be paid, submitted or cancelled, and its checked form.

import { parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import * as z from "zod";
import { type Amount, AmountArgument, checked, KeyArgument, WAIT_FIELDS } from "../arguments.ts";
import type { Spending } from "../draft/draft-transfer.ts";
import type { PayingKey } from "../keys/signer.ts";
import { IdempotencyKey } from "../records/payment-store.ts";
import { MAX_ANCESTORS, type SignedPayment } from "./signed-payment.ts";

export interface Wait {
  /** How long to keep trying. Default: that of connect(). */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface OrderTerms extends Wait {
  /** The keys or signers whose coins pay. The change goes to the first whose coins are spent. */
  readonly from: PayingKey | readonly PayingKey[];
  /** Pay at least this fee. A higher one gets in sooner if the network is busy. */
  readonly fee?: Amount;
  /** Refuse a higher fee. Default: 1 % of the amount, or 0.1 TIME if that is more. */
  readonly maxFee?: Amount;
  /** Names the payment in the `store` of connect(). All calls with one key together pay once. */
  readonly idempotencyKey?: string | undefined;
}

export type PaymentOrder = OrderTerms &
  (
    | {
        readonly to: string;
        /** "all" pays every coin, less the fee. */
        readonly amount: Amount;
      }
    | { readonly receivers: readonly { readonly to: string; readonly amount: Amount }[] }
  );

export interface MergeOrder extends OrderTerms {
  /** Default: as many as one transaction takes. */
  readonly maxCoins?: number;
}

/** A signed payment: its hex, the result of prepare(), or the `details` of an error that reports it as open. */
export type SignedInput =
  | string
  | {
      readonly hex: string;
      /** The fee in TIME that you accept, if it is above a node's default limit. */
      readonly fee?: string | undefined;
      readonly ancestors?: string | readonly string[] | undefined;
      readonly idempotencyKey?: string | undefined;
    };

/** It needs `payment` or `idempotencyKey`. */
export interface CancelOrder extends OrderTerms {
  readonly payment?: SignedInput;
}

export interface CheckedTerms extends Wait {
  readonly keys: readonly PayingKey[];
  readonly leastFee: Satoshi;
  readonly maxFee: Satoshi | undefined;
}

export interface CheckedOrder extends CheckedTerms {
  readonly spending: Spending;
  readonly idempotencyKey: string | undefined;
}

export interface SignedBytes extends Omit<SignedPayment, "txid"> {
  readonly idempotencyKey?: string | undefined;
}

export interface CheckedCancel extends CheckedTerms {
  /** Its idempotency key, or its bytes. */
  readonly payment: string | SignedBytes;
}

const Terms = z.strictObject({
  from: z.preprocess((keys) => (Array.isArray(keys) ? keys : [keys]), z.array(KeyArgument).min(1)),
  fee: AmountArgument.optional(),
  maxFee: AmountArgument.optional(),
  idempotencyKey: IdempotencyKey.optional(),
  ...WAIT_FIELDS,
});
const to = z.string("expected an address").trim();
const Receiver = z.strictObject({ to, amount: AmountArgument });
const ToOne = Terms.extend(Receiver.shape);
const All = Terms.extend({ to, amount: z.literal("all") });
const ToMany = Terms.extend({ receivers: z.tuple([Receiver], Receiver) });
const Merge = Terms.extend({ maxCoins: z.int().min(2).optional() });

const Hex = z.string().overwrite(plainHex);
const wordsIn = (value: unknown): unknown =>
  typeof value === "string" ? (value.match(/\S+/g) ?? []) : value;
export const Signed = z.preprocess(
  (value) => (typeof value === "string" ? { hex: value } : value),
  z.object(
    {
      hex: Hex,
      fee: z
        .string()
        .refine((text) => parseTime(text).ok)
        .optional()
        .catch(undefined),
      ancestors: z.preprocess(wordsIn, z.array(Hex).max(MAX_ANCESTORS)).optional(),
      idempotencyKey: IdempotencyKey.optional(),
    },
    "expected its hex, or the result of prepare()",
  ),
);
const Cancel = Terms.extend({ payment: Signed.optional() });

const termsOf = (terms: z.output<typeof Terms>): CheckedTerms => ({
  keys: terms.from,
  leastFee: terms.fee ?? 0n,
  maxFee: terms.maxFee,
  timeoutMs: terms.timeoutMs,
  signal: terms.signal,
});

const orderOf = (terms: z.output<typeof Terms>, spending: Spending): CheckedOrder => ({
  ...termsOf(terms),
  spending,
  idempotencyKey: terms.idempotencyKey,
});

/** Other methods take their options last, so a caller may put these there. To ignore a key would pay twice. */
export type OrderOptions = Pick<OrderTerms, "idempotencyKey" | "timeoutMs" | "signal">;

const Options = Terms.pick({ idempotencyKey: true, timeoutMs: true, signal: true });

/** The order with the options that follow it. Array.map passes an index there. @throws CodedError SDK_USAGE */
export function withOptions<T extends OrderTerms>(order: T, options: OrderOptions | undefined): T {
  if (options === undefined || typeof options === "number") return order;
  const given = Object.entries(checked("the options", Options, options));
  return { ...order, ...Object.fromEntries(given.filter(([, value]) => value !== undefined)) };
}

/** @throws CodedError SDK_USAGE or AMOUNT_INVALID. */
export function checkOrder(order: PaymentOrder): CheckedOrder {
  const fields = checked("the payment", z.looseObject({}), order);
  if ("receivers" in fields) {
    const many = checked("the payment", ToMany, order);
    return orderOf(many, { kind: "pay", receivers: many.receivers });
  }
  if (fields["amount"] === "all") {
    const all = checked("the payment", All, order);
    return orderOf(all, { kind: "all", to: all.to });
  }
  const one = checked("the payment", ToOne, order);
  return orderOf(one, { kind: "pay", receivers: [one] });
}

export function checkMerge(order: MergeOrder): CheckedOrder {
  const merge = checked("the merge", Merge, order);
  return orderOf(merge, { kind: "merge", maxCoins: merge.maxCoins });
}

export function checkCancel(order: CancelOrder): CheckedCancel {
  const cancel = checked("the cancellation", Cancel, order);
  // By its bytes alone, a payment with a key would be cancelled and then made again by the next send().
  const payment = cancel.idempotencyKey ?? cancel.payment?.idempotencyKey ?? cancel.payment;
  if (payment !== undefined) return { ...termsOf(cancel), payment };
  throw new CodedError("SDK_USAGE", "cancel() needs payment or idempotencyKey");
}
