// The payments of a block, derived from its commit: transactions with their senders and fees, and payouts. For each
// address, their outputs minus their inputs equal the change of its balance. Pure.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { isMarkerRow } from "@timecoin/protocol/codec/out-point";
import { countsOf } from "@timecoin/protocol/codec/transaction";
import { idsOf, payoutIdOf } from "@timecoin/protocol/crypto/ids";
import { isNamed } from "@timecoin/protocol/crypto/payment-id";
import { carriesMarkers } from "@timecoin/protocol/ledger/inherited-markers";
import { outPointKey, type UtxoView } from "@timecoin/protocol/ledger/utxo-view";
import type {
  OutPoint,
  Satoshi,
  Transaction,
  TxOutput,
  UnixMs,
} from "@timecoin/protocol/types/chain";
import type { BlockCommit, ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import { bondOfTier } from "@timecoin/protocol/types/tiers";
import { type Entry, type Extras, type Group, groupsOf, markerKeyOf } from "./records.ts";

/** It holds no transaction, so a block is not kept in memory while its payments are written. */
export interface BlockPayments {
  /** In the order of their positions. */
  readonly groups: readonly Group[];
  readonly payouts: readonly Utxo[];
  /** Those of the parent's latest rewards that the block spends or replaces. */
  readonly spentRewards: readonly OutPoint[];
}

const sumOf = (coins: readonly TxOutput[]): Satoshi =>
  coins.reduce((sum, { value }) => sum + value, 0n);

export function genesisPayments(allocations: readonly Utxo[], timeMs: UnixMs): BlockPayments {
  const entries = allocations.map((coin) => ({
    kind: "genesis" as const,
    txid: coin.outPoint.txid,
    fee: 0n,
    inputs: [],
    outputs: [coin],
  }));
  return { groups: groupsOf(0, timeMs, entries), payouts: [], spentRewards: [] };
}

/** A history that begins late needs them to execute a block again, because a new reward includes the last one. */
export function unspentRewards(view: UtxoView, { validatorState }: ChainHead): BlockPayments {
  const latest = validatorState.rules?.rewardOutputs ?? [];
  const payouts = latest.flatMap((outPoint) => view.utxo(outPoint) ?? []);
  return { groups: [], payouts, spentRewards: [] };
}

export function blockPayments(
  parent: ChainHead,
  commit: BlockCommit,
  validatorBond: Satoshi,
): BlockPayments {
  const { certified, created, head } = commit;
  const spent = commit.spent.filter(({ outPoint }) => !isMarkerRow(outPoint));
  // Payouts are the last outputs that a block creates.
  const isPayout = (coin: Utxo): boolean => equalBytes(coin.outPoint.txid, payoutIdOf(coin));
  const payouts = created.slice(created.findLastIndex((coin) => !isPayout(coin)) + 1);
  const entries = entriesOf({ certified, spent }, payouts, validatorBond);
  return {
    groups: groupsOf(head.height, head.timestampMs, entries),
    payouts,
    spentRewards: spentAmong(parent.validatorState.rules?.rewardOutputs ?? [], spent),
  };
}

const isSame = (a: OutPoint, b: OutPoint): boolean =>
  a.index === b.index && equalBytes(a.txid, b.txid);

/** Two bytes rule out nearly every coin, which saves the 0.15 µs of its key. */
function spentAmong(rewards: readonly OutPoint[], spent: readonly Utxo[]): OutPoint[] {
  if (spent.length === 0) return [];
  const startOf = ({ txid }: OutPoint): number => 256 * (txid[0] ?? 0) + (txid[1] ?? 0);
  const starts = new Set(rewards.map(startOf));
  const similar = spent.filter(({ outPoint }) => starts.has(startOf(outPoint)));
  const keys = new Set(similar.map(({ outPoint }) => outPointKey(outPoint)));
  return rewards.filter((outPoint) => keys.has(outPointKey(outPoint)));
}

/** `spent` follows the order of the inputs, and ends with the rewards that the payouts replace. */
function* entriesOf(
  { certified, spent }: Pick<BlockCommit, "certified" | "spent">,
  payouts: readonly Utxo[],
  validatorBond: Satoshi,
): Generator<Entry> {
  const { transactions } = certified.block;
  let byTxid: ReadonlyMap<string, Transaction> | undefined;
  const keyOf = (txid: Uint8Array): string => outPointKey({ txid, index: 0 });
  const madeInBlock = ({ txid, index }: OutPoint): TxOutput => {
    byTxid ??= new Map(transactions.map((tx) => [keyOf(idsOf(tx).txid), tx]));
    const output = byTxid.get(keyOf(txid))?.body.outputs[index];
    if (output === undefined) throw new RangeError("a commit lacks a coin that its block spends");
    return output;
  };
  let taken = 0;
  const coinAt = (outPoint: OutPoint): TxOutput => {
    const coin = spent[taken];
    if (coin === undefined || !isSame(coin.outPoint, outPoint)) return madeInBlock(outPoint);
    taken++;
    return coin;
  };
  for (const tx of transactions) {
    const { inputs: outPoints, outputs, payload } = tx.body;
    const inputs = outPoints.map(coinAt);
    // Only an inherited state is paid out without a signature. Shops count every other transaction as a sale.
    const isInherited = inputs.length > 0 && countsOf(tx).witnesses === 0;
    const isRequest = payload.length > 0 && !carriesMarkers(tx);
    const request = isRequest ? decodeMemberRequest(payload) : undefined;
    const bond = request?.kind === "register" ? bondOfTier(request.tier, validatorBond) : 0n;
    const fee = sumOf(inputs) - sumOf(outputs) - bond;
    const kind = isInherited ? "genesis" : "transaction";
    yield { kind, txid: idsOf(tx).txid, fee, inputs, outputs, extras: extrasOf(tx, inputs) };
  }
  yield* payoutEntries(payouts, spent.slice(taken));
}

/** Undefined for most transactions. */
function extrasOf(tx: Transaction, inputs: readonly TxOutput[]): Extras | undefined {
  const [{ terms }, { marker }] = [tx.body, idsOf(tx)];
  if (terms === undefined || marker === undefined) return undefined;
  const { payer, orderHash, references } = terms;
  const isOwner = inputs.some(({ address }) => equalBytes(address, payer));
  const named = isNamed(terms) ? { key: markerKeyOf(marker), orderHash } : undefined;
  if (isOwner && named === undefined && references.length === 0) return undefined;
  return { payer: isOwner ? undefined : payer, named, references };
}

/** An owner's reward comes after its returned bonds, and only the reward replaces an earlier one. */
function payoutEntries(payouts: readonly Utxo[], replaced: readonly Utxo[]): Entry[] {
  const entries = payouts.map((coin) => ({
    kind: "payout" as const,
    txid: coin.outPoint.txid,
    fee: 0n,
    inputs: [] as Utxo[],
    outputs: [coin],
  }));
  for (const coin of replaced) {
    const reward = entries[payouts.findLastIndex((one) => equalBytes(one.address, coin.address))];
    if (reward === undefined) throw new RangeError("a commit spends a coin without a payment");
    reward.inputs.push(coin);
  }
  return entries;
}
