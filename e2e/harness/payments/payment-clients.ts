// The programs that make the payments of the trials. Each makes one call, and reports its result.

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import type * as Sdk from "@timecoin/sdk";
import { fileStore } from "@timecoin/sdk/file-store";
import { execa } from "execa";
import type { BrowserContext } from "playwright-core";
import { TIME_CLI } from "../processes/local-network.ts";
import type { Connection } from "./fault-proxy.ts";
import { plainFetch, type TrialNetwork } from "./trial-network.ts";

export interface Call {
  readonly action: "send" | "submit" | "cancel";
  readonly url: string;
  /** The genesis, or only its hash. */
  readonly pin: Pick<Sdk.ConnectOptions, "genesis" | "genesisHash">;
  readonly key: { readonly seed: readonly number[]; readonly publicKey: readonly number[] };
  readonly order: { readonly to: string; readonly amount: string };
  readonly fees: { readonly fee?: string; readonly maxFee?: string };
  readonly idempotencyKey: string | undefined;
  readonly payment: Sdk.OpenPayment | undefined;
  readonly timeoutMs: number;
  readonly requestTimeoutMs: number;
  /** The signal is aborted while this request is under way. */
  readonly abortAtRequest: number | undefined;
  /** The client is killed before or after this many uses of its store. */
  readonly killAtStoreStep: number | undefined;
}

export type Report =
  | { readonly status: "final"; readonly txid: string }
  | { readonly status: "conflict" | "cancelled"; readonly conflictTxid: string }
  | { readonly status: "open"; readonly payment: Sdk.OpenPayment; readonly message?: string }
  | { readonly status: "unpaid" | "no result"; readonly message: string }
  | { readonly status: "killed" };

export type Client = (call: Call, connection: Connection) => Promise<Report>;

interface Platform {
  readonly store: Sdk.PaymentStore;
  readonly fetch: NonNullable<Sdk.ConnectOptions["fetch"]>;
  readonly killed?: AbortSignal;
}

/** It also runs in a page, so it uses nothing but its arguments. */
async function callSdk(sdk: typeof Sdk, call: Call, platform: Platform): Promise<Report> {
  const { url, pin, requestTimeoutMs, timeoutMs, idempotencyKey } = call;
  const { store, fetch: request, killed = [] } = platform;
  const abort = new AbortController();
  let requests = 0;
  const fetch: Platform["fetch"] = (target, init) => {
    if (++requests === call.abortAtRequest) setTimeout(() => abort.abort(), 1);
    return request(target, init);
  };
  const network = await sdk.connect(url, { ...pin, store, fetch, requestTimeoutMs }).catch(String);
  if (typeof network === "string") return { status: "no result", message: network };
  const wait = { timeoutMs, signal: AbortSignal.any([abort.signal, killed].flat()) };
  const from = {
    seed: Uint8Array.from(call.key.seed),
    publicKey: Uint8Array.from(call.key.publicKey),
  };
  const terms = { from, idempotencyKey, ...wait };
  const payment = call.payment ?? "";
  try {
    if (call.action === "cancel") {
      const result = await network.cancel({ ...terms, payment });
      return result.status === "paid" ? { status: "final", txid: result.txid } : result;
    }
    const { txid } = await (call.action === "submit"
      ? network.submit(payment, wait)
      : network.send({ ...terms, ...call.order, ...call.fees }));
    return { status: "final", txid };
  } catch (error) {
    const message = String(error);
    if (sdk.isPaymentOpen(error)) return { status: "open", payment: error.details, message };
    if (sdk.isTimeCoinError(error) && error.code === "PAYMENT_STORE")
      return { status: "no result", message };
    if (!sdk.isPaymentConflict(error)) return { status: "unpaid", message };
    const status = error.code === "PAYMENT_CANCELLED" ? "cancelled" : "conflict";
    return { status, conflictTxid: error.details.conflictTxid };
  }
}

/** A killed client reaches neither its store nor the proxy again, which is all that a process can affect. */
export function inProcessClient(sdk: typeof Sdk, { directory }: TrialNetwork): Client {
  const files = fileStore(join(directory, "payments"));
  return async (call, connection) => {
    let steps = 0;
    const step = (): void => {
      if (++steps === call.killAtStoreStep) connection.kill();
      connection.killed.throwIfAborted();
    };
    const between = async <T>(use: () => T | Promise<T>): Promise<T> => {
      step();
      const result = await use();
      step();
      return result;
    };
    const store: Sdk.PaymentStore = {
      get: (name) => between(() => files.get(name)),
      add: (name, text) => between(() => files.add(name, text)),
    };
    const report = await callSdk(sdk, call, {
      store,
      fetch: plainFetch,
      killed: connection.killed,
    });
    return connection.killed.aborted ? { status: "killed" } : report;
  };
}

/** Each call has a tab of its own, which is closed to kill it. `pageUrl` must serve the SDK as /sdk.js. */
export const browserClient =
  (context: BrowserContext, pageUrl: string): Client =>
  async (call, { killed }) => {
    const page = await context.newPage();
    await page.goto(pageUrl);
    const closed = new Promise<Report>((resolve) =>
      killed.addEventListener("abort", () => resolve({ status: "killed" })),
    );
    const script = `import("/sdk.js").then((sdk) => (${String(callSdk)})(sdk, ${JSON.stringify(call)}, { store: sdk.browserStore(), fetch }))`;
    try {
      return await Promise.race([closed, page.evaluate<Report>(script)]);
    } finally {
      await page.close();
    }
  };

interface CliResult extends Sdk.OpenPayment {
  readonly status?: "final" | "paid" | "open" | "conflict" | "cancelled";
  readonly conflictTxid: string;
}

function cliArguments(call: Call, keyFile: string): readonly string[] {
  const { action, order, fees, idempotencyKey, payment } = call;
  const keyed = idempotencyKey === undefined ? [] : ["--idempotency-key", idempotencyKey];
  const bytes = [payment?.hex ?? [], payment?.ancestors?.split(" ") ?? []].flat();
  if (action === "submit") return ["resume-payment", ...bytes];
  if (action === "cancel")
    return ["cancel-payment", "--key", keyFile, ...(keyed.length > 0 ? keyed : bytes)];
  const fixed = fees.fee === undefined ? [] : ["--fee", fees.fee, "--max-fee", fees.fee];
  return ["send", order.to, order.amount, "--key", keyFile, ...keyed, ...fixed];
}

export const cliClient =
  ({ directory, genesisFile }: TrialNetwork): Client =>
  async (call, { killed }) => {
    const keyFile = join(directory, `${call.order.to}.json`);
    if (!existsSync(keyFile))
      writeFileSync(keyFile, formatSeed(Uint8Array.from(call.key.seed)), { mode: 0o600 });
    const common = ["--json", "--rpc-url", call.url, "--genesis", genesisFile];
    const args = [...cliArguments(call, keyFile), ...common, "--timeout", `${call.timeoutMs}ms`];
    const options = { reject: false, cancelSignal: killed, killSignal: "SIGKILL" } as const;
    const { stdout, stderr, exitCode } = await execa(
      process.execPath,
      [TIME_CLI, ...args],
      options,
    );
    if (killed.aborted) return { status: "killed" };
    const { status, conflictTxid, ...payment } = JSON.parse(stdout || "{}") as CliResult;
    const message = `exit ${exitCode}: ${stderr}`;
    if (status === "final" || status === "paid") return { status: "final", txid: payment.txid };
    if (status === "open") return { status, payment, message };
    if (status !== undefined) return { status, conflictTxid };
    return { status: stderr.includes("PAYMENT_UNKNOWN") ? "no result" : "unpaid", message };
  };
