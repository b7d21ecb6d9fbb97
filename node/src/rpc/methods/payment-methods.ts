// RPC methods that pay from the node's own wallet. Only the admin listener has a wallet, so they always fail on the
// RPC port.

import { formatTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { MAX_COINS } from "@timecoin/sdk/draft/build-transfer";
import * as z from "zod";
import { amountParam, satoshiIn } from "../amount-param.ts";
import { addressParam, amountFields, defineMethod, hash, type RpcMethod } from "../method.ts";
import { skipsQueue, walletOf } from "./request-methods.ts";

// maxFee comes first, so that the comment that a Bitcoin client sends there is refused, and is not taken for an id.
const terms = {
  maxFee: amountParam
    .optional()
    .describe("Maximum fee in TIME. Default: 1 % of the amount, or 0.1 if that is more"),
  requestId: z
    .string()
    .regex(/^[\w.:-]{1,64}$/, "expected 1 to 64 letters, digits or _ . : -")
    .optional()
    .describe(
      "The payment's idempotency key, which the ledger remembers: 1 to 64 letters, digits or _ . : -. All calls with one id together pay once. It needs rules version 4",
    ),
};

const feeLimit = (maxFee: number | string | undefined): Satoshi | undefined =>
  maxFee === undefined ? undefined : satoshiIn(maxFee, "maxFee");

const sendToAddress = defineMethod({
  name: "sendtoaddress",
  summary:
    "Pays from admin.walletKeyFile, and returns once the payment is final. After 8 s it fails with NODE_PAYMENT_UNKNOWN: then repeat the call with its requestId. Needs the admin token and admin.allowPayments. Without a requestId, an equal call within ten minutes pays nothing and fails with PAYMENT_REPEATED.",
  params: z.strictObject({
    address: addressParam.describe("The receiver, with or without a reference"),
    amount: amountParam.describe(
      "TIME with at most 8 decimals: a string, or a number below 10,000,000",
    ),
    ...terms,
  }),
  result: hash("The final transaction"),
  waits: true,
  skipsQueue,
  async handle(api, { address, amount, maxFee, requestId }) {
    const wallet = walletOf(api);
    const order = { to: address, amount: satoshiIn(amount, "amount") };
    return (await wallet.pay({ kind: "send", ...order, maxFee: feeLimit(maxFee), requestId })).txid;
  },
});

const mergeUtxos = defineMethod({
  name: "mergeutxos",
  summary:
    "Turns the smallest coins of admin.walletKeyFile into one, and waits as sendtoaddress does. Needs the admin token.",
  params: z.strictObject({
    min_count: z.int().min(2).default(2).describe("Fail if there are fewer coins"),
    max_count: z
      .int()
      .min(2)
      .default(100)
      .describe(`Most coins to merge; one transaction takes ${MAX_COINS}`),
    address: addressParam.nullish().describe("Fail unless this is the wallet's address"),
    ...terms,
  }),
  result: z.strictObject({
    txid: hash("Transaction id"),
    merged_count: z.int().describe("Coins spent"),
    total_value: z.number().describe("Their sum in satoshi; rounded above 2^53"),
    fee: z.number().describe("In satoshi"),
    final_value: z.number().describe("The new coin in satoshi; rounded above 2^53"),
    ...amountFields,
    message: z.string().describe("Text for people"),
  }),
  waits: true,
  skipsQueue,
  async handle(api, { min_count: minCoins, max_count: maxCoins, address, maxFee, requestId }) {
    const { txid, figures } = await walletOf(api).pay({
      kind: "merge",
      minCoins,
      maxCoins,
      address: address ?? undefined,
      maxFee: feeLimit(maxFee),
      requestId,
    });
    if (figures === undefined)
      throw new CodedError(
        "PAYMENT_REPEATED",
        `merge ${txid} is final, and this node lacks its block`,
      );
    const { inputs, amount, fee } = figures;
    return {
      txid,
      merged_count: inputs,
      total_value: Number(amount + fee),
      fee: Number(fee),
      final_value: Number(amount),
      amount: formatTime(amount),
      satoshi: amount.toString(),
      message: `merged ${inputs} coins into one of ${formatTime(amount)} TIME`,
    };
  },
});

export const PAYMENT_METHODS: readonly RpcMethod[] = [sendToAddress, mergeUtxos];
