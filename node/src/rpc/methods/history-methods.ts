// The RPC method that pages through the payments of an address.

import { CodedError } from "@timecoin/protocol/types/errors";
import { AddressCursor, PaymentSchema } from "@timecoin/sdk/node/payment-schema";
import * as z from "zod";
import { mapInSlices } from "../call-scheduler.ts";
import { addressParam, defineMethod, height } from "../method.ts";
import { historyQueryOf, paymentView, requireOwnPayment } from "../payment-view.ts";

const MAX_PAYMENTS = 1_000;

const listPayments = defineMethod({
  name: "listpayments",
  summary: "A page of the final payments to and from an address.",
  params: z.strictObject({
    address: addressParam.describe("TIME0… on testnets, TIME1… on mainnet"),
    limit: z.int().min(1).max(MAX_PAYMENTS).default(100).describe("Maximum payments to return"),
    after: AddressCursor.nullish().describe(
      "Continue behind this `blockCursor`, or the last page's `next`. A cursor without a block must be that of a payment of this address",
    ),
    order: z.enum(["asc", "desc"]).default("asc").describe("asc lists the oldest first"),
    fromHeight: z
      .int()
      .min(0)
      .nullish()
      .describe("Instead of `after`: begin with this block, and go up or down from it"),
  }),
  result: z.strictObject({
    payments: z.array(PaymentSchema).describe("The page, in the requested order"),
    next: AddressCursor.nullable().describe("The `after` of the next page; null on the last page"),
    completeFrom: height("The node has no payments below this height; 0 if it has all"),
    completeTo: height("Nor above this one. It is below `height` while the history is built"),
    height: height("Height of the newest block"),
  }),
  async handle(api, params) {
    const isDescending = params.order === "desc";
    const query = historyQueryOf(api, params, isDescending);
    const { history, address, start } = query;
    const newest = api.head().height;
    await history.settled();
    const page = await history.read({ address, start, isDescending, limit: params.limit });
    await requireOwnPayment(api, query);
    // The cursor is from a node that is further, so this page would skip payments.
    if (isDescending && typeof params.after === "string" && (start?.height ?? 0) > page.to)
      throw new CodedError("NODE_BEHIND", `this node's history ends at height ${page.to}`);
    const payments = [...(await mapInSlices(page.payments, (one) => paymentView(api, one)))];
    return {
      payments,
      next: page.hasMore ? (payments.at(-1)?.cursor ?? null) : null,
      completeFrom: page.from,
      completeTo: page.to,
      height: Math.max(newest, page.to),
    };
  },
});

export const HISTORY_METHODS = [listPayments];
