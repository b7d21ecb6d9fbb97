// The main entry of @timecoin/sdk, for Node and browsers (docs/reference/sdk.md). Nothing that it imports may need a
// module of Node or a native addon.

export type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
export { CodedError } from "@timecoin/protocol/types/errors";
export { type Amount, satoshiOf, timeOf } from "./arguments.ts";
export type { Funding } from "./client/faucet-client.ts";
export { isOperatingError as isTimeCoinError } from "./client/node-pool.ts";
export { RemoteError } from "./client/rpc-client.ts";
export type { PreparedTransfer } from "./draft/send-transfer.ts";
export { generateReference } from "./follow/references.ts";
export type { Progress } from "./follow/subscribe.ts";
export { formatKey, generateKey, parseKey } from "./keys/keys.ts";
export { generatePhrase, keyFromPhrase } from "./keys/phrase.ts";
export type { Signer, SigningRequest } from "./keys/signer.ts";
export { keysFromWallet } from "./keys/wallet-keys.ts";
export type { Methods } from "./methods.ts";
export {
  type Balance,
  type BlocksOptions,
  type ConnectOptions,
  connect,
  type ListedPayments,
  type Network,
  type PaymentsOptions,
  type VerifyOptions,
} from "./network.ts";
export type { ListedPayment, PaidReference, Payment } from "./node/payment-schema.ts";
export type { EventOf } from "./node/subscription-schema.ts";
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
export type { FinalityProof, TrustedBlock } from "./prove/prove-finality.ts";
export { browserStore } from "./records/browser-store.ts";
export type { PaymentStore } from "./records/payment-store.ts";
