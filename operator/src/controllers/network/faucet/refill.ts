/**
 * Pays the faucet from the treasury: one fixed amount, at most once in a period, and never from the treasury's reserve.
 * The signed payment is recorded on the faucet's Secret before it is sent. So no crash and no second operator pays twice,
 * and the bound outlives the status and the field. Under rules version 4 its payment id follows from the recorded time,
 * so a transaction that expires or loses a coin is signed again. Under older rules only the recorded bytes are sent.
 */

import { formatTime } from "@timecoin/protocol/codec/amount";
import { orderHashOf, paymentIdOf } from "@timecoin/protocol/crypto/payment-id";
import { keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { codeOf, isUnclear } from "@timecoin/sdk/client/error-code";
import { RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { coinLadder } from "@timecoin/sdk/draft/coin-ladder";
import { draftTransfer, linesOf, type Spending } from "@timecoin/sdk/draft/draft-transfer";
import { listCoins } from "@timecoin/sdk/draft/list-coins";
import type { PreparedTransfer } from "@timecoin/sdk/draft/send-transfer";
import { signWithKeys } from "@timecoin/sdk/keys/signer";
import { expiryAfter, lifetimeFor } from "@timecoin/sdk/pay/payment-ids";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import type { BuildContext } from "../../../desired/context.ts";
import { REFILL_ANNOTATION } from "../../../desired/labels.ts";
import { faucetKeyName } from "../../../desired/names.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { Treasury } from "../../../observe/keys/treasury-key.ts";
import type { RefillStep } from "../../../plan/actions.ts";
import type { FaucetAccount, RefillRecord } from "../../../plan/faucet/facts.ts";
import {
  type FaucetState,
  notReady,
  REFILLING,
  type RefillTerms,
} from "../../../plan/faucet/faucet.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { ScaleRefusal } from "../../shared/scale-refusal.ts";
import { openTreasury } from "../../shared/treasury.ts";
import {
  isOvertaken,
  openTreasuryRoute,
  SPENDABLE_COINS,
  WATCHED_COINS,
} from "../../shared/treasury-coins.ts";
import { readBalance } from "./read-faucet.ts";

/** Several coins let the faucet pay side by side. Under rules version 1, small ones also keep its fees low. */
const COINS = 8;
/** 1 TIME, the highest that a vote can make the minimum fee. */
const FEE_MARGIN = 100_000_000n;

export interface RefillWork {
  readonly context: BuildContext;
  readonly object: NetworkObject;
  readonly client: RpcClient;
  readonly genesisHash: string;
  readonly account: FaucetAccount;
  readonly terms: RefillTerms;
}

/** One step of a refill. */
export class Refill {
  readonly #options: ReconcileOptions;
  readonly #work: RefillWork;
  #record: RefillRecord | undefined;
  #resourceVersion: string | undefined;

  constructor(options: ReconcileOptions, work: RefillWork) {
    this.#options = options;
    this.#work = work;
    this.#record = work.account.refill;
    this.#resourceVersion = work.account.resourceVersion;
  }

  /** As it is stored now. */
  get record(): RefillRecord | undefined {
    return this.#record;
  }

  /**
   * Returns the outcome of a new transaction; undefined for the other steps.
   * @throws CodedError or RemoteError if the node does not respond; KubeError.
   */
  async perform(step: RefillStep): Promise<FaucetState | undefined> {
    if (step === "Pay") return await this.#begin(this.#options.clock.epochMs());
    if (this.#record?.hex === undefined) return undefined;
    const { hex, ...closed } = this.#record;
    if (step === "Resend") {
      const rejection = await this.#send(hex);
      if (rejection === undefined || rejection.code === "TX_PAYMENT_PENDING") return undefined;
      const hasId = decodePayment(hex).body.terms !== undefined;
      if (hasId && rejection.code !== "TX_PAYMENT_ID_USED") return await this.#begin(closed.atMs);
    }
    // A rejected payment without an id still counts, because a node may have pruned it.
    await this.#save(closed);
    return undefined;
  }

  /** Fails with a conflict if the record has changed since it was read. */
  async #save(record: RefillRecord | undefined): Promise<void> {
    const { name: network, namespace } = this.#work.context.network;
    const annotations = {
      [REFILL_ANNOTATION]: record === undefined ? null : JSON.stringify(record),
    };
    const metadata = { resourceVersion: this.#resourceVersion, annotations };
    const saved = await this.#options.http.mergePatch(
      { kind: KINDS.Secret, namespace, name: faucetKeyName(network) },
      { metadata },
    );
    this.#record = record;
    this.#resourceVersion = saved.metadata.resourceVersion;
  }

  /** Returns the node's rejection, if the transaction itself is the reason. */
  async #send(hex: string): Promise<RemoteError | undefined> {
    try {
      await this.#work.client.call("sendrawtransaction", { hex });
      return undefined;
    } catch (error) {
      if (codeOf(error) === "TX_KNOWN") return undefined;
      if (isUnclear(error) || !(error instanceof RemoteError) || !error.code.startsWith("TX_"))
        throw error;
      return error;
    }
  }

  /** @param atMs the time of the refill, which names it. */
  async #begin(atMs: number): Promise<FaucetState> {
    let treasury: Treasury | undefined;
    try {
      treasury = await openTreasury(this.#options, this.#work.context);
      const prepared = await this.#prepare(treasury, atMs);
      return "hex" in prepared ? await this.#pay(prepared, atMs) : prepared;
    } catch (error) {
      if (error instanceof ScaleRefusal) return notReady("TreasuryMissing", error.message);
      if (!(error instanceof CodedError && /^(FUNDS|FEE|TX)_/.test(error.code))) throw error;
      return notReady("TreasuryEmpty", `the treasury cannot pay (${error.message})`);
    } finally {
      treasury?.key.seed.fill(0);
    }
  }

  async #prepare(
    { key, address }: Treasury,
    atMs: number,
  ): Promise<PreparedTransfer | FaucetState> {
    const { client, account, terms, genesisHash } = this.#work;
    const { amount, reserve } = terms;
    const list = await listCoins({
      client,
      addresses: [address],
      limit: WATCHED_COINS,
      pendingChange: false,
    });
    if (list.held.length > 0) return REFILLING;
    // Under older rules only the largest coins are spent. The small ones pay for the validators' requests (treasury-coins.ts).
    let [sum, mostCoins] = [0n, 0];
    for (const { value } of list.coins.slice(0, SPENDABLE_COINS)) {
      if (sum >= amount + sum / 100n + FEE_MARGIN) break;
      sum += value;
      mostCoins++;
    }
    const balance = await readBalance(client, address);
    const poor = notReady(
      "TreasuryEmpty",
      `the treasury has ${formatTime(balance)} TIME, too little to pay ${formatTime(amount)} and keep ${formatTime(reserve)}. Pay to ${address}, or lower totalLimit or treasuryReserve in spec.faucet`,
    );
    if (balance < amount + reserve) return poor;
    const [first = amount, ...others] = coinLadder(amount, COINS);
    const receiver = (value: bigint) => ({ to: account.address, amount: value });
    const spending: Spending = {
      kind: "pay",
      receivers: [receiver(first), ...others.map(receiver)],
    };
    const [route, payer] = [await openTreasuryRoute(client), keyHashOf(key.publicKey)];
    const name = `refill/${genesisHash}/${account.address}/${atMs}`;
    const draft = await draftTransfer(route, {
      name,
      addresses: [address],
      spending,
      maxFee: sum / 100n + FEE_MARGIN,
      mostCoins,
      identify: (headTimeMs) => ({
        payer,
        paymentId: paymentIdOf(payer, name),
        orderHash: orderHashOf(linesOf(spending, route.network)),
        expiresAtMs: expiryAfter(headTimeMs, route.nowMs(), lifetimeFor(route.timeoutMs)),
      }),
    });
    return balance < amount + reserve + draft.fee ? poor : await signWithKeys(draft, [key]);
  }

  async #pay({ txid, hex, amount }: PreparedTransfer, atMs: number): Promise<FaucetState> {
    const { genesisHash, object } = this.#work;
    const { events } = this.#options;
    const before = this.#record;
    await this.#save({ version: 1, genesisHash, atMs, txid, hex });
    const rejection = await this.#send(hex);
    if (rejection !== undefined) {
      // No other node has seen it.
      await this.#save(before);
      if (isOvertaken(rejection)) return REFILLING;
      return notReady(
        "Refused",
        `the chain rejects its refill: ${rejection.code}: ${rejection.message}`,
      );
    }
    const note = `the treasury pays ${amount} TIME to the faucet: transaction ${txid}`;
    events.record({
      regarding: object,
      type: "Normal",
      reason: "FaucetRefilled",
      action: "KeepFaucet",
      note,
    });
    return REFILLING;
  }
}
