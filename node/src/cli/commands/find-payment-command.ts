// `time-cli find-payment`: what has become of a payment with an idempotency key. It needs no secret, and changes nothing.

import { EXIT_CODES } from "@timecoin/runtime/daemon/cli-exit-codes";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { findPayment } from "@timecoin/sdk/pay/find-payment";
import type { Command } from "commander";
import { type CliIo, CommandEnd } from "../cli-io.ts";
import { inWords } from "../in-words.ts";
import { addressesIn } from "../wallet-store.ts";
import { show } from "./command-tools.ts";
import { PaymentSession, type SessionOptions } from "./payment-session.ts";
import { idempotencyKeyOf, PAYMENTS_DIR_OPTION, paymentsDirOf } from "./send-command.ts";
import { TRUST_OPTION } from "./trust-option.ts";

/** A script that tests only for success must not take any of these for a payment. */
const UNPAID = {
  pending: EXIT_CODES.timeout,
  cancelled: EXIT_CODES.refused,
  unknown: EXIT_CODES.notFound,
} as const;

type FindOptions = Omit<SessionOptions, "timeout">;

async function find(io: CliIo, payer: string, options: FindOptions, command: Command) {
  const idempotencyKey = idempotencyKeyOf(options) ?? "";
  const paymentsDir = paymentsDirOf({ ...options, key: payer });
  const { route } = await PaymentSession.open(io, command, { ...options, paymentsDir, timeout: 0 });
  const found = await findPayment(route, addressesIn(payer, route.network), idempotencyKey);
  const { hex: _hex, ...facts } = found;
  show(io, command, found, formatForPeople(inWords(facts)));
  if (found.status !== "final") throw new CommandEnd(UNPAID[found.status].number);
}

export function addFindPaymentCommand(program: Command, io: CliIo): void {
  program
    .command("find-payment")
    .description(
      "show whether the payment with an idempotency key is final (exit code 0), pending (7), cancelled (5) or unknown to the node (6). Errors use these codes too, so read `status` before you pay again. It needs no passphrase, and sends nothing",
    )
    .argument("<payer>", "the payer's address, or its wallet or key file")
    .requiredOption("--idempotency-key <text>", "the payment's idempotency key or request id")
    .option(...PAYMENTS_DIR_OPTION)
    .option("--genesis <file>", "genesis.json: refuse any other network, and prove the result")
    .option(...TRUST_OPTION)
    .option("--trust-node", "with --genesis, believe the node's report without a proof", false)
    .action((payer: string, options: FindOptions, command: Command) =>
      find(io, payer, options, command),
    );
}
