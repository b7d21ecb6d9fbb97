// What an application asks `send` to pay, and its checked form.

import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import * as z from "zod";
import { type Amount, AmountArgument, checked, KeyArgument, WAIT_FIELDS } from "./arguments.ts";
import type { Spending } from "./draft-transfer.ts";

export interface Wait {
  /** How long to keep trying. Default: that of connect(). */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface OrderTerms extends Wait {
  /** The keys whose coins pay. The change goes to the first whose coins are spent. */
  readonly from: KeyPair | readonly KeyPair[];
  /** Pay at least this fee. A higher one gets in sooner if the network is busy. */
  readonly fee?: Amount;
  /** Refuse a higher fee. Default: 1 % of the amount, or 0.1 TIME if that is more. */
  readonly maxFee?: Amount;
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

export interface CheckedOrder extends Wait {
  readonly keys: readonly KeyPair[];
  readonly spending: Spending;
  readonly leastFee: Satoshi;
  readonly maxFee: Satoshi | undefined;
}

const Terms = z.strictObject({
  from: z.preprocess((keys) => (Array.isArray(keys) ? keys : [keys]), z.array(KeyArgument).min(1)),
  fee: AmountArgument.optional(),
  maxFee: AmountArgument.optional(),
  ...WAIT_FIELDS,
});
const to = z.string("expected an address").trim();
const Receiver = z.strictObject({ to, amount: AmountArgument });
const ToOne = Terms.extend(Receiver.shape);
const All = Terms.extend({ to, amount: z.literal("all") });
const ToMany = Terms.extend({ receivers: z.tuple([Receiver], Receiver) });
const Merge = Terms.extend({ maxCoins: z.int().min(2).optional() });

const orderOf = (terms: z.output<typeof Terms>, spending: Spending): CheckedOrder => ({
  keys: terms.from,
  spending,
  leastFee: terms.fee ?? 0n,
  maxFee: terms.maxFee,
  timeoutMs: terms.timeoutMs,
  signal: terms.signal,
});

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
