// Passes a page's calls and subscriptions on to a member. Only the listed methods pass, and none of them changes
// anything, so a call that one member leaves without a response goes to the next. A WebSocket carries only subscriptions, so its bytes pass unread.

import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { CodedError, ERRORS } from "@timecoin/protocol/types/errors";
import { boundedText, parseJson } from "@timecoin/sdk/client/http";
import { pause } from "@timecoin/sdk/client/pause";
import * as z from "zod";
import { failureOf } from "./dial-agent.ts";
import type { NetworkWatch } from "./network-watch.ts";

export const READ_METHODS = [
  "getblockchaininfo",
  "getblockcount",
  "getblock",
  "getlightblock",
  "gettransaction",
  "getrawmempool",
  "getmempoolinfo",
  "getbalance",
  "listpayments",
  "findreference",
  "getvalidators",
  "getevidence",
  "getrules",
  // The SDK's iterators call it after each new connection.
  "getblockhash",
] as const;

const Call = z.object({
  jsonrpc: z.literal("2.0").catch("2.0"),
  id: z.int().catch(1),
  method: z.enum(READ_METHODS),
  params: z.record(z.string(), z.unknown()).default({}),
});

/** The SDK sends a call together with its check of the network. */
const Batch = z.tuple([Call.extend({ method: z.literal("getblockchaininfo") }), Call]);

const MAX_CALL_BYTES = 4 * 1024;
/** A node's responses have at most 8 MiB. */
const CALL = { timeoutMs: 10_000, maxAnswerBytes: 9 * 1024 * 1024 };
/** How often a waiting call checks whether another member has taken over. */
const CHECK_MS = 500;

/** Resolves once `name` no longer serves, or `signal` is aborted. */
async function untilReplaced(
  watch: NetworkWatch,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  for (let serving: string | undefined = name; serving === name;) {
    await pause(CHECK_MS, signal);
    if (signal.aborted) return;
    // Without a replacement, the slow member may still respond.
    serving = (await watch.serving().catch(() => ({ name }))).name;
  }
}

/** @throws CodedError CONSOLE_NO_MEMBER or RPC_UNREACHABLE */
async function sendToAnyMember(watch: NetworkWatch, call: string): Promise<string> {
  const deadlineMs = performance.now() + CALL.timeoutMs;
  for (;;) {
    const { name, link } = await watch.serving();
    const attempt = new AbortController();
    const { signal } = attempt;
    void untilReplaced(watch, name, signal).then(() => attempt.abort());
    try {
      return (await link.rpc.send("/", { ...CALL, signal }, call)).text;
    } catch (cause) {
      if (performance.now() >= deadlineMs)
        throw new CodedError("RPC_UNREACHABLE", `${name}: ${failureOf(cause)}`, {
          cause,
          action: ERRORS.CONSOLE_NO_MEMBER.action,
        });
      await pause(CHECK_MS, signal);
    } finally {
      attempt.abort();
    }
  }
}

/** The member's response, as JSON text. */
export async function relayCall(watch: NetworkWatch, request: IncomingMessage): Promise<string> {
  const text = await boundedText({ body: request }, "the call", MAX_CALL_BYTES).catch(() => "");
  const call = Call.or(Batch).safeParse(parseJson(text)).data;
  if (call === undefined)
    throw new CodedError(
      "CONSOLE_FORBIDDEN",
      `the console passes on one call of ${READ_METHODS.join(", ")}`,
    );
  return await sendToAnyMember(watch, JSON.stringify(call));
}

/** The page's own headers stay here: its Origin would be refused, and its path has the token. */
export async function relaySubscriptions(
  watch: NetworkWatch,
  request: IncomingMessage,
  page: Duplex,
): Promise<void> {
  const key = request.headers["sec-websocket-key"] ?? "";
  if (!/^[\w+/]{22}==$/.test(key))
    throw new CodedError("CONSOLE_FORBIDDEN", "this is not a WebSocket handshake");
  const member = await watch.subscriptionStream();
  const handshake = [
    "GET / HTTP/1.1",
    "Host: 127.0.0.1",
    "Connection: Upgrade",
    "Upgrade: websocket",
    "Sec-WebSocket-Version: 13",
    `Sec-WebSocket-Key: ${key}`,
  ];
  const end = (): void => {
    member.destroy();
    page.destroy();
  };
  for (const stream of [member, page]) stream.on("error", end).on("close", end);
  if (page.destroyed) return end();
  member.write(`${handshake.join("\r\n")}\r\n\r\n`);
  // If the member refused the upgrade, further bytes of the page would be HTTP requests to it.
  member.once("data", (first: Buffer) => {
    if (!first.toString("latin1").startsWith("HTTP/1.1 101")) return end();
    page.write(first);
    member.pipe(page).pipe(member);
  });
}
