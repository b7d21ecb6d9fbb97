// Hands a new payment to a node. A payment is built a second time only after the node has rejected the first attempt,
// whose bytes no other node has seen. After an unclear attempt, only the same bytes may be sent.

import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { RemoteError, type RpcClient } from "./rpc-client.ts";
import type { PreparedTransfer } from "./send-transfer.ts";

/** The node neither accepted nor rejected the payment. */
export type Unclear = CodedError | RemoteError;

/** These errors leave open whether the node accepted the transaction. Any other one is a rejection. */
export const isUnclear = (error: unknown): error is Unclear =>
  error instanceof CodedError ||
  (error instanceof RemoteError && /^RPC (?!-26$)|^RPC_INTERNAL$|^RPC_STOPPING$/.test(error.code));

/** An equal payment of another `send` must not count as this one, even if it is final by now. */
async function sendOnlyNew(client: RpcClient, hex: string): Promise<void> {
  try {
    await client.call("sendrawtransaction", { hex, onlyNew: true });
  } catch (error) {
    // An older node lacks the parameter, and refuses a final transaction anyway.
    if (!(error instanceof RemoteError) || error.code !== "RPC_INVALID_PARAMS") throw error;
    await client.call("sendrawtransaction", { hex });
  }
}

/**
 * Resolves with undefined if the node accepted the payment, or with the error that leaves the outcome unknown.
 * @throws RemoteError if the node rejects it; CodedError PAYMENT_KNOWN if it already has an identical payment, in which
 * case this call has paid nothing.
 */
async function submit(client: RpcClient, prepared: PreparedTransfer): Promise<Unclear | undefined> {
  try {
    await sendOnlyNew(client, prepared.hex);
    return undefined;
  } catch (error) {
    if (error instanceof RemoteError && error.code === "TX_KNOWN") throw madeBefore(prepared);
    if (isUnclear(error)) return error;
    throw error;
  }
}

/** Two payments of one amount from the same coins are one transaction, and this one was not sent before. */
const madeBefore = ({ txid, amount, to }: PreparedTransfer): CodedError =>
  new CodedError(
    "PAYMENT_KNOWN",
    `payment ${txid} of ${amount} TIME to ${to} is pending or final already; it is not made a second time`,
  );

/** Payments from one key that are made at the same time choose the same coins. */
const MAX_TRIES = 20;
const BETWEEN_TRIES_MS = 100;

/** Another payment has spent a coin, or a coin is the change of too many pending payments in a row. */
const isTaken = (error: unknown): boolean =>
  error instanceof RemoteError &&
  ["TX_CONFLICT", "TX_INPUT_MISSING", "TX_CHAIN_TOO_LONG"].includes(error.code);

export interface Submitted {
  readonly prepared: PreparedTransfer;
  /** Undefined if the node accepted the payment. */
  readonly unclear: Unclear | undefined;
}

/**
 * Builds and submits. Retries with other coins if another payment spent one first.
 * @param client must not repeat a call whose outcome is unknown: a rejection of the repeat would say nothing about the
 * first attempt.
 */
export async function submitNew(
  client: RpcClient,
  prepare: () => Promise<PreparedTransfer>,
  pause: (delayMs: number) => Promise<void>,
): Promise<Submitted> {
  for (let tries = 1; ; tries++) {
    const prepared = await prepare();
    try {
      return { prepared, unclear: await submit(client, prepared) };
    } catch (error) {
      if (!isTaken(error) || tries === MAX_TRIES) throw error;
    }
    await pause(BETWEEN_TRIES_MS);
  }
}

/** Below 0.0001 TIME, from two random bytes. */
export const saltOf = ([high = 0, low = 0]: Uint8Array): Satoshi =>
  BigInt((256 * high + low) % 10_000);
