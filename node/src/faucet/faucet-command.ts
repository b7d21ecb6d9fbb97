// `timed faucet` for commander: the options, this process's signals and its log.

import { once } from "node:events";
import { parseTime } from "@timecoin/protocol/codec/amount";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { DEFAULT_PORTS } from "@timecoin/runtime/daemon/config";
import {
  FAUCET_DEFAULTS,
  FAUCET_IDLE_MS,
  FAUCET_PORT,
} from "@timecoin/runtime/daemon/faucet-settings";
import { MAX_PROXIES, PROXY_HINT, proxyRangeOf } from "@timecoin/runtime/daemon/trusted-proxies";
import { msOfSeconds, secondsOption } from "@timecoin/runtime/duration-option";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { stopOnSignals } from "@timecoin/runtime/stop-on-signals";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { UrlArgument } from "@timecoin/sdk/arguments";
import { validate } from "@timecoin/sdk/validate";
import { type Command, InvalidArgumentError } from "commander";
import { createLog } from "../adapters/log.ts";
import type { FaucetLimits } from "./allowance.ts";
import { corsOriginOption } from "./cors-option.ts";

interface CommandOptions extends Partial<Omit<FaucetLimits, "periodMs">> {
  readonly key: string;
  readonly rpcUrl?: readonly string[];
  readonly genesisHash?: string;
  readonly connectTimeout: number;
  readonly host: string;
  readonly port: number;
  readonly hostName?: readonly string[];
  readonly corsOrigin?: readonly string[];
  readonly trustedProxy?: readonly string[];
  readonly idleTimeout: number;
  readonly period?: number;
}

const DEFAULT_RPC_URL = `http://127.0.0.1:${DEFAULT_PORTS.Devnet.rpc}`;
const MAX_PERIOD_SECONDS = 30 * 24 * 3_600;
const CLOSE_MS = 10_000;

const repeated = (text: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  text.trim(),
];

function amountOption(text: string): Satoshi {
  const amount = parseTime(text.trim());
  if (amount.ok && amount.value > 0n) return amount.value;
  throw new InvalidArgumentError("expected more than 0 TIME, such as 100 or 0.5.");
}

function addProxy(text: string, before: readonly string[] = []): readonly string[] {
  const range = proxyRangeOf(text);
  if (range === undefined) throw new InvalidArgumentError(`${PROXY_HINT}.`);
  if (before.length >= MAX_PROXIES)
    throw new InvalidArgumentError(`expected at most ${MAX_PROXIES} proxies.`);
  return [...before, range];
}

function hashOption(text: string): string {
  const hash = plainHex(text);
  if (/^[0-9a-f]{64}$/.test(hash)) return hash;
  throw new InvalidArgumentError("expected 64 hex digits.");
}

/** Not a parser of commander, whose message would show a password in the URL. */
function checkedUrl(url: string): string {
  const { error } = validate(UrlArgument, url);
  if (error === undefined) return url;
  throw new CodedError("CLI_USAGE", `--rpc-url: ${error.issues[0]?.message}`);
}

async function run(options: CommandOptions): Promise<void> {
  const { period, rpcUrl = [DEFAULT_RPC_URL], hostName = [], corsOrigin = [] } = options;
  const rpcUrls = rpcUrl.map(checkedUrl);
  const key = readKeyFile(options.key);
  const log = createLog({ level: "info", format: process.stdout.isTTY ? "pretty" : "json" });
  const signals = stopOnSignals();
  try {
    const { startFaucet } = await import("./start-faucet.ts");
    const faucet = await startFaucet({
      ...options,
      key,
      rpcUrls,
      connectTimeoutMs: msOfSeconds(options.connectTimeout),
      hostNames: hostName,
      corsOrigins: corsOrigin,
      trustedProxies: options.trustedProxy ?? [],
      idleTimeoutMs: msOfSeconds(options.idleTimeout),
      limits: { ...options, ...(period === undefined ? {} : { periodMs: msOfSeconds(period) }) },
      log,
      stop: signals.stop,
    });
    if (faucet === undefined) return;
    log.info({ url: faucet.url, address: faucet.address }, "faucet listening");
    if (!signals.stop.aborted) await once(signals.stop, "abort");
    // Another signal ends the process at once.
    signals.release();
    await faucet.close(CLOSE_MS);
    log.info({}, "faucet stopped");
  } finally {
    signals.release();
  }
}

/** Adds `faucet`; errors are CodedErrors for the caller to print. */
export function addFaucetCommand(program: Command): void {
  const { amount, maxAmount, addressLimit, totalLimit, period } = FAUCET_DEFAULTS;
  const command = program
    .command("faucet")
    .description("give test coins of a Devnet or Testnet to whoever asks, within limits")
    .requiredOption("--key <file>", "key file of the account that pays")
    .option(
      "-r, --rpc-url <url>",
      `the RPC of a node; may be repeated (default: ${DEFAULT_RPC_URL})`,
      repeated,
    )
    .option("--genesis-hash <hash>", "use only nodes of this chain", hashOption)
    .option("--connect-timeout <seconds>", "wait this long for a node", secondsOption(0, 86_400), 0)
    .option("--host <address>", "address to listen on", "127.0.0.1")
    .option("--port <port>", "port to listen on", wholeNumber(0, 65_535), FAUCET_PORT)
    .option("--host-name <name>", "allow this name in the Host header; may be repeated", repeated)
    .option(
      "--trusted-proxy <range>",
      "read the client's address from the X-Forwarded-For of this address or range; may be repeated",
      addProxy,
    )
    .option(
      "--idle-timeout <seconds>",
      "keep an idle connection open this long; must exceed the time of a load balancer",
      secondsOption(1, 86_400),
      FAUCET_IDLE_MS / 1_000,
    )
    .addOption(corsOriginOption("the faucet"));
  for (const [flag, what, usual] of [
    ["--amount", "TIME for a request that names no amount", amount],
    ["--max-amount", "most TIME for one request", maxAmount],
    ["--address-limit", "most TIME for one address in a period", addressLimit],
    ["--client-limit", "most TIME for one client, with fees, in a period", "the total limit"],
    ["--total-limit", "most TIME for all addresses and fees in a period", totalLimit],
  ])
    command.option(`${flag} <time>`, `${what} (default: ${usual})`, amountOption);
  command
    .option(
      "--period <seconds>",
      `the period of the limits (default: ${period})`,
      secondsOption(1, MAX_PERIOD_SECONDS),
    )
    .action(run);
}
