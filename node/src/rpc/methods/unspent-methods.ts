// RPC methods about the set of unspent outputs. None of them walks it.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { countMarkers } from "@timecoin/protocol/ledger/markers";
import * as z from "zod";
import {
  amountFields,
  defineMethod,
  flagParam,
  hash,
  hashParam,
  height,
  noParams,
} from "../method.ts";
import { addressText, amounts } from "../views.ts";

export const outputIndexParam = z
  .int()
  .min(0)
  .max(2 ** 32 - 1)
  .describe("Index of the output");

const getTxOut = defineMethod({
  name: "gettxout",
  summary: "An unspent output, or null if it is spent or unknown.",
  params: z.strictObject({
    txid: hashParam("Transaction that created it"),
    n: outputIndexParam,
    includeMempool: flagParam(
      true,
      "Count pending transactions: what they create exists, and what they spend does not",
    ),
  }),
  result: z
    .strictObject({
      bestblock: hash("Hash of the newest block"),
      confirmations: z.int().describe("0 if a pending transaction creates it"),
      address: z.string().describe("The owner"),
      ...amountFields,
    })
    .nullable(),
  handle(api, { txid, n, includeMempool }) {
    const { store, mempool } = api;
    const outPoint = { txid: fromHex(txid, 32), index: n };
    if (isMarkerRow(outPoint) || (includeMempool && mempool.isSpent(outPoint))) return null;
    const utxo = store.utxo(outPoint);
    const output =
      utxo ?? (includeMempool ? mempool.getByTxid(txid)?.tx.body.outputs[n] : undefined);
    if (output === undefined) return null;
    const head = api.head();
    return {
      bestblock: toHex(head.blockHash),
      confirmations: utxo === undefined ? 0 : head.height - utxo.height + 1,
      address: addressText(api, output.address),
      ...amounts(output.value),
    };
  },
});

const getTxOutSetInfo = defineMethod({
  name: "gettxoutsetinfo",
  summary:
    "Number and sum of all unspent outputs. The node keeps both, so the cost does not depend on them.",
  params: noParams,
  result: z.strictObject({
    height: height("Height of the newest block"),
    bestblock: hash("Its hash"),
    stateroot: hash("State root after it, which commits to every unspent output"),
    txouts: z.int().describe("Unspent outputs"),
    total_amount: z.string().describe("Their sum in TIME, decimal"),
    total_satoshi: z.string().describe("The same in satoshi"),
    markers: z.int().describe("Payments whose id the ledger remembers. They are no outputs"),
  }),
  handle(api) {
    const head = api.head();
    const { amount, satoshi } = amounts(head.supply);
    return {
      height: head.height,
      bestblock: toHex(head.blockHash),
      stateroot: toHex(head.stateRoot),
      txouts: api.utxoCount(),
      total_amount: amount,
      total_satoshi: satoshi,
      markers: countMarkers(api.store),
    };
  },
});

export const UNSPENT_METHODS = [getTxOut, getTxOutSetInfo];
