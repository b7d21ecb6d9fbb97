// RPC methods that register, activate or retire the node's own validator
// (docs/design/payments.md#admin-api). They spend coins. Only the admin listener has a wallet, so
// they always fail on the RPC port.

import { CodedError } from "@timecoin/protocol/types/errors";
import { TIERS } from "@timecoin/protocol/types/tiers";
import * as z from "zod";
import { addressParam, defineMethod, hash } from "../method.ts";
import type { NodeApi, NodeWallet } from "../node-api.ts";

export function walletOf({ wallet }: NodeApi): NodeWallet {
  if (wallet !== undefined) return wallet;
  throw new CodedError("WALLET_NEEDS_TOKEN", "this port serves no method that spends coins");
}

/** Without a wallet the call fails, and need not wait for that. */
export const skipsQueue = ({ wallet }: NodeApi): boolean => wallet === undefined;

const maxFee = z
  .string()
  .max(32)
  .optional()
  .describe("Maximum fee in TIME, like time-cli's --max-fee. Default: 0.1");

const result = z.strictObject({
  publicKey: hash("The validator key of this node"),
  status: z
    .enum(["sent", "pending", "done"])
    .describe(
      "sent: this call sent the request. pending: an earlier request is waiting for a block. done: it is already on chain. Only sent pays a fee",
    ),
  txid: hash("For waitfortransaction").optional().describe("Set if the status is sent or pending"),
});

const registerValidator = defineMethod({
  name: "registervalidator",
  summary: "Locks the bond for this node's validator key. Needs the admin token.",
  params: z.strictObject({
    tier: z.enum(TIERS).default("Bronze").describe("Locks 1, 10 or 100 bonds"),
    owner: addressParam
      .optional()
      .describe("Address that receives the rewards and the returned bond. Default: the wallet's"),
    admission: z
      .string()
      .regex(/^[0-9a-f]{128}$/, "expected 128 lowercase hex digits")
      .optional()
      .describe(
        "Output of `time-cli validator admit`, if the network has an admission key. Not needed if it admits by vote",
      ),
    maxFee,
  }),
  result,
  waits: true,
  skipsQueue,
  handle: (api, params) => walletOf(api).request({ kind: "register", ...params }),
});

const readyValidator = defineMethod({
  name: "readyvalidator",
  summary: "Lets this node's registered validator vote. Needs the admin token.",
  params: z.strictObject({ maxFee }),
  result,
  waits: true,
  skipsQueue,
  handle: (api, params) => walletOf(api).request({ kind: "ready", ...params }),
});

const exitValidator = defineMethod({
  name: "exitvalidator",
  summary: "Lets this node's validator leave. Needs the admin token.",
  params: z.strictObject({
    maxFee,
    force: z
      .boolean()
      .default(false)
      .describe("Exit even if too few of the remaining validators are signing"),
  }),
  result,
  waits: true,
  skipsQueue,
  handle: (api, params) => walletOf(api).request({ kind: "exit", ...params }),
});

export const REQUEST_METHODS = [registerValidator, readyValidator, exitValidator];
