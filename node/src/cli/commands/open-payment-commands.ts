// `time-cli resume-payment` and `cancel-payment`: what ends a payment that `send` has reported as still open.

import { existsSync } from "node:fs";
import { CodedError, faultsOf, reasonOf } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { parseJson } from "@timecoin/sdk/http-request";
import { memoryJournal } from "@timecoin/sdk/make-payment";
import { Signed } from "@timecoin/sdk/payment-order";
import { checkSigned, decodePayment, type SignedPayment } from "@timecoin/sdk/signed-payment";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { addPassphraseOption } from "../secrets.ts";
import { show } from "./command-tools.ts";
import { PaymentSession, type SessionOptions } from "./payment-session.ts";
import {
  addIdempotencyOptions,
  addTermOptions,
  type KeyOptions,
  Payer,
  timeoutOption,
} from "./send-command.ts";

const PAYMENT_WORDS =
  "Give the hex that send printed, followed by its ancestors if it printed any, or a file with the hex or with the output of send --json";

/** @throws CodedError CLI_USAGE or CLI_FILE */
function paymentIn(words: readonly string[]): SignedPayment {
  const [first = ""] = words;
  const isFile = words.length === 1 && (existsSync(first) || !/^\s*(0x)?[0-9a-f\s]+$/i.test(first));
  const text = isFile ? readText(first) : words.join(" ");
  const [hex = "", ...ancestors] = text.trim().split(/\s+/);
  const parsed = Signed.safeParse(/^\s*\{/.test(text) ? parseJson(text) : { hex, ancestors });
  const refuse = (reason: string) =>
    new CodedError("CLI_USAGE", `the payment: ${reason}`, { action: `${PAYMENT_WORDS}.` });
  if (!parsed.success) throw refuse(faultsOf(parsed.error));
  try {
    return { ...parsed.data, txid: decodePayment(parsed.data.hex).txid };
  } catch (cause) {
    throw refuse(`it is not a signed transaction: ${reasonOf(cause)}`);
  }
}

/** Others may have the bytes, so the payment stays open if no node responds. */
const unknownOf =
  ({ txid }: SignedPayment) =>
  (cause: unknown): never => {
    if (cause instanceof CodedError && !cause.code.startsWith("RPC_")) throw cause;
    const reason = `${reasonOf(cause)}. Payment ${txid} may be final, or may still become final`;
    throw new CodedError("PAYMENT_UNKNOWN", reason, { cause });
  };

async function resume(
  io: CliIo,
  words: readonly string[],
  options: SessionOptions,
  command: Command,
): Promise<void> {
  const payment = paymentIn(words);
  const session = await PaymentSession.open(io, command, options, unknownOf(payment));
  const journal = memoryJournal(checkSigned(session.genesisHash, payment));
  session.finish(await session.run({ journal, until: "final" }));
}

async function cancel(
  io: CliIo,
  words: readonly string[],
  options: KeyOptions,
  command: Command,
): Promise<void> {
  if (words.length > 0 === (options.idempotencyKey !== undefined))
    throw new CodedError("CLI_USAGE", "give either the payment or its --idempotency-key");
  const given = words.length > 0 ? paymentIn(words) : undefined;
  using payer = new Payer(io, options);
  const session =
    given === undefined
      ? await payer.connect(command)
      : await PaymentSession.open(io, command, payer.options, unknownOf(given));
  // A wrong passphrase must fail before the payment is marked as cancelled.
  await payer.termsOf(session);
  const result = await session.run<SignedPayment>({
    journal:
      payer.stored?.journal(session.genesisHash, undefined) ??
      memoryJournal(given && checkSigned(session.genesisHash, given)),
    cancels: true,
    signCancellation: (payment) => payer.signCancellation(session, payment),
    until: "final",
  });
  const { txid } = result.transfer;
  if (result.status === "open") return session.finish(result);
  if (result.status === "conflict")
    return show(io, command, { txid, status: "cancelled", conflictTxid: result.conflictTxid });
  const { height, blockhash } = result;
  show(io, command, { txid, status: "paid", height, blockhash });
  throw new CodedError("PAYMENT_FINAL", `payment ${txid} is final in block ${height}`);
}

export function addOpenPaymentCommands(program: Command, io: CliIo): void {
  program
    .command("resume-payment <payment...>")
    .description(
      `submit an open payment again, and wait until it is final or can never be. It cannot pay twice. ${PAYMENT_WORDS}`,
    )
    .option("--genesis <file>", "genesis.json: refuse any other network, and verify a conflict")
    .option("--trust-node", "with --genesis, believe the node that a conflict is final", false)
    .addOption(timeoutOption())
    .action((words: string[], options: SessionOptions, command: Command) =>
      resume(io, words, options, command),
    );
  const cancelling = program
    .command("cancel-payment [payment...]")
    .description(
      "pay the coins of an open payment back to their owner, and wait until one of the two is final. Name the payment as for resume-payment, or by its --idempotency-key",
    )
    .requiredOption("--key <file>", "key file or wallet file that made the payment");
  addIdempotencyOptions(addTermOptions(addPassphraseOption(cancelling)))
    .addOption(timeoutOption())
    .action((words: string[], options: KeyOptions, command: Command) =>
      cancel(io, words, options, command),
    );
}
