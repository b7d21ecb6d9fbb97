// What an application asks to be paid, submitted or cancelled, and its checked form.

import { parseTime } from "@timecoin/protocol/codec/amount";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import * as z from "zod/mini";
import { type Amount, AmountArgument, checked, KeyArgument, WAIT_FIELDS } from "../arguments.ts";
import type { FeeTerms, Spending } from "../draft/draft-transfer.ts";
import { type Keyring, keyringOf, type PayingKey } from "../keys/signer.ts";
import { IdempotencyKey } from "../records/payment-store.ts";
import { orAbsent, type Schema, WholeNumber } from "../validate.ts";
import { decodePayment, type SignedBytes } from "./signed-payment.ts";

export interface Wait {
  /** How long to keep trying. Default: that of connect(). */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface OrderTerms extends Wait {
  /** The keys or signers whose coins pay. The first is the payer. The change goes to the first whose coins are spent. */
  readonly from: PayingKey | readonly PayingKey[];
  /** Pay at least this fee. A higher one gets in sooner if the network is busy. */
  readonly fee?: Amount;
  /** Refuse a higher fee. Default: 1 % of the amount, or 0.1 TIME if that is more. */
  readonly maxFee?: Amount;
  /** Names the payment among those of its payer. All calls with one key together pay once. */
  readonly idempotencyKey?: string | undefined;
  /** When the order was created. If it is older than 35 days, only a node whose history reaches back to it may pay or cancel it. */
  readonly createdAtMs?: number | undefined;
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
      readonly idempotencyKey?: string | undefined;
    };

/** It needs `payment` or `idempotencyKey`. */
export interface CancelOrder extends OrderTerms {
  readonly payment?: SignedInput;
}

interface CheckedTerms extends Wait, FeeTerms {
  readonly keyring: Keyring;
  readonly createdAtMs: number | undefined;
}

export interface CheckedOrder extends CheckedTerms {
  readonly spending: Spending;
  readonly idempotencyKey: string | undefined;
}

export interface CheckedSigned extends SignedBytes {
  readonly idempotencyKey?: string | undefined;
}

export interface CheckedCancel extends CheckedTerms {
  readonly payment: { readonly idempotencyKey: string } | CheckedSigned;
}

export interface FindOptions extends Wait {
  /** The address of the payment's first key, or those of all its keys. */
  readonly payer: string | readonly string[];
  readonly idempotencyKey: string;
}

/** One item, or a list of at least one. */
const oneOrMore = <T extends Schema>(item: T) =>
  z.pipe(
    z.transform((given: unknown): unknown => (Array.isArray(given) ? given : [given])),
    z.array(item).check(z.minLength(1)),
  );

const OPTION_FIELDS = { idempotencyKey: z.optional(IdempotencyKey), ...WAIT_FIELDS };

const Terms = z.strictObject({
  from: oneOrMore(KeyArgument),
  fee: z.optional(AmountArgument),
  maxFee: z.optional(AmountArgument),
  createdAtMs: z.optional(WholeNumber),
  ...OPTION_FIELDS,
});
const to = z.string("expected an address").check(z.trim());
const Receiver = z.strictObject({ to, amount: AmountArgument });
const ToOne = z.extend(Terms, Receiver.shape);
const All = z.extend(Terms, { to, amount: z.literal("all") });
const ToMany = z.extend(Terms, { receivers: z.tuple([Receiver], Receiver) });
const Merge = z.extend(Terms, { maxCoins: z.optional(z.int().check(z.gte(2))) });

const Fee = z.string().check(z.refine((text) => parseTime(text).ok));
export const Signed = z.pipe(
  z.transform((value: unknown): unknown => (typeof value === "string" ? { hex: value } : value)),
  z.object(
    {
      hex: z.string().check(z.overwrite(plainHex)),
      fee: orAbsent(Fee),
      idempotencyKey: z.optional(IdempotencyKey),
    },
    "expected its hex, or the result of prepare()",
  ),
);
const Cancel = z.extend(Terms, { payment: z.optional(Signed) });

export const Find = z.strictObject({
  payer: oneOrMore(to),
  idempotencyKey: IdempotencyKey,
  ...WAIT_FIELDS,
});

const termsOf = (terms: z.output<typeof Terms>): CheckedTerms => ({
  keyring: keyringOf(terms.from),
  leastFee: terms.fee,
  maxFee: terms.maxFee,
  createdAtMs: terms.createdAtMs,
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

const Options = z.strictObject(OPTION_FIELDS);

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
  const { idempotencyKey = cancel.payment?.idempotencyKey, payment: signed } = cancel;
  const named = idempotencyKey === undefined ? undefined : { idempotencyKey };
  // The bytes name their payer. But those of 0.3.0 lack the id, so they would not keep the next send() from paying.
  const payment =
    signed && decodePayment(signed.hex).body.terms ? { ...signed, ...named } : (named ?? signed);
  if (payment !== undefined) return { ...termsOf(cancel), payment };
  throw new CodedError("SDK_USAGE", "cancel() needs payment or idempotencyKey");
}
