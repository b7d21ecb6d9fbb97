// The payments of a block, derived from its commit: transactions with their senders and fees, and payouts. For each
// address, their outputs minus their inputs equal the change of its balance. Pure.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { decodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { idsOf, payoutIdOf } from "@timecoin/protocol/crypto/ids";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import type {
  Height,
  OutPoint,
  Satoshi,
  Transaction,
  TxOutput,
  UnixMs,
} from "@timecoin/protocol/types/chain";
import type { BlockCommit, ChainHead, Utxo } from "@timecoin/protocol/types/ledger";
import { bondOfTier } from "@timecoin/protocol/types/tiers";
import type { PaymentKind } from "./api.ts";

export interface Entry {
  readonly kind: PaymentKind;
  readonly txid: Uint8Array;
  readonly fee: Satoshi;
  /** The coins that it spends. For a payout, the earlier reward that it replaces. */
  readonly inputs: readonly TxOutput[];
  readonly outputs: readonly TxOutput[];
}

export interface BlockPayments {
  readonly height: Height;
  readonly timeMs: UnixMs;
  /** In the order of their positions. */
  readonly entries: readonly Entry[];
  readonly payouts: readonly Utxo[];
  /** Those of the parent's latest rewards that the block spends or replaces. */
  readonly spentRewards: readonly OutPoint[];
}

const sumOf = (coins: readonly TxOutput[]): Satoshi =>
  coins.reduce((sum, { value }) => sum + value, 0n);

export const genesisPayments = (allocations: readonly Utxo[], timeMs: UnixMs): BlockPayments => ({
  height: 0,
  timeMs,
  entries: allocations.map((coin) => ({
    kind: "genesis",
    txid: coin.outPoint.txid,
    fee: 0n,
    inputs: [],
    outputs: [coin],
  })),
  payouts: [],
  spentRewards: [],
});

export function blockPayments(
  parent: ChainHead,
  { certified, created, spent, head }: BlockCommit,
  validatorBond: Satoshi,
): BlockPayments {
  const coins = new Map(spent.map((coin) => [outPointKey(coin.outPoint), coin]));
  const rewards = coins.size === 0 ? [] : (parent.validatorState.rules?.rewardOutputs ?? []);
  const spentRewards = rewards.filter((outPoint) => coins.has(outPointKey(outPoint)));
  const transfers = transactionEntries(certified.block.transactions, coins, validatorBond);
  // Payouts are the last outputs that a block creates.
  const isPayout = (coin: Utxo): boolean => equalBytes(coin.outPoint.txid, payoutIdOf(coin));
  const payouts = created.slice(created.findLastIndex((coin) => !isPayout(coin)) + 1);
  const entries = [...transfers, ...payoutEntries(payouts, [...coins.values()])];
  return { height: head.height, timeMs: head.timestampMs, entries, payouts, spentRewards };
}

/** Removes from `coins` those that the transactions spend. */
function transactionEntries(
  transactions: readonly Transaction[],
  coins: Map<string, Utxo>,
  validatorBond: Satoshi,
): Entry[] {
  let byTxid: ReadonlyMap<string, Transaction> | undefined;
  const keyOf = (txid: Uint8Array): string => outPointKey({ txid, index: 0 });
  const madeInBlock = ({ txid, index }: OutPoint): TxOutput => {
    byTxid ??= new Map(transactions.map((tx) => [keyOf(idsOf(tx).txid), tx]));
    const output = byTxid.get(keyOf(txid))?.body.outputs[index];
    if (output === undefined) throw new RangeError("a commit lacks a coin that its block spends");
    return output;
  };
  return transactions.map((tx) => {
    const { txid, inputKeys } = idsOf(tx);
    const { outputs, payload } = tx.body;
    const inputs = tx.body.inputs.map((outPoint, index) => {
      const key = inputKeys[index] ?? "";
      const coin = coins.get(key);
      coins.delete(key);
      return coin ?? madeInBlock(outPoint);
    });
    const request = payload.length === 0 ? undefined : decodeMemberRequest(payload);
    const bond = request?.kind === "register" ? bondOfTier(request.tier, validatorBond) : 0n;
    const fee = sumOf(inputs) - sumOf(outputs) - bond;
    // Only an inherited state is paid out without a signature. Shops count every other transaction as a sale.
    const isInherited = inputs.length > 0 && tx.witnesses.length === 0;
    return { kind: isInherited ? "genesis" : "transaction", txid, fee, inputs, outputs };
  });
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
