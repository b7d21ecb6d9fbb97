// `time-cli list-payments`: one page of an address's history. It says how to get the next page, and which heights the
// node's history lacks.

import { formatForPeople } from "@timecoin/runtime/pure/print";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { AddressCursor, type Payment } from "@timecoin/sdk/node/payment-schema";
import { listPayments, type PaymentPage } from "@timecoin/sdk/pay/report-payment";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { clientOf, isJson, oneOf, show } from "./command-tools.ts";

function cursor(text: string): string {
  if (AddressCursor.safeParse(text.trim()).success) return text.trim();
  throw new InvalidArgumentError("expected a cursor such as 120:3 or 120:3@0123456789abcdef.");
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

export function addHistoryCommand(program: Command, io: CliIo): void {
  const command = program
    .command("list-payments")
    .description("a page of the payments to and from an address, with sender and fee")
    .argument("<address>")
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
    .action(async (address: string, limit: number | undefined, options: { after?: string }) => {
      const params = { address: address.trim(), limit, ...options };
      const page = await listPayments(clientOf(io, command), params);
      show(io, command, page, formatForPeople(page.payments.map(rowOf)));
      for (const note of notesOf(page))
        io.err(isJson(command) ? `${JSON.stringify({ note })}\n` : `note: ${note}\n`);
    });
}
