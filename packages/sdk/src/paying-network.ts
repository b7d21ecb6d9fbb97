// The part of a network that pays (docs/reference/sdk.md). network.ts adds subscriptions, proofs and all other calls.

import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import * as z from "zod/mini";
import {
  AddressArgument,
  checked,
  HashArgument,
  KeyArgument,
  TimeoutArgument,
  UrlArgument,
  WaitArgument,
} from "./arguments.ts";
import { type Access, checkedHeaders } from "./client/endpoint.ts";
import { type Budget, type Chain, NodePool } from "./client/node-pool.ts";
import { retryFor } from "./client/retry-busy.ts";
import { ask, repeatWhileBusy } from "./client/rpc-client.ts";
import type { PreparedTransfer } from "./draft/send-transfer.ts";
import type { PayingKey } from "./keys/signer.ts";
import type { FoundPayment } from "./pay/find-payment.ts";
import { type Cancellation, Payer, type PayerOptions, type Receipt } from "./pay/payer.ts";
import {
  type CancelOrder,
  checkCancel,
  checkMerge,
  checkOrder,
  Find,
  type FindOptions,
  type MergeOrder,
  type OrderOptions,
  type PaymentOrder,
  Signed,
  type SignedInput,
  type Wait,
  withOptions,
} from "./pay/payment-order.ts";
import type { FinalTransfer } from "./pay/payment-result.ts";
import { type PaymentStore, StoreArgument } from "./records/payment-store.ts";

export interface PayingOptions extends Access {
  /** Nodes of another network are not used. Default: that of the first node that responds. */
  readonly genesisHash?: string | undefined;
  /** How long an operation keeps trying. Default: 60,000. */
  readonly timeoutMs?: number | undefined;
  /** How long one node may take to respond, before the next is tried. Default: 10,000. */
  readonly requestTimeoutMs?: number | undefined;
  /** Believe a node that a payment is final, and about the value of a coin whose transaction it has pruned. */
  readonly trustNode?: boolean | undefined;
  /** Needed only if a client of 0.3.0 has used it, or still does: fileStore(), browserStore(), or your own. */
  readonly store?: PaymentStore | undefined;
}

export interface Connection {
  readonly pool: NodePool;
  readonly chain: Chain;
  readonly timeoutMs: number;
  readonly trustNode: boolean;
  readonly store?: PaymentStore | undefined;
}

const HOUR_MS = 3_600_000;

const optionalFunction = <T>() =>
  z.optional(z.custom<T>((value) => typeof value === "function", "expected a function"));

export const CONNECT_FIELDS = {
  headers: z.optional(
    z.pipe(
      z.custom<Access["headers"]>(),
      z.transform((given) => (typeof given === "function" ? given : checkedHeaders(given))),
    ),
  ),
  fetch: optionalFunction<Access["fetch"]>(),
  webSocket: optionalFunction<Access["webSocket"]>(),
  batch: z.optional(z.boolean()),
  genesisHash: z.optional(HashArgument),
  timeoutMs: z._default(TimeoutArgument, 60_000),
  requestTimeoutMs: z._default(z.number().check(z.gte(1), z.lte(HOUR_MS)), 10_000),
  trustNode: z._default(z.boolean(), false),
  store: z.optional(StoreArgument),
};

const Settings = z.strictObject(CONNECT_FIELDS);
const Urls = z.array(UrlArgument).check(z.minLength(1));
const Balance = z.object({ amount: z.string() });

export const budgetOf = (timeoutMs: number, signal?: AbortSignal): Budget => ({
  ...retryFor(timeoutMs, signal),
  signal,
});

/** Tries each node once, and all of them again if the last one asks for a later attempt. */
export async function openPool(
  urls: string | readonly string[],
  settings: z.output<typeof Settings>,
): Promise<Pick<Connection, "pool" | "chain">> {
  const list = checked("the URLs of nodes", Urls, [urls].flat());
  const pool = new NodePool({ ...settings, urls: [...new Set(list)] });
  const tryAll = (): Promise<Chain> => pool.run((node) => Promise.resolve(node.chain), budgetOf(0));
  return { pool, chain: await repeatWhileBusy(tryAll, { timeoutMs: settings.timeoutMs }) };
}

/** Returns the address without spaces, which is its only spelling. */
export function checkAddress(profile: Chain["profile"], text: string): string {
  const address = checked("the address", AddressArgument, text);
  orThrow(decodeAddress(address, addressNetworkOf(profile)), "the address ");
  return address;
}

/**
 * Connects to a network, in order to pay. Only a busy node is tried again, so a wrong URL fails at once.
 * @param urls the RPC of one or more of its nodes.
 * @throws CodedError SDK_USAGE, RPC_UNREACHABLE, CLI_CHAIN_MISMATCH or NODE_BEHIND.
 */
export async function connect(
  urls: string | readonly string[],
  options: PayingOptions = {},
): Promise<PayingNetwork> {
  const settings = checked("the options", Settings, options);
  return new PayingNetwork(
    { ...settings, ...(await openPool(urls, settings)) },
    { genesis: undefined, prover: undefined, whenReady: () => Promise.resolve() },
  );
}

export class PayingNetwork {
  readonly chainId: string;
  readonly genesisHash: string;
  readonly profile: Chain["profile"];
  readonly #connection: Connection;
  readonly #payer: Payer;

  /** Use connect(). */
  constructor(
    connection: Connection,
    more: Pick<PayerOptions, "genesis" | "prover" | "whenReady">,
  ) {
    const { chain, store, trustNode } = connection;
    this.#connection = connection;
    this.#payer = new Payer({ ...connection, ...more, store, isNodeTrusted: trustNode });
    this.chainId = chain.chainId;
    this.genesisHash = chain.genesisHash;
    this.profile = chain.profile;
  }

  /** The address of a key on this network. `owner` may also be that address. */
  addressOf(owner: PayingKey | string, order?: unknown): string {
    // The plain address would lose the order's reference.
    if (order !== undefined)
      throw new CodedError("SDK_USAGE", "a reference needs connect() of @timecoin/sdk");
    if (typeof owner === "string") return checkAddress(this.profile, owner);
    const { publicKey } = checked("the key", KeyArgument, owner);
    return addressOf(publicKey, addressNetworkOf(this.profile));
  }

  /** The final balance, in TIME. */
  async balance(address: string, wait: Wait = {}): Promise<string> {
    const params = { address: checkAddress(this.profile, address) };
    const { pool, timeoutMs: usualMs } = this.#connection;
    const { timeoutMs = usualMs, signal } = checked("the options", WaitArgument, wait);
    const client = pool.client(budgetOf(timeoutMs, signal));
    return (await ask(client, "getbalance", params, Balance)).amount;
  }

  /**
   * Pays, and resolves when the payment is final.
   * @throws CodedError PAYMENT_PENDING or PAYMENT_UNKNOWN if the payment may still become final: pass `details` to
   * submit() or cancel(), and do not send again. After any other error nothing was paid. With an idempotency key, call
   * send() again after any error.
   */
  async send(order: PaymentOrder, options?: OrderOptions): Promise<Receipt> {
    return await this.#payer.send(checkOrder(withOptions(order, options)));
  }

  /** Turns the smallest coins of the keys into one. Resolves and fails as send() does. */
  async merge(order: MergeOrder, options?: OrderOptions): Promise<Receipt> {
    return await this.#payer.send(checkMerge(withOptions(order, options)));
  }

  /** Builds and signs a payment without sending it. It expires after 6 days. */
  async prepare(order: PaymentOrder, options?: Wait): Promise<PreparedTransfer> {
    const payment = checkOrder(withOptions(order, options));
    if (payment.idempotencyKey === undefined) return await this.#payer.prepare(payment);
    throw new CodedError(
      "SDK_USAGE",
      "prepare() takes no idempotencyKey. Use send() with it, or keep the prepared payment",
    );
  }

  /**
   * Sends a signed transaction, and resolves when it is final. It is safe to repeat.
   * @throws CodedError PAYMENT_CONFLICT if it can never be final; PAYMENT_PENDING or PAYMENT_UNKNOWN as send() does.
   */
  async submit(
    signed: SignedInput,
    wait: Wait = {},
  ): Promise<FinalTransfer & { readonly txid: string }> {
    const payment = checked("the transaction", Signed, signed);
    return await this.#payer.submit(payment, checked("the options", WaitArgument, wait));
  }

  /**
   * Uses up the payment's id with a payment to its payer, and resolves when one of the two is final.
   * @throws CodedError PAYMENT_PENDING or PAYMENT_UNKNOWN if neither is yet. It is safe to repeat.
   */
  async cancel(order: CancelOrder, options?: OrderOptions): Promise<Cancellation> {
    return await this.#payer.cancel(checkCancel(withOptions(order, options)));
  }

  /** What has become of the payment with this idempotency key. It needs no paying key. */
  async findPayment(options: FindOptions): Promise<FoundPayment> {
    const { payer, idempotencyKey, ...wait } = checked("the options", Find, options);
    const payers = payer.map((text) => checkAddress(this.profile, text));
    return await this.#payer.find(payers, idempotencyKey, wait);
  }
}
