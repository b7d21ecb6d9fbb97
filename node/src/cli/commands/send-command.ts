// The payment of every command with --key: pays from a key file or wallet file and, by default, waits for finality.
// The txid is printed as soon as the node accepts the payment. After that no failure is reported: the payment is final
// (exit 0) or may still become final (exit 7). A user who repeated a payment reported as failed would pay twice.

import { CodedError } from "@timecoin/protocol/types/errors";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { formatForPeople, printable } from "@timecoin/runtime/pure/print";
import type { DraftTerms } from "@timecoin/sdk/draft-transfer";
import { followTransfer } from "@timecoin/sdk/follow-transfer";
import type { BusyRetry } from "@timecoin/sdk/retry-busy";
import type { RpcClient } from "@timecoin/sdk/rpc-client";
import {
  type PreparedTransfer,
  prepareSpending,
  type SpendRequest,
} from "@timecoin/sdk/send-transfer";
import { saltOf, submitNew, type Unclear } from "@timecoin/sdk/submit-transfer";
import { type Command, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { readGenesisFor } from "../genesis-source.ts";
import { addPassphraseOption, type PassphraseOptions } from "../secrets.ts";
import { readKeyring } from "../wallet-store.ts";
import { amountOf, clientOf, isJson, show, warn } from "./command-tools.ts";

export interface TermOptions {
  readonly fee: string;
  readonly maxFee?: string;
  readonly genesis?: string;
  readonly trustNode: boolean;
}

export interface SendOptions extends TermOptions, PassphraseOptions {
  readonly key: string;
  readonly wait: boolean;
  readonly dryRun: boolean;
  readonly timeout: number;
}

/** Repeats the payment while the network is busy, and says so once. That time counts against --timeout. */
class BusyWait implements BusyRetry {
  readonly #io: CliIo;
  readonly #command: Command;
  readonly #options: SendOptions;
  /** When the network was first busy. */
  #sinceMs: number | undefined;

  constructor(io: CliIo, command: Command, options: SendOptions) {
    this.#io = io;
    this.#command = command;
    this.#options = options;
  }

  leftMs(): number {
    const waitedMs = this.#sinceMs === undefined ? 0 : this.#io.monotonicMs() - this.#sinceMs;
    return Math.max(0, Math.floor(msOfSeconds(this.#options.timeout) - waitedMs));
  }

  pause(delayMs: number): Promise<void> {
    if (this.#sinceMs === undefined) {
      const message = `the network is busy. Retrying until --timeout (${this.#options.timeout} s); a higher --fee gets in sooner`;
      warn(this.#io, this.#command, message);
      this.#sinceMs = this.#io.monotonicMs();
    }
    return this.#io.pause(delayMs);
  }
}

export async function termsOf(
  io: CliIo,
  client: RpcClient,
  options: TermOptions,
): Promise<DraftTerms> {
  return {
    client,
    leastFee: amountOf(options.fee),
    salt: saltOf(io.randomBytes(2)),
    maxFee: options.maxFee === undefined ? undefined : amountOf(options.maxFee),
    genesis:
      options.genesis === undefined ? undefined : await readGenesisFor(client, options.genesis),
    isNodeTrusted: options.trustNode,
    spendsPendingChange: true,
  };
}

interface Order extends Pick<SpendRequest, "spending" | "asking"> {
  /** Only the key with this index pays. */
  readonly onlyKey?: number | undefined;
}

/** With `asking`, the payment also carries a validator request. */
export async function pay(
  io: CliIo,
  { onlyKey, ...order }: Order,
  options: SendOptions,
  command: Command,
): Promise<void> {
  const busy = new BusyWait(io, command, options);
  const client = clientOf(io, command, busy);
  const keyring = readKeyring(options.key);
  const terms = await termsOf(io, client, options);
  const all = await keyring.unlock(io, options);
  const keys = all.filter((_, index) => index === (onlyKey ?? index));
  const prepare = (): Promise<PreparedTransfer> => prepareSpending({ ...terms, ...order, keys });
  if (options.dryRun) {
    const result = { ...(await prepare()), submitted: false };
    return show(io, command, result, formatForPeople(forPeople(result)));
  }
  const { prepared, unclear } = await submitNew(client, prepare, io.pause);
  for (const { seed } of all) seed.fill(0);
  return await finish({ io, command, client, prepared, options, busy }, unclear);
}

interface Sent {
  readonly io: CliIo;
  readonly command: Command;
  readonly client: RpcClient;
  readonly prepared: PreparedTransfer;
  readonly options: SendOptions;
  readonly busy: BusyRetry;
}

/** One attempt. If it fails, the next poll sends the payment again. */
async function sendAgain({ io, command, prepared }: Sent): Promise<void> {
  const once = clientOf(io, command, { leftMs: () => 0, pause: io.pause });
  await once.call("sendrawtransaction", { hex: prepared.hex });
}

async function finish(sent: Sent, unclear: Unclear | undefined): Promise<void> {
  const { io, command, client, prepared, options } = sent;
  const { hex, ...facts } = prepared;
  const { txid } = facts;
  announce(sent, unclear);
  // A pending payment exists only in mempools. Resubmitting the same bytes is safe.
  const open = { final: false, hex };
  const showOpen = (): void =>
    show(io, command, { ...facts, ...open }, formatForPeople(open, WIDTH));
  if (unclear === undefined && !options.wait) return showOpen();
  const startMs = io.monotonicMs();
  const timeoutMs = options.wait ? sent.busy.leftMs() : 0;
  const following = {
    ...io,
    onSilence: (reason?: string) => reportSilence(sent, reason),
    sendAgain: unclear === undefined ? () => sendAgain(sent) : undefined,
  };
  const { final, wasSeen, silence } = await followTransfer(client, txid, timeoutMs, following);
  if (final !== undefined) {
    const seconds = Math.round(io.monotonicMs() - startMs) / 1000;
    const outcome = { final: true, ...final, seconds };
    return show(io, command, { ...facts, ...outcome }, formatForPeople(outcome, WIDTH));
  }
  showOpen();
  if (unclear !== undefined && !wasSeen) throw lost(unclear, txid);
  if (!options.wait) return;
  const state =
    silence === undefined
      ? `it is not final after ${options.timeout} s`
      : `now the node does not respond (${silence}). The payment may be final: ask another node with --rpc-url`;
  throw new CodedError("PAYMENT_PENDING", `the node accepted payment ${txid}; ${state}`);
}

/** Reports on standard error that the node stopped responding or, without a reason, responds again. */
function reportSilence({ io, command, options }: Sent, reason: string | undefined): void {
  const message =
    reason === undefined
      ? "the node responds again"
      : `the node does not respond (${printable(reason)}). Do not pay again. Retrying until --timeout (${options.timeout} s)`;
  const node = { answers: reason === undefined, reason };
  io.err(`${isJson(command) ? JSON.stringify({ node }) : message}\n`);
}

/** Beside the sum for all receivers, the first one's address would be misread. */
const forPeople = <T extends Omit<PreparedTransfer, "hex">>({ receivers, ...facts }: T) =>
  receivers === undefined ? facts : { ...facts, to: `${facts.to} and ${receivers - 1} more` };

/** Aligns the later output with the lines printed first. */
const WIDTH = "blockhash".length;

/** The txid at once: on standard output for people, on standard error beside the JSON result. */
function announce({ io, command, prepared }: Sent, unclear: Unclear | undefined): void {
  const { hex: _hex, ...facts } = prepared;
  const isTaken = unclear === undefined;
  io.handedOver(facts.txid);
  if (isJson(command)) {
    return io.err(`${JSON.stringify({ sent: { txid: facts.txid, isTaken } })}\n`);
  }
  show(io, command, facts, formatForPeople(forPeople(facts), WIDTH));
  if (!isTaken) io.err(`${printable(unclear.message)}; looking for the payment at the node\n`);
}

/** A lost response says nothing about the payment: the user must check, not pay again. */
function lost(unclear: Unclear, txid: string): CodedError {
  const reason = `${unclear.message}; whether the node accepted payment ${txid} is not known`;
  return new CodedError("PAYMENT_UNKNOWN", reason, { cause: unclear });
}

export const CSV_OPTION = [
  "--csv <file>",
  "take the receivers from a CSV file with an address and an amount in each line",
] as const;

export const MAX_FEE_OPTION = [
  "--max-fee <amount>",
  "pay at most this fee, in TIME; without it at most 1 % of the amount, or 0.1 if that is more",
] as const;

/** The options of every command that drafts a transaction. */
export const addTermOptions = (command: Command): Command =>
  command
    .option(
      "--fee <amount>",
      "pay at least this fee, in TIME. Up to 0.0001 more is added at random, within --max-fee, so that two equal payments differ",
      "0",
    )
    .option(...MAX_FEE_OPTION)
    .option("--genesis <file>", "genesis.json: refuse any other network")
    .option(
      "--trust-node",
      "trust the node's value of a coin whose transaction it has pruned",
      false,
    );

/** The options of every command that sends a transaction. */
export function addPayOptions(command: Command, needsKey = true): Command {
  const key = new Option("--key <file>", "key file or wallet file that pays");
  return addTermOptions(addPassphraseOption(command.addOption(key.makeOptionMandatory(needsKey))))
    .option("--no-wait", "return once the node has accepted the payment")
    .option(
      "--timeout <seconds>",
      "longest wait for a busy network and for finality",
      secondsOption(0, 86_400),
      60,
    )
    .option("--dry-run", "build and sign only; shows the transaction as hex", false);
}
