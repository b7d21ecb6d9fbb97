// Starts a faucet: connects to its network, and then listens. So a faucet that responds has found its chain.

import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { FAUCET_IDLE_MS } from "@timecoin/runtime/daemon/faucet-settings";
import { isPassing } from "@timecoin/sdk/client/node-pool";
import { pause } from "@timecoin/sdk/client/pause";
import { connect, type Network } from "@timecoin/sdk/network";
import { listenHttp } from "../adapters/http/http-server.ts";
import { type FaucetLimits, limitsOf } from "./allowance.ts";
import { Faucet } from "./faucet.ts";
import { busyBody, createFaucetApp, type FaucetAppOptions } from "./faucet-app.ts";
import { Funds } from "./funds.ts";
import { RefusalCounts } from "./refusal-counts.ts";

export interface FaucetOptions extends Omit<FaucetAppOptions, "faucet" | "funds" | "refusals"> {
  readonly key: KeyPair;
  readonly rpcUrls: readonly string[];
  /** Default: that of the first node that responds. */
  readonly genesisHash?: string | undefined;
  /** How long to wait for a node that responds and has caught up. With 0, each is tried once. */
  readonly connectTimeoutMs: number;
  readonly host: string;
  readonly port: number;
  readonly hostNames?: readonly string[];
  /** How long a connection stays open between requests. */
  readonly idleTimeoutMs?: number | undefined;
  readonly limits: Partial<FaucetLimits>;
  /** Ends the wait for a node. */
  readonly stop: AbortSignal;
}

export interface RunningFaucet {
  readonly url: string;
  readonly address: string;
  /** Waits for open payments for up to `deadlineMs`. The rest get an error. */
  close(deadlineMs: number): Promise<void>;
}

const FIRST_RETRY_MS = 50;
const MAX_RETRY_MS = 2_000;
/** For the responses to requests whose wait was ended. */
const RESPOND_MS = 1_000;
const BALANCE_TIMEOUT_MS = 3_000;

/** Undefined if it is stopped first. */
async function connectInTime(options: FaucetOptions): Promise<Network | undefined> {
  const { rpcUrls, genesisHash, connectTimeoutMs, stop, log } = options;
  const endMs = performance.now() + connectTimeoutMs;
  for (let delayMs = FIRST_RETRY_MS; !stop.aborted; delayMs *= 2) {
    try {
      // A node that joined from a snapshot cannot prove the value of an older coin.
      return await connect(rpcUrls, { genesisHash, trustNode: true });
    } catch (cause) {
      if (!isPassing(cause) || performance.now() >= endMs) throw cause;
      if (delayMs === FIRST_RETRY_MS) log.info({ cause }, "waiting for a node");
    }
    await pause(Math.min(delayMs, MAX_RETRY_MS), stop);
  }
  return undefined;
}

/**
 * Undefined if it is stopped before it has connected.
 * @throws CodedError FAUCET_MAINNET, or as connect() and listenHttp() do.
 */
export async function startFaucet(options: FaucetOptions): Promise<RunningFaucet | undefined> {
  const { key, host, port, hostNames = [], trustedProxies = [] } = options;
  const network = await connectInTime(options);
  if (network === undefined) return undefined;
  const closing = new AbortController();
  const limits = limitsOf(options.limits);
  const faucet = new Faucet({
    network,
    key,
    limits,
    monotonicMs: () => performance.now(),
    stop: closing.signal,
  });
  const balance = (): Promise<string> => {
    const signal = AbortSignal.any([closing.signal, AbortSignal.timeout(BALANCE_TIMEOUT_MS)]);
    return network.balance(faucet.address, { signal });
  };
  const funds = new Funds({ balance, amount: limits.amount });
  const refusals = new RefusalCounts();
  const listener = await listenHttp(createFaucetApp({ ...options, faucet, funds, refusals }), {
    what: "the faucet",
    host,
    port,
    hostNames,
    trustedProxies,
    idleTimeoutMs: options.idleTimeoutMs ?? FAUCET_IDLE_MS,
    onFull: () => {
      refusals.count("connections", "total");
      return busyBody("the faucet has too many connections");
    },
  });
  const close = async (deadlineMs: number): Promise<void> => {
    const timer = setTimeout(() => closing.abort(), deadlineMs);
    await listener.close(deadlineMs + RESPOND_MS);
    clearTimeout(timer);
    closing.abort();
  };
  return { url: listener.url, address: faucet.address, close };
}
