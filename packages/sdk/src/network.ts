// A network as an application uses it (docs/reference/sdk.md). Every method checks its arguments, retries and fails over
// between nodes until its time is over.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeReceiver, encodeAddress, type Receiver } from "@timecoin/protocol/crypto/address";
import { type Genesis, genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import {
  AddressArgument,
  type Amount,
  checked,
  HashArgument,
  satoshiOf,
  TimeoutArgument,
  UrlArgument,
  WAIT_FIELDS,
} from "./arguments.ts";
import { codeOf } from "./client/error-code.ts";
import { type Funding, requestFunds } from "./client/faucet-client.ts";
import { type Budget, isOperatingError } from "./client/node-pool.ts";
import { MAX_TIMER_MS } from "./client/pause.ts";
import { AddressList } from "./follow/address-list.ts";
import {
  anchoredBlocks,
  anchoredPayments,
  headMarkOf,
  type Origin,
} from "./follow/anchored-position.ts";
import { listPayments, refuseAmbiguous } from "./follow/report-payment.ts";
import {
  blocksFrom,
  interruptible,
  type PaymentsStart,
  type Position,
  type Progress,
  paymentsFrom,
  ROUNDS,
  subscribe,
} from "./follow/subscribe.ts";
import type { PayingKey } from "./keys/signer.ts";
import type { Methods } from "./methods.ts";
import { refuseOtherNetwork } from "./node/cursor-network.ts";
import {
  AddressCursor,
  type BlockMark,
  ListCursor,
  type ListedPayment,
  markOf,
  type Payment,
  ReferenceText,
} from "./node/payment-schema.ts";
import type { EventOf, Topic } from "./node/subscription-schema.ts";
import { rethrowAdvised, withAdvice } from "./pay/advice.ts";
import { type Wait } from "./pay/payment-order.ts";
import {
  budgetOf,
  CONNECT_FIELDS,
  type Connection,
  checkAddress,
  openPool,
  PayingNetwork,
  type PayingOptions,
} from "./paying-network.ts";
import { checkMark } from "./prove/check-block.ts";
import { createProver, type PaymentProver } from "./prove/payment-prover.ts";
import {
  type Anchor,
  anchorOfGenesis,
  type FinalityProof,
  proveFinality,
  type TrustedBlock,
} from "./prove/prove-finality.ts";

export interface ConnectOptions extends PayingOptions {
  /** The URL of the network's faucet, for fund(). It gets neither `headers` nor `fetch`. */
  readonly faucet?: string | undefined;
  /** genesis.json, as text or parsed. It sets genesisHash, proves each receipt and the values of genesis coins, and anchors verify(). */
  readonly genesis?: string | object | undefined;
  /** A block, or its HEIGHT:HASH, from which proofs begin in place of the genesis. It needs `genesis`. */
  readonly trust?: TrustedBlock | string | undefined;
}

export interface BlocksOptions extends Wait {
  /** Default: the next block. */
  readonly fromHeight?: number | undefined;
}

export interface PaymentsOptions extends BlocksOptions {
  /** Continue after the payment with this cursor. */
  readonly after?: string | undefined;
}

interface ProgressOptions extends PaymentsOptions {
  /** Also yields a Progress every few seconds. Its cursor stays recent while no payment arrives. */
  readonly progress: boolean;
}

/** A final balance, and the block after which it holds. */
export type Balance = Methods["getbalance"]["result"];

/** The payments of a list of addresses. */
export interface ListedPayments<Event = ListedPayment> extends AsyncGenerator<Event, void> {
  /** Follows further addresses. Every payment to them that is made after this resolves is reported. */
  add(addresses: string | readonly string[]): Promise<void>;
}

export interface VerifyOptions extends Wait {
  /** Proves that this transaction is final. */
  readonly txid?: string | undefined;
  /** Also proves what the transaction pays to this address. With a reference, only the outputs that carry it count. */
  readonly address?: string | undefined;
  /** Your other addresses. If one has signed the transaction, `receivedFromOthers` is 0. */
  readonly ownAddresses?: readonly string[] | undefined;
  /** Without a txid, proves this block. Default: the newest. */
  readonly height?: number | undefined;
  /** A block, or its HEIGHT:HASH. Default: the trust or the genesis that connect() got. */
  readonly trust?: TrustedBlock | string | undefined;
  /** How old the trusted block may be. Default: what the genesis allows, and without it one hour. */
  readonly trustPeriodMs?: number | undefined;
}

type CallArguments<M extends keyof Methods> =
  Record<string, never> extends Methods[M]["params"]
    ? [params?: Methods[M]["params"], wait?: Wait]
    : [params: Methods[M]["params"], wait?: Wait];

/** How long a node may take to show a faucet's final payment. */
const FUND_WAIT_MS = 30_000;
const HOUR_MS = 3_600_000;

/** Splits HEIGHT:HASH. Any other value stays. */
function blockIn(value: unknown): unknown {
  const [, height, hash] = (typeof value === "string" && /^\s*(\d+):(.*)$/s.exec(value)) || [];
  return hash === undefined ? value : { height: Number(height), hash };
}

const TrustArgument = z.preprocess(
  blockIn,
  z.object(
    { height: z.int().min(1), hash: HashArgument },
    "expected {height, hash}, or HEIGHT:HASH",
  ),
);

const Settings = z.strictObject({
  ...CONNECT_FIELDS,
  faucet: z.optional(UrlArgument),
  genesis: z.unknown().optional(),
  trust: TrustArgument.optional(),
});
const Waiting = z.strictObject(WAIT_FIELDS);
const Blocks = Waiting.extend({ fromHeight: z.int().min(0).optional() });
const paymentsAfter = (cursor: z.ZodString) =>
  Blocks.extend({ after: cursor.optional(), progress: z.boolean().default(false) }).refine(
    ({ fromHeight, after }) => fromHeight === undefined || after === undefined,
    "give fromHeight or after, not both",
  );
const [Payments, PaymentsOfList] = [paymentsAfter(AddressCursor), paymentsAfter(ListCursor)];

const Order = z.strictObject({ reference: ReferenceText }).optional();

const Verify = Waiting.extend({
  txid: z.optional(HashArgument),
  address: z.string().optional(),
  ownAddresses: z.array(z.string()).default([]),
  height: z.int().min(1).optional(),
  trust: TrustArgument.optional(),
  trustPeriodMs: z.optional(TimeoutArgument),
}).refine(
  ({ txid, address }) => txid !== undefined || address === undefined,
  "address needs a txid",
);

/**
 * Connects to a network. Only a busy node is tried again, so a wrong URL fails at once.
 * @param urls the RPC of one or more of its nodes.
 * @throws CodedError SDK_USAGE, GENESIS_INVALID, RPC_UNREACHABLE, CLI_CHAIN_MISMATCH or NODE_BEHIND.
 */
export async function connect(
  urls: string | readonly string[],
  options: ConnectOptions = {},
): Promise<Network> {
  const { genesis: file, ...settings } = checked("the options", Settings, options);
  const text = typeof file === "string" ? file.trim() : file;
  const genesis =
    text === undefined
      ? undefined
      : withAdvice(() => orThrow(parseGenesisFor(settings.genesisHash, text)));
  const genesisHash = genesis === undefined ? settings.genesisHash : toHex(genesisHashOf(genesis));
  if (genesisHash !== (settings.genesisHash ?? genesisHash))
    throw new CodedError(
      "SDK_USAGE",
      `genesisHash is not the hash of genesis, which is ${genesisHash}`,
    );
  if (settings.trust !== undefined && genesis === undefined)
    throw new CodedError("SDK_USAGE", "the option trust needs the option genesis");
  return new Network({
    ...settings,
    ...(await openPool(urls, { ...settings, genesisHash })),
    genesis,
  });
}

interface Parts extends Connection {
  readonly genesis: Genesis | undefined;
  readonly trust?: TrustedBlock | undefined;
  readonly faucet?: string | undefined;
}

export class Network extends PayingNetwork {
  readonly #parts: Parts;
  /** Undefined if the nodes are believed. */
  readonly #prover: PaymentProver | undefined;
  /** Settles when all iterators know their first height. Payments wait for it, so that those iterators see them. */
  #started: Promise<unknown> = Promise.resolve();

  /** Use connect(). */
  constructor(parts: Parts) {
    const { genesis, trust, trustNode } = parts;
    const prover = createProver(genesis, trustNode, trust);
    super(parts, { genesis, prover, whenReady: () => this.#started });
    this.#parts = parts;
    this.#prover = prover;
  }

  /** A node before version 0.4.0 does not report it. */
  get #inheritsState(): boolean {
    const { chain, genesis } = this.#parts;
    return chain.inheritsState ?? genesis?.state !== undefined;
  }

  #budget({ timeoutMs = this.#parts.timeoutMs, signal }: Wait): Budget {
    return budgetOf(timeoutMs, signal);
  }

  /** Later reads include this payment. */
  #final<T extends { readonly height: number; readonly timeMs?: number }>(payment: T): T {
    this.#parts.pool.noteFinal(payment.height, payment.timeMs);
    return payment;
  }

  #receiverOf(text: string): Receiver {
    const address = checked("the address", AddressArgument, text);
    return orThrow(decodeReceiver(address, addressNetworkOf(this.profile)), "the address ");
  }

  /**
   * The address of a key on this network. With a reference, the address for one order, whose coins belong to the same
   * key. That needs no secret: `owner` may be the key's address.
   */
  override addressOf(owner: PayingKey | string, order?: { readonly reference: string }): string {
    const plain = super.addressOf(owner);
    const reference = checked("the options", Order, order)?.reference;
    if (reference === undefined) return plain;
    return encodeAddress(
      this.#receiverOf(plain).address,
      addressNetworkOf(this.profile),
      fromHex(reference),
    );
  }

  /** Calls a method of the RPC, with parameters by name. The result is what the node returned, but listpayments reports payments as payments() does. */
  async call<M extends keyof Methods>(
    method: M,
    ...[params, wait = {}]: CallArguments<M>
  ): Promise<Methods[M]["result"]> {
    const client = this.#parts.pool.client(this.#budget(checked("the options", Waiting, wait)));
    const given: Readonly<Record<string, unknown>> = params ?? {};
    if (method === "listpayments") refuseAmbiguous(given["after"], this.#inheritsState);
    const result =
      method === "listpayments" ? listPayments(client, given) : client.call(method, given);
    return (await result) as Methods[M]["result"];
  }

  /** The final balance with its block. payments() continues from there with `cursor` as `after`. */
  async balanceWithHeight(address: string, wait?: Wait): Promise<Balance> {
    const balance = await this.call(
      "getbalance",
      { address: checkAddress(this.profile, address) },
      wait,
    );
    if (typeof balance.cursor === "string") return balance;
    throw new CodedError("SDK_USAGE", "balanceWithHeight() needs a node of 0.4.0 or newer");
  }

  /** Gets coins from the faucet, and resolves when they can be spent. */
  async fund(address: string, amount?: Amount, wait: Wait = {}): Promise<Funding> {
    const { faucet } = this.#parts;
    if (faucet === undefined)
      throw new CodedError("SDK_USAGE", "fund() needs the option faucet of connect()");
    const request = {
      address: checkAddress(this.profile, address),
      amount: amount === undefined ? undefined : formatTime(satoshiOf(amount)),
    };
    const { timeoutMs = this.#parts.timeoutMs, signal } = checked("the options", Waiting, wait);
    await this.#started;
    const funding = await requestFunds(faucet, request, {
      timeoutMs: Math.min(timeoutMs, MAX_TIMER_MS),
      signal,
    });
    // The faucet's node may be a block ahead of this one.
    const { txid } = funding;
    const params = { txid, timeoutMs: Math.min(Math.ceil(timeoutMs), FUND_WAIT_MS) };
    const client = this.#parts.pool.client(this.#budget(wait));
    const shown = client.call("waitfortransaction", params);
    await shown
      .then(() => this.#prover?.prove(client, funding, Date.now()))
      .catch((cause: unknown) => {
        if (!isOperatingError(cause)) throw cause;
        const reason = `the faucet has paid with ${txid}, but no node shows that (${cause.message}). It may serve another network`;
        throw new CodedError("FAUCET_PENDING", reason, { cause });
      });
    return this.#final(funding);
  }

  /** Asked at once, not at the first read of the iterator. */
  #head(wait: Wait): Promise<BlockMark> {
    const head = headMarkOf(this.#parts.pool.client(this.#budget(wait)));
    // The iterator reports the error.
    this.#started = Promise.allSettled([this.#started, head]).then(() => undefined);
    return head;
  }

  #follow<T extends Topic, Event>(
    given: BlocksOptions,
    from: (height: number, origin: Origin) => Position<T, Event>,
    seen = (event: Event): Event => event,
  ) {
    const stop = new AbortController();
    const signal = AbortSignal.any([stop.signal, given.signal ?? []].flat());
    const options = { ...given, signal };
    const start = options.fromHeight ?? this.#head(options);
    const following = { pool: this.#parts.pool, newBudget: () => this.#budget(options) };
    const events = async function* (): AsyncGenerator<Event, void> {
      const origin = await Promise.resolve(start).catch((error: unknown) => {
        if (!signal.aborted) throw error;
      });
      if (origin === undefined) return;
      const height = typeof origin === "number" ? origin : origin.height + 1;
      for await (const event of subscribe(from(height, origin), following)) yield seen(event);
    };
    return interruptible(events(), stop);
  }

  /**
   * Every block, in order. Ends with `break`, return() or the signal; fails if no node serves it for `timeoutMs`.
   * @throws CodedError CURSOR_UNDONE if a restore has undone a block that it has passed.
   */
  blocks(options: BlocksOptions = {}): AsyncGenerator<EventOf<"blocks">, void> {
    return this.#follow(checked("the options", Blocks, options), (height, origin) =>
      anchoredBlocks(blocksFrom(height), origin),
    );
  }

  /**
   * Every final payment to or from an address, in order. For an address with a reference, only the payments to that
   * reference. It ends and fails as blocks() does.
   * @throws CodedError CURSOR_NETWORK if `after` is of another network, or may be.
   */
  payments(address: string, options: ProgressOptions): AsyncGenerator<Payment | Progress, void>;
  payments(address: string, options?: PaymentsOptions): AsyncGenerator<Payment, void>;
  /** The same for a list, on one connection. A payment comes once for each address of the list that it touches. */
  payments(
    addresses: readonly string[],
    options: ProgressOptions,
  ): ListedPayments<ListedPayment | Progress>;
  payments(addresses: readonly string[], options?: PaymentsOptions): ListedPayments;
  payments(
    addresses: string | readonly string[],
    options: PaymentsOptions = {},
  ): AsyncGenerator<Payment | Progress, void> {
    if (!Array.isArray(addresses)) {
      const given = checked("the options", Payments, options);
      this.#receiverOf(addresses as string);
      const own = (addresses as string).trim();
      return this.#followPayments(given, (start) => paymentsFrom(own, start));
    }
    const given = checked("the options", PaymentsOfList, options);
    const normal = (texts: string | readonly string[]): string[] =>
      [texts].flat().map((text) => checkAddress(this.profile, text));
    const list = new AddressList(normal(addresses));
    const add: ListedPayments["add"] = async (more) => await list.add(normal(more));
    return Object.assign(
      this.#followPayments<"addresses", ListedPayment | Progress>(given, (start) =>
        list.from(start),
      ),
      { add },
    );
  }

  #followPayments<T extends "address" | "addresses", Event extends Payment | Progress>(
    { after, progress, ...options }: ProgressOptions,
    from: (start: PaymentsStart) => Position<T, Event>,
  ): AsyncGenerator<Event, void> {
    const seen = (payment: Event): Event => this.#final(payment);
    if (after === undefined)
      return this.#follow(
        options,
        (fromHeight, origin) => anchoredPayments(from({ fromHeight }), origin, progress),
        seen,
      );
    refuseOtherNetwork(after, this.genesisHash);
    refuseAmbiguous(after, this.#inheritsState);
    return this.#follow(
      { ...options, fromHeight: 0 },
      () => anchoredPayments(from({ after }), markOf(after), progress),
      seen,
    );
  }

  /**
   * Whether a restore has undone the block of a payment, by the cursor that payments() gave it.
   * @throws CodedError SDK_USAGE if the cursor names no block; CURSOR_NETWORK; RPC_NOT_FOUND if all nodes have pruned it.
   */
  async isUndone(cursor: string, wait: Wait = {}): Promise<boolean> {
    const { pool } = this.#parts;
    const budget = this.#budget(checked("the options", Waiting, wait));
    refuseOtherNetwork(checked("the cursor", ListCursor, cursor), this.genesisHash);
    const mark = markOf(cursor);
    if (mark.hash === "" && mark.height > 0) {
      const action = "Look for the payment's txid in listpayments.";
      throw new CodedError("SDK_USAGE", `the cursor ${cursor} names no block`, { action });
    }
    try {
      const isPruned = (error: unknown): boolean => codeOf(error) === "RPC_NOT_FOUND";
      await pool.run(
        ({ url }) => checkMark(pool.clientOf(url, budget.signal), mark),
        budget,
        isPruned,
      );
      return false;
    } catch (error) {
      if (codeOf(error) === "CURSOR_UNDONE") return true;
      throw error;
    }
  }

  /** The consensus steps of one node as they happen. Some are skipped. */
  rounds(wait: Wait = {}): AsyncGenerator<EventOf<"rounds">, void> {
    return this.#follow({ ...checked("the options", Waiting, wait), fromHeight: 0 }, () => ROUNDS);
  }

  /**
   * Proves a block or a transaction final by the validators' signatures, without trusting the node.
   * @throws CodedError CHAIN_UNPROVEN, TRUST_MISMATCH, TRUST_OLD or PAYMENT_PENDING.
   */
  async verify(options: VerifyOptions = {}): Promise<FinalityProof> {
    const { txid, address, ownAddresses, height, trust, trustPeriodMs, ...wait } = checked(
      "the options",
      Verify,
      options,
    );
    const receiver = address === undefined ? undefined : this.#receiverOf(address);
    const own = ownAddresses.map((text) => this.#receiverOf(text).address);
    const request = {
      anchor: this.#anchor(trust ?? this.#parts.trust, trustPeriodMs),
      txid,
      height,
      oldTrust: false,
    };
    const client = this.#parts.pool.client(this.#budget(wait));
    return await proveFinality(client, { ...request, receiver, own, nowMs: Date.now() }).catch(
      rethrowAdvised,
    );
  }

  #anchor(trust: TrustedBlock | undefined, periodMs: number | undefined): Anchor {
    const { genesis } = this.#parts;
    const periodOf = () => ({ blocks: Infinity, ms: periodMs ?? HOUR_MS });
    if (genesis !== undefined)
      return {
        ...anchorOfGenesis(genesis, trust),
        ...(periodMs === undefined ? {} : { periodOf }),
      };
    if (trust === undefined)
      throw new CodedError(
        "SDK_USAGE",
        "verify() needs a trusted block, or the option genesis of connect()",
      );
    return { genesisHash: fromHex(this.genesisHash, 32), start: trust, periodOf, precisionMs: 0 };
  }
}
