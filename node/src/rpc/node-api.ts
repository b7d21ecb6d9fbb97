// The node as the RPC sees it: reads of the chain and the mempool, the submission of transactions, and for callers with
// the admin token the wallet and a stop. The store holds only committed state, and the mempool pending transactions.

import type { Genesis } from "@timecoin/protocol/genesis";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { type LedgerParams, paramsAfter } from "@timecoin/protocol/ledger/params";
import type { Ban } from "@timecoin/protocol/types/bans";
import type {
  HashHex,
  Height,
  OutPoint,
  Round,
  Satoshi,
  Transaction,
  ValidatorSet,
} from "@timecoin/protocol/types/chain";
import type { Result } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import type { Tier } from "@timecoin/protocol/types/tiers";
import type { Ejected } from "@timecoin/protocol/types/validator-state";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import type { PaymentHistory } from "../history/api.ts";
import type { Peer, Store } from "../ports.ts";
import type { Inclusion } from "./commit-listeners.ts";
import type { PaymentQueue } from "./payment-queue.ts";
import type { PaymentsAhead } from "./payments-ahead.ts";

export interface PendingEntry {
  readonly tx: Transaction;
  readonly txidHex: HashHex;
  readonly fee: Satoshi;
  readonly sizeBytes: number;
  /** The height of the newest block at its admission. */
  readonly admittedHeight: Height;
}

/** The read-only part of the mempool. */
interface PendingTransactions {
  readonly size: number;
  readonly sizeBytes: number;
  readonly limits: { readonly maxTxs: number; readonly maxBytes: number };
  getByTxid(txid: HashHex): PendingEntry | undefined;
  /** @param marker from markerOutPointOf. */
  getByPayment(marker: OutPoint): PendingEntry | undefined;
  /** In the order of arrival. */
  entries(): Iterable<PendingEntry>;
  isSpent(outPoint: OutPoint): boolean;
  spenderOf(
    outPoint: OutPoint,
  ): { readonly tx: Transaction; readonly txidHex: HashHex } | undefined;
}

/** How many bytes of payments the node lets wait for a block. `submit` does not enforce it. */
export interface AdmissionWindow {
  readonly windowBytes: number;
  readonly pendingBytes: number;
  isOpen(): boolean;
  /** True if it pays clearly more than those in the window, or if `submit` would not admit it anyway. */
  skipsQueue(transaction: Transaction): boolean;
  retryAfterMs(): number;
  /** The fee rate that skips the queue, in satoshi per fee unit; infinite if the window is empty. */
  outbidRate(): number;
}

export interface ConsensusFacts {
  readonly height: Height;
  readonly round: Round;
  readonly step: string;
  readonly validators: ValidatorSet;
  /** Indices of the validators that may lead this height, in order. */
  readonly leaderOrder: readonly number[];
  readonly ejected: readonly Ejected[];
  /** Minimum power to decide. */
  readonly quorum: number;
  /** Index of the leader of this round. */
  readonly leader: number;
  /** This node's index, or undefined if it does not vote. */
  readonly self: number | undefined;
}

/** The validator key that the node holds, whether or not it has a vote. */
export interface SignerFacts {
  readonly publicKey: Uint8Array;
  /** Its past signatures are unknown. */
  readonly isLost: boolean;
  /** The first height that it may sign. */
  readonly signsFrom: Height;
}

interface PeerFacts {
  readonly peer: Peer;
  /** The height that the peer last reported; 0 before its first report. */
  readonly height: Height;
  readonly rttMs: number | undefined;
  /** By `monotonicMs`. Undefined if the peer has responded to the last ping. */
  readonly pongDueSinceMs: number | undefined;
}

/** A membership request for the node's own validator. request-methods.ts describes the fields. */
export type WalletRequest = { readonly maxFee?: string | undefined } & (
  | { readonly kind: "ready" }
  | { readonly kind: "exit"; readonly force: boolean }
  | {
      readonly kind: "register";
      readonly tier: Tier;
      readonly owner?: string | undefined;
      readonly admission?: string | undefined;
    }
);

export interface WalletResult {
  readonly publicKey: string;
  readonly status: "sent" | "pending" | "done";
  readonly txid?: string;
}

/** A payment from the node's wallet. payment-methods.ts describes the fields. */
export type WalletOrder = {
  readonly maxFee: Satoshi | undefined;
  readonly requestId: string | undefined;
} & (
  | { readonly kind: "send"; readonly to: string; readonly amount: Satoshi }
  | {
      readonly kind: "merge";
      readonly minCoins: number;
      readonly maxCoins: number;
      readonly address: string | undefined;
    }
);

/** A final payment. */
export interface WalletPayment {
  readonly txid: string;
  /** Absent if an earlier call has paid, and the node lacks that block. */
  readonly figures?: { readonly inputs: number; readonly amount: Satoshi; readonly fee: Satoshi };
}

export interface NodeWallet {
  /** What its coins are paid to. @throws CodedError WALLET_UNUSABLE. */
  keyHash(): Uint8Array;
  /** @throws CodedError WALLET_*, PAYMENT_*, NODE_*, RULES_TOO_OLD, NOTHING_TO_MERGE, FUNDS_*, FEE_TOO_HIGH, TX_*. */
  pay(order: WalletOrder): Promise<WalletPayment>;
  /** @throws CodedError WALLET_UNUSABLE, KEY_IN_SIGNER, NODE_BEHIND, VALIDATOR_*, FUNDS_*, FEE_TOO_HIGH, TX_*. */
  request(request: WalletRequest): Promise<WalletResult>;
}

export interface NodeApi {
  /** Set only for calls authenticated with the admin token. */
  readonly wallet?: NodeWallet;
  /** Begins a graceful shutdown. Set only for calls authenticated with the admin token. */
  readonly requestStop?: () => void;
  readonly genesis: Genesis;
  readonly genesisHash: Uint8Array;
  readonly version: string;
  readonly nodeId: string;
  /** The next validator key, if the node has one. */
  readonly nextKey?: Uint8Array | undefined;
  /** The link to `timed signer`, if one holds a key of this node. */
  readonly remoteKeys?: { readonly status: NodeStatus["self"]["signer"] } | undefined;
  uptimeMs(): number;
  monotonicMs(): number;
  /** Aborted when the node stops, which ends waiting calls. */
  readonly stopping: AbortSignal;
  readonly store: Pick<
    Store,
    | "base"
    | "block"
    | "headerBase"
    | "header"
    | "heightOf"
    | "transaction"
    | "balanceOf"
    | "utxo"
    | "utxosOf"
  >;
  /** Cheaper than reading the block. Undefined if the node has neither the block nor its header. */
  readonly blockHashAt?: (height: Height) => HashHex | undefined;
  /** Undefined if history.enabled is false. */
  readonly history?: PaymentHistory | undefined;
  readonly mempool: PendingTransactions;
  readonly admission: AdmissionWindow;
  /** Shared by the RPC port and the admin port, as the window is. */
  readonly paymentQueue: PaymentQueue;
  /** Shared too. Without it, no payment is announced to the verification threads. */
  readonly paymentsAhead?: PaymentsAhead | undefined;
  head(): ChainHead;
  /** The number of unspent outputs. The store keeps count, so this reads nothing. */
  utxoCount(): number;
  isCaughtUp(): boolean;
  /** The keys of the validators that sign now, in hex, as /status has them. */
  readonly signedRecently?: () => readonly string[];
  /** False while damage to the store may hide a final transaction. */
  isIndexChecked(): boolean;
  /** Validates, admits and passes on a transaction; the value is its txid. */
  submit(transaction: Transaction): Result<Uint8Array>;
  /** The fee of a transaction that `submit` would admit. It changes nothing. */
  check(transaction: Transaction): Result<Satoshi>;
  peers(): readonly PeerFacts[];
  bans(): readonly Ban[];
  consensus(): ConsensusFacts;
  /** Undefined for a node without a validator key. */
  signer(): SignerFacts | undefined;
  /** Calls `listener` after each commit, until the returned function is called. */
  onCommit(listener: (height: Height) => void): () => void;
  /** Calls `listener` if a commit makes the transaction final before the returned function is called. */
  onFinal(txid: HashHex, listener: (inclusion: Inclusion) => void): () => void;
  /** The same for any transaction of the payment with this marker. */
  onPaid(marker: OutPoint, listener: (inclusion: Inclusion) => void): () => void;
}

/** The parameters of the next block. */
export const currentParams = (api: NodeApi): LedgerParams =>
  paramsAfter(api.head().validatorState, ledgerParamsOf(api.genesis, api.genesisHash));
