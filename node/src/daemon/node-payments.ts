// The payments behind the RPC methods sendtoaddress and mergeutxos (docs/design/payments.md#admin-api). A call returns
// only a final transaction, so its result holds after a crash, and the wallet stores nothing. A request id is an
// idempotency key. A payment without one gets a key from its order and the time, so that the ledger knows a repeat too.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, decodeAddress } from "@timecoin/protocol/crypto/address";
import { sha256 } from "@timecoin/protocol/crypto/hash";
import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError, orThrow, reasonOf } from "@timecoin/protocol/types/errors";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import { BoundedMap } from "@timecoin/runtime/pure/bounded-map";
import { satoshiOf } from "@timecoin/sdk/arguments";
import { codeOf } from "@timecoin/sdk/client/error-code";
import type { CoinQueue } from "@timecoin/sdk/draft/coin-queue";
import type { Spending } from "@timecoin/sdk/draft/draft-transfer";
import { keyringOf } from "@timecoin/sdk/keys/signer";
import { getPayment } from "@timecoin/sdk/pay/follow-transfer";
import { makePayment, resumePayment } from "@timecoin/sdk/pay/make-payment";
import type { PaymentResult } from "@timecoin/sdk/pay/payment-result";
import type { PaymentRoute } from "@timecoin/sdk/pay/payment-route";
import type { Log } from "../ports.ts";
import {
  currentParams,
  type NodeApi,
  type WalletOrder,
  type WalletPayment,
} from "../rpc/node-api.ts";
import { errorOfWallet, isRejected, withOwnRoute } from "./own-route.ts";
import { readSentPayments, type SentPayment } from "./sent-payments.ts";

/** For so long, an equal payment without a request id counts as a repeat. */
const REPEAT_MS = 10 * 60_000;
const MAX_RECENT = 1_000;

export interface NodePaymentsOptions {
  readonly api: NodeApi;
  readonly dataDir: string;
  readonly coins: CoinQueue;
  readonly log: Pick<Log, "info">;
}

/** The facts of one call. */
interface CallContext {
  readonly order: WalletOrder;
  readonly key: KeyPair;
  readonly route: PaymentRoute;
}

/** A result, with the request id that continues its payment. */
type Outcome = PaymentResult & {
  readonly requestId: string | undefined;
  /** The call has continued the payment of an equal one. */
  readonly isRepeat: boolean;
};

/** A payment that is final, or may become final. */
interface Recent {
  readonly txid: string;
  readonly atMs: number;
  /** Its request id, if it was still open when its call ended. */
  readonly openId?: string | undefined;
}

/** Equal for equal calls. sent-payments.json has these texts. */
const textOf = (order: WalletOrder): string =>
  order.kind === "send"
    ? `send ${order.amount} satoshi to ${order.to}`
    : `merge ${order.minCoins} to ${order.maxCoins} coins`;

/** Merging in several steps takes equal calls, and one too many costs only a fee. */
const refusesRepeats = ({ kind, requestId }: WalletOrder): boolean =>
  kind === "send" && requestId === undefined;

const repeated = (txid: string): CodedError =>
  new CodedError(
    "PAYMENT_REPEATED",
    `payment ${txid} of this amount to this address is final, or may become final`,
  );

const otherOrder = (reason: string): CodedError =>
  new CodedError(
    "RPC_INVALID_PARAMS",
    `requestId: ${reason}. This call paid nothing. Use a new id only if you want a second payment`,
  );

function spendingOf({ order, key, route: { network } }: CallContext): Spending {
  if (order.kind === "send") return { kind: "pay", receivers: [order] };
  const { address, minCoins, maxCoins } = order;
  const own = addressOf(key.publicKey, network);
  orThrow(decodeAddress(address ?? own, network), "address ");
  if (address !== undefined && address !== own)
    throw new CodedError("KEY_NOT_OWNER", `the node's wallet has the address ${own} only`);
  return { kind: "merge", minCoins, maxCoins };
}

export class NodePayments {
  readonly #options: NodePaymentsOptions;
  /** The newest payment of each order. The ledger finds no equal one that had a request id, or is of older rules. */
  readonly #recent = new BoundedMap<string, Promise<Recent | undefined>>(MAX_RECENT);
  #stored: readonly SentPayment[] | undefined;

  constructor(options: NodePaymentsOptions) {
    this.#options = options;
  }

  pay(order: WalletOrder, key: KeyPair): Promise<WalletPayment> {
    const { api, coins, log } = this.#options;
    return withOwnRoute(api, coins, async (route) => {
      const context = { order, key, route };
      const stored = await this.#resumeStored(context);
      if (stored !== undefined) return stored;
      const outcome = await this.#payUnlessRecent(context);
      const { txid, inputs, amount, fee } = outcome.transfer;
      if (!outcome.isResumed && !isRejected(outcome))
        log.info({ order: textOf(order), txid, status: outcome.status }, "admin: payment sent");
      if (outcome.status !== "conflict" && outcome.isRepeat) throw repeated(txid);
      if (outcome.status !== "final") throw errorOfWallet(outcome, outcome.requestId);
      if (inputs === undefined) return { txid };
      return { txid, figures: { inputs, amount: satoshiOf(amount), fee: satoshiOf(fee) } };
    });
  }

  /** On a halted chain, a payment can be pending for longer than REPEAT_MS. */
  #isRecent({ txid, atMs }: Recent, { nowMs }: PaymentRoute): boolean {
    return nowMs() - atMs < REPEAT_MS || this.#options.api.mempool.getByTxid(txid) !== undefined;
  }

  /** Undefined unless the call repeats a payment of 0.3.0 that is final, or can still be. */
  async #resumeStored({ order, route }: CallContext): Promise<WalletPayment | undefined> {
    this.#stored ??= readSentPayments(this.#options.dataDir);
    const [text, { requestId }] = [textOf(order), order];
    const sent = this.#stored.findLast((one) =>
      refusesRepeats(order)
        ? one.order === text && this.#isRecent(one, route)
        : requestId !== undefined && one.requestId === requestId,
    );
    if (sent === undefined) return undefined;
    const { txid, hex, inputs } = sent;
    if (sent.order !== text) {
      throw otherOrder(`it belongs to another payment, ${txid}: ${sent.order}`);
    }
    const figures = { inputs, amount: BigInt(sent.satoshi), fee: BigInt(sent.feeSatoshi) };
    const result = hex && (await resumePayment(route, { hex, fee: formatTime(figures.fee) }));
    if (!result) this.#refuseUndone(txid);
    else if (result.status === "conflict") return undefined;
    else if (result.status === "open") throw errorOfWallet(result, requestId);
    if (requestId === undefined) throw repeated(txid);
    return { txid, figures };
  }

  /**
   * Release 0.2.0 dropped the bytes of a final payment, so such a payment cannot be submitted again.
   * @throws CodedError NODE_PAYMENT_UNKNOWN if a restore has undone it. A pruned node cannot find that out.
   */
  #refuseUndone(txid: string): void {
    const { store } = this.#options.api;
    if (store.transaction(fromHex(txid)) !== undefined || store.base() > 1) return;
    const reason = `payment ${txid} was final, and is not on this node's chain. Its bytes were not kept, and whoever has them can submit it again (docs/incidents/applications.md#if-a-payment-stays-open)`;
    throw new CodedError("NODE_PAYMENT_UNKNOWN", reason);
  }

  /** A call without a request id first waits for the equal one before it. @throws CodedError PAYMENT_REPEATED */
  #payUnlessRecent(context: CallContext): Promise<Outcome> {
    const { order, route } = context;
    const before = this.#recent.get(textOf(order));
    const payInTurn = async (): Promise<Outcome> => {
      const earlier = refusesRepeats(order) ? await before : undefined;
      if (!earlier || !this.#isRecent(earlier, route)) return await this.#makePayment(context);
      // An open payment may have expired, and would then never be paid.
      if (earlier.openId !== undefined) return await this.#makePayment(context, earlier.openId);
      throw repeated(earlier.txid);
    };
    const outcome = payInTurn();
    const newest = outcome.then(
      (one) =>
        one.status === "conflict" || one.isResumed || isRejected(one)
          ? before
          : {
              txid: one.transfer.txid,
              atMs: route.nowMs(),
              openId: one.status === "open" ? one.requestId : undefined,
            },
      () => before,
    );
    this.#recent.set(textOf(order), newest);
    return outcome;
  }

  async #makePayment(context: CallContext, openId?: string): Promise<Outcome> {
    const { order, key, route } = context;
    const requestId =
      openId ?? (refusesRepeats(order) ? await this.#nameByTime(context) : order.requestId);
    const result = await makePayment(route, {
      keyring: keyringOf([key]),
      spending: spendingOf(context),
      maxFee: order.maxFee,
      idempotencyKey: requestId,
    }).catch((error: unknown) => {
      throw codeOf(error) === "IDEMPOTENCY_MISMATCH" ? otherOrder(reasonOf(error)) : error;
    });
    const isRepeat = refusesRepeats(order) && (result.isResumed || openId !== undefined);
    return { ...result, requestId, isRepeat };
  }

  /** Names the order and the current ten minutes, or the ten before if that payment is recent. Older rules allow no name. */
  async #nameByTime({ order, key, route }: CallContext): Promise<string | undefined> {
    const { api } = this.#options;
    if ((currentParams(api).rulesVersion ?? 0) < PAYMENT_ID_RULES) return undefined;
    const [hash, nowMs] = [sha256(Buffer.from(textOf(order))).subarray(0, 16), route.nowMs()];
    const nameAt = (timeMs: number) => `equal-${toHex(hash)}-${Math.floor(timeMs / REPEAT_MS)}`;
    const idempotencyKey = nameAt(nowMs - REPEAT_MS);
    const payers = [addressOf(key.publicKey, route.network)];
    const { status, height } = await getPayment(route, { payers, idempotencyKey });
    // A payment that is pending, or whose header the node lacks, counts as made now.
    const header = status === "final" ? api.store.header(height)?.header : undefined;
    const isRecent = status !== "unknown" && nowMs - (header?.timestampMs ?? nowMs) < REPEAT_MS;
    return isRecent ? idempotencyKey : nameAt(nowMs);
  }
}
