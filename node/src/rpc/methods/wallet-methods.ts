// RPC methods about addresses and their coins. They need no key.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeReceiver } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { Utxo } from "@timecoin/protocol/types/ledger";
import * as z from "zod";
import { mapInSlices } from "../call-scheduler.ts";
import {
  addressParam,
  amountFields,
  defineMethod,
  hash,
  height,
  withOriginalForm,
} from "../method.ts";
import type { NodeApi } from "../node-api.ts";
import { endCursorOf } from "../payment-view.ts";
import { addressText, amounts, keyHashIn } from "../views.ts";

const MAX_UNSPENT = 10_000;
const MAX_ADDRESSES = 100;
/** What Bitcoin's clients send for "any". With fast blocks, coins get more confirmations than that within weeks. */
const ANY_CONFIRMATIONS = 9_999_999;
const ownAddress = addressParam.describe("TIME0… on testnets, TIME1… on mainnet");

/** The key hash of the node's wallet. @throws CodedError WALLET_NEEDS_TOKEN or WALLET_UNUSABLE. */
function walletKeyHash({ wallet }: NodeApi, missing: string): Uint8Array {
  if (wallet !== undefined) return wallet.keyHash();
  const reason = `give ${missing}: without one the call is about the node's wallet, which this port does not serve`;
  throw new CodedError("WALLET_NEEDS_TOKEN", reason);
}

const getBalance = defineMethod({
  name: "getbalance",
  summary:
    "Sum of the unspent outputs of an address, after the newest block. A reference has no balance of its own: listpayments shows what it got.",
  params: z.strictObject({
    address: ownAddress
      .optional()
      .describe("If absent, that of the node's wallet, which needs the admin token"),
  }),
  result: z.strictObject({
    address: z.string().describe("The requested address"),
    ...amountFields,
    height: height("The block after which the address has this balance"),
    timeMs: z.int().describe("Time of that block"),
    cursor: z
      .string()
      .describe("Pass it as `after` to get exactly the payments that the balance does not include"),
  }),
  handle(api, { address }) {
    const owner =
      address === undefined ? walletKeyHash(api, "an address") : keyHashIn(api, address);
    const head = api.head();
    return {
      address: addressText(api, owner),
      ...amounts(api.store.balanceOf(owner)),
      height: head.height,
      timeMs: head.timestampMs,
      cursor: endCursorOf(api, head),
    };
  },
});

export function utxosOf(
  { store }: NodeApi,
  address: Uint8Array,
  limit: number,
  order?: "largest" | "smallest",
): Promise<readonly Utxo[]> {
  return new Promise((resolve, reject) => {
    store.utxosOf(
      address,
      limit,
      (error, utxos) => {
        if (error === undefined) resolve(utxos);
        else reject(error);
      },
      order,
    );
  });
}

/**
 * What pending payments from these coins, and from their change, pay back to the owner. At most MAX_UNSPENT.
 * @param except the txid of a payment to leave out, with its descendants.
 */
export function pendingChangeOf(
  { mempool }: NodeApi,
  owner: Uint8Array,
  utxos: readonly Utxo[],
  except = "",
): Utxo[] {
  const coins = [...utxos];
  const seen = new Set([except]);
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

const Unspent = z.array(
  z.strictObject({
    txid: hash("Transaction that created it"),
    vout: z.int().describe("Index of the output"),
    address: z.string().describe("The owner"),
    ...amountFields,
    height: z.int().describe("Block that created it; 0 is genesis"),
    confirmations: z.int().describe("0 if a pending transaction creates it"),
    spentByPending: z
      .boolean()
      .describe("A pending transaction, or a newer block, already spends it"),
  }),
);

async function unspentOf(
  api: NodeApi,
  owner: Uint8Array,
  { limit, pendingChange }: { readonly limit: number; readonly pendingChange: boolean },
): Promise<z.input<typeof Unspent>> {
  const head = api.head().height;
  const utxos = await utxosOf(api, owner, limit);
  const shown = addressText(api, owner);
  // The list reflects `head`; blocks committed during the read may have spent some of it.
  const isOld = (): boolean => api.head().height !== head;
  const isSpent = (outPoint: OutPoint): boolean =>
    api.mempool.isSpent(outPoint) || (isOld() && api.store.utxo(outPoint) === undefined);
  const rowOf = ({ outPoint, value, height }: Utxo) => ({
    txid: toHex(outPoint.txid),
    vout: outPoint.index,
    address: shown,
    ...amounts(value),
    height,
  });
  const change = (pendingChange ? pendingChangeOf(api, owner, utxos) : []).filter(
    ({ outPoint }) => !api.mempool.isSpent(outPoint),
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
}

const listOfAddress = defineMethod({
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
  result: Unspent,
  handle: (api, { address, ...wanted }) => unspentOf(api, keyHashIn(api, address), wanted),
});

const listByConfirmations = defineMethod({
  name: "listunspent",
  summary: `Used if the first parameter is a number or absent. It lists all outputs of each address in turn. The list is never cut: if the addresses hold more than ${MAX_UNSPENT}, the call fails with RPC_ANSWER_TOO_LARGE.`,
  params: z.strictObject({
    minconf: z
      .int()
      .min(0)
      .default(1)
      .describe("Fewest confirmations; 0 adds the change of pending payments"),
    maxconf: z
      .int()
      .min(0)
      .default(ANY_CONFIRMATIONS)
      .describe(`Most confirmations; ${ANY_CONFIRMATIONS} or more means no limit`),
    addresses: z
      .array(addressParam)
      .max(MAX_ADDRESSES)
      .default([])
      .describe("If empty, that of the node's wallet, which needs the admin token"),
  }),
  result: Unspent,
  async handle(api, { minconf, maxconf, addresses }) {
    const owners = [...new Set(addresses)].map((one) => keyHashIn(api, one, `address ${one}`));
    if (owners.length === 0) owners.push(walletKeyHash(api, "an address"));
    const rows: z.input<typeof Unspent> = [];
    for (const owner of owners) {
      const limit = MAX_UNSPENT + 1 - rows.length;
      rows.push(...(await unspentOf(api, owner, { limit, pendingChange: minconf === 0 })));
      if (rows.length <= MAX_UNSPENT) continue;
      const reason = `more than ${MAX_UNSPENT} outputs, counting up to those of ${addressText(api, owner)}; listunspent(address, limit) lists the largest`;
      throw new CodedError("RPC_ANSWER_TOO_LARGE", reason);
    }
    const most = maxconf < ANY_CONFIRMATIONS ? maxconf : Infinity;
    return rows.filter(({ confirmations }) => confirmations >= minconf && confirmations <= most);
  },
});

const listUnspent = withOriginalForm(
  listOfAddress,
  listByConfirmations,
  (first) => first === undefined || typeof first === "number",
);

const validateAddress = defineMethod({
  name: "validateaddress",
  summary: "Whether a string is a valid address on this network, and if not, why.",
  params: z.strictObject({ address: z.string().trim().max(1000).describe("The text") }),
  result: z.strictObject({
    isvalid: z.boolean().describe("True if it is an address of this kind of network"),
    address: z.string().describe("The checked address"),
    keyHash: z.string().optional().describe("40 hex digits: what outputs hold"),
    reference: z.string().optional().describe("32 hex digits, if the address has a reference"),
    plainAddress: z
      .string()
      .optional()
      .describe("The address without a reference, which owns the coins"),
    code: z.string().optional().describe("Error code"),
    reason: z.string().optional().describe("Why it is invalid"),
  }),
  handle(api, { address }) {
    const decoded = decodeReceiver(address, addressNetworkOf(api.genesis.profile));
    if (!decoded.ok) return { isvalid: false, address, code: decoded.code, reason: decoded.reason };
    const { address: keyHash, reference } = decoded.value;
    return {
      isvalid: true,
      address,
      keyHash: toHex(keyHash),
      ...(reference && { reference: toHex(reference) }),
      plainAddress: addressText(api, keyHash),
    };
  },
});

export const WALLET_METHODS = [getBalance, listUnspent, validateAddress];
