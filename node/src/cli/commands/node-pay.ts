// Lets the node's own wallet pay, as `send-to-address` and `merge-utxos` do without --key. Each run names its payment
// with a request id, so a call whose response was lost can be repeated. The exit codes are those of `send`.

import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError } from "@timecoin/protocol/types/errors";
import { msOfSeconds } from "@timecoin/runtime/duration-option";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { isUnclear } from "@timecoin/sdk/client/error-code";
import { ask, RemoteError, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { pollOnce } from "@timecoin/sdk/pay/follow-transfer";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { addAdminOptions, adminRpcOf } from "./admin-options.ts";
import { isJson, show, warn } from "./command-tools.ts";
import { idempotencyKeyOf } from "./send-command.ts";

const PAUSE_MS = 1_000;
/** An admin call may take 10 s. */
const WAIT_CALL_MS = 5_000;
const ONLY_WITH_KEY = [
  "fee",
  "genesis",
  "trustNode",
  "dryRun",
  "preview",
  "signOnly",
  "passphraseFile",
  "paymentsDir",
  "signerIdentity",
];
const ONLY_WITHOUT_KEY = ["tokenFile", "adminUrl", "nodeId"];

interface NodePayOptions {
  readonly maxFee?: string;
  readonly requestId?: string;
  readonly idempotencyKey?: string;
  readonly wait: boolean;
  readonly timeout: number;
}

const txid = z.string().regex(/^[0-9a-f]{64}$/);
const Paid = z.union([txid.transform((id) => ({ txid: id })), z.looseObject({ txid })]);

export const addNodePayOptions = (command: Command, io: CliIo): Command =>
  addAdminOptions(command, io, false).option("--request-id <id>", "the same as --idempotency-key");

/** An option that would be ignored, such as --dry-run, must not let a payment through. */
export function refuseOtherMode(command: Command, hasKey: boolean): void {
  // --rpc-url alone would name one node, and let another pay.
  const unheeded = command.getOptionValueSource("adminUrl") === "cli" ? [] : ["rpcUrl"];
  const names = hasKey ? ONLY_WITHOUT_KEY : [...ONLY_WITH_KEY, ...unheeded];
  const given = names.find((name) => command.getOptionValueSourceWithGlobals(name) === "cli");
  if (given === undefined) return;
  const flag = `--${given.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  const reason = hasKey
    ? `${flag} is for the node's wallet, and does not go with --key`
    : `${flag} needs --key. Without it, the wallet of the node at --admin-url pays`;
  throw new CodedError("CLI_USAGE", reason);
}

interface Order {
  readonly client: RpcClient;
  readonly method: string;
  readonly params: Readonly<Record<string, unknown>> & { readonly requestId: string };
  readonly deadlineMs: number;
}

/** Repeats the call while the node is busy or its response is lost. */
async function submit(io: CliIo, command: Command, order: Order): Promise<z.output<typeof Paid>> {
  const { client, method, params, deadlineMs } = order;
  let lost: Error | undefined;
  for (;;) {
    try {
      return await ask(client, method, params, Paid);
    } catch (error) {
      if (!(error instanceof CodedError || error instanceof RemoteError)) throw error;
      const { code, message } = error;
      const mayPass = isUnclear(error) || code === "RPC_BUSY";
      if (lost === undefined && isUnclear(error)) {
        lost = error;
        warn(
          io,
          command,
          `${message}. Do not pay again. Retrying with --request-id ${params.requestId}`,
        );
      }
      if (!mayPass || io.monotonicMs() >= deadlineMs) {
        // After a lost response, a rejection says nothing about the first call.
        if (lost === undefined) throw error;
        const reason = `${message}; whether the node paid --request-id ${params.requestId} is not known`;
        throw new CodedError("NODE_PAYMENT_UNKNOWN", reason, { cause: lost });
      }
    }
    await io.pause(PAUSE_MS);
  }
}

/** If the node lacks the payment, the call is repeated. Its wallet then submits it again, or one that replaces it. */
async function follow(io: CliIo, order: Order, first: z.output<typeof Paid>) {
  const { client, method, params, deadlineMs } = order;
  const leftMs = (): number => Math.max(0, deadlineMs - io.monotonicMs());
  for (let paid = first; ; await io.pause(Math.min(PAUSE_MS, leftMs()))) {
    const seen = await pollOnce(client, paid.txid, Math.min(leftMs(), WAIT_CALL_MS));
    if (typeof seen === "object" && !(seen instanceof Error)) return { paid, final: seen };
    if (leftMs() === 0) return { paid, final: undefined };
    const before = paid;
    if (seen === "absent") paid = await ask(client, method, params, Paid).catch(() => before);
  }
}

export async function payByNode(
  io: CliIo,
  command: Command,
  method: "sendtoaddress" | "mergeutxos",
  terms: object,
): Promise<void> {
  const options = command.opts<NodePayOptions>();
  const { maxFee, wait, timeout } = options;
  const requestId = idempotencyKeyOf(options) ?? toHex(io.randomBytes(16));
  const client = adminRpcOf(command, "give --key, or --token-file to let the node's wallet pay");
  // A wrong URL or token fails here, where nothing can have been paid.
  await client.call("uptime", {});
  const deadlineMs = io.monotonicMs() + msOfSeconds(timeout);
  const params = { ...terms, maxFee, requestId };
  const order = { client, method, params, deadlineMs };
  const first = await submit(io, command, order);
  const action = `Run the command again with --request-id ${requestId}. It waits for the same payment, and cannot pay twice.`;
  io.handedOver(first.txid, action);
  if (isJson(command)) io.err(`${JSON.stringify({ sent: { txid: first.txid, isTaken: true } })}\n`);
  else show(io, command, { ...first, requestId });
  const { paid, final } = wait ? await follow(io, order, first) : { paid: first, final: undefined };
  if (paid.txid !== first.txid)
    warn(io, command, `another payment took the coins of ${first.txid}; ${paid.txid} replaces it`);
  const outcome = { final: final !== undefined, status: final ? "final" : "open", ...final };
  show(io, command, { ...paid, requestId, ...outcome }, formatForPeople(outcome));
  if (!wait || final !== undefined) return;
  const reason = `the node accepted payment ${paid.txid}; it is not final after ${timeout} s`;
  throw new CodedError("PAYMENT_PENDING", reason, { action });
}
