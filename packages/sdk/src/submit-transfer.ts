// Distinguishes a node's rejection of a transaction from an error that leaves its submission unclear. The deprecated
// submitNew reports a payment in those terms. It leaves to make-payment.ts when another transaction may be signed.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { PaymentRoute } from "./deliver-transfer.ts";
import { codeOf } from "./error-code.ts";
import { makePayment, memoryJournal } from "./make-payment.ts";
import { chainIn } from "./network-client.ts";
import { isOperatingError } from "./node-pool.ts";
import { errorOfPayment } from "./payment-errors.ts";
import { type Params, RemoteError, type RpcClient } from "./rpc-client.ts";
import type { PreparedTransfer } from "./send-transfer.ts";

/**
 * @deprecated Import it from draft-attempt.
 * @public
 */
export { saltOf } from "./draft-attempt.ts";

/** @deprecated Use the `problem` of an OpenDelivery. */
export type Unclear = CodedError | RemoteError;

/** These errors leave open whether the node accepted the transaction. Any other one is a rejection. */
export const isUnclear = (error: unknown): error is CodedError | RemoteError =>
  error instanceof CodedError ||
  (error instanceof RemoteError && /^RPC (?!-26$)|^RPC_INTERNAL$|^RPC_STOPPING$/.test(error.code));

/** @deprecated Use PaymentResult. */
export interface Submitted {
  readonly prepared: PreparedTransfer;
  /** Undefined if the node accepted the payment. Otherwise only the same bytes may be sent again. */
  readonly unclear: Unclear | undefined;
}

/** How long submitNew waits for other payments that hold its coins to become final. */
const COIN_WAIT_MS = 30_000;

/** Another payment has spent a coin, or a coin is the change of too many pending payments in a row. */
const isCoinTaken = (error: unknown): boolean =>
  ["TX_CONFLICT", "TX_INPUT_MISSING", "TX_CHAIN_TOO_LONG"].includes(codeOf(error) ?? "");

/** A route to one node. It allows a further submission only while the node reports that a coin is taken. */
class SubmissionRoute implements PaymentRoute {
  readonly client: RpcClient;
  readonly genesisHash: string;
  readonly genesis = undefined;
  readonly isNodeTrusted = false;
  /** Whether the node had the transaction before its first submission. */
  wasKnown = false;
  readonly #pause: PaymentRoute["pause"];
  readonly #startMs = performance.now();
  #pausedMs = 0;
  #refusal: Error | undefined;
  #isSilent = false;

  constructor({
    client,
    genesisHash,
    pause,
  }: Pick<PaymentRoute, "client" | "genesisHash" | "pause">) {
    this.client = { url: client.url, call: (method, params) => this.#call(client, method, params) };
    this.genesisHash = genesisHash;
    this.#pause = pause;
  }

  /** The caller's `pause` may run on a simulated clock, so each pause counts in full. */
  readonly monotonicMs = (): number => Math.max(performance.now() - this.#startMs, this.#pausedMs);
  readonly leftMs = (): number =>
    isCoinTaken(this.#refusal) ? COIN_WAIT_MS - this.monotonicMs() : 0;

  pause(delayMs: number): Promise<void> {
    this.#pausedMs += delayMs;
    return this.#pause(delayMs);
  }

  onSubmitted(refusal: Error | undefined): void {
    this.#refusal = refusal;
  }

  onSilence(reason: string | undefined): void {
    this.#isSilent = reason !== undefined;
  }

  /**
   * The error that leaves the last submission unclear. A coin may have been taken by this very payment, at another node.
   * @throws the node's rejection, if the node also responded to the lookup that followed it.
   */
  unclearError({ txid, hex }: PreparedTransfer): Unclear | undefined {
    const refusal = this.#refusal;
    if (!isOperatingError(refusal)) return undefined;
    if (refusal instanceof RemoteError) refusal.details = { ...refusal.details, txid, hex };
    if (this.#isSilent || isCoinTaken(refusal) || isUnclear(refusal)) return refusal;
    throw refusal;
  }

  async #call(client: RpcClient, method: string, params: Params): Promise<unknown> {
    try {
      return await client.call(method, params);
    } catch (error) {
      if (!("onlyNew" in params)) throw error;
      this.wasKnown = codeOf(error) === "TX_KNOWN";
      if (codeOf(error) !== "RPC_INVALID_PARAMS") throw error;
      // An older node lacks the parameter, and refuses a known transaction anyway.
      return await client.call(method, { hex: params["hex"] }).catch((refusal: unknown) => {
        this.wasKnown = codeOf(refusal) === "TX_KNOWN";
        throw refusal;
      });
    }
  }
}

/** Empty if the node does not report it. No signature of a conflicting transaction is then valid. */
async function genesisHashAt(client: RpcClient): Promise<string> {
  try {
    return chainIn(await client.call("getblockchaininfo", {}), client.url).genesisHash;
  } catch (error) {
    if (isOperatingError(error)) return "";
    throw error;
  }
}

/**
 * Builds and submits a payment. It calls `prepare` again only after another final transaction has spent one of its coins.
 * @throws RemoteError if the node rejects the payment and does not have it; CodedError PAYMENT_KNOWN if the node already
 * has an identical payment, or PAYMENT_CONFLICT. The first two do not prove that nothing was paid, so they have the
 * txid and hex in `details`.
 * @deprecated Use Network.send or makePayment, which also stay safe if a node's rejection is false.
 */
export async function submitNew(
  client: RpcClient,
  prepare: () => Promise<PreparedTransfer>,
  pause: (delayMs: number) => Promise<void>,
): Promise<Submitted> {
  const route = new SubmissionRoute({ client, pause, genesisHash: await genesisHashAt(client) });
  const result = await makePayment(route, {
    journal: memoryJournal<PreparedTransfer>(),
    sign: async () => ({ transfer: await prepare(), isDistinct: false }),
    until: "accepted",
  });
  const prepared = result.transfer;
  if (route.wasKnown) {
    const { txid, hex, amount, to } = prepared;
    const reason = `payment ${txid} of ${amount} TIME to ${to} is pending or final already; it is not made a second time`;
    const action =
      "Do not pay again unless you made an equal payment earlier: a proxy may have sent this request twice. Pass the details of this error to Network.submit to learn the result.";
    throw new CodedError("PAYMENT_KNOWN", reason, { details: { txid, hex }, action });
  }
  if (result.status === "conflict") throw errorOfPayment(result, { when: "in time" });
  if (result.status === "final" || result.wasSeen) return { prepared, unclear: undefined };
  return {
    prepared,
    unclear: route.unclearError(prepared) ?? errorOfPayment(result, { when: "in time" }),
  };
}
