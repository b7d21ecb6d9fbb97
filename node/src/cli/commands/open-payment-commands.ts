// `time-cli resume-payment` and `cancel-payment`: what ends a payment that `send` has reported as still open.

import { existsSync } from "node:fs";
import { CodedError, faultsOf, reasonOf } from "@timecoin/protocol/types/errors";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { readText } from "@timecoin/runtime/local-files";
import { parseJson } from "@timecoin/sdk/client/http-request";
import { ask } from "@timecoin/sdk/client/rpc-client";
import { keyringOf } from "@timecoin/sdk/keys/signer";
import { cancelPayment, type PaymentName, resumePayment } from "@timecoin/sdk/pay/make-payment";
import { Signed } from "@timecoin/sdk/pay/payment-order";
import { decodePayment } from "@timecoin/sdk/pay/signed-payment";
import { findKeyOf } from "@timecoin/sdk/records/payment-records";
import { IdempotencyKey } from "@timecoin/sdk/records/payment-store";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { addPassphraseOption } from "../secrets.ts";
import { identityOption } from "../stored-key.ts";
import { readKeyring, wipeKeys } from "../wallet-store.ts";
import { show } from "./command-tools.ts";
import { PaymentSession, type SessionOptions } from "./payment-session.ts";
import {
  addIdempotencyOptions,
  addTermOptions,
  feesOf,
  idempotencyKeyOf,
  type KeyOptions,
  paymentsDirOf,
  timeoutOption,
} from "./send-command.ts";
import { TRUST_OPTION } from "./trust-option.ts";

const PAYMENT_WORDS =
  "Give a file with the output of send --json; or the hex that send printed; or the txid, if the node has the payment";

const Txid = z.string().overwrite(plainHex).length(64);

/** A result of `send --json`. That of 0.3.0 has no hex if it has a key. */
const Printed = z.object({
  txid: Txid.optional().catch(undefined),
  idempotencyKey: z.optional(IdempotencyKey),
  paymentsDir: z.string().min(1).optional(),
});

/** What the user has of a payment: at least its txid, or its idempotency key. */
type Given = z.output<typeof Printed> & { readonly hex?: string };

/** 0.3.0 printed the hex of earlier payments after that of this one. @throws CodedError CLI_USAGE or CLI_FILE */
function paymentIn(words: readonly string[]): Given {
  const [first = ""] = words;
  const isFile = words.length === 1 && (existsSync(first) || !/^\s*(0x)?[0-9a-f\s]+$/i.test(first));
  const text = isFile ? readText(first) : words.join(" ");
  const [word = ""] = text.trim().split(/\s+/);
  const fields = /^\s*\{/.test(text) ? parseJson(plainJson(text)) : { hex: word, txid: word };
  const [printed = {}, signed] = [Printed.safeParse(fields).data, Signed.safeParse(fields)];
  const isNamed = (printed.txid ?? printed.idempotencyKey) !== undefined;
  if (isNamed && (signed.data?.hex ?? printed.txid) === printed.txid) return printed;
  const refuse = (reason: string) =>
    new CodedError("CLI_USAGE", `the payment: ${reason}`, { action: `${PAYMENT_WORDS}.` });
  if (!signed.success) throw refuse(faultsOf(signed.error));
  try {
    return { ...printed, hex: signed.data.hex, txid: decodePayment(signed.data.hex).txid };
  } catch (cause) {
    throw refuse(`it is not a signed transaction: ${reasonOf(cause)}`);
  }
}

/** Others may have the bytes, so the payment stays open if no node responds, or if this one lacks it. */
const unknownOf =
  ({ txid, idempotencyKey }: Given) =>
  (cause: unknown): never => {
    if (cause instanceof CodedError && !cause.code.startsWith("RPC_")) throw cause;
    const reason = `${reasonOf(cause)}. Payment ${txid ?? idempotencyKey} may be final, or may still become final`;
    throw new CodedError("PAYMENT_UNKNOWN", reason, { cause });
  };

/** Without a key file or a record, an idempotency key does not name its payer, so only the txid helps. */
async function nameOf(
  { route: { client, store } }: PaymentSession,
  given: Given,
  hasKeys: boolean,
): Promise<PaymentName> {
  const { hex, txid } = given;
  if (hex !== undefined) return { hex };
  const idempotencyKey = given.idempotencyKey ?? (txid && store && (await findKeyOf(store, txid)));
  if (idempotencyKey && (hasKeys || store !== undefined || txid === undefined))
    return { idempotencyKey };
  const Shown = z.object({ hex: z.string() });
  const shown = await ask(client, "gettransaction", { txid }, Shown).catch(unknownOf(given));
  if (decodePayment(shown.hex).txid === txid) return shown;
  return unknownOf(given)("the node shows another transaction");
}

/** The records that a result names come first. They may be on another machine, so none are created for it. */
function open(io: CliIo, command: Command, options: SessionOptions, given: Given) {
  const { idempotencyKey, paymentsDir: printed = "" } = given;
  const paymentsDir = existsSync(printed) ? printed : options.paymentsDir;
  return PaymentSession.open(io, command, { ...options, idempotencyKey, paymentsDir }).catch(
    unknownOf(given),
  );
}

async function resume(
  io: CliIo,
  words: readonly string[],
  options: SessionOptions,
  command: Command,
): Promise<void> {
  const [given, paymentsDir] = [paymentIn(words), paymentsDirOf({ ...options, key: "" })];
  const session = await open(io, command, { ...options, paymentsDir }, given);
  session.finish(await resumePayment(session.route, await nameOf(session, given, false)));
}

async function cancel(
  io: CliIo,
  words: readonly string[],
  options: KeyOptions,
  command: Command,
): Promise<void> {
  const [idempotencyKey, fees] = [idempotencyKeyOf(options), feesOf(options)];
  if (words.length > 0 === (idempotencyKey !== undefined))
    throw new CodedError("CLI_USAGE", "give either the payment or its --idempotency-key");
  const given = idempotencyKey === undefined ? paymentIn(words) : { idempotencyKey };
  const terms = { ...options, paymentsDir: paymentsDirOf(options), cancels: true } as const;
  const { keys } = await readKeyring(options.key).unlock(io, options);
  using wiping = new DisposableStack();
  wiping.defer(() => wipeKeys(keys));
  const session = await open(io, command, terms, given);
  const name = await nameOf(session, given, true);
  const result = await cancelPayment(session.route, name, { ...fees, keyring: keyringOf(keys) });
  if (result.status === "open") return session.finish(result);
  const txid = result.transfer.txid || (given.txid ?? "");
  if (result.status === "conflict") {
    const { conflictTxid } = result;
    const cancelled = { status: "cancelled", ...(conflictTxid && { conflictTxid }) };
    return show(io, command, { txid, ...cancelled });
  }
  const { height, blockhash } = result;
  show(io, command, { txid, status: "paid", height, blockhash });
  const where = height === 0 ? "on an earlier chain" : `in block ${height}`;
  throw new CodedError("PAYMENT_FINAL", `payment ${txid} is final ${where}`);
}

export function addOpenPaymentCommands(program: Command, io: CliIo): void {
  program
    .command("resume-payment <payment...>")
    .description(
      `submit an open payment again, and wait until it is final or can never be. It cannot pay twice. ${PAYMENT_WORDS}`,
    )
    .option("--genesis <file>", "genesis.json: refuse any other network, and prove the result")
    .option(...TRUST_OPTION)
    .option("--trust-node", "with --genesis, believe the node's report without a proof", false)
    .option(
      "--payments-dir <directory>",
      "the payment records of time-cli 0.3.0, if that release made the payment with an idempotency key",
    )
    .addOption(timeoutOption())
    .action((words: string[], options: SessionOptions, command: Command) =>
      resume(io, words, options, command),
    );
  const cancelling = program
    .command("cancel-payment [payment...]")
    .description(
      "end an open payment with a transaction to yourself, and wait until one of the two is final. Name the payment as for resume-payment, or by its --idempotency-key",
    )
    .requiredOption("--key <file>", "key file, wallet file or key reference that made the payment")
    .addOption(identityOption());
  addIdempotencyOptions(addTermOptions(addPassphraseOption(cancelling)))
    .option(...TRUST_OPTION)
    .addOption(timeoutOption())
    .action((words: string[], options: KeyOptions, command: Command) =>
      cancel(io, words, options, command),
    );
}
