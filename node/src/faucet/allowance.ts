// What a faucet may still pay: in any one period, a sum to each address and a total that includes the fees. A grant
// counts from before its payment, so that concurrent requests cannot exceed a limit together. Pure: the caller passes
// the time in.

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import { formatDuration, parseDuration } from "@timecoin/runtime/pure/duration";
import { FAUCET_DEFAULTS } from "@timecoin/sdk/node/faucet-settings";

export interface FaucetLimits {
  /** For a request that names no amount. */
  readonly amount: Satoshi;
  readonly maxAmount: Satoshi;
  readonly addressLimit: Satoshi;
  readonly totalLimit: Satoshi;
  readonly periodMs: number;
}

type Amounts = Readonly<Record<Exclude<keyof FaucetLimits, "periodMs">, Satoshi>>;

const min = (a: Satoshi, b: Satoshi): Satoshi => (a < b ? a : b);

/** Adds the defaults. Each amount is lowered to the limits above it, so that every allowed request can be paid some time. */
export function limitsOf(given: Partial<FaucetLimits>): FaucetLimits {
  const of = (name: keyof Amounts): Satoshi =>
    given[name] ?? orThrow(parseTime(FAUCET_DEFAULTS[name]));
  const totalLimit = of("totalLimit");
  const addressLimit = min(of("addressLimit"), totalLimit);
  const maxAmount = min(of("maxAmount"), addressLimit);
  const periodMs = given.periodMs ?? parseDuration(FAUCET_DEFAULTS.period) ?? 0;
  return { amount: min(of("amount"), maxAmount), maxAmount, addressLimit, totalLimit, periodMs };
}

/** In one period. It bounds the memory, however small the amounts are. */
const MAX_GRANTS = 10_000;

export interface Grant {
  readonly address: string;
  readonly amount: Satoshi;
  readonly atMs: number;
  /** Set once it is known. */
  fee: Satoshi;
}

export interface Denial {
  readonly reason: string;
  readonly retryAfterMs: number;
}

/** The newest grant that must expire before the rest cost no more than `free`. */
function lastToExpire(
  grants: readonly Grant[],
  costOf: (grant: Grant) => bigint,
  free: bigint,
): Grant | undefined {
  let sum = 0n;
  return grants.findLast((grant) => {
    sum += costOf(grant);
    return sum > free;
  });
}

export class Allowance {
  readonly #limits: FaucetLimits;
  readonly #maxGrants: number;
  /** Oldest first. */
  #grants: Grant[] = [];

  constructor(limits: FaucetLimits, maxGrants = MAX_GRANTS) {
    this.#limits = limits;
    this.#maxGrants = maxGrants;
  }

  /** @param amount at most `maxAmount`. */
  take(address: string, amount: Satoshi, nowMs: number): Grant | Denial {
    const { addressLimit, totalLimit, periodMs } = this.#limits;
    const all = this.#grants.filter(({ atMs }) => nowMs - atMs < periodMs);
    this.#grants = all;
    const own = all.filter((grant) => grant.address === address);
    const limits = [
      {
        blocker: lastToExpire(own, (grant) => grant.amount, addressLimit - amount),
        text: `one address gets at most ${formatTime(addressLimit)} TIME`,
      },
      {
        blocker: lastToExpire(all, (grant) => grant.amount + grant.fee, totalLimit - amount),
        text: `the faucet pays at most ${formatTime(totalLimit)} TIME`,
      },
      {
        blocker: all.at(-this.#maxGrants),
        text: `the faucet makes at most ${this.#maxGrants} payments`,
      },
    ];
    const [longest] = limits
      .flatMap(({ blocker, text }) => (blocker ? [{ atMs: blocker.atMs, text }] : []))
      .toSorted((a, b) => b.atMs - a.atMs);
    if (longest === undefined) {
      const grant = { address, amount, atMs: nowMs, fee: 0n };
      all.push(grant);
      return grant;
    }
    const retryAfterMs = Math.ceil(longest.atMs + periodMs - nowMs);
    const wait = formatDuration(1_000 * Math.ceil(retryAfterMs / 1_000));
    const reason = `${longest.text} in ${formatDuration(periodMs)}; ${formatTime(amount)} TIME can be paid in ${wait}`;
    return { reason, retryAfterMs };
  }

  /** For a grant that certainly was not paid. */
  giveBack(grant: Grant): void {
    this.#grants = this.#grants.filter((other) => other !== grant);
  }
}
