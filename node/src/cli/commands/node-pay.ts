// Lets the node's own wallet pay, as `send-to-address` and `merge-utxos` do without --key. Each run names its payment
// with a request id, so a call whose response was lost can be repeated. The exit codes are those of `send`.

import { toHex } from "@timecoin/protocol/codec/hex";
import { CodedError } from "@timecoin/protocol/types/errors";
import { msOfSeconds } from "@timecoin/runtime/duration-option";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { followTransfer } from "@timecoin/sdk/follow-transfer";
import { ask, RemoteError, type RpcClient } from "@timecoin/sdk/rpc-client";
import { isUnclear } from "@timecoin/sdk/submit-transfer";
import type { Command } from "commander";
import * as z from "zod";
import type { CliIo } from "../cli-io.ts";
import { addAdminOptions, adminRpcOf } from "./admin-options.ts";
import { isJson, show, warn } from "./command-tools.ts";

const PAUSE_MS = 1_000;
/** An admin call may take 10 s. */
const WAIT_CALL_MS = 5_000;
const ONLY_WITH_KEY = ["fee", "genesis", "trustNode", "dryRun", "passphraseFile"];
const ONLY_WITHOUT_KEY = ["requestId", "tokenFile", "adminUrl", "nodeId"];

interface NodePayOptions {
  readonly maxFee?: string;
  readonly requestId?: string;
  readonly wait: boolean;
  readonly timeout: number;
}

const txid = z.string().regex(/^[0-9a-f]{64}$/);
const Paid = z.union([txid.transform((id) => ({ txid: id })), z.looseObject({ txid })]);

export const addNodePayOptions = (command: Command, io: CliIo): Command =>
  addAdminOptions(command, io, false).option(
    "--request-id <id>",
    "without --key: the node pays once for this id, however often the command runs",
  );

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

/** followTransfer asks for longer waits than an admin call may take. */
const withShortWaits = (client: RpcClient): RpcClient => ({
  url: client.url,
  call: (method, params) =>
    client.call(
      method,
      "timeoutMs" in params
        ? { ...params, timeoutMs: Math.min(Number(params["timeoutMs"]), WAIT_CALL_MS) }
        : params,
    ),
});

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

export async function payByNode(
  io: CliIo,
  command: Command,
  method: "sendtoaddress" | "mergeutxos",
  terms: object,
): Promise<void> {
  const {
    maxFee,
    wait,
    timeout,
    requestId = toHex(io.randomBytes(16)),
  } = command.opts<NodePayOptions>();
  const client = withShortWaits(
    adminRpcOf(command, "give --key, or --token-file to let the node's wallet pay"),
  );
  // A wrong URL or token fails here, where nothing can have been paid.
  await client.call("uptime", {});
  const deadlineMs = io.monotonicMs() + msOfSeconds(timeout);
  const params = { ...terms, maxFee, requestId };
  const paid = {
    ...(await submit(io, command, { client, method, params, deadlineMs })),
    requestId,
  };
  io.handedOver(paid.txid);
  if (isJson(command)) io.err(`${JSON.stringify({ sent: { txid: paid.txid, isTaken: true } })}\n`);
  else show(io, command, paid);
  const { final } = wait
    ? await followTransfer(client, paid.txid, Math.max(0, deadlineMs - io.monotonicMs()), {
        ...io,
        onSilence: () => undefined,
        sendAgain: async () => void (await client.call(method, params)),
      })
    : { final: undefined };
  const outcome = { final: final !== undefined, ...final };
  show(io, command, { ...paid, ...outcome }, formatForPeople(outcome));
  if (!wait || final !== undefined) return;
  const reason = `the node accepted payment ${paid.txid}; it is not final after ${timeout} s. Running the command again with --request-id ${requestId} cannot pay twice`;
  throw new CodedError("PAYMENT_PENDING", reason);
}
