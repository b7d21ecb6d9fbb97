// Pays the requests of a faucet: checks each against the limits, and resolves when its payment is final. A payment
// whose outcome is unknown counts as made, and a repeated request resumes it. A request's id is an idempotency key, so
// the ledger pays it once, also after a restart. Under rules before version 4, only the faucet's memory has the id.

import { formatTime, parseTime } from "@timecoin/protocol/codec/amount";
import { decodeReceiver, encodeAddress } from "@timecoin/protocol/crypto/address";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { FAUCET_PAYMENT_MS } from "@timecoin/runtime/daemon/faucet-settings";
import { codeOf } from "@timecoin/sdk/client/error-code";
import type { Funding } from "@timecoin/sdk/client/faucet-client";
import { isOperatingError } from "@timecoin/sdk/client/node-pool";
import type { Network } from "@timecoin/sdk/network";
import {
  isPaymentConflict,
  isPaymentOpen,
  type OpenPayment,
} from "@timecoin/sdk/pay/payment-errors";
import type { Client } from "../clients/clients.ts";
import { FairSlots, RETRY_MS, type Scope } from "../clients/fair-slots.ts";
import { Allowance, type FaucetLimits, type Grant } from "./allowance.ts";

/** Requests that wait for their payment. */
export const MAX_WAITING = 256;
export const MAX_WAITING_PER_CLIENT = 128;
/** Requests whose repeats do not count against the limits. */
const MAX_REMEMBERED = 10_000;

export interface FaucetParts {
  readonly network: Pick<Network, "addressOf" | "chainId" | "profile" | "send" | "submit">;
  readonly key: KeyPair;
  readonly limits: FaucetLimits;
  readonly monotonicMs: () => number;
  /** Ends the wait for all payments. */
  readonly stop: AbortSignal;
}

export interface FundingRequest {
  readonly address: string;
  readonly amount?: string | undefined;
  /** An equal request with this id gets the same result, and no second payment. */
  readonly requestId?: string | undefined;
}

function refuseAsBusy(scope: Scope, { key }: Client): never {
  const whose = scope === "client" ? ` of ${key}` : "";
  const details = { limit: "waiting", scope, retryAfterMs: RETRY_MS };
  throw new CodedError("FAUCET_BUSY", `too many requests${whose} are waiting`, { details });
}

type Paid = Pick<Funding, "txid" | "height">;

/** A granted request. */
interface Payout {
  /** The address as it was given, with its reference. */
  readonly to: string;
  readonly grant: Grant;
  /** Its idempotency key, if the request has an id. */
  readonly name: string | undefined;
  /** Undefined while no request waits for its open payment. */
  result?: Promise<Funding> | undefined;
  /** Its transaction, if a wait has ended while that could still become final. */
  open?: OpenPayment | undefined;
}

/** The result if there is one yet. FAUCET_BUSY would claim that nothing was paid. */
function withoutWait({ result }: Payout): Promise<Funding> {
  const pending = new CodedError("FAUCET_PENDING", "the first request with this id still waits");
  return Promise.race([...(result ? [result] : []), Promise.reject<Funding>(pending)]);
}

export class Faucet {
  readonly address: string;
  readonly #parts: FaucetParts;
  readonly #allowance: Allowance;
  /** Requests that have paid or may still pay, the oldest first. */
  readonly #payouts = new Map<string, Payout>();
  readonly #waiting = new FairSlots({ total: MAX_WAITING, perClient: MAX_WAITING_PER_CLIENT });

  /** @throws CodedError FAUCET_MAINNET */
  constructor(parts: FaucetParts) {
    const { network, key, limits } = parts;
    if (network.profile === "Mainnet")
      throw new CodedError("FAUCET_MAINNET", `${network.chainId} has the profile Mainnet`);
    this.address = network.addressOf(key);
    this.#parts = parts;
    this.#allowance = new Allowance(limits);
  }

  /** Its chain, address and limits. It calls no node. */
  describe(): Readonly<Record<string, string | number>> {
    const { periodMs, ...amounts } = this.#parts.limits;
    const inTime = Object.entries(amounts).map(([name, value]) => [name, formatTime(value)]);
    const { chainId } = this.#parts.network;
    return { chainId, address: this.address, ...Object.fromEntries(inTime), periodMs };
  }

  /**
   * @throws CodedError ADDRESS_…, AMOUNT_INVALID or FAUCET_…. At a limit, `details` has `limit`, `scope` and
   * `retryAfterMs`.
   */
  async fund(request: FundingRequest, client: Client): Promise<Funding> {
    const to = request.address.trim();
    const receiver = orThrow(decodeReceiver(to, "testnet"), "the address ");
    const amount = this.#amountOf(request);
    // The default amount may change with a restart, so it is no part of the name.
    const stated = request.amount === undefined ? "default" : amount;
    const name = request.requestId && `faucet ${request.requestId} ${to} ${stated}`;
    const earlier = name === undefined ? undefined : this.#payouts.get(name);
    // A repeated request takes a slot too: it holds a connection for as long as the first.
    const release = this.#waiting.take(client);
    if (typeof release === "string")
      return await (earlier === undefined ? refuseAsBusy(release, client) : withoutWait(earlier));
    try {
      // All references of one address share its limit.
      const address = encodeAddress(receiver.address, "testnet");
      const payout =
        earlier ?? this.#remember({ to, name, grant: this.#grant(address, amount, client) });
      payout.result ??= this.#pay(payout);
      return await payout.result;
    } finally {
      release();
    }
  }

  #grant(address: string, amount: Satoshi, { key }: Client): Grant {
    const grant = this.#allowance.take(address, amount, this.#parts.monotonicMs(), key);
    if ("reason" in grant) {
      const details = { limit: "coins", scope: grant.limit, retryAfterMs: grant.retryAfterMs };
      throw new CodedError("FAUCET_LIMIT", grant.reason, { details });
    }
    return grant;
  }

  #remember(payout: Payout): Payout {
    if (payout.name !== undefined) this.#payouts.set(payout.name, payout);
    const [oldest = ""] = this.#payouts.keys();
    if (this.#payouts.size > MAX_REMEMBERED) this.#payouts.delete(oldest);
    return payout;
  }

  #amountOf({ amount: text }: FundingRequest): Satoshi {
    const { amount: usual, maxAmount } = this.#parts.limits;
    if (text === undefined) return usual;
    const amount = orThrow(parseTime(text.trim()), "the amount ");
    if (amount <= maxAmount) return amount;
    const reason = `${formatTime(amount)} TIME is too much: one request gets at most ${formatTime(maxAmount)} TIME`;
    throw new CodedError("FAUCET_AMOUNT", reason);
  }

  async #pay(payout: Payout): Promise<Funding> {
    const { to, grant, name } = payout;
    const signal = AbortSignal.any([this.#parts.stop, AbortSignal.timeout(FAUCET_PAYMENT_MS)]);
    try {
      const { txid, height } =
        (await this.#resume(payout, signal)) ?? (await this.#send(payout, signal));
      payout.open = undefined;
      return { txid, address: to, amount: formatTime(grant.amount), height };
    } catch (cause) {
      if (!isOperatingError(cause) && cause !== signal.reason) throw cause;
      if (isPaymentOpen(cause)) payout.open = cause.details;
      payout.result = undefined;
      if (payout.open !== undefined)
        throw new CodedError("FAUCET_PENDING", reasonOf(cause), { cause });
      this.#allowance.giveBack(grant);
      if (name !== undefined) this.#payouts.delete(name);
      throw this.#failureOf(cause);
    }
  }

  /** Sends an open transaction again that has no idempotency key. Undefined if there is none, or if it can never be final. */
  async #resume(payout: Payout, signal: AbortSignal): Promise<Paid | undefined> {
    const { network } = this.#parts;
    if (payout.open === undefined || payout.open.idempotencyKey !== undefined) return undefined;
    try {
      return await network.submit(payout.open, { signal });
    } catch (error) {
      if (!isPaymentConflict(error)) throw error;
      payout.open = undefined;
      return undefined;
    }
  }

  async #send({ to, grant, name, open }: Payout, signal: AbortSignal): Promise<Paid> {
    const { network, key, limits } = this.#parts;
    // Under rules version 1 the change pays a share too, so the usual limit on the fee would refuse small amounts.
    const order = { from: key, to, amount: grant.amount, maxFee: limits.totalLimit, signal };
    const paid = await network.send({ ...order, idempotencyKey: name }).catch((error: unknown) => {
      // A payment with a key stays open if a node that lags, or a restored chain, reports older rules.
      const mayBePlain = name !== undefined && open === undefined;
      if (mayBePlain && codeOf(error) === "RULES_TOO_OLD") return network.send(order);
      throw error;
    });
    // A pruned node does not know the fee of a payment that was made before a restart.
    grant.fee = orThrow(parseTime(paid.fee || "0"));
    return paid;
  }

  #failureOf(cause: unknown): CodedError {
    const reason = reasonOf(cause);
    if (!isOperatingError(cause))
      return new CodedError("FAUCET_FAILED", "no node took the payment in time", { cause });
    const { code } = cause;
    if (code === "AMOUNT_INVALID" || code === "TX_DUST")
      return new CodedError("FAUCET_AMOUNT", reason, { cause });
    if (code === "RULES_TOO_OLD") return new CodedError(code, reason, { cause });
    if (code === "FUNDS_INSUFFICIENT" || code === "FUNDS_FRAGMENTED")
      return new CodedError("FAUCET_EMPTY", `the faucet cannot pay ${reason}`, { cause });
    return new CodedError("FAUCET_FAILED", `${code}: ${reason}`, { cause });
  }
}
