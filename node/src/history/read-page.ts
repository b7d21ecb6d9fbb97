// Reads a page of an address's payments. The cost depends on the page's size, and not on the length of the history.

import { setImmediate as nextTurn } from "node:timers/promises";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Height, TxOutput } from "@timecoin/protocol/types/chain";
import { MAX_PARTIES } from "@timecoin/sdk/node/payment-schema";
import {
  type AddressPayment,
  addressName,
  type ChainPosition,
  type HistoryRange,
  type Page,
  type PageRequest,
  type SharedPayment,
} from "./api.ts";
import { type HistoryDatabase, unusable } from "./history-database.ts";
import type { StoredEntry } from "./records.ts";

/** Entries that are read before the rest of the node gets a turn. */
const SLICE = 32;

const lost = ({ height }: ChainPosition): Error => unusable(`a payment of block ${height} is lost`);

/** The first addresses that are not in `seen`. It adds all of them to `seen`. */
function partiesOf(coins: readonly TxOutput[], seen: Set<string>): Uint8Array[] {
  const parties: Uint8Array[] = [];
  for (const { address } of coins) {
    const name = addressName(address);
    if (!seen.has(name) && parties.length < MAX_PARTIES) parties.push(address);
    seen.add(name);
  }
  return parties;
}

function commonOf(
  at: ChainPosition,
  entry: StoredEntry,
): Omit<AddressPayment, "change" | "isSender"> {
  const { kind, txid, timeMs, fee, inputs, outputs } = entry;
  const seen = new Set<string>();
  const from = kind === "transaction" ? partiesOf(inputs, seen) : [];
  return { ...at, kind, txid, timeMs, fee, from, to: partiesOf(outputs, seen) };
}

function paymentOf(address: Uint8Array, at: ChainPosition, entry: StoredEntry): AddressPayment {
  const own = (coins: readonly TxOutput[]): bigint =>
    coins.reduce((sum, coin) => (equalBytes(coin.address, address) ? sum + coin.value : sum), 0n);
  const isSender = entry.inputs.some((coin) => equalBytes(coin.address, address));
  return { ...commonOf(at, entry), change: own(entry.outputs) - own(entry.inputs), isSender };
}

/** @throws CodedError STORE_CORRUPT. */
export function readPayment(db: HistoryDatabase, at: ChainPosition): SharedPayment {
  const entry = db.entry(at);
  if (entry === undefined) throw lost(at);
  const changes = new Map<string, bigint>();
  const count = (address: Uint8Array, change: bigint): void => {
    const name = addressName(address);
    changes.set(name, (changes.get(name) ?? 0n) + change);
  };
  for (const { address, value } of entry.inputs) count(address, -value);
  const senders = [...changes.keys()];
  for (const { address, value } of entry.outputs) count(address, value);
  return { ...commonOf(at, entry), changes, senders };
}

/**
 * @param currentFrom the start of the range, which pruning may raise during the read.
 * @throws CodedError STORE_CORRUPT.
 */
export async function readPage(
  db: HistoryDatabase,
  request: PageRequest,
  range: HistoryRange,
  currentFrom: () => Height,
): Promise<Page> {
  const { address, limit } = request;
  const positions = await db.positions({ ...request, limit: limit + 1 }, range);
  const payments: AddressPayment[] = [];
  for (const [index, at] of positions.slice(0, limit).entries()) {
    if (index > 0 && index % SLICE === 0) await nextTurn();
    const entry = db.entry(at);
    if (entry !== undefined) payments.push(paymentOf(address, at, entry));
    else if (at.height >= currentFrom()) throw lost(at);
  }
  const from = currentFrom();
  const kept = payments.filter(({ height }) => height >= from);
  if (kept.length === 0 && positions.length > 0)
    return await readPage(db, request, { ...range, from }, currentFrom);
  return { from, to: range.to, payments: kept, hasMore: positions.length > limit };
}
