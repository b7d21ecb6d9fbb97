// RPC methods for clients that build their own transactions: create, decode, price and test one. None changes anything.

import { setImmediate } from "node:timers/promises";
import { MAX_SATOSHI } from "@timecoin/protocol/codec/amount";
import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeReceiver } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { feeUnitsOf, requiredFee, TX_VERSION } from "@timecoin/protocol/ledger/params";
import type { Transaction, TxOutput } from "@timecoin/protocol/types/chain";
import { CodedError, fail, orThrow } from "@timecoin/protocol/types/errors";
import { MAX_TX_BYTES, MAX_TX_INPUTS, MAX_TX_OUTPUTS } from "@timecoin/protocol/types/limits";
import * as z from "zod";
import { amountParam, satoshiIn } from "../amount-param.ts";
import { feeRateFault, feeRateParam } from "../fee-rate.ts";
import { addressParam, amountFields, defineMethod, hashParam } from "../method.ts";
import { finalHeightOfSigned } from "../missing-transaction.ts";
import { currentParams, type NodeApi } from "../node-api.ts";
import { spentCoins, unspentCoins } from "../spent-coins.ts";
import { amounts, TransactionView, transactionView } from "../views.ts";
import { hexParam, transactionIn } from "./transaction-methods.ts";
import { outputIndexParam } from "./unspent-methods.ts";

/** As in bitcoind. */
const MAX_TESTED = 25;

/** The size of a signed payment. @throws CodedError TX_TOO_LARGE. */
function signedSizeBytes(inputs: number, outputs: number): number {
  // Offsets and version, inputs with their witnesses, outputs.
  const sizeBytes = 22 + 132 * inputs + 28 * outputs;
  if (sizeBytes <= MAX_TX_BYTES) return sizeBytes;
  const reason = `signed, ${inputs} inputs and ${outputs} outputs take ${sizeBytes} bytes, at most ${MAX_TX_BYTES}`;
  throw new CodedError("TX_TOO_LARGE", reason);
}

const Receivers = z.record(addressParam, amountParam);

/** @throws CodedError ADDRESS_*, AMOUNT_INVALID, TX_STRUCTURE, TX_DUST or TX_AMOUNT_OVERFLOW. */
function outputsOf(api: NodeApi, receivers: readonly z.output<typeof Receivers>[]): TxOutput[] {
  const entries = receivers.flatMap((some) => Object.entries(some));
  if (entries.length === 0 || entries.length > MAX_TX_OUTPUTS)
    throw new CodedError("TX_STRUCTURE", `${entries.length} outputs, not 1 to ${MAX_TX_OUTPUTS}`);
  const { dust } = currentParams(api);
  const outputs = entries.map(([to, amount], n) => {
    const name = `the address of output ${n} `;
    const { address, reference } = orThrow(
      decodeReceiver(to, addressNetworkOf(api.genesis.profile)),
      name,
    );
    if (reference !== undefined) {
      const reason = `${name}has a reference, and this method builds version 1, which cannot carry it. Pay with the SDK or time-cli, or build version 2 yourself`;
      throw new CodedError("ADDRESS_REFERENCE", reason);
    }
    const value = satoshiIn(amount, `output ${n}`);
    if (value < dust) throw new CodedError("TX_DUST", `output ${n} is below ${dust} satoshi`);
    return { address, value };
  });
  if (outputs.reduce((sum, { value }) => sum + value, 0n) <= MAX_SATOSHI) return outputs;
  throw new CodedError("TX_AMOUNT_OVERFLOW", "the outputs exceed 64 bits");
}

const createRawTransaction = defineMethod({
  name: "createrawtransaction",
  summary:
    "An unsigned transaction of version 1, which has no payment id, expiry or references. The inputs are not looked up and no change is added, so all that the outputs leave over is the fee.",
  params: z.strictObject({
    inputs: z
      .array(z.object({ txid: hashParam("Transaction that created it"), vout: outputIndexParam }))
      .min(1)
      .max(MAX_TX_INPUTS)
      .describe("The outputs to spend. Other fields are ignored, so rows of listunspent fit"),
    outputs: z
      .union([Receivers, z.array(Receivers)], 'expected {"ADDRESS": AMOUNT}, or a list of those')
      .describe(
        "Amounts in TIME by address, or a list of such objects, which may repeat an address. An amount is a string, or a number below 10000000",
      ),
  }),
  result: z.string().describe("SSZ as hex"),
  handle(api, params) {
    const inputs = params.inputs.map(({ txid, vout }) => ({
      txid: fromHex(txid, 32),
      index: vout,
    }));
    if (new Set(params.inputs.map(({ txid, vout }) => `${txid}:${vout}`)).size < inputs.length)
      throw new CodedError("TX_DUPLICATE_INPUT", "inputs: an output is spent twice");
    const outputs = outputsOf(api, [params.outputs].flat());
    signedSizeBytes(inputs.length, outputs.length);
    const body = { version: TX_VERSION, inputs, outputs, payload: new Uint8Array() };
    return toHex(encodeTransaction({ body, witnesses: [] }));
  },
});

const decodeRawTransaction = defineMethod({
  name: "decoderawtransaction",
  summary:
    "What a signed or unsigned transaction holds. Nothing is verified, not even its senders.",
  params: z.strictObject({ hex: hexParam }),
  result: TransactionView.extend({
    payload: z.string().describe("A validator's request as hex; empty for a payment"),
  }),
  handle(api, { hex }) {
    const transaction = transactionIn(hex);
    const [unspent, spent] = [unspentCoins(api), spentCoins(api)];
    const view = transactionView(api, transaction, (at) => unspent(at) ?? spent(at), false);
    return { ...view, payload: toHex(transaction.body.payload) };
  },
});

const Verdict = TransactionView.pick({ txid: true, size: true, vout: true, terms: true }).extend({
  allowed: z.boolean().describe("True if the mempool would admit it"),
  fee: z.strictObject(amountFields).optional().describe("Set if it is allowed"),
  "reject-reason": z.string().optional().describe("Error code"),
  "reject-details": z.string().optional().describe("The error's message"),
});

function verdictOn(
  api: NodeApi,
  transaction: Transaction,
  maxfeerate: string | number | undefined,
): z.input<typeof Verdict> {
  const { txid, size, vout, terms } = transactionView(api, transaction, () => undefined, false);
  const about = { txid, size, vout, ...(terms && { terms }) };
  const height = finalHeightOfSigned(api, transaction);
  const checked =
    height === undefined
      ? (feeRateFault(api, transaction, maxfeerate) ?? api.check(transaction))
      : fail("TX_KNOWN", `it is final in block ${height}`);
  return checked.ok
    ? { ...about, allowed: true, fee: amounts(checked.value) }
    : { ...about, allowed: false, "reject-reason": checked.code, "reject-details": checked.reason };
}

const testMempoolAccept = defineMethod({
  name: "testmempoolaccept",
  summary:
    "Whether the mempool would admit signed transactions now. It admits none, so each is judged without the others.",
  params: z.strictObject({
    rawtxs: z
      .array(hexParam)
      .min(1)
      .max(MAX_TESTED)
      .describe(`Up to ${MAX_TESTED} transactions as hex`),
    maxfeerate: feeRateParam,
  }),
  result: z.array(Verdict),
  async handle(api, { rawtxs, maxfeerate }) {
    const verdicts: z.input<typeof Verdict>[] = [];
    for (const transaction of rawtxs.map((hex, n) => transactionIn(hex, `rawtxs.${n}`))) {
      // One transaction may have hundreds of signatures.
      if (verdicts.length > 0) await setImmediate();
      verdicts.push(verdictOn(api, transaction, maxfeerate));
    }
    return verdicts;
  },
});

const estimateFee = defineMethod({
  name: "estimatefee",
  summary: "The lowest valid fee of a payment in the next block.",
  params: z.strictObject({
    total: amountParam
      .optional()
      .describe(
        "Sum of its outputs in TIME, with the change. Needed only under rules version 1, where the fee is a share of it",
      ),
    inputs: z.int().min(1).max(MAX_TX_INPUTS).default(1).describe("Coins that it spends"),
    outputs: z.int().min(1).max(MAX_TX_OUTPUTS).default(2).describe("Its outputs, with the change"),
  }),
  result: z.strictObject({
    fee: z.strictObject(amountFields).describe("The lowest valid fee"),
    priorityFee: z
      .strictObject(amountFields)
      .optional()
      .describe("Set while this node makes payments wait: the fee that would pass them now"),
    size: z
      .int()
      .describe("Bytes of the signed transaction in version 1. Version 2 has the same fee"),
    rulesVersion: z.int().describe("Version of the rules that set this fee"),
  }),
  handle(api, { total, inputs, outputs }) {
    const rules = currentParams(api);
    const { rulesVersion = 1, feePermille } = rules;
    const size = signedSizeBytes(inputs, outputs);
    if (total === undefined && rulesVersion < 2 && feePermille > 0) {
      const reason = `estimatefee: total is required: this network's fee is ${feePermille} thousandths of the outputs, with the change`;
      throw new CodedError("RPC_INVALID_PARAMS", reason);
    }
    const outputsSum = satoshiIn(total ?? 0, "total");
    const fee = requiredFee({ inputs, outputs, outputsSum }, rules);
    const estimate = { fee: amounts(fee), size, rulesVersion };
    const rate = api.admission.outbidRate();
    if (api.admission.isOpen() || !Number.isFinite(rate)) return estimate;
    const outbidding = BigInt(Math.ceil(Math.ceil(rate) * feeUnitsOf({ inputs, outputs })));
    return { ...estimate, priorityFee: amounts(outbidding > fee ? outbidding : fee) };
  },
});

export const RAW_TRANSACTION_METHODS = [
  createRawTransaction,
  decodeRawTransaction,
  testMempoolAccept,
  estimateFee,
];
