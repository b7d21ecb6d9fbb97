// `time-cli resume-payment` and `cancel-payment`: what ends a payment that `send` has reported as still open.

import { existsSync } from "node:fs";
import { CodedError, faultsOf, reasonOf } from "@timecoin/protocol/types/errors";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { readText } from "@timecoin/runtime/local-files";
import { parseJson } from "@timecoin/sdk/client/http-request";
import { ask } from "@timecoin/sdk/client/rpc-client";
import { fileStore } from "@timecoin/sdk/file-store";
import { memoryJournal, type PaymentJournal } from "@timecoin/sdk/pay/make-payment";
import { Signed } from "@timecoin/sdk/pay/payment-order";
import { checkSigned, decodePayment, type SignedPayment } from "@timecoin/sdk/pay/signed-payment";
import { IdempotencyKey, StoredPayment } from "@timecoin/sdk/records/payment-store";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { addPassphraseOption } from "../secrets.ts";
import { identityOption } from "../stored-key.ts";
import { show } from "./command-tools.ts";
import { PaymentSession, type SessionOptions } from "./payment-session.ts";
import {
  addIdempotencyOptions,
  addTermOptions,
  idempotencyKeyOf,
  type KeyOptions,
  Payer,
  paymentsDirOf,
  timeoutOption,
} from "./send-command.ts";

const PAYMENT_WORDS =
  "Give a file with the output of send --json; or the hex that send printed, followed by its ancestors if it printed any; or the txid, if the node has the payment";

const Txid = z.string().overwrite(plainHex).length(64);
const Keyed = z.object({ idempotencyKey: IdempotencyKey, paymentsDir: z.string().min(1) });
type Keyed = z.output<typeof Keyed>;

/** A payment with a key, signed bytes, or only a txid. */
type Named = Keyed | ((SignedPayment | { readonly txid: string }) & { paymentsDir?: string });

/** @throws CodedError CLI_USAGE or CLI_FILE */
function paymentIn(words: readonly string[]): Named {
  const [first = ""] = words;
  const isFile = words.length === 1 && (existsSync(first) || !/^\s*(0x)?[0-9a-f\s]+$/i.test(first));
  const text = isFile ? readText(first) : words.join(" ");
  const [hex = "", ...ancestors] = text.trim().split(/\s+/);
  const fields = /^\s*\{/.test(text) ? parseJson(plainJson(text)) : { hex, ancestors, txid: hex };
  const keyed = Keyed.safeParse(fields).data;
  if (keyed !== undefined) return keyed;
  const [signed, byTxid] = [
    Signed.safeParse(fields),
    z.object({ txid: Txid }).safeParse(fields).data,
  ];
  if (byTxid !== undefined && (signed.data?.hex ?? byTxid.txid) === byTxid.txid) return byTxid;
  const refuse = (reason: string) =>
    new CodedError("CLI_USAGE", `the payment: ${reason}`, { action: `${PAYMENT_WORDS}.` });
  if (!signed.success) throw refuse(faultsOf(signed.error));
  try {
    return {
      hex: signed.data.hex,
      ancestors: signed.data.ancestors,
      txid: decodePayment(signed.data.hex).txid,
    };
  } catch (cause) {
    throw refuse(`it is not a signed transaction: ${reasonOf(cause)}`);
  }
}

/** Others may have the bytes, so the payment stays open if no node responds, or if this one lacks it. */
const unknownOf =
  (txid: string) =>
  (cause: unknown): never => {
    if (cause instanceof CodedError && !cause.code.startsWith("RPC_")) throw cause;
    const reason = `${reasonOf(cause)}. Payment ${txid} may be final, or may still become final`;
    throw new CodedError("PAYMENT_UNKNOWN", reason, { cause });
  };

type ResumeOptions = SessionOptions & Pick<KeyOptions, "paymentsDir">;

interface Opened {
  readonly session: PaymentSession;
  readonly journal: PaymentJournal<SignedPayment>;
}

async function open(
  io: CliIo,
  command: Command,
  options: SessionOptions,
  named: Named,
): Promise<Opened> {
  if ("idempotencyKey" in named) {
    const stored = new StoredPayment(fileStore(named.paymentsDir), named.idempotencyKey);
    const session = await PaymentSession.resume(io, command, { ...options, ...named }, stored);
    return { session, journal: stored.journal(session.genesisHash, undefined) };
  }
  const { txid } = named;
  const session = await PaymentSession.open(io, command, options, unknownOf(txid));
  const fetchBytes = () =>
    ask(session.client, "gettransaction", { txid }, z.object({ hex: z.string() }));
  const bytes = "hex" in named ? named : await fetchBytes().catch(unknownOf(txid));
  const payment = checkSigned(session.genesisHash, bytes);
  if (payment.txid !== txid) unknownOf(txid)("the node shows another transaction");
  if (named.paymentsDir === undefined) return { session, journal: memoryJournal(payment) };
  return { session, journal: StoredPayment.journalOfBytes(fileStore(named.paymentsDir), payment) };
}

/** A transaction that is on record stands for its key, or the next run of that key could pay after all. */
async function withRecords(named: Named, paymentsDir: string | undefined): Promise<Named> {
  if (!("txid" in named) || paymentsDir === undefined) return named;
  const stored = await StoredPayment.ofTransaction(fileStore(paymentsDir), named.txid);
  return {
    ...(stored === undefined ? named : { idempotencyKey: stored.idempotencyKey }),
    paymentsDir,
  };
}

async function resume(
  io: CliIo,
  words: readonly string[],
  { paymentsDir, ...options }: ResumeOptions,
  command: Command,
): Promise<void> {
  const named = await withRecords(paymentIn(words), paymentsDirOf({ key: "", paymentsDir }));
  const { session, journal } = await open(io, command, options, named);
  session.finish(await session.run({ journal, until: "final" }));
}

async function paymentToCancel(words: readonly string[], options: KeyOptions): Promise<Named> {
  const [idempotencyKey, paymentsDir] = [idempotencyKeyOf(options), paymentsDirOf(options)];
  if (words.length > 0 === (idempotencyKey !== undefined))
    throw new CodedError("CLI_USAGE", "give either the payment or its --idempotency-key");
  if (idempotencyKey !== undefined) {
    if (paymentsDir !== undefined) return { idempotencyKey, paymentsDir };
    throw new CodedError("CLI_USAGE", "--idempotency-key needs --payments-dir here");
  }
  return await withRecords(paymentIn(words), paymentsDir);
}

async function cancel(
  io: CliIo,
  words: readonly string[],
  options: KeyOptions,
  command: Command,
): Promise<void> {
  const terms = { ...options, idempotencyKey: undefined, paymentsDir: undefined };
  using payer = new Payer(io, terms);
  const { session, journal } = await open(
    io,
    command,
    terms,
    await paymentToCancel(words, options),
  );
  // A wrong passphrase must fail before the payment is marked as cancelled.
  await payer.termsOf(session);
  const result = await session.run({
    journal,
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
    .option("--trust-node", "with --genesis, believe the node that a transaction is final", false)
    .option(
      "--payments-dir <directory>",
      "the records of the key's other payments. Pass it after a restore, so that payments find the undone ones that they need",
    )
    .addOption(timeoutOption())
    .action((words: string[], options: ResumeOptions, command: Command) =>
      resume(io, words, options, command),
    );
  const cancelling = program
    .command("cancel-payment [payment...]")
    .description(
      "pay the coins of an open payment back to their owner, and wait until one of the two is final. Name the payment as for resume-payment, or by its --idempotency-key",
    )
    .requiredOption("--key <file>", "key file, wallet file or key reference that made the payment")
    .addOption(identityOption());
  addIdempotencyOptions(addTermOptions(addPassphraseOption(cancelling)))
    .addOption(timeoutOption())
    .action((words: string[], options: KeyOptions, command: Command) =>
      cancel(io, words, options, command),
    );
}
