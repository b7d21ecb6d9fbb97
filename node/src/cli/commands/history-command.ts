// `time-cli list-payments`: one page of an address's history. It says how to get the next page, and which heights the
// node's history lacks. `time-cli order-address` makes an address whose payments such a page tells apart.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { decodeAddress, encodeAddress } from "@timecoin/protocol/crypto/address";
import { orThrow } from "@timecoin/protocol/types/errors";
import { REFERENCE_BYTES } from "@timecoin/protocol/types/limits";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { listPayments, type PaymentPage } from "@timecoin/sdk/follow/report-payment";
import { AddressCursor, type Payment, ReferenceText } from "@timecoin/sdk/node/payment-schema";
import { type Command, InvalidArgumentError, Option } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { clientOf, isJson, oneOf, show } from "./command-tools.ts";

function cursor(text: string): string {
  if (AddressCursor.safeParse(text.trim()).success) return text.trim();
  throw new InvalidArgumentError("expected a cursor such as 120:3 or 120:3@0123456789abcdef.");
}

function timeMs(text: string): number {
  if (z.iso.datetime({ offset: true }).safeParse(text.trim()).success)
    return Date.parse(text.trim());
  throw new InvalidArgumentError(
    "expected a time with its zone, such as 2027-01-31T23:59:59.999Z.",
  );
}

function reference(text: string): string {
  const { data, error } = ReferenceText.safeParse(text);
  if (data !== undefined) return data;
  throw new InvalidArgumentError(`${error.issues[0]?.message}.`);
}

function rowOf(payment: Payment) {
  const [first, ...others] = payment.satoshi.startsWith("-") ? payment.to : payment.from;
  return {
    height: payment.height,
    time: new Date(payment.timeMs).toJSON(),
    kind: payment.kind,
    amount: payment.amount,
    fee: payment.fee.amount,
    party: others.length === 0 ? first : `${first} and others`,
    txid: payment.txid,
  };
}

/** The payments, and below them what each reference got. */
function textOf({ payments }: PaymentPage): string {
  const references = payments.flatMap(({ height, txid, references: paid }) =>
    paid.map((one) => ({ height, reference: one.reference, amount: one.amount, txid })),
  );
  const below = references.length === 0 ? "" : `\n${formatForPeople(references)}`;
  return formatForPeople(payments.map(rowOf)) + below;
}

function notesOf({ next, completeFrom, completeTo, height }: PaymentPage): string[] {
  return [
    ...(next === null ? [] : [`there are more payments: continue with --after ${next}`]),
    ...(completeFrom === 0 ? [] : [`this node's history begins at height ${completeFrom}`]),
    ...(completeTo >= height
      ? []
      : [
          `this node's history is still being built: it has reached block ${completeTo} of ${height}`,
        ]),
  ];
}

function addOrderAddress(program: Command, io: CliIo): void {
  const command = program
    .command("order-address")
    .description(
      "an address with a reference, which marks the payments for one order; needs no key and no node",
    )
    .argument("<address>", "the address that gets the coins")
    .argument("[reference]", "32 hex digits or a UUID (default: a random one)", reference)
    .action((plain: string, given: string | undefined) => {
      const network = plain.trim().startsWith("TIME1") ? "mainnet" : "testnet";
      const keyHash = orThrow(decodeAddress(plain.trim(), network), "the address ");
      const chosen = given ?? toHex(io.randomBytes(REFERENCE_BYTES));
      const address = encodeAddress(keyHash, network, fromHex(chosen));
      show(io, command, { address, reference: chosen }, `${address}\n`);
      if (given === undefined && !isJson(command)) io.err(`note: its reference is ${chosen}\n`);
    });
}

export function addHistoryCommands(program: Command, io: CliIo): void {
  addOrderAddress(program, io);
  const command = program
    .command("list-payments")
    .description("a page of the payments to and from an address, with sender, fee and references")
    .argument("<address>", "with a reference, only the payments to that reference")
    .argument("[limit]", "payments in the page (default: 100)", wholeNumber(1, 1_000))
    .option(
      "--order <order>",
      "asc lists the oldest first, desc the newest",
      oneOf(["asc", "desc"]),
      "asc",
    )
    .option("--after <cursor>", "continue behind the payment with this cursor", cursor)
    .addOption(
      new Option("--from-height <height>", "begin with this block")
        .argParser(wholeNumber(0, Number.MAX_SAFE_INTEGER))
        .conflicts("after"),
    )
    .option(
      "--to-height <height>",
      "leave out all higher blocks",
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .addOption(
      new Option(
        "--to-time <time>",
        "leave out all blocks after this time, such as 2027-01-31T23:59:59.999Z",
      )
        .argParser(timeMs)
        .conflicts("toHeight"),
    )
    .action(
      async (
        address: string,
        limit: number | undefined,
        { toTime, ...options }: { toTime?: number },
      ) => {
        const params = { address: address.trim(), limit, ...options, toTimeMs: toTime };
        const page = await listPayments(clientOf(io, command), params);
        show(io, command, page, textOf(page));
        for (const note of notesOf(page))
          io.err(isJson(command) ? `${JSON.stringify({ note })}\n` : `note: ${note}\n`);
      },
    );
}
