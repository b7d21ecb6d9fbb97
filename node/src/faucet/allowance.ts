// What a faucet may still pay: in any one period, a sum to each address and for each client, and a total that includes
// the fees. A grant counts from before its payment, so that concurrent requests cannot exceed a limit together. Pure: the
// caller passes the time in.

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { orThrow } from "@timecoin/protocol/types/errors";
import { FAUCET_DEFAULTS } from "@timecoin/runtime/daemon/faucet-settings";
import { formatDuration, parseDuration } from "@timecoin/runtime/pure/duration";

export interface FaucetLimits {
  /** For a request that names no amount. */
  readonly amount: Satoshi;
  readonly maxAmount: Satoshi;
  readonly addressLimit: Satoshi;
  /** Without it, one client may use up the total. */
  readonly clientLimit?: Satoshi;
  readonly totalLimit: Satoshi;
  readonly periodMs: number;
}

type Amounts = Readonly<Record<Exclude<keyof FaucetLimits, "periodMs" | "clientLimit">, Satoshi>>;

const min = (a: Satoshi, b: Satoshi): Satoshi => (a < b ? a : b);

/** Adds the defaults. Each amount is lowered to the limits above it, so that every allowed request can be paid some time. */
export function limitsOf(given: Partial<FaucetLimits>): FaucetLimits {
  const of = (name: keyof Amounts): Satoshi =>
    given[name] ?? orThrow(parseTime(FAUCET_DEFAULTS[name]));
  const totalLimit = of("totalLimit");
  const clientLimit = min(given.clientLimit ?? totalLimit, totalLimit);
  const addressLimit = min(of("addressLimit"), clientLimit);
  const maxAmount = min(of("maxAmount"), addressLimit);
  const periodMs = given.periodMs ?? parseDuration(FAUCET_DEFAULTS.period) ?? 0;
  const amount = min(of("amount"), maxAmount);
  const ofClient = given.clientLimit === undefined ? {} : { clientLimit };
  return { amount, maxAmount, addressLimit, ...ofClient, totalLimit, periodMs };
}

/** In one period. It bounds the memory, however small the amounts are. */
const MAX_GRANTS = 10_000;

export interface Grant {
  readonly address: string;
  readonly client: string;
  readonly amount: Satoshi;
  readonly atMs: number;
  /** Set once it is known. */
  fee: Satoshi;
}

export interface Denial {
  readonly limit: "address" | "client" | "total";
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
  take(address: string, amount: Satoshi, nowMs: number, client = ""): Grant | Denial {
    const { addressLimit, totalLimit, periodMs } = this.#limits;
    const all = this.#grants.filter(({ atMs }) => nowMs - atMs < periodMs);
    this.#grants = all;
    const own = all.filter((grant) => grant.address === address);
    const limits = [
      {
        limit: "address" as const,
        blocker: lastToExpire(own, (grant) => grant.amount, addressLimit - amount),
        text: `one address gets at most ${formatTime(addressLimit)} TIME`,
      },
      ...this.#limitsOfClient(client, amount),
      {
        limit: "total" as const,
        blocker: lastToExpire(all, (grant) => grant.amount + grant.fee, totalLimit - amount),
        text: `the faucet pays at most ${formatTime(totalLimit)} TIME`,
      },
      {
        limit: "total" as const,
        blocker: all.at(-this.#maxGrants),
        text: `the faucet makes at most ${this.#maxGrants} payments`,
      },
    ];
    const [longest] = limits
      .flatMap(({ blocker, ...rest }) => (blocker ? [{ atMs: blocker.atMs, ...rest }] : []))
      .toSorted((a, b) => b.atMs - a.atMs);
    if (longest === undefined) {
      const grant = { address, client, amount, atMs: nowMs, fee: 0n };
      all.push(grant);
      return grant;
    }
    const retryAfterMs = Math.ceil(longest.atMs + periodMs - nowMs);
    const wait = formatDuration(1_000 * Math.ceil(retryAfterMs / 1_000));
    const reason = `${longest.text} in ${formatDuration(periodMs)}; for ${formatTime(amount)} TIME, wait ${wait}`;
    return { limit: longest.limit, reason, retryAfterMs };
  }

  /** A client gets the same part of the number of payments as of the total, so tiny amounts do not use that up. */
  #limitsOfClient(client: string, amount: Satoshi) {
    const { clientLimit, totalLimit } = this.#limits;
    if (clientLimit === undefined) return [];
    const own = this.#grants.filter((grant) => grant.client === client);
    const maxGrants = Math.max(1, Number((BigInt(this.#maxGrants) * clientLimit) / totalLimit));
    return [
      {
        limit: "client" as const,
        blocker: lastToExpire(own, (grant) => grant.amount + grant.fee, clientLimit - amount),
        text: `one client gets at most ${formatTime(clientLimit)} TIME`,
      },
      {
        limit: "client" as const,
        blocker: own.at(-maxGrants),
        text: `one client gets at most ${maxGrants} payments`,
      },
    ];
  }

  /** For a grant that certainly was not paid. */
  giveBack(grant: Grant): void {
    this.#grants = this.#grants.filter((other) => other !== grant);
  }
}
