// Lets the node's own wallet pay, as `send-to-address` and `merge-utxos` do without --key. Each run names its payment
// with a request id, so a call whose response was lost can be repeated. Rules before version 4 allow no id, and then
// the call is made once. The exit codes are those of `send`.

import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError } from "@timecoin/protocol/types/errors";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import { msOfSeconds } from "@timecoin/runtime/duration-option";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { codeOf, isUnclear } from "@timecoin/sdk/client/error-code";
import { isOperatingError } from "@timecoin/sdk/client/node-pool";
import { ask, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { getTransactionState } from "@timecoin/sdk/pay/follow-transfer";
import { getRules } from "@timecoin/sdk/validators/get-rules";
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
  "trust",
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
  readonly params: Readonly<Record<string, unknown>> & { readonly requestId?: string };
  readonly deadlineMs: number;
  /** False if the node may be of 0.3.0, whose result is a pending transaction. */
  readonly returnsFinal: boolean;
}

interface Reply {
  readonly paid: z.output<typeof Paid>;
  readonly isFinal: boolean;
}

/** The node names a pending transaction in an error. */
const callWallet = ({ client, method, params, returnsFinal }: Order): Promise<Reply> =>
  ask(client, method, params, Paid).then(
    (paid) => ({ paid, isFinal: returnsFinal }),
    (error: unknown) => {
      const pending = isOperatingError(error) ? Paid.safeParse(error.details).data : undefined;
      if (pending === undefined) throw error;
      return { paid: { txid: pending.txid }, isFinal: false };
    },
  );

function unknownError(cause: Error, requestId: string | undefined): CodedError {
  const what = requestId === undefined ? "" : ` --request-id ${requestId}`;
  const reason = `${cause.message}; whether the node paid${what} is not known`;
  const action = "Do not pay again before you have checked time-cli list-payments of the receiver.";
  return new CodedError("NODE_PAYMENT_UNKNOWN", reason, { cause, ...(!requestId && { action }) });
}

/** Repeats the call while the node is busy or, with a request id, its response is lost. */
async function submit(io: CliIo, command: Command, order: Order): Promise<Reply> {
  const { requestId } = order.params;
  for (let isLost = false; ; await io.pause(PAUSE_MS)) {
    try {
      return await callWallet(order);
    } catch (error) {
      if (!isOperatingError(error)) throw error;
      const { code, message } = error;
      const mayPass = code === "RPC_BUSY" || (isUnclear(error) && requestId !== undefined);
      if (!isLost && mayPass && isUnclear(error))
        warn(io, command, `${message}. Do not pay again. Retrying with --request-id ${requestId}`);
      isLost ||= isUnclear(error);
      // After a lost response, a rejection says nothing about the first call.
      if (!mayPass || io.monotonicMs() >= order.deadlineMs)
        throw isLost ? unknownError(error, requestId) : error;
    }
  }
}

/** If the node lacks the transaction, the call is repeated. Its wallet then pays with another, unless it has paid. */
async function follow(io: CliIo, order: Order, first: Reply) {
  const { client, method, params, deadlineMs } = order;
  const leftMs = (): number => Math.max(0, deadlineMs - io.monotonicMs());
  const repeat = async (before: Reply): Promise<Reply> =>
    params.requestId === undefined
      ? before
      : await callWallet(order).catch((error: unknown) =>
          codeOf(error) === "PAYMENT_CANCELLED" ? Promise.reject(error) : before,
        );
  for (let reply = first; ; await io.pause(Math.min(PAUSE_MS, leftMs()))) {
    const { paid, isFinal } = reply;
    const waitMs = isFinal ? 0 : Math.min(leftMs(), WAIT_CALL_MS);
    const state = await getTransactionState(client, paid.txid, waitMs).catch(() => undefined);
    const lacksFigures = method === "mergeutxos" && !("merged_count" in paid);
    if (typeof state === "object")
      return { paid: lacksFigures ? (await repeat(reply)).paid : paid, final: state };
    // The ledger knows the payment, although the node lacks its block.
    if (isFinal) return { paid, final: {} };
    if (leftMs() === 0) return { paid, final: undefined };
    if (state === "absent" || state === "unsure") reply = await repeat(reply);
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
  const given = idempotencyKeyOf(options);
  const client = adminRpcOf(command, "give --key, or --token-file to let the node's wallet pay");
  // A wrong URL or token fails here, where nothing can have been paid.
  const { active } = await getRules(client);
  const returnsFinal = active.version >= PAYMENT_ID_RULES;
  const isNamed = given !== undefined || returnsFinal;
  const named = isNamed ? { requestId: given ?? toHex(io.randomBytes(16)) } : {};
  const deadlineMs = io.monotonicMs() + msOfSeconds(timeout);
  const order = {
    client,
    method,
    params: { ...terms, maxFee, ...named },
    deadlineMs,
    returnsFinal,
  };
  const reply = await submit(io, command, order);
  const first = reply.paid;
  const action = isNamed
    ? `Run the command again with --request-id ${named.requestId}. It waits for the same payment, and cannot pay twice.`
    : `Do not pay again. To learn its result: time-cli resume-payment ${first.txid}`;
  io.handedOver(first.txid, action);
  if (isJson(command)) io.err(`${JSON.stringify({ sent: { txid: first.txid, isTaken: true } })}\n`);
  else show(io, command, { ...first, ...named });
  const { paid, final } =
    wait || reply.isFinal ? await follow(io, order, reply) : { paid: first, final: undefined };
  if (paid.txid !== first.txid)
    warn(io, command, `${paid.txid} replaces ${first.txid}. At most one of them becomes final`);
  const outcome = { final: final !== undefined, status: final ? "final" : "open", ...final };
  show(io, command, { ...paid, ...named, ...outcome }, formatForPeople(outcome));
  if (!wait || final !== undefined) return;
  const reason = `the node accepted payment ${paid.txid}; it is not final after ${timeout} s`;
  throw new CodedError("PAYMENT_PENDING", reason, { action });
}
