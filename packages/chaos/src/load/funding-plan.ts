// Computes the number and size of a load's coins, and its maximum cost. Under rules version 1 the fee is a share of the amount, so coins are
// as small as possible and come from the payer's smallest sufficient coin. Pure.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { minimumFee, requiredFee } from "@timecoin/protocol/ledger/params";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { Load } from "../plan/experiment.ts";
import type { FeeRules } from "./accounts.ts";
import type { Coin } from "./signed-payment.ts";

/** Enough coins to keep sending for this long without finality. Payments beyond that are withheld. */
const COINS_FOR_MS = 60_000;
const MAX_COINS = 20_000;
/** Outputs per funding transaction. The protocol allows 512 outputs and 64 KiB. */
const SPLIT = 250;
/** 1 TIME covers more than 5,000 payments at the default fees. */
const LARGE_COIN: Satoshi = 100_000_000n;
const MAX_USES = 10_000;
/** Coins are used in turn, but not quite evenly. */
const SPARE_USES = 8;

/** An output of the first payment, which a second one splits into coins. */
interface Part {
  readonly value: Satoshi;
  readonly coins: number;
}

export interface FundingPlan {
  readonly source: Coin;
  readonly parts: readonly Part[];
  /** 0 if there is none. */
  readonly change: Satoshi;
  readonly coinValue: Satoshi;
  /** The initial balance of all accounts. */
  readonly parked: Satoshi;
  /** The part of `maxCost` that splitting `source` costs. */
  readonly splitFee: Satoshi;
  /** The sum of all fees: funding, payments, and returning the rest. */
  readonly maxCost: Satoshi;
}

function paymentsWithin({ ratePerSecond, burst }: Load, durationMs: number): number {
  const inBursts = burst === undefined ? 0 : burst.payments * Math.ceil(durationMs / burst.every);
  return Math.ceil((ratePerSecond * durationMs) / 1_000) + inBursts;
}

/** The value that covers `uses` payments, capped near LARGE_COIN. A conflicting payment costs one satoshi more. */
function coinFor(uses: number, rules: FeeRules): Satoshi {
  let value = rules.dust;
  for (let use = 0; use < uses && (value < LARGE_COIN || use < SPARE_USES); use++)
    value += 2n * minimumFee(value, rules) + 1n;
  return value;
}

const splitFeeOf = (outputsSum: Satoshi, outputs: number, rules: FeeRules): Satoshi =>
  requiredFee({ inputs: 1, outputs, outputsSum }, rules);

const sum = (values: readonly Satoshi[]): Satoshi => values.reduce((a, b) => a + b, 0n);

/** @param durationMs undefined if it is not known beforehand. */
export function planFunding(
  load: Load,
  durationMs: number | undefined,
  payerCoins: readonly Coin[],
  rules: FeeRules,
): Result<FundingPlan, "FUNDS_INSUFFICIENT"> {
  const atOnce = paymentsWithin(load, COINS_FOR_MS);
  const coins = Math.min(MAX_COINS, Math.max(load.accounts, atOnce));
  const payments = durationMs === undefined ? coins * MAX_USES : paymentsWithin(load, durationMs);
  const coinValue = coinFor(Math.ceil(payments / coins) + SPARE_USES, rules);
  const parts = Array.from({ length: Math.ceil(coins / SPLIT) }, (_, index): Part => {
    const count = Math.min(SPLIT, coins - index * SPLIT);
    const value = coinValue * BigInt(count);
    return { coins: count, value: value + splitFeeOf(value, count, rules) };
  });
  const inParts = sum(parts.map(({ value }) => value));
  const needed = inParts + splitFeeOf(inParts, parts.length + 1, rules);
  const source = payerCoins
    .filter(({ value }) => value >= needed)
    .reduce<Coin | undefined>((a, b) => (a !== undefined && a.value <= b.value ? a : b), undefined);
  if (source === undefined)
    return fail("FUNDS_INSUFFICIENT", `the load needs one coin of ${formatTime(needed)} TIME`);
  const left = source.value - inParts - splitFeeOf(source.value, parts.length + 1, rules);
  const change = left >= rules.dust ? left : 0n;
  const parked = coinValue * BigInt(coins);
  // At worst each coin returns in a payment of its own.
  const spent = BigInt(payments + coins) * (minimumFee(coinValue, rules) + 1n);
  const maxCost = source.value - change - parked + (spent < parked ? spent : parked);
  const splitFee = source.value - change - inParts;
  return ok({ source, parts, change, coinValue, parked, splitFee, maxCost });
}
