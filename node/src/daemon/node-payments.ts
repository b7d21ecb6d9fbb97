// The payments behind the RPC methods sendtoaddress and mergeutxos. A call that repeats an earlier one gets no new
// transaction: at most the earlier one's bytes are submitted again. Calls must not overlap.

import { randomBytes } from "node:crypto";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { satoshiOf } from "@timecoin/sdk/arguments";
import type { Spending } from "@timecoin/sdk/draft-transfer";
import type { RpcClient } from "@timecoin/sdk/rpc-client";
import { prepareSpending } from "@timecoin/sdk/send-transfer";
import { saltOf } from "@timecoin/sdk/submit-transfer";
import type { Log } from "../ports.ts";
import type { NodeFacts, WalletOrder } from "../rpc/node-facts.ts";
import { readSentPayments, type SentPayment, writeSentPayments } from "./sent-payments.ts";

/** For so long, an equal payment without a request id counts as a repeat. */
const REPEAT_MS = 10 * 60_000;

export interface PaymentTools {
  readonly key: KeyPair;
  readonly dataDir: string;
  readonly facts: NodeFacts;
  /** In-process, so each of its errors is a rejection. */
  readonly client: RpcClient;
  readonly log: Pick<Log, "info">;
  readonly nowMs: number;
}

const textOf = (order: WalletOrder): string =>
  order.kind === "send"
    ? `send ${order.amount} satoshi to ${order.to}`
    : `merge ${order.minCoins} to ${order.maxCoins} coins`;

function spendingOf(order: WalletOrder, { key, facts }: PaymentTools): Spending {
  if (order.kind === "send") return { kind: "pay", receivers: [order] };
  const { address, minCoins, maxCoins } = order;
  const network = addressNetworkOf(facts.genesis.profile);
  const own = addressOf(key.publicKey, network);
  orThrow(decodeAddress(address ?? own, network), "address ");
  if (address !== undefined && address !== own)
    throw new CodedError("KEY_NOT_OWNER", `the node's wallet has the address ${own} only`);
  return { kind: "merge", minCoins, maxCoins };
}

const isPending = ({ txid }: SentPayment, { mempool }: NodeFacts): boolean =>
  mempool.getByTxid(txid) !== undefined;

function isRepeatOf(sent: SentPayment, order: WalletOrder, tools: PaymentTools): boolean {
  if (order.requestId !== undefined) return sent.requestId === order.requestId;
  if (sent.order !== textOf(order)) return false;
  // Merging in several steps takes equal calls, and one too many costs only a fee.
  const isRecent = order.kind === "send" && tools.nowMs - sent.atMs < REPEAT_MS;
  return isRecent || isPending(sent, tools.facts);
}

async function repeat(sent: SentPayment, order: WalletOrder, tools: PaymentTools): Promise<void> {
  const { txid, hex } = sent;
  if (sent.order !== textOf(order)) {
    const reason = `this requestId belongs to another payment, ${txid}: ${sent.order}`;
    throw new CodedError("RPC_INVALID_PARAMS", reason);
  }
  if (hex !== undefined && !isPending(sent, tools.facts))
    await tools.client.call("sendrawtransaction", { hex });
  if (order.kind === "send" && order.requestId === undefined)
    throw new CodedError("PAYMENT_REPEATED", `payment ${txid} pays this amount to this address`);
}

function withoutFinalBytes(sent: SentPayment, { store }: NodeFacts): SentPayment {
  const { hex, ...rest } = sent;
  return hex === undefined || store.transaction(fromHex(sent.txid)) !== undefined ? rest : sent;
}

export async function payOnce(order: WalletOrder, tools: PaymentTools): Promise<SentPayment> {
  const { key, dataDir, facts, client, log, nowMs } = tools;
  const spending = spendingOf(order, tools);
  const before = readSentPayments(dataDir).map((sent) => withoutFinalBytes(sent, facts));
  const earlier = before.findLast((sent) => isRepeatOf(sent, order, tools));
  if (earlier !== undefined) {
    await repeat(earlier, order, tools);
    return earlier;
  }
  const { txid, hex, inputs, amount, fee } = await prepareSpending({
    client,
    keys: [key],
    spending,
    leastFee: 0n,
    maxFee: order.maxFee,
    salt: saltOf(randomBytes(2)),
    genesis: facts.genesis,
    isNodeTrusted: true,
    spendsPendingChange: true,
  });
  const sent = {
    requestId: order.requestId,
    order: textOf(order),
    atMs: nowMs,
    txid,
    inputs,
    satoshi: satoshiOf(amount).toString(),
    feeSatoshi: satoshiOf(fee).toString(),
    hex,
  };
  writeSentPayments(dataDir, [...before, sent]);
  try {
    await client.call("sendrawtransaction", { hex, onlyNew: true });
  } catch (error) {
    if (error instanceof CodedError) writeSentPayments(dataDir, before);
    throw error;
  }
  log.info({ order: sent.order, txid }, "admin: payment sent");
  return sent;
}
