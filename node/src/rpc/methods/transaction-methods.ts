// RPC methods about transactions: submit, find, wait for finality. A transaction in a committed block
// is final: there is no reorganisation below a certificate.

import { decodeTransaction, encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import type { Height, Transaction } from "@timecoin/protocol/types/chain";
import { CodedError, invariant, reasonOf } from "@timecoin/protocol/types/errors";
import { MAX_TX_BYTES } from "@timecoin/protocol/types/limits";
import { plainHex } from "@timecoin/protocol/types/user-text";
import * as z from "zod";
import type { Inclusion } from "../commit-listeners.ts";
import { feeRateFault, feeRateParam } from "../fee-rate.ts";
import {
  amountFields,
  type CallContext,
  defineMethod,
  flagParam,
  hash,
  hashParam,
} from "../method.ts";
import {
  finalHeightOf,
  finalHeightOfSigned,
  missingTransaction,
  uncertainty,
} from "../missing-transaction.ts";
import type { NodeApi } from "../node-api.ts";
import { findFee, spentCoins, unspentCoins } from "../spent-coins.ts";
import { amounts, InputView, TransactionView, transactionView } from "../views.ts";
import { MAX_WAIT_MS, type WaitEnd, waitAtMost } from "../wait.ts";

/** The original node's default. */
const MAX_WAIT_SECONDS = 300;

const Finality = z.strictObject({
  final: z.boolean().describe("True if it is in a committed block"),
  height: z.int().optional().describe("Height of that block"),
  blockhash: hash("Block that holds it").optional(),
  signers: z.int().optional().describe("Validators in the certificate"),
  validators: z.int().optional().describe("Validators of that height"),
});

const FoundTransaction = TransactionView.extend({
  status: z.enum(["pending", "final"]).describe("pending while it is in the mempool"),
  confirmations: z.int().describe("0 while pending"),
  finality: Finality.describe("The block that made it final, if any"),
  timeMs: z.int().optional().describe("Time of its block"),
  hex: z.string().describe("SSZ as hex"),
});

const coinsFor = (api: NodeApi, status: "pending" | "final") =>
  status === "pending" ? unspentCoins(api) : spentCoins(api);

function found(
  api: NodeApi,
  transaction: Transaction,
  rest: Pick<z.input<typeof FoundTransaction>, "status" | "confirmations" | "finality" | "timeMs">,
): z.input<typeof FoundTransaction> {
  const hex = toHex(encodeTransaction(transaction));
  return { ...transactionView(api, transaction, coinsFor(api, rest.status)), ...rest, hex };
}

/** Undefined if the block has no transaction at that index. */
function finalView(
  api: NodeApi,
  { certified: { block, certificate }, index }: Inclusion,
): z.input<typeof FoundTransaction> | undefined {
  const { header, transactions } = block;
  const transaction = transactions[index];
  if (transaction === undefined) return undefined;
  return found(api, transaction, {
    status: "final",
    confirmations: api.head().height - header.height + 1,
    timeMs: header.timestampMs,
    finality: {
      final: true,
      height: header.height,
      blockhash: toHex(certificate.blockHash),
      signers: certificate.signers.filter(Boolean).length,
      validators: certificate.signers.length,
    },
  });
}

function storedInclusion(api: NodeApi, txid: Uint8Array): Inclusion | undefined {
  const location = api.store.transaction(txid);
  if (location === undefined) return undefined;
  const certified = api.store.block(location.height);
  return certified && { certified, index: location.index };
}

/** The pending or final transaction, or undefined if this node does not know it. */
function findTransaction(
  api: NodeApi,
  txid: Uint8Array,
): z.input<typeof FoundTransaction> | undefined {
  const inclusion = storedInclusion(api, txid);
  if (inclusion !== undefined) return finalView(api, inclusion);
  const pending = api.mempool.getByTxid(toHex(txid));
  if (pending === undefined) return undefined;
  return found(api, pending.tx, {
    status: "pending",
    confirmations: 0,
    finality: { final: false },
  });
}

const PricedTransaction = FoundTransaction.extend({
  vin: z
    .array(
      InputView.extend({
        amount: amountFields.amount
          .optional()
          .describe(
            "TIME, decimal. Once the transaction is final, absent for a reward or a returned bond, and if the blocks that created the inputs are pruned or too many to read",
          ),
        satoshi: amountFields.satoshi.optional(),
      }),
    )
    .describe("The inputs"),
  fee: z
    .strictObject(amountFields)
    .optional()
    .describe("In version 1, absent if an input has no amount"),
});

/** @throws CodedError RPC_NOT_FOUND or HISTORY_INCOMPLETE. */
function knownTransaction(api: NodeApi, txid: string): z.input<typeof FoundTransaction> {
  const transaction = findTransaction(api, fromHex(txid, 32));
  if (transaction === undefined) throw missingTransaction(api, fromHex(txid, 32));
  return transaction;
}

function pricedTransaction(api: NodeApi, txid: string): z.input<typeof PricedTransaction> {
  const view = knownTransaction(api, txid);
  const transaction = transactionIn(view.hex);
  const findCoin = coinsFor(api, view.status);
  const values = transaction.body.inputs.map((input) => findCoin(input)?.value);
  const vin = view.vin.map((input, n) => {
    const value = values[n];
    return value === undefined ? input : { ...input, ...amounts(value) };
  });
  const fee = api.mempool.getByTxid(txid)?.fee ?? findFee(api, transaction, findCoin);
  return { ...view, vin, ...(fee !== undefined && { fee: amounts(fee) }) };
}

const getTransaction = defineMethod({
  name: "gettransaction",
  summary:
    "A transaction, pending or final, with its senders, amounts, fee and finality. A node that cannot rule out that it is final fails with HISTORY_INCOMPLETE. A node that prunes sends that code in `details.preciseCode` of RPC_NOT_FOUND.",
  params: z.strictObject({ txid: hashParam("Transaction id") }),
  result: PricedTransaction,
  handle(api, { txid }) {
    try {
      return pricedTransaction(api, txid);
    } catch (error) {
      const isUnsure = error instanceof CodedError && error.code === "HISTORY_INCOMPLETE";
      if (!isUnsure || api.store.base() <= 1) throw error;
      // With any other code, clients of 0.3.0 cannot spend a coin of a pruned block.
      throw new CodedError("RPC_NOT_FOUND", error.message, {
        details: { preciseCode: error.code },
      });
    }
  },
});

const getRawTransaction = defineMethod({
  name: "getrawtransaction",
  summary: "A transaction, pending or final, as hex.",
  params: z.strictObject({
    txid: hashParam("Transaction id"),
    verbose: flagParam(false, "If true, the result of gettransaction"),
  }),
  // Its verbosity 2 adds the fee and the inputs' amounts, which the result always has.
  fromBitcoin: (params) => (params[1] === 2 ? params.with(1, true) : params),
  result: z.union([z.string().describe("SSZ as hex"), PricedTransaction]),
  handle: (api, { txid, verbose }) =>
    verbose ? pricedTransaction(api, txid) : knownTransaction(api, txid).hex,
});

export const hexParam = z
  .string()
  .overwrite(plainHex)
  .max(2 * MAX_TX_BYTES)
  .describe("SSZ of the transaction as hex");

const sendRawTransaction = defineMethod({
  name: "sendrawtransaction",
  summary:
    "Submits a signed transaction and returns its id. Until it is final, a restart of the node can lose it. Sending the same bytes again never pays twice: it returns the id if the transaction is final, and TX_KNOWN while it is pending. A node that lacks the block (pruned, or joined by snapshot) recognizes it while one of its outputs is unspent, or by the marker of a named payment; after that it returns TX_INPUT_MISSING or TX_PAYMENT_ID_USED. Another transaction of a final payment gets TX_PAYMENT_ID_USED. One of a pending payment replaces it if its fee is higher by the minimum fee, and otherwise gets TX_PAYMENT_PENDING. While the network is at capacity the call waits, and may fail with [RPC_BUSY](../guides/applications/own-client.md#retry-on-a-busy-network).",
  params: z.strictObject({
    hex: hexParam,
    onlyNew: z
      .boolean()
      .default(false)
      .describe(
        "Return TX_KNOWN for a final transaction too, to distinguish two identical payments",
      ),
    maxfeerate: feeRateParam,
  }),
  // The rate is bitcoind's second parameter. Its third limits burnt amounts, and no output here burns any.
  fromBitcoin: (params) =>
    typeof params[1] === "number" || typeof params[1] === "string"
      ? [params[0], null, params[1]]
      : params,
  result: hash("Transaction id"),
  decode: ({ hex, onlyNew, maxfeerate }) => ({
    transaction: transactionIn(hex),
    onlyNew,
    maxfeerate,
  }),
  skipsQueue: (api, { transaction }) => api.admission.skipsQueue(transaction),
  transactionOf: ({ transaction }) => transaction,
  handle(api, { transaction, onlyNew, maxfeerate }) {
    const submitted = feeRateFault(api, transaction, maxfeerate) ?? api.submit(transaction);
    const { txidHex: txid } = idsOf(transaction);
    if (submitted.ok) return txid;
    // A resent transaction fails because of its own effects: its inputs are spent, or its request
    // is applied.
    const height = finalHeightOfSigned(api, transaction);
    if (height !== undefined) {
      if (!onlyNew) return txid;
      throw new CodedError("TX_KNOWN", `transaction ${txid} is final in block ${height}`);
    }
    if (api.mempool.getByTxid(txid) !== undefined)
      throw new CodedError("TX_KNOWN", `transaction ${txid} is pending already`);
    const { code, reason } = submitted;
    const mayBeFinal = code === "TX_INPUT_MISSING" || code === "TX_MEMBERSHIP";
    const doubt = `; this node does not know transaction ${txid}${uncertainty(api)}`;
    throw new CodedError(code, mayBeFinal ? reason + doubt : reason);
  },
});

/** As fromHex, which takes 8 µs for a payment in a daemon. */
function pooledFromHex(hex: string): Uint8Array {
  const bytes = Buffer.from(hex, "hex");
  // Node stops at a character that is no digit, but reads only the low byte of each.
  return 2 * bytes.length === Buffer.byteLength(hex) ? bytes : fromHex(hex);
}

/** @throws CodedError CODEC_MALFORMED if `hex` is not a transaction. */
export function transactionIn(hex: string, name = "hex"): Transaction {
  try {
    return decodeTransaction(pooledFromHex(hex));
  } catch (cause) {
    throw new CodedError(
      "CODEC_MALFORMED",
      `${name}: not a valid transaction: ${reasonOf(cause)}`,
      {
        cause,
      },
    );
  }
}

/** Why a wait ended without finality. None of these means that the transaction failed. */
function endedEarly(api: NodeApi, end: WaitEnd, { txid, timeoutMs }: WaitParams): CodedError {
  if (end === "stopping") {
    const reason = `the node stops, so the wait for transaction ${txid} ended early`;
    return new CodedError("RPC_STOPPING", reason);
  }
  if (end === "gone") return new CodedError("RPC_TIMEOUT", "the client disconnected");
  const reason =
    api.mempool.getByTxid(txid) !== undefined
      ? `transaction ${txid} is still pending after ${timeoutMs} ms`
      : `this node did not see transaction ${txid} within ${timeoutMs} ms${uncertainty(api)}; if several nodes share this address, another one may know it`;
  return new CodedError("RPC_TIMEOUT", reason);
}

interface WaitParams {
  readonly txid: string;
  readonly timeoutMs: number;
}

async function waitForFinality(
  api: NodeApi,
  params: WaitParams,
  context: CallContext,
): Promise<z.input<typeof FoundTransaction>> {
  const id = fromHex(params.txid, 32);
  // A transaction that is final needs no wait, so it is reported although all slots are taken.
  const end =
    storedInclusion(api, id) ??
    (await waitAtMost<Inclusion>(api, params.timeoutMs, context, (finish) => [
      api.onFinal(params.txid, finish),
    ]));
  // A block can be in the store a moment before its commit is announced.
  const transaction = typeof end === "string" ? findTransaction(api, id) : finalView(api, end);
  if (transaction?.status === "final") return transaction;
  if (typeof end !== "string" || finalHeightOf(api, id) !== undefined)
    throw new CodedError("RPC_TIMEOUT", missingTransaction(api, id).message);
  throw endedEarly(api, end, params);
}

const waitForTransaction = defineMethod({
  name: "waitfortransaction",
  summary:
    "Waits until a transaction is final. Fails with -11 on timeout, and with -28 if the node stops.",
  params: z.strictObject({
    txid: hashParam("Transaction id"),
    timeoutMs: z.int().min(0).max(MAX_WAIT_MS).default(30_000).describe("Maximum wait"),
  }),
  result: FoundTransaction,
  waits: true,
  handle: waitForFinality,
});

const FinalityState = z.strictObject({
  txid: hash("Transaction id"),
  finalized: z.boolean().describe("True if it is in a committed block"),
  status: z.enum(["pending", "final"]).describe("pending while it is in the mempool"),
  in_mempool: z.boolean().describe("True while it is pending"),
  confirmations: z.int().describe("0 while pending"),
  height: z.int().optional().describe("Of its block"),
  finality_type: z.literal("bft").optional().describe("Set if it is final"),
});

const finalAt = (api: NodeApi, txid: string, height: Height): z.input<typeof FinalityState> => ({
  txid,
  finalized: true,
  status: "final",
  in_mempool: false,
  confirmations: api.head().height - height + 1,
  height,
  finality_type: "bft",
});

const getTransactionFinality = defineMethod({
  name: "gettransactionfinality",
  summary: "Whether a transaction is pending or final. It reads no block.",
  params: z.strictObject({ txid: hashParam("Transaction id") }),
  result: FinalityState,
  handle(api, { txid }) {
    const height = finalHeightOf(api, fromHex(txid, 32));
    if (height !== undefined) return finalAt(api, txid, height);
    if (api.mempool.getByTxid(txid) === undefined) throw missingTransaction(api, fromHex(txid, 32));
    return {
      txid,
      finalized: false,
      status: "pending" as const,
      in_mempool: true,
      confirmations: 0,
    };
  },
});

const waitTransactionFinality = defineMethod({
  name: "waittransactionfinality",
  summary: "Like `waitfortransaction`, with a timeout in seconds and a shorter result.",
  params: z.strictObject({
    txid: hashParam("Transaction id"),
    timeoutSeconds: z
      .number()
      .min(0)
      .max(MAX_WAIT_SECONDS)
      .default(MAX_WAIT_SECONDS)
      .describe("Maximum wait"),
  }),
  result: FinalityState.extend({ wait_time_ms: z.int().describe("How long the call waited") }),
  waits: true,
  async handle(api, { txid, timeoutSeconds }, context) {
    const startMs = api.uptimeMs();
    const params = { txid, timeoutMs: Math.round(1_000 * timeoutSeconds) };
    const height =
      finalHeightOf(api, fromHex(txid, 32)) ??
      (await waitForFinality(api, params, context)).finality.height;
    invariant(height !== undefined, "a final transaction has a height");
    return {
      ...finalAt(api, txid, height),
      wait_time_ms: Math.round(api.uptimeMs() - startMs),
    };
  },
});

export const TRANSACTION_METHODS = [
  sendRawTransaction,
  getTransaction,
  getRawTransaction,
  waitForTransaction,
  getTransactionFinality,
  waitTransactionFinality,
];
