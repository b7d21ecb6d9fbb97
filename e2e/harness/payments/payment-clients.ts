// The programs that make the payments of the trials. Each makes one call, and reports its result.

import { AsyncLocalStorage } from "node:async_hooks";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import type * as Sdk from "@timecoin/sdk";
import { unlessAborted } from "@timecoin/sdk/client/pause";
import { execa } from "execa";
import type { BrowserContext } from "playwright-core";
import { TIME_CLI } from "../processes/local-network.ts";
import { type Route, serveRoute } from "./fault-proxy.ts";

export interface Call {
  readonly action: "send" | "prepare" | "submit" | "cancel" | "find";
  readonly genesisHash: string;
  /** With it, the client proves each result. */
  readonly genesis: string | undefined;
  readonly key: { readonly seed: readonly number[]; readonly publicKey: readonly number[] };
  readonly order: {
    readonly to: string;
    readonly amount: string;
    readonly fee?: string;
    readonly createdAtMs?: number;
  };
  readonly idempotencyKey: string | undefined;
  /** A transaction of the payment. */
  readonly hex: string | undefined;
  readonly timeoutMs: number;
  /** Calls with the same number share a connection, as in one process. Without one, the call connects by itself. */
  readonly worker: number | undefined;
}

/** "refused" is any other error. */
export type Report = { readonly hex?: string | undefined; readonly message?: string } & (
  | {
      readonly status: "final";
      readonly txid: string;
      readonly height: number;
      readonly blockhash: string;
    }
  | { readonly status: "conflict" | "cancelled"; readonly conflictTxid: string | undefined }
  | { readonly status: "open" | "refused" | "killed" }
);

export type Client = (call: Call, route: Route) => Promise<Report>;

/** It also runs in a page, so it uses nothing but its arguments. */
async function callSdk(
  sdk: typeof Sdk,
  call: Call,
  connecting: Promise<Sdk.Network>,
  signal?: AbortSignal,
): Promise<Report> {
  const { action, order, idempotencyKey = "", hex = "", timeoutMs } = call;
  const from = {
    seed: Uint8Array.from(call.key.seed),
    publicKey: Uint8Array.from(call.key.publicKey),
  };
  const wait = { timeoutMs, signal };
  const terms = { from, idempotencyKey: call.idempotencyKey, ...wait };
  const age = order.createdAtMs === undefined ? {} : { createdAtMs: order.createdAtMs };
  try {
    const network = await connecting;
    if (action === "prepare")
      return { status: "open", hex: (await network.prepare({ ...terms, ...order })).hex };
    if (action === "submit") return { status: "final", ...(await network.submit(hex, wait)) };
    if (action === "send")
      return { status: "final", ...(await network.send({ ...terms, ...order })) };
    const result = await (action === "cancel"
      ? network.cancel({ ...terms, ...age, ...(hex !== "" && { payment: hex }) })
      : network.findPayment({ payer: network.addressOf(from), idempotencyKey, ...wait }));
    const { txid = "", height = -1, blockhash = "" } = result as Sdk.FoundPayment;
    if (result.status === "paid" || result.status === "final")
      return { status: "final", txid, height, blockhash };
    if (result.status !== "cancelled") return { status: "open" };
    return {
      status: "cancelled",
      conflictTxid: "conflictTxid" in result ? result.conflictTxid : txid,
    };
  } catch (error) {
    if (!sdk.isTimeCoinError(error) && signal?.aborted !== true) throw error;
    const message = `${(error as Sdk.CodedError).code}: ${String(error)}`;
    if (sdk.isPaymentOpen(error)) return { status: "open", hex: error.details.hex, message };
    if (!sdk.isPaymentConflict(error)) return { status: "refused", message };
    const status = error.code === "PAYMENT_CANCELLED" ? "cancelled" : "conflict";
    return { status, conflictTxid: error.details.conflictTxid };
  }
}

/** Its requests go straight to the route of the call that makes them. The end of that route aborts the call. */
export function inProcessClient(sdk: typeof Sdk, store?: Sdk.PaymentStore): Client {
  const routes = new AsyncLocalStorage<Route>();
  const workers = new Map<string, Sdk.Network>();
  const fetch: Sdk.ConnectOptions["fetch"] = async (_url, { body = "", signal }) => {
    const reply = await unlessAborted(routes.getStore()?.respond(body), signal);
    if (reply === undefined) throw new TypeError("the connection was closed");
    const [status, text] = typeof reply === "number" ? [reply, "<h1>Error</h1>"] : [200, reply];
    return { status, headers: { get: () => null }, body: Readable.from([Buffer.from(text)]) };
  };
  const connect = async ({ worker, genesis, genesisHash }: Call): Promise<Sdk.Network> => {
    const name = `${worker} ${genesisHash} ${genesis === undefined}`;
    const network =
      workers.get(name) ??
      (await sdk.connect("http://127.0.0.1", { genesis, genesisHash, store, fetch }));
    if (worker !== undefined) workers.set(name, network);
    return network;
  };
  return (call, route) => routes.run(route, () => callSdk(sdk, call, connect(call), route.killed));
}

/** Each call has a tab of its own, which is closed to kill it. */
export const browserClient =
  (context: BrowserContext, sdkScript: string): Client =>
  async (call, route) => {
    using server = await serveRoute(route, sdkScript);
    await using page = await context.newPage();
    await page.goto(server.url);
    const { genesis, genesisHash } = call;
    const connecting = `sdk.connect(location.origin, ${JSON.stringify({ genesis, genesisHash })})`;
    const script = `import("/sdk.js").then((sdk) => (${callSdk.toString()})(sdk, ${JSON.stringify(call)}, ${connecting}))`;
    return await unlessAborted(page.evaluate<Report>(script), route.killed).catch(
      (error: unknown) => {
        if (!route.killed.aborted) throw error;
        return { status: "killed" };
      },
    );
  };

function cliArguments({ action, order, idempotencyKey, hex }: Call): readonly string[] {
  const named = idempotencyKey === undefined ? undefined : ["--idempotency-key", idempotencyKey];
  const key = ["--key", "key.json"];
  if (action === "submit") return ["resume-payment", hex ?? ""];
  if (action === "cancel") return ["cancel-payment", ...key, ...(named ?? [hex ?? ""])];
  const fee = order.fee === undefined ? [] : ["--fee", order.fee];
  return ["send", order.to, order.amount, ...key, ...(named ?? []), ...fee];
}

/** Each call has a new folder with a copy of the key, like a job in CI. It sends in place of "prepare" and "find". */
export const cliClient: Client = async (call, route) => {
  using server = await serveRoute(route);
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-job-"));
  const write = (name: string, text: string) =>
    writeFileSync(join(folder.path, name), text, { mode: 0o600 });
  write("key.json", formatSeed(Uint8Array.from(call.key.seed)));
  write("genesis.json", call.genesis ?? "");
  const args = [
    ...cliArguments(call),
    "--json",
    "--rpc-url",
    server.url,
    "--timeout",
    `${call.timeoutMs}ms`,
  ];
  const pin = call.genesis === undefined ? [] : ["--genesis", "genesis.json"];
  const options = {
    cwd: folder.path,
    reject: false,
    cancelSignal: route.killed,
    killSignal: "SIGKILL",
  } as const;
  const { stdout, stderr } = await execa(process.execPath, [TIME_CLI, ...args, ...pin], options);
  const { status = "refused", ...result } = JSON.parse(stdout || "{}") as { status?: string };
  return { ...result, status: status === "paid" ? "final" : status, message: stderr } as Report;
};
