// One run of a command that pays, resumes or cancels: its connection, its time, and what it prints. The txid is printed
// as soon as a node may have the payment. The end is one of three: final (exit 0), never final (exit 5), or still open
// (exit 7 or 4). A user who repeated a payment that was reported as failed would pay twice.

import { toHex } from "@timecoin/protocol/codec/hex";
import { type Genesis, genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { msOfSeconds } from "@timecoin/runtime/duration-option";
import { readText } from "@timecoin/runtime/local-files";
import { formatForPeople, printable } from "@timecoin/runtime/pure/print";
import { codeOf, isUnclear } from "@timecoin/sdk/client/error-code";
import { NetworkGuard } from "@timecoin/sdk/client/network-client";
import type { BusyRetry } from "@timecoin/sdk/client/retry-busy";
import { ask, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import type { OpenDelivery, PaymentRoute } from "@timecoin/sdk/pay/deliver-transfer";
import { makePayment, type PaymentPlan, type PaymentResult } from "@timecoin/sdk/pay/make-payment";
import { errorOfPayment } from "@timecoin/sdk/pay/payment-errors";
import type { SignedPayment } from "@timecoin/sdk/pay/signed-payment";
import type { StoredPayment } from "@timecoin/sdk/records/payment-store";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { clientOf, isJson, show, warn } from "./command-tools.ts";

export interface SessionOptions {
  readonly genesis?: string;
  readonly trustNode: boolean;
  readonly timeout: number;
  readonly idempotencyKey?: string | undefined;
  /** Where the payment with that key is recorded. */
  readonly paymentsDir?: string | undefined;
}

const Chain = z.object({ genesisHash: z.string().regex(/^[0-9a-f]{64}$/) });

/** Aligns the later output with the lines printed first. */
const WIDTH = "blockhash".length;

/** A rejected transaction is often replaced within a block or two, so its txid is not printed at once. */
const QUIET_MS = 5_000;

const RERUN =
  "Run the same command again: with this --idempotency-key it waits for the same payment, and cannot pay twice. Or cancel it with time-cli cancel-payment --idempotency-key. Do not pay with another key.";
const CANCEL_AGAIN = "Do not pay again yet. Run time-cli cancel-payment again.";
const ASK_ARCHIVE =
  "Do not pay again. Repeat the command with the --rpc-url of an archive, which keeps all blocks. Without an --idempotency-key, use time-cli resume-payment there.";

type Facts = SignedPayment & { readonly to?: string; readonly receivers?: number };

const factsOf = ({ hex: _hex, ancestors: _ancestors, ...facts }: Facts) => facts;

/** Beside the sum for all receivers, the first one's address would be misread. */
export const forPeople = <T extends Pick<Facts, "to" | "receivers">>({ receivers, ...facts }: T) =>
  receivers === undefined ? facts : { ...facts, to: `${facts.to} and ${receivers - 1} more` };

/** Repeats calls after a 429, until the pauses or `usedMs` reach --timeout. */
function retryOf(io: CliIo, { timeout }: SessionOptions, usedMs = (): number => 0): BusyRetry {
  let pausedMs = 0;
  return {
    leftMs: () => msOfSeconds(timeout) - Math.max(usedMs(), pausedMs),
    pause: (delayMs) => {
      pausedMs += delayMs;
      return io.pause(delayMs);
    },
  };
}

/** It does not repeat a submission by itself: the delivery does, and reports that. */
function sessionClient(
  io: CliIo,
  command: Command,
  busy: BusyRetry,
  guard: NetworkGuard,
): RpcClient {
  const reads = clientOf(io, command, busy, guard);
  const submissions = clientOf(io, command, { leftMs: () => 0, pause: io.pause }, guard);
  return {
    url: reads.url,
    call: (method, params) =>
      (method === "sendrawtransaction" ? submissions : reads).call(method, params),
  };
}

export class PaymentSession {
  readonly client: RpcClient;
  readonly genesisHash: string;
  readonly genesis: Genesis | undefined;
  readonly #guard: NetworkGuard;
  readonly #io: CliIo;
  readonly #command: Command;
  readonly #options: SessionOptions;
  /** When the first transaction was ready. A prompt for a passphrase does not count against --timeout. */
  #startMs: number | undefined;
  #current: Facts | undefined;
  #announced: string | undefined;
  #wasBusy = false;

  private constructor(io: CliIo, command: Command, options: SessionOptions, nodeHash: string) {
    const path = options.genesis;
    this.genesis =
      path === undefined
        ? undefined
        : orThrow(parseGenesisFor(nodeHash, readText(path)), `${path}: `);
    this.genesisHash = this.genesis === undefined ? nodeHash : toHex(genesisHashOf(this.genesis));
    this.#guard = new NetworkGuard(this.genesisHash);
    const busy = retryOf(io, options, () => this.#usedMs());
    this.client = sessionClient(io, command, busy, this.#guard);
    this.#io = io;
    this.#command = command;
    this.#options = options;
  }

  /**
   * The network is that of --genesis, or else the one that the node serves now.
   * @param fallback gives the genesis hash if the node does not respond, or throws that error.
   */
  static async open(
    io: CliIo,
    command: Command,
    options: SessionOptions,
    fallback: (error: unknown) => string = (error) => {
      throw error;
    },
  ): Promise<PaymentSession> {
    const client = clientOf(io, command, retryOf(io, options));
    const nodeHash = await ask(client, "getblockchaininfo", {}, Chain).then(
      ({ genesisHash }) => genesisHash,
      fallback,
    );
    return new PaymentSession(io, command, options, nodeHash);
  }

  /** A payment that is on record is open while no node responds. */
  static async resume(
    io: CliIo,
    command: Command,
    options: SessionOptions,
    stored: StoredPayment | undefined,
  ): Promise<PaymentSession> {
    const record = await stored?.read();
    return await PaymentSession.open(io, command, options, record && (() => record.genesisHash));
  }

  #usedMs(): number {
    return this.#startMs === undefined ? 0 : this.#io.monotonicMs() - this.#startMs;
  }

  run<T extends SignedPayment>(plan: PaymentPlan<T>): Promise<PaymentResult<T>> {
    const { client, genesis, genesisHash } = this;
    const { monotonicMs, pause } = this.#io;
    const route: PaymentRoute = {
      client,
      genesis,
      genesisHash,
      monotonicMs,
      pause,
      isNodeTrusted: this.#options.trustNode,
      leftMs: () => Math.max(0, msOfSeconds(this.#options.timeout) - this.#usedMs()),
      onSubmitted: (refusal) => (plan.cancels === true ? undefined : this.#submitted(refusal)),
      onFinal: (height) => this.#guard.noteFinal(height),
      onSilence: (reason) => this.#reportSilence(reason),
    };
    const onDelivery = (transfer: T): void => {
      this.#startMs ??= monotonicMs();
      this.#current = transfer;
      const bytes = [transfer.hex, ...(transfer.ancestors ?? [])].join(" ");
      const resume = `Do not pay again. To learn its result: time-cli resume-payment ${bytes}`;
      const action = this.#options.idempotencyKey === undefined ? resume : RERUN;
      this.#io.handedOver(transfer.txid, plan.cancels === true ? CANCEL_AGAIN : action);
    };
    return makePayment(route, { ...plan, onDelivery });
  }

  #submitted(refusal: Error | undefined): void {
    const isBusy = codeOf(refusal) === "RPC_BUSY";
    const message = `the network is busy. Do not pay again. Retrying until --timeout (${this.#options.timeout} s)`;
    if (isBusy && !this.#wasBusy) warn(this.#io, this.#command, message);
    this.#wasBusy ||= isBusy;
    if (this.#current === undefined) return;
    if (refusal === undefined || isUnclear(refusal))
      this.#announce(this.#current, refusal === undefined, refusal);
    else if (this.#usedMs() >= QUIET_MS) this.#announce(this.#current, false, refusal);
  }

  /** The txid, once: on standard output for people, on standard error beside the JSON result. */
  #announce(transfer: Facts, isTaken: boolean, refusal?: Error): void {
    const [io, command, { txid }] = [this.#io, this.#command, transfer];
    if (this.#announced === txid) return;
    if (this.#announced !== undefined)
      warn(
        io,
        command,
        `another payment took the coins of ${this.#announced}; ${txid} replaces it`,
      );
    this.#announced = txid;
    if (isJson(command)) return io.err(`${JSON.stringify({ sent: { txid, isTaken } })}\n`);
    io.out(formatForPeople(forPeople(factsOf(transfer)), WIDTH));
    if (refusal !== undefined)
      io.err(`${printable(refusal.message)}; looking for the payment at the node\n`);
  }

  /** Reports on standard error that the node stopped responding or, without a reason, responds again. */
  #reportSilence(reason: string | undefined): void {
    const message =
      reason === undefined
        ? "the node responds again"
        : `the node does not respond (${printable(reason)}). Do not pay again. Retrying until --timeout (${this.#options.timeout} s)`;
    const node = { answers: reason === undefined, reason };
    this.#io.err(`${isJson(this.#command) ? JSON.stringify({ node }) : message}\n`);
  }

  /**
   * Prints the result.
   * @param waits false if it is enough that a node has the payment.
   * @throws CodedError PAYMENT_PENDING, PAYMENT_UNKNOWN, PAYMENT_CONFLICT or PAYMENT_CANCELLED.
   */
  finish(result: PaymentResult<Facts>, waits = true): void {
    const { transfer } = result;
    if (result.status !== "conflict" || this.#announced === undefined)
      this.#announce(
        transfer,
        result.status === "final" || ("wasSeen" in result && result.wasSeen),
      );
    const outcome = this.#outcomeOf(result);
    const shown = { ...factsOf(transfer), ...outcome };
    show(this.#io, this.#command, shown, formatForPeople(outcome, WIDTH));
    if (result.status === "final") {
      const doubt =
        "the node already had this transaction. If an equal payment from this key was made at the same moment, both are this one transaction";
      if (result.wasKnown) warn(this.#io, this.#command, doubt);
      return;
    }
    if (!waits && result.status === "open" && result.wasSeen && !result.isCancelled) return;
    throw this.#errorOf(result);
  }

  #outcomeOf(result: PaymentResult<Facts>): Readonly<Record<string, unknown>> {
    const { idempotencyKey, paymentsDir } = this.#options;
    const repeated = result.isResumed && { repeated: true };
    const record = idempotencyKey !== undefined && { idempotencyKey, paymentsDir, ...repeated };
    if (result.status === "conflict") {
      const status = result.isCancelled ? "cancelled" : "conflict";
      return { final: false, status, conflictTxid: result.conflictTxid, ...record };
    }
    if (result.status === "open") {
      const { hex, ancestors = [] } = result.transfer;
      const bytes = { hex, ...(ancestors.length > 0 && { ancestors: ancestors.join(" ") }) };
      // A later run may replace the transaction of a key, so only its record resumes it.
      return { final: false, status: "open", ...(record || bytes) };
    }
    const { height, blockhash } = result;
    const seconds = Math.round(this.#usedMs()) / 1000;
    return { final: true, status: "final", height, blockhash, seconds, ...record };
  }

  #errorOf(result: Exclude<PaymentResult<Facts>, { readonly status: "final" }>): CodedError {
    const { idempotencyKey, timeout } = this.#options;
    const error = errorOfPayment(result, { idempotencyKey, when: `within ${timeout} s` });
    if (result.status !== "open") return error;
    const { code, message } = error;
    // The signed bytes belong in the result, not in the error.
    const { hex: _hex, ancestors: _ancestors, ...details } = error.details;
    const resume = idempotencyKey === undefined ? error.action : RERUN;
    const again = result.isCancelled ? CANCEL_AGAIN : resume;
    const action = result.prunedBelow === undefined ? again : ASK_ARCHIVE;
    return new CodedError(code, message + hintOf(result), { action, details });
  }
}

const hintOf = ({ problem }: OpenDelivery): string =>
  /^RPC_(UNREACHABLE|BAD_ANSWER)$/.test(codeOf(problem) ?? "")
    ? ". The node does not respond, and the payment may be final: ask another node with --rpc-url"
    : "";
