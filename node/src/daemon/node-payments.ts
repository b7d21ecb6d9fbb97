// The payments behind the RPC methods sendtoaddress and mergeutxos. It finds the earlier call that a call repeats, and
// keeps the journal of make-payment.ts in sent-payments.json. Calls must not overlap.

import { randomBytes } from "node:crypto";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf, genesisHashOf } from "@timecoin/protocol/genesis";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { satoshiOf } from "@timecoin/sdk/arguments";
import { pause } from "@timecoin/sdk/client/pause";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import { draftAttempt, signAttempt } from "@timecoin/sdk/draft/draft-attempt";
import type { Spending } from "@timecoin/sdk/draft/draft-transfer";
import { type Attempt, makePayment, type PaymentJournal } from "@timecoin/sdk/pay/make-payment";
import { errorOfPayment } from "@timecoin/sdk/pay/payment-errors";
import type { Log } from "../ports.ts";
import type { NodeApi, WalletOrder } from "../rpc/node-api.ts";
import { readSentPayments, type SentPayment, writeSentPayments } from "./sent-payments.ts";

/** For so long, an equal payment without a request id counts as a repeat. */
const REPEAT_MS = 10 * 60_000;

export interface PaymentTools {
  readonly key: KeyPair;
  readonly dataDir: string;
  readonly api: NodeApi;
  /** In-process, so each of its errors is a rejection. */
  readonly client: RpcClient;
  readonly log: Pick<Log, "info">;
  readonly nowMs: number;
}

const textOf = (order: WalletOrder): string =>
  order.kind === "send"
    ? `send ${order.amount} satoshi to ${order.to}`
    : `merge ${order.minCoins} to ${order.maxCoins} coins`;

function spendingOf(order: WalletOrder, { key, api }: PaymentTools): Spending {
  if (order.kind === "send") return { kind: "pay", receivers: [order] };
  const { address, minCoins, maxCoins } = order;
  const network = addressNetworkOf(api.genesis.profile);
  const own = addressOf(key.publicKey, network);
  orThrow(decodeAddress(address ?? own, network), "address ");
  if (address !== undefined && address !== own)
    throw new CodedError("KEY_NOT_OWNER", `the node's wallet has the address ${own} only`);
  return { kind: "merge", minCoins, maxCoins };
}

const isPending = ({ txid }: SentPayment, { mempool }: NodeApi): boolean =>
  mempool.getByTxid(txid) !== undefined;

function isRepeatOf(sent: SentPayment, order: WalletOrder, tools: PaymentTools): boolean {
  if (order.requestId !== undefined) return sent.requestId === order.requestId;
  if (sent.order !== textOf(order)) return false;
  // Merging in several steps takes equal calls, and one too many costs only a fee.
  const isRecent = order.kind === "send" && tools.nowMs - sent.atMs < REPEAT_MS;
  return isRecent || isPending(sent, tools.api);
}

/**
 * Release 0.2.0 dropped the bytes of a final payment, so such a payment cannot be submitted again.
 * @throws CodedError NODE_PAYMENT_UNKNOWN if a restore has undone it. A pruned node cannot find that out.
 */
function unlessUndone(sent: SentPayment, api: NodeApi): SentPayment {
  const { store } = api;
  const isKnown = store.transaction(fromHex(sent.txid)) !== undefined || isPending(sent, api);
  if (isKnown || store.base() > 1) return sent;
  const reason = `payment ${sent.txid} was final, and is not on this node's chain. Its bytes were not kept, and whoever has them can submit it again (docs/incidents/applications.md#if-a-payment-stays-open)`;
  throw new CodedError("NODE_PAYMENT_UNKNOWN", reason);
}

type WithBytes = SentPayment & { readonly hex: string };

async function sign(
  order: WalletOrder,
  spending: Spending,
  tools: PaymentTools,
): Promise<Attempt<WithBytes>> {
  const { client, key, api, nowMs } = tools;
  const terms = {
    client,
    keys: [key],
    leastFee: 0n,
    maxFee: order.maxFee,
    randomBytes,
    ...networkOf(api),
    isNodeTrusted: true,
  };
  const { transfer } = await signAttempt(await draftAttempt(terms, spending), [key]);
  const sent = {
    requestId: order.requestId,
    order: textOf(order),
    atMs: nowMs,
    txid: transfer.txid,
    inputs: transfer.inputs,
    satoshi: satoshiOf(transfer.amount).toString(),
    feeSatoshi: satoshiOf(transfer.fee).toString(),
    hex: transfer.hex,
  };
  // The wallet's own calls never overlap, so none of them can have this transaction.
  return { transfer: sent, isDistinct: true };
}

const networkOf = ({ genesis }: NodeApi) => ({
  genesis,
  genesisHash: toHex(genesisHashOf(genesis)),
});

/** The ancestors of a payment are the wallet's other payments, so the file needs no field for them. */
function journalOf(
  dataDir: string,
  others: readonly SentPayment[],
  earlier: WithBytes | undefined,
): PaymentJournal<WithBytes> {
  const stored = earlier && { transfer: earlier, isCancelled: false };
  return {
    load: () => Promise.resolve(stored),
    save({ transfer, end }) {
      if (end === undefined) writeSentPayments(dataDir, [...others, transfer]);
      return Promise.resolve(true);
    },
    ancestry: {
      recorded: (txid) =>
        Promise.resolve(others.flatMap((sent) => (sent.txid === txid ? (sent.hex ?? []) : []))),
      // The file has only the newest transaction of each payment.
      conditionsOf: () => Promise.resolve([]),
    },
  };
}

async function deliver(
  signNew: () => Promise<Attempt<WithBytes>>,
  before: readonly SentPayment[],
  earlier: WithBytes | undefined,
  tools: PaymentTools,
): Promise<SentPayment> {
  const { client, dataDir, api } = tools;
  const others = before.filter((sent) => sent !== earlier);
  // The call responds at once, so it submits once. Its caller repeats it.
  const route = {
    client,
    ...networkOf(api),
    isNodeTrusted: true,
    pause,
    leftMs: () => 0,
    monotonicMs: () => performance.now(),
  };
  const journal = journalOf(dataDir, others, earlier);
  const plan = { journal, sign: signNew, until: "accepted" } as const;
  const result = await makePayment(route, plan);
  if (result.status === "final" || (result.status === "open" && result.wasSeen))
    return result.transfer;
  if (result.status === "open" && !result.isResumed && result.problem instanceof CodedError) {
    // Its own mempool has rejected new bytes, so they have not left this process.
    writeSentPayments(dataDir, others);
    throw result.problem;
  }
  const error = errorOfPayment(result, { when: "now" });
  if (result.status === "conflict") throw error;
  const { requestId } = result.transfer;
  const named = requestId === undefined ? "" : `--request-id ${requestId}: `;
  const details = result.problem instanceof CodedError ? { replacedCode: result.problem.code } : {};
  throw new CodedError("NODE_PAYMENT_UNKNOWN", named + error.message, { cause: error, details });
}

const hasBytes = (sent: SentPayment): sent is WithBytes => sent.hex !== undefined;

export async function payOnce(order: WalletOrder, tools: PaymentTools): Promise<SentPayment> {
  const before = readSentPayments(tools.dataDir);
  const spending = spendingOf(order, tools);
  const earlier = before.findLast((sent) => isRepeatOf(sent, order, tools));
  if (earlier !== undefined && earlier.order !== textOf(order)) {
    const reason = `this requestId belongs to another payment, ${earlier.txid}: ${earlier.order}`;
    throw new CodedError("RPC_INVALID_PARAMS", reason);
  }
  const sent =
    earlier === undefined || hasBytes(earlier)
      ? await deliver(() => sign(order, spending, tools), before, earlier, tools)
      : unlessUndone(earlier, tools.api);
  const { txid } = sent;
  if (txid !== earlier?.txid) tools.log.info({ order: sent.order, txid }, "admin: payment sent");
  else if (order.kind === "send" && order.requestId === undefined)
    throw new CodedError("PAYMENT_REPEATED", `payment ${txid} pays this amount to this address`);
  return sent;
}
