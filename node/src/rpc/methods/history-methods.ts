// The RPC methods that page through the payments of an address, and find those of a reference.

import { fromHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError } from "@timecoin/protocol/types/errors";
import { AddressCursor, PaymentSchema, ReferenceText } from "@timecoin/sdk/node/payment-schema";
import * as z from "zod";
import { requireKept } from "../../history/api.ts";
import { mapInSlices } from "../call-scheduler.ts";
import { findLastBlock } from "../last-block.ts";
import { addressParam, defineMethod, height } from "../method.ts";
import {
  endCursorOf,
  historyOf,
  historyQueryOf,
  paymentView,
  requireOwnPayment,
} from "../payment-view.ts";

const MAX_PAYMENTS = 1_000;
const MAX_RECEIVERS = 100;

const listPayments = defineMethod({
  name: "listpayments",
  summary: "A page of the final payments to and from an address.",
  params: z.strictObject({
    address: addressParam.describe(
      "TIME0… on testnets, TIME1… on mainnet. With a reference, only the outputs that carry it count",
    ),
    limit: z
      .int()
      .min(1)
      .max(MAX_PAYMENTS)
      .default(100)
      .describe("Maximum payments to return. A page with many references may have fewer"),
    after: AddressCursor.nullish().describe(
      "Continue behind this `blockCursor`, or the last page's `next`. A cursor without a block must be that of a payment of this address",
    ),
    order: z.enum(["asc", "desc"]).default("asc").describe("asc lists the oldest first"),
    fromHeight: z
      .int()
      .min(0)
      .nullish()
      .describe("Instead of `after`: begin with this block, and go up or down from it"),
    toHeight: z
      .int()
      .min(0)
      .nullish()
      .describe(
        "Leave out all higher blocks. The call fails with NODE_BEHIND until the node has this block",
      ),
    toTimeMs: z
      .int()
      .min(0)
      .nullish()
      .describe(
        "Instead of `toHeight`: leave out all blocks with a later time. The call fails with NODE_BEHIND until the chain has reached this time",
      ),
  }),
  result: z.strictObject({
    payments: z.array(PaymentSchema).describe("The page, in the requested order"),
    next: AddressCursor.nullable().describe("The `after` of the next page; null on the last page"),
    endCursor: z
      .string()
      .optional()
      .describe(
        "On the last page of an ascending list: the `after` that continues with the next block, even if the page is empty. Absent if the list starts after its last block",
      ),
    endHeight: height(
      "With toHeight or toTimeMs: the highest block that the list covers",
    ).optional(),
    completeFrom: height("The node has no payments below this height; 0 if it has all"),
    completeTo: height("Nor above this one. It is below `height` while the history is built"),
    height: height("Height of the newest block"),
  }),
  async handle(api, params) {
    const isDescending = params.order === "desc";
    const query = historyQueryOf(api, params, isDescending);
    const { history, receiver, start } = query;
    const newest = api.head().height;
    const end = await findLastBlock(api, params);
    await history.settled();
    const last = end ?? history.lastBlock;
    const { limit } = params;
    const page = await history.read({
      ...receiver,
      start,
      isDescending,
      limit,
      toHeight: end?.height,
    });
    requireKept(page, end && { height: end.height, position: 0 });
    await requireOwnPayment(api, query);
    // The cursor is from a node that is further, so this page would skip payments.
    const skips =
      isDescending && typeof params.after === "string" && (start?.height ?? 0) > page.to;
    if (skips || (end?.height ?? 0) > page.to)
      throw new CodedError("NODE_BEHIND", `this node's history ends at height ${page.to}`);
    const payments = [...(await mapInSlices(page.payments, (one) => paymentView(api, one)))];
    // A cursor before the start would repeat payments.
    const startsAfter = (start?.height ?? 0) - (start?.position === 0 ? 1 : 0);
    const isAtEnd =
      !isDescending && !page.hasMore && last !== undefined && startsAfter <= last.height;
    return {
      payments,
      next: page.hasMore ? (payments.at(-1)?.cursor ?? null) : null,
      ...(isAtEnd && { endCursor: endCursorOf(api, last) }),
      ...(end && { endHeight: end.height }),
      completeFrom: page.from,
      completeTo: page.to,
      height: Math.max(newest, page.to),
    };
  },
});

const findReference = defineMethod({
  name: "findreference",
  summary:
    "The addresses that were paid with a reference. Anyone can pay any address with any reference.",
  params: z.strictObject({ reference: ReferenceText.describe("32 hex digits, or a UUID") }),
  result: z.strictObject({
    addresses: z
      .array(z.string())
      .describe(`Up to ${MAX_RECEIVERS}, each with the reference. listpayments takes them`),
    hasMore: z.boolean().describe("Whether further addresses were paid with it"),
    completeFrom: height("The node has no payments below this height; 0 if it has all"),
    completeTo: height("Nor above this one"),
  }),
  async handle(api, params) {
    const [history, reference] = [historyOf(api), fromHex(params.reference)];
    await history.settled();
    const completeTo = history.range?.to ?? 0;
    const found = await history.receiversOf(reference, MAX_RECEIVERS + 1);
    const network = addressNetworkOf(api.genesis.profile);
    return {
      addresses: found.slice(0, MAX_RECEIVERS).map((one) => encodeAddress(one, network, reference)),
      hasMore: found.length > MAX_RECEIVERS,
      completeFrom: history.range?.from ?? 0,
      completeTo,
    };
  },
});

export const HISTORY_METHODS = [listPayments, findReference];
