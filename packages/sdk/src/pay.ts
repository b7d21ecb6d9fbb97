// The entry @timecoin/sdk/pay, for a page that only pays (docs/reference/sdk.md#a-page-that-only-pays). It leaves out
// subscriptions, proofs, phrases and wallet files, and with them most of zod and the SSZ library.

export type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
export { CodedError } from "@timecoin/protocol/types/errors";
export { type Amount, satoshiOf, timeOf } from "./arguments.ts";
export { isOperatingError as isTimeCoinError } from "./client/node-pool.ts";
export { RemoteError } from "./client/rpc-client.ts";
export type { PreparedTransfer } from "./draft/send-transfer.ts";
export { formatKey, generateKey, parseKey } from "./keys/keys.ts";
export type { Signer, SigningRequest } from "./keys/signer.ts";
export type { FoundPayment } from "./pay/find-payment.ts";
export type { Cancellation, Receipt } from "./pay/payer.ts";
export { isPaymentConflict, isPaymentOpen, type OpenPayment } from "./pay/payment-errors.ts";
export type {
  CancelOrder,
  FindOptions,
  MergeOrder,
  PaymentOrder,
  Wait,
} from "./pay/payment-order.ts";
export { connect, type PayingNetwork, type PayingOptions } from "./paying-network.ts";
export { browserStore } from "./records/browser-store.ts";
export type { PaymentStore } from "./records/payment-store.ts";
