// Reads a page of an address's payments. The cost depends on the page's size, and not on the length of the history.

import { setImmediate as nextTurn } from "node:timers/promises";
import { equalBytes } from "@timecoin/protocol/codec/bytes";
import type { Height, OutPoint, TxOutput } from "@timecoin/protocol/types/chain";
import { MAX_PARTIES } from "@timecoin/protocol/types/limits";
import {
  type AddressPayment,
  addressName,
  type ChainPosition,
  type HistoryRange,
  type NamedPaymentAt,
  type Page,
  type PageRequest,
  type PaidReference,
  type SharedPayment,
} from "./api.ts";
import { type HistoryDatabase, unusable } from "./history-database.ts";
import { referencedOutputsOf, type StoredEntry } from "./records.ts";

/** Entries that are read before the rest of the node gets a turn. */
const SLICE = 32;
/** A page ends early once it has this many references. One payment can have hundreds. */
const PAGE_REFERENCES = 10_000;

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
): Omit<AddressPayment, "change" | "isSender" | "references"> {
  const { kind, txid, timeMs, fee, inputs, outputs } = entry;
  const seen = new Set<string>();
  const from = kind === "transaction" ? partiesOf(inputs, seen) : [];
  return { ...at, kind, txid, timeMs, fee, from, to: partiesOf(outputs, seen) };
}

function sumByReference(outputs: readonly PaidReference[]): PaidReference[] {
  const sums = new Map<string, PaidReference>();
  for (const { reference, value } of outputs) {
    const name = addressName(reference);
    sums.set(name, { reference, value: value + (sums.get(name)?.value ?? 0n) });
  }
  return [...sums.values()];
}

function paymentOf(
  { address, reference }: PageRequest,
  at: ChainPosition,
  entry: StoredEntry,
): AddressPayment {
  const own = (coins: readonly TxOutput[]): bigint =>
    coins.reduce((sum, coin) => (equalBytes(coin.address, address) ? sum + coin.value : sum), 0n);
  const payer = entry.extras?.payer;
  const isPayer = payer !== undefined && equalBytes(payer, address);
  const referenced = referencedOutputsOf(entry).filter(
    (output) =>
      equalBytes(output.address, address) &&
      equalBytes(output.reference, reference ?? output.reference),
  );
  return {
    ...commonOf(at, entry),
    change: reference === undefined ? own(entry.outputs) - own(entry.inputs) : own(referenced),
    isSender: isPayer || entry.inputs.some((coin) => equalBytes(coin.address, address)),
    references: sumByReference(referenced),
  };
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
  if (entry.extras?.payer !== undefined) senders.push(addressName(entry.extras.payer));
  for (const { address, value } of entry.outputs) count(address, value);
  const referenced = Map.groupBy(referencedOutputsOf(entry), (one) => addressName(one.address));
  const references = new Map(
    Array.from(referenced, ([name, outputs]) => [name, sumByReference(outputs)]),
  );
  return { ...commonOf(at, entry), changes, senders, references };
}

/** @throws CodedError STORE_CORRUPT. */
export function readNamed(db: HistoryDatabase, marker: OutPoint): NamedPaymentAt | undefined {
  const at = db.named(marker);
  if (at === undefined) return undefined;
  const entry = db.entry(at);
  const orderHash = entry?.extras?.named?.orderHash;
  if (entry !== undefined && orderHash !== undefined)
    return { ...at, txid: entry.txid, orderHash, timeMs: entry.timeMs };
  // Pruning may have deleted both between the two reads.
  if (db.named(marker) === undefined) return undefined;
  throw lost(at);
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
  const { limit, toHeight = Infinity } = request;
  const to = Math.min(range.to, toHeight);
  const positions = await db.positions({ ...request, limit: limit + 1 }, { ...range, to });
  const payments: AddressPayment[] = [];
  let [taken, references] = [0, 0];
  for (const at of positions.slice(0, limit)) {
    if (references >= PAGE_REFERENCES) break;
    if (++taken % SLICE === 0) await nextTurn();
    const entry = db.entry(at);
    if (entry === undefined && at.height >= currentFrom()) throw lost(at);
    if (entry === undefined) continue;
    const payment = paymentOf(request, at, entry);
    payments.push(payment);
    references += payment.references.length;
  }
  const from = currentFrom();
  const kept = payments.filter(({ height }) => height >= from);
  if (kept.length === 0 && positions.length > 0)
    return await readPage(db, request, { ...range, from }, currentFrom);
  return { from, to: range.to, payments: kept, hasMore: positions.length > taken };
}
