// One run of a command that pays, resumes or cancels: its connection, its time, and what it prints. The txid is printed
// as soon as a node may have the payment. The end is one of three: final (exit 0), never final (exit 5), or still open
// (exit 7 or 4). A user who repeated a payment that was reported as failed would pay twice.

import { toHex } from "@timecoin/protocol/codec/hex";
import { genesisHashOf, parseGenesisFor } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { msOfSeconds } from "@timecoin/runtime/duration-option";
import { readText } from "@timecoin/runtime/local-files";
import { formatForPeople, printable } from "@timecoin/runtime/pure/print";
import { codeOf, isUnclear } from "@timecoin/sdk/client/error-code";
import { type Chain, NetworkGuard } from "@timecoin/sdk/client/network-client";
import type { BusyRetry } from "@timecoin/sdk/client/retry-busy";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import { CoinQueue } from "@timecoin/sdk/draft/coin-queue";
import type { PreparedTransfer } from "@timecoin/sdk/draft/send-transfer";
import { fileStore } from "@timecoin/sdk/file-store";
import { errorOfPayment } from "@timecoin/sdk/pay/payment-errors";
import type { OpenDelivery, PaymentResult } from "@timecoin/sdk/pay/payment-result";
import type { PaymentRoute } from "@timecoin/sdk/pay/payment-route";
import { decodePayment, isCancellation } from "@timecoin/sdk/pay/signed-payment";
import { chainAt } from "@timecoin/sdk/prove/check-block";
import { createProver } from "@timecoin/sdk/prove/payment-prover";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { inWords } from "../in-words.ts";
import { clientOf, isJson, show, warn } from "./command-tools.ts";
import { type TrustOptions, trustedBlockOf } from "./trust-option.ts";

export interface SessionOptions extends TrustOptions {
  readonly trustNode: boolean;
  /** In seconds. With 0, each step is tried once. */
  readonly timeout: number;
  readonly idempotencyKey?: string | undefined;
  /** The records that are shared with time-cli 0.3.0. */
  readonly paymentsDir?: string | undefined;
  /** Set if the run cancels the payment. */
  readonly cancels?: true;
}

/** Aligns the later output with the lines printed first. */
const WIDTH = "blockhash".length;

/** A rejected transaction is often replaced within a block or two, so its txid is not printed at once. */
const QUIET_MS = 5_000;

const RERUN =
  "Run the same command again: with this --idempotency-key it waits for the same payment, and cannot pay twice. Or cancel it with time-cli cancel-payment --idempotency-key. Do not pay with another key.";
const CANCEL_AGAIN = "Do not pay again yet. Run time-cli cancel-payment again.";
/** A command without these options would believe the node. */
const KEEP_PROOF = "Give that command the same --genesis, and a recent block as --trust.";
const ASK_ARCHIVE =
  "Do not pay again. Repeat the command with the --rpc-url of an archive, which keeps all blocks. Without an --idempotency-key, use time-cli resume-payment there.";

/** Leaves out what is not known. Beside the sum for all receivers, the first one's address would be misread. */
export function forPeople({
  receivers,
  paymentId: _paymentId,
  ...facts
}: Partial<PreparedTransfer>): unknown {
  const shown = receivers ? { ...facts, to: `${facts.to} and ${receivers - 1} more` } : facts;
  return inWords(Object.fromEntries(Object.entries(shown).filter(([, value]) => value !== "")));
}

/** What is left of --timeout. A prompt for a passphrase does not count. */
class Timeout implements BusyRetry {
  readonly totalMs: number;
  readonly pause: BusyRetry["pause"];
  readonly #monotonicMs: () => number;
  #startMs: number;

  constructor({ monotonicMs, pause }: CliIo, seconds: number) {
    this.totalMs = msOfSeconds(seconds);
    this.pause = pause;
    this.#monotonicMs = monotonicMs;
    this.#startMs = monotonicMs();
  }

  readonly usedMs = (): number => this.#monotonicMs() - this.#startMs;
  readonly leftMs = (): number => Math.max(0, this.totalMs - this.usedMs());

  /** Runs `work` with the clock stopped. */
  async exclude<T>(work: () => Promise<T>): Promise<T> {
    const usedMs = this.usedMs();
    return await work().finally(() => (this.#startMs = this.#monotonicMs() - usedMs));
  }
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

interface SessionParts {
  readonly io: CliIo;
  readonly command: Command;
  readonly options: SessionOptions;
  readonly timeout: Timeout;
}

export class PaymentSession {
  readonly route: PaymentRoute;
  readonly timeout: Timeout;
  readonly #io: CliIo;
  readonly #command: Command;
  readonly #options: SessionOptions;
  /** The transaction that is being submitted, unless it is a cancellation. */
  #current: PreparedTransfer | undefined;
  #announced: string | undefined;
  #wasBusy = false;

  private constructor({ io, command, options, timeout }: SessionParts, chain: Chain) {
    const { genesis: path, paymentsDir } = options;
    const genesis =
      path === undefined
        ? undefined
        : orThrow(parseGenesisFor(chain.genesisHash, readText(path)), `${path}: `);
    const genesisHash = genesis === undefined ? chain.genesisHash : toHex(genesisHashOf(genesis));
    const guard = new NetworkGuard(genesisHash);
    this.route = {
      client: sessionClient(io, command, timeout, guard),
      genesis,
      genesisHash,
      network: addressNetworkOf((genesis ?? chain).profile),
      isNodeTrusted: options.trustNode,
      prover: createProver(genesis, options.trustNode, trustedBlockOf(options)),
      coins: new CoinQueue(),
      store: paymentsDir === undefined ? undefined : fileStore(paymentsDir),
      timeoutMs: timeout.totalMs,
      leftMs: timeout.leftMs,
      pause: io.pause,
      nowMs: io.nowMs,
      monotonicMs: io.monotonicMs,
      onSubmitting: (transfer) => this.#submitting(transfer),
      onSubmitted: (refusal) => this.#submitted(refusal),
      onFinal: (height) => guard.noteFinal(height),
      onSilence: (reason) => this.#reportSilence(reason),
    };
    this.timeout = timeout;
    this.#io = io;
    this.#command = command;
    this.#options = options;
  }

  /** The network is that of --genesis, or else the one that the node serves now. */
  static async open(io: CliIo, command: Command, options: SessionOptions): Promise<PaymentSession> {
    const timeout = new Timeout(io, options.timeout);
    const chain = await chainAt(clientOf(io, command, timeout));
    return new PaymentSession({ io, command, options, timeout }, chain);
  }

  #submitting(transfer: PreparedTransfer): void {
    const cancels = this.#options.cancels ?? isCancellation(decodePayment(transfer.hex).body);
    this.#current = cancels ? undefined : transfer;
    this.#handOver(transfer);
  }

  #handOver({ txid, hex }: PreparedTransfer): void {
    const { cancels, idempotencyKey } = this.#options;
    const resume = `Do not pay again. To learn its result: time-cli resume-payment ${hex}`;
    const repeat = idempotencyKey === undefined ? resume : RERUN;
    this.#io.handedOver(txid, this.#withProof(cancels ? CANCEL_AGAIN : repeat, "\n"));
  }

  #withProof(advice: string, separator = " "): string {
    return this.route.prover === undefined ? advice : advice + separator + KEEP_PROOF;
  }

  #submitted(refusal: Error | undefined): void {
    if (this.#current === undefined) return;
    const isBusy = codeOf(refusal) === "RPC_BUSY";
    const message = `the network is busy. Do not pay again. Retrying until --timeout (${this.#options.timeout} s)`;
    if (isBusy && !this.#wasBusy) warn(this.#io, this.#command, message);
    this.#wasBusy ||= isBusy;
    if (refusal === undefined || isUnclear(refusal) || this.timeout.usedMs() >= QUIET_MS)
      this.#announce(this.#current, refusal === undefined, refusal);
  }

  /** The txid, once: on standard output for people, on standard error beside the JSON result. */
  #announce(transfer: PreparedTransfer, isTaken: boolean, refusal?: Error): void {
    const [io, command] = [this.#io, this.#command];
    const { hex: _hex, expiresAtMs: _expiresAtMs, ...facts } = transfer;
    const { txid } = facts;
    if (this.#announced === txid || txid === "") return;
    if (this.#announced !== undefined)
      warn(io, command, `${txid} replaces ${this.#announced}. At most one of them becomes final`);
    this.#announced = txid;
    if (isJson(command)) return io.err(`${JSON.stringify({ sent: { txid, isTaken } })}\n`);
    io.out(formatForPeople(forPeople(facts), WIDTH));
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
  finish(result: PaymentResult, waits = true): void {
    const { transfer, status } = result;
    const isTaken = status === "final" || (status === "open" && result.wasSeen);
    if (status !== "conflict") this.#handOver(transfer);
    if (status !== "conflict" || this.#announced === undefined) this.#announce(transfer, isTaken);
    const { hex: _hex, ...facts } = transfer;
    const outcome = this.#outcomeOf(result);
    const text = formatForPeople(inWords(outcome), WIDTH);
    show(this.#io, this.#command, { ...facts, ...outcome }, text);
    if (result.status === "final" || (!waits && isTaken && !result.isCancelled)) return;
    throw this.#errorOf(result);
  }

  #outcomeOf(result: PaymentResult): Readonly<Record<string, unknown>> {
    const { idempotencyKey, paymentsDir } = this.#options;
    const named = idempotencyKey !== undefined && {
      idempotencyKey,
      ...(paymentsDir !== undefined && { paymentsDir }),
      ...(result.isResumed && { repeated: true }),
    };
    if (result.status === "conflict") {
      const { isCancelled, conflictTxid } = result;
      const status = isCancelled ? "cancelled" : "conflict";
      return { final: false, status, ...(conflictTxid && { conflictTxid }), ...named };
    }
    if (result.status === "open") {
      const { hex, expiresAtMs } = result.transfer;
      return { final: false, status: "open", hex, ...(expiresAtMs && { expiresAtMs }), ...named };
    }
    const { height, blockhash } = result;
    const seconds = Math.round(this.timeout.usedMs()) / 1000;
    return { final: true, status: "final", height, blockhash, seconds, ...named };
  }

  #errorOf(result: Exclude<PaymentResult, { readonly status: "final" }>): CodedError {
    const { idempotencyKey, timeout } = this.#options;
    const error = errorOfPayment(result, { idempotencyKey, when: `within ${timeout} s` });
    if (result.status !== "open") return error;
    const { code, message } = error;
    // The signed bytes belong in the result, not in the error.
    const { hex: _hex, ...details } = error.details;
    const resume = idempotencyKey === undefined ? error.action : RERUN;
    const again = result.isCancelled ? CANCEL_AGAIN : resume;
    const action = this.#withProof("prunedBelow" in details ? ASK_ARCHIVE : again);
    return new CodedError(code, message + hintOf(result), { action, details });
  }
}

const hintOf = ({ problem }: OpenDelivery): string =>
  /^RPC_(UNREACHABLE|BAD_ANSWER)$/.test(codeOf(problem) ?? "")
    ? ". The node does not respond, and the payment may be final: ask another node with --rpc-url"
    : "";
