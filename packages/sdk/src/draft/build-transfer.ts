// Builds the body of a payment from unspent outputs: which coins, what fee, what change. Under rules version 1
// the fee is a share of all outputs, change included, so the coins are chosen to sum up to as little as possible. From
// version 2 on the share is 0, and a payment with one receiver costs minFee. Pure; the caller signs.

import { formatTime } from "@timecoin/protocol/codec/amount";
import type { LedgerParams } from "@timecoin/protocol/ledger/params";
import { minimumFee, requiredFee, TX_VERSION } from "@timecoin/protocol/ledger/params";
import type {
  Height,
  OutPoint,
  Satoshi,
  TransactionBody,
  TxOutput,
} from "@timecoin/protocol/types/chain";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import { MAX_TX_BYTES, MAX_TX_INPUTS, MAX_TX_OUTPUTS } from "@timecoin/protocol/types/limits";

/** The largest encoded size of an input with its witness, of everything else of a payment, and of a further receiver. */
const INPUT_BYTES = 36 + 97;
const REST_BYTES = 512;
const OUTPUT_BYTES = 28 + 18;

/** Most coins that one payment can spend: by count, and by the size of the transaction. */
export const MAX_COINS = Math.min(
  MAX_TX_INPUTS,
  Math.floor((MAX_TX_BYTES - REST_BYTES) / INPUT_BYTES),
);

/** Most receivers of one payment. The change takes the last output. */
export const MAX_RECEIVERS = MAX_TX_OUTPUTS - 1;

export interface Coin {
  readonly outPoint: OutPoint;
  readonly value: Satoshi;
  /** The height of the block that made it; proves what a reward or a bond is worth. */
  readonly height?: Height;
}

export interface TransferRequest {
  readonly coins: readonly Coin[];
  /** 20 bytes each. */
  readonly to: Uint8Array;
  readonly changeTo: Uint8Array;
  readonly amount: Satoshi;
  /** Further receivers. */
  readonly others?: readonly TxOutput[];
  /** What the transaction locks besides: a new validator's bond. */
  readonly locked?: Satoshi;
  /** Pay at least this much, above the rules' own minimum. */
  readonly leastFee: Satoshi;
  /** Further coins to spend, although the payment does not need them. */
  readonly extra?: readonly Coin[] | undefined;
  /** Refuse a fee above this; the usual limit if absent. */
  readonly maxFee?: Satoshi | undefined;
  readonly rules: Pick<LedgerParams, "minFee" | "feePermille" | "dust" | "rulesVersion">;
}

export interface Transfer {
  readonly body: TransactionBody;
  /** The coins spent, in the order of the inputs. */
  readonly coins: readonly Coin[];
  readonly fee: Satoshi;
  /** 0 if there is no change output. */
  readonly change: Satoshi;
}

export type TransferErrorCode =
  | "AMOUNT_INVALID"
  | "TX_DUST"
  | "TX_STRUCTURE"
  | "FUNDS_INSUFFICIENT"
  | "FUNDS_FRAGMENTED"
  | "FEE_TOO_HIGH";

/** 0.1 TIME: a fee up to this is always accepted. */
export const SMALL_FEE: Satoshi = 10_000_000n;

const max = (a: Satoshi, b: Satoshi): Satoshi => (a > b ? a : b);
export const sumOf = (coins: readonly { readonly value: Satoshi }[]): Satoshi =>
  coins.reduce((sum, { value }) => sum + value, 0n);
export const byValue = (a: Pick<Coin, "value">, b: Pick<Coin, "value">): number =>
  a.value < b.value ? -1 : a.value > b.value ? 1 : 0;

/**
 * The least fee when inputs of `total` are spent entirely: the least f with
 * f >= (total - f) * permille / 1000, which is total * permille / (1000 + permille) rounded up.
 */
function feeOfAll(total: Satoshi, { minFee, feePermille }: TransferRequest["rules"]): Satoshi {
  const permille = BigInt(feePermille);
  return max(minFee, (total * permille + 999n + permille) / (1_000n + permille));
}

/** Drops every coin that the rest can do without, the largest first. `coins` rises in value. */
function prune(coins: readonly Coin[], need: Satoshi): readonly Coin[] {
  let rest = sumOf(coins);
  const kept = coins.toReversed().filter(({ value }) => {
    if (rest - value < need) return true;
    rest -= value;
    return false;
  });
  return kept.toReversed();
}

/** Coins of at least `need` with a small sum, or undefined if `mostCoins` of them do not suffice. */
function selectCoins(
  rising: readonly Coin[],
  need: Satoshi,
  mostCoins: number,
): readonly Coin[] | undefined {
  let sum = 0n;
  let start = 0;
  for (const [end, { value }] of rising.entries()) {
    sum += value;
    if (end - start >= mostCoins) sum -= rising[start++]?.value ?? 0n;
    if (sum < need) continue;
    const several = prune(rising.slice(start, end + 1), need);
    const single = rising.find((coin) => coin.value >= need);
    return single !== undefined && single.value <= sumOf(several) ? [single] : several;
  }
  return undefined;
}

/** The fee limit without --max-fee: 1 % of what is paid and locked, or 0.1 TIME if that is more. */
export const usualFeeLimit = (satoshi: Satoshi): Satoshi => max(satoshi / 100n, SMALL_FEE);

/** What all receivers get. */
const paidBy = ({ amount, others = [] }: TransferRequest): Satoshi => amount + sumOf(others);

/** A large amount allows a large fee only if the rules ask for it. A caller may have named one in the wrong unit. */
const feeLimit = (request: TransferRequest): Satoshi =>
  request.maxFee ??
  usualFeeLimit(request.leastFee > SMALL_FEE ? 0n : paidBy(request) + (request.locked ?? 0n));

function feeTooHigh(request: TransferRequest, { fee, change, coins }: Transfer) {
  const [amount, { rules }] = [paidBy(request), request];
  const limit = feeLimit(request);
  if (fee <= limit) return undefined;
  const excess = `the fee would be ${formatTime(fee)} TIME for a payment of ${formatTime(amount)} TIME, above the limit of ${formatTime(limit)}`;
  if (rules.feePermille === 0 || change === 0n) return fail("FEE_TOO_HIGH", excess);
  const reason =
    `${excess}. The network asks for ${rules.feePermille / 10} % of all outputs, and the change ` +
    `is one of them: ${formatTime(change)} TIME, from ${coins.length} coin${coins.length === 1 ? "" : "s"}`;
  return fail("FEE_TOO_HIGH", reason);
}

function receiversFault(receivers: readonly TxOutput[], { dust }: TransferRequest["rules"]) {
  if (receivers.length > MAX_RECEIVERS) {
    const reason = `a payment has at most ${MAX_RECEIVERS} receivers, and this one has ${receivers.length}`;
    return fail("TX_STRUCTURE", reason);
  }
  const small = receivers.find(({ value }) => value === 0n || value < dust)?.value;
  if (small === undefined) return undefined;
  if (small === 0n) return fail("AMOUNT_INVALID", "a payment must be of more than 0 TIME");
  const least = formatTime(dust);
  return fail("TX_DUST", `${formatTime(small)} TIME is too little: the least is ${least} TIME`);
}

/** The payment, or why there is none. */
export function buildTransfer(request: TransferRequest): Result<Transfer, TransferErrorCode> {
  const { locked = 0n, others = [], rules, changeTo, to } = request;
  const outputs = [{ value: request.amount, address: to }, ...others];
  const fault = receiversFault(outputs, rules);
  if (fault !== undefined) return fault;
  const amount = paidBy(request);
  // More inputs never cost more, so the fee for one is enough for any choice of coins.
  const feeFor = (inputs: number): Satoshi =>
    max(
      request.leastFee,
      requiredFee({ inputs, outputs: outputs.length + 1, outputsSum: 0n }, rules),
    );
  const need = amount + locked + max(feeFor(1), minimumFee(amount, rules));
  const rising = request.coins.toSorted(byValue);
  const available = sumOf(rising);
  if (available < need) {
    const [has, wants] = [formatTime(available), formatTime(need)];
    return fail("FUNDS_INSUFFICIENT", `${has} TIME can be spent, ${wants} with the fee are needed`);
  }
  const mostCoins = MAX_COINS - Math.ceil((others.length * OUTPUT_BYTES) / INPUT_BYTES);
  const needed = selectCoins(rising, need, mostCoins);
  if (needed === undefined) {
    const reason = `the ${mostCoins} largest outputs hold less than ${formatTime(need)} TIME`;
    return fail("FUNDS_FRAGMENTED", reason);
  }
  const coins = [...needed, ...(request.extra ?? [])].slice(0, mostCoins);
  const total = sumOf(coins) - locked;
  const left = total - amount - max(feeFor(coins.length), feeOfAll(total, rules));
  // Change below the dust limit goes to the fee.
  const change = left >= max(rules.dust, 1n) ? left : 0n;
  const changes = change === 0n ? [] : [{ value: change, address: changeTo }];
  const body = bodyOf(coins, [...outputs, ...changes]);
  const transfer = { body, coins, fee: total - amount - change, change };
  return feeTooHigh(request, transfer) ?? ok(transfer);
}

const bodyOf = (coins: readonly Coin[], outputs: readonly TxOutput[]): TransactionBody => ({
  version: TX_VERSION,
  inputs: coins.map(({ outPoint }) => outPoint),
  outputs,
  payload: new Uint8Array(),
});

export type SweepRequest = Pick<TransferRequest, "coins" | "to" | "leastFee" | "maxFee" | "rules">;

/** A payment of all these coins, less the fee, as one output. */
export function buildSweep(request: SweepRequest): Result<Transfer, TransferErrorCode> {
  const { coins, to, leastFee, rules } = request;
  if (coins.length > MAX_COINS) {
    const reason = `one payment spends at most ${MAX_COINS} coins, and there are at least ${coins.length}`;
    return fail("FUNDS_FRAGMENTED", reason);
  }
  const total = sumOf(coins);
  const fee = max(leastFee, feeOfAll(total, rules));
  const amount = total - fee;
  if (amount < max(rules.dust, 1n)) {
    const [has, wants] = [formatTime(total), formatTime(fee + rules.dust)];
    return fail("FUNDS_INSUFFICIENT", `${has} TIME can be spent, ${wants} with the fee are needed`);
  }
  const transfer = {
    body: bodyOf(coins, [{ value: amount, address: to }]),
    coins,
    fee,
    change: 0n,
  };
  return feeTooHigh({ ...request, amount, changeTo: to }, transfer) ?? ok(transfer);
}
