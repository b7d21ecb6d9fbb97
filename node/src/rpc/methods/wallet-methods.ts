// RPC methods about addresses and their coins. They need no key.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import * as z from "zod";
import { mapInSlices } from "../call-scheduler.ts";
import { addressParam, amountFields, defineMethod, hash } from "../method.ts";
import type { NodeFacts } from "../node-facts.ts";
import { addressText, amounts } from "../views.ts";

const MAX_UNSPENT = 10_000;
const ownAddress = addressParam.describe("TIME0… on testnets, TIME1… on mainnet");

const keyHashOf = (facts: NodeFacts, address: string): Uint8Array =>
  orThrow(decodeAddress(address, addressNetworkOf(facts.genesis.profile)), "address ");

const getBalance = defineMethod({
  name: "getbalance",
  summary: "Sum of the unspent outputs of an address.",
  params: z.strictObject({ address: ownAddress }),
  result: z.strictObject({ address: z.string(), ...amountFields }),
  handle: (facts, { address }) => ({
    address,
    ...amounts(facts.store.balanceOf(keyHashOf(facts, address))),
  }),
});

function utxosOf(
  { store }: NodeFacts,
  address: Uint8Array,
  limit: number,
): Promise<readonly Utxo[]> {
  return new Promise((resolve, reject) => {
    store.utxosOf(address, limit, (error, utxos) => {
      if (error === undefined) resolve(utxos);
      else reject(error);
    });
  });
}

/** What pending payments from these coins, and from their change, pay back to the owner. At most MAX_UNSPENT. */
function pendingChangeOf(
  { mempool }: NodeFacts,
  owner: Uint8Array,
  utxos: readonly Utxo[],
): Utxo[] {
  const coins = [...utxos];
  const seen = new Set<string>();
  // The loop also visits the coins that it appends.
  for (const { outPoint } of coins) {
    const spender = mempool.spenderOf(outPoint);
    if (spender === undefined || seen.has(spender.txidHex)) continue;
    seen.add(spender.txidHex);
    const txid = fromHex(spender.txidHex);
    for (const [index, { address, value }] of spender.tx.body.outputs.entries()) {
      if (!equalBytes(address, owner)) continue;
      if (coins.length - utxos.length === MAX_UNSPENT) return coins.slice(utxos.length);
      coins.push({ outPoint: { txid, index }, address, value, height: 0 });
    }
  }
  return coins.slice(utxos.length);
}

const listUnspent = defineMethod({
  name: "listunspent",
  summary: "Unspent outputs of an address, the largest first.",
  params: z.strictObject({
    address: ownAddress,
    limit: z
      .int()
      .min(1)
      .max(MAX_UNSPENT)
      .default(1000)
      .describe(
        "Maximum outputs to return. A list of this length may be truncated; getbalance has the total",
      ),
    pendingChange: z
      .boolean()
      .default(false)
      .describe(
        "Append the unspent change of pending payments from the listed outputs, with height 0 and 0 confirmations",
      ),
  }),
  result: z.array(
    z.strictObject({
      txid: hash("Transaction that created it"),
      vout: z.int(),
      address: z.string(),
      ...amountFields,
      height: z.int().describe("Block that created it; 0 is genesis"),
      confirmations: z.int(),
      spentByPending: z
        .boolean()
        .describe("A pending transaction, or a newer block, already spends it"),
    }),
  ),
  async handle(facts, { address, limit, pendingChange }) {
    const head = facts.head().height;
    const owner = keyHashOf(facts, address);
    const utxos = await utxosOf(facts, owner, limit);
    const shown = addressText(facts, owner);
    // The list reflects `head`; blocks committed during the read may have spent some of it.
    const isOld = (): boolean => facts.head().height !== head;
    const isSpent = (outPoint: OutPoint): boolean =>
      facts.mempool.isSpent(outPoint) || (isOld() && facts.store.utxo(outPoint) === undefined);
    const rowOf = ({ outPoint, value, height }: Utxo) => ({
      txid: toHex(outPoint.txid),
      vout: outPoint.index,
      address: shown,
      ...amounts(value),
      height,
    });
    const change = (pendingChange ? pendingChangeOf(facts, owner, utxos) : []).filter(
      ({ outPoint }) => !facts.mempool.isSpent(outPoint),
    );
    const rows = await mapInSlices(utxos, (utxo) => ({
      ...rowOf(utxo),
      confirmations: head - utxo.height + 1,
      spentByPending: isSpent(utxo.outPoint),
    }));
    const pendingRows = await mapInSlices(change, (utxo) => ({
      ...rowOf(utxo),
      confirmations: 0,
      spentByPending: false,
    }));
    return [...rows, ...pendingRows];
  },
});

const validateAddress = defineMethod({
  name: "validateaddress",
  summary: "Whether a string is a valid address on this network, and if not, why.",
  params: z.strictObject({ address: z.string().trim().max(1000).describe("The text") }),
  result: z.strictObject({
    isvalid: z.boolean(),
    address: z.string(),
    keyHash: z.string().optional().describe("40 hex digits: what outputs hold"),
    code: z.string().optional().describe("Error code"),
    reason: z.string().optional(),
  }),
  handle(facts, { address }) {
    const decoded = decodeAddress(address, addressNetworkOf(facts.genesis.profile));
    if (decoded.ok) return { isvalid: true, address, keyHash: toHex(decoded.value) };
    return { isvalid: false, address, code: decoded.code, reason: decoded.reason };
  },
});

export const WALLET_METHODS = [getBalance, listUnspent, validateAddress];
