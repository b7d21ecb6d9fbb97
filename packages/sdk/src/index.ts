// The main entry of @timecoin/sdk, for Node and browsers (docs/reference/sdk.md). Nothing that it imports may need a
// module of Node or a native addon.

export type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
export { CodedError } from "@timecoin/protocol/types/errors";
export { type Amount, satoshiOf, timeOf } from "./arguments.ts";
export { browserStore } from "./browser-store.ts";
export type { Funding } from "./faucet-client.ts";
export { formatKey, generateKey, parseKey } from "./keys.ts";
export type { Methods } from "./methods.ts";
export {
  type BlocksOptions,
  type ConnectOptions,
  connect,
  type ListedPayments,
  type Network,
  type PaymentsOptions,
  type VerifyOptions,
} from "./network.ts";
export type { ListedPayment, Payment } from "./node/payment-schema.ts";
export type { EventOf } from "./node/subscription-schema.ts";
export { isOperatingError as isTimeCoinError } from "./node-pool.ts";
export type { Cancellation, Receipt } from "./payer.ts";
export { isPaymentConflict, isPaymentOpen, type OpenPayment } from "./payment-errors.ts";
export type { CancelOrder, MergeOrder, PaymentOrder, Wait } from "./payment-order.ts";
export type { PaymentStore } from "./payment-store.ts";
export { generatePhrase, keyFromPhrase } from "./phrase.ts";
export type { FinalityProof, TrustedBlock } from "./prove-finality.ts";
export { RemoteError } from "./rpc-client.ts";
export type { PreparedTransfer } from "./send-transfer.ts";
export type { Signer, SigningRequest } from "./signer.ts";
export { keysFromWallet } from "./wallet-keys.ts";
