// The nodes of one network, used one at a time. A node is used only after it has reported the network's genesis hash and
// that it has caught up, and every result is checked for both again. After a failure the next node takes over.

import { CodedError } from "@timecoin/protocol/types/errors";
import { rethrowAdvised } from "../pay/advice.ts";
import { type Access, Endpoint, endpointAt, type Target } from "./endpoint.ts";
import { shownUrl } from "./http-request.ts";
import { statusOf } from "./http-status.ts";
import { type Chain, chainIn, createNetworkClient, NetworkGuard } from "./network-client.ts";
import { pause } from "./pause.ts";
import { type BusyRetry, busyDelayMs } from "./retry-busy.ts";
import { RemoteError, type RpcClient } from "./rpc-client.ts";

export type { Chain };

/** The access is that of the plain URLs. */
export interface PoolOptions extends Access {
  readonly urls: readonly Target[];
  /** Default: that of the first node that responds. */
  readonly genesisHash?: string | undefined;
  /** For one request to one node. */
  readonly requestTimeoutMs: number;
}

export interface PoolNode {
  /** Names the node in messages and to the pool. It has no query string. */
  readonly url: string;
  readonly chain: Chain;
}

const FIRST_DELAY_MS = 100;
const MAX_DELAY_MS = 2_000;
/** The same request may succeed later, or at another node. */
const PASSING = new Set([
  "RPC_UNREACHABLE",
  "RPC_BAD_ANSWER",
  "RPC_BUSY",
  "RPC_STOPPING",
  "RPC_INTERNAL",
  "NODE_BEHIND",
]);

export const isOperatingError = (error: unknown): error is CodedError | RemoteError =>
  error instanceof CodedError || error instanceof RemoteError;

export function isPassing(error: unknown): boolean {
  if (!isOperatingError(error)) return false;
  const status = statusOf(error) ?? 0;
  return PASSING.has(error.code) || status === 429 || status >= 500;
}

/** This node will not serve the client, however often it is asked. Another may. */
const isRefusal = (error: CodedError | RemoteError): boolean =>
  ["CLI_CHAIN_MISMATCH", "RPC_BATCH_TOO_LARGE"].includes(error.code) ||
  [401, 403].includes(statusOf(error) ?? 0);

/** URLs that differ only in their query strings get numbers. */
function endpointsOf({ urls, headers, fetch, webSocket, batch }: PoolOptions): readonly Endpoint[] {
  const seen = new Set<string>();
  return urls.map((target, index) => {
    if (typeof target !== "string") return target;
    const shown = shownUrl(target);
    const name = seen.has(shown) ? `${shown} (node ${index + 1})` : shown;
    seen.add(shown);
    return new Endpoint(target, { headers, fetch, webSocket, batch }, name);
  });
}

/** The time that is left for an operation, and what cancels it. */
export interface Budget extends BusyRetry {
  readonly signal: AbortSignal | undefined;
}

const NO_RETRY: BusyRetry = { leftMs: () => 0, pause };

export class NodePool {
  readonly #endpoints: readonly Endpoint[];
  readonly #requestTimeoutMs: number;
  readonly #guard: NetworkGuard;
  #index = 0;
  #checked: PoolNode | undefined;

  constructor(options: PoolOptions) {
    this.#endpoints = endpointsOf(options);
    this.#requestTimeoutMs = options.requestTimeoutMs;
    this.#guard = new NetworkGuard(options.genesisHash);
  }

  get size(): number {
    return this.#endpoints.length;
  }

  /** Undefined until a node has responded, unless the options name it. */
  get genesisHash(): string | undefined {
    return this.#guard.genesisHash;
  }

  get #current(): string {
    return this.#endpoints[this.#index]?.name ?? "";
  }

  /** Calls that begin from now on take no result from a node below this height, until a restore has undone it. */
  noteFinal(height: number, timeMs?: number): void {
    this.#guard.noteFinal(height, timeMs);
  }

  endpointOf(url: string): Endpoint {
    return this.#endpoints.find(({ name }) => name === url) ?? endpointAt(url);
  }

  /**
   * A client of one node. It repeats a call only if the node lags, for a moment, or after RPC_BUSY or a 429, as `busy`
   * allows. Its calls also throw CodedError CLI_CHAIN_MISMATCH and NODE_BEHIND.
   */
  clientOf(url: string, signal: AbortSignal | undefined, busy = NO_RETRY): RpcClient {
    const options = { timeoutMs: this.#requestTimeoutMs, signal, busy };
    return createNetworkClient(this.endpointOf(url), this.#guard, options);
  }

  /** Moves on to the next node, unless another operation has done so already. */
  leave(url: string): void {
    if (this.#current !== url) return;
    this.#index = (this.#index + 1) % this.size;
    this.#checked = undefined;
  }

  async #check(url: string, signal: AbortSignal | undefined): Promise<PoolNode> {
    if (this.#checked?.url === url) return this.#checked;
    const chain = chainIn(await this.clientOf(url, signal).call("getblockchaininfo", {}), url);
    this.#checked = { url, chain };
    return this.#checked;
  }

  /**
   * Runs `work` on one node after the other until it succeeds. Each node is tried at least once. `work` must be safe to
   * repeat.
   * @param isLocal whether a lasting error may be peculiar to one node. It is thrown once all nodes have failed.
   * @throws the signal's reason; a lasting error of `work`; the last error when the time is over.
   */
  run<T>(
    work: (node: PoolNode) => Promise<T>,
    budget: Budget,
    isLocal: (error: unknown) => boolean = () => false,
  ): Promise<T> {
    return this.#run(work, budget, isLocal).catch(rethrowAdvised);
  }

  async #run<T>(
    work: (node: PoolNode) => Promise<T>,
    budget: Budget,
    isLocal: (error: unknown) => boolean,
  ): Promise<T> {
    const refusing = new Set<string>();
    for (let failures = 1; ; failures++) {
      budget.signal?.throwIfAborted();
      const url = this.#current;
      try {
        return await work(await this.#check(url, budget.signal));
      } catch (error) {
        budget.signal?.throwIfAborted();
        if (!isOperatingError(error)) throw error;
        if (isRefusal(error) || isLocal(error)) refusing.add(url);
        else if (!isPassing(error)) throw error;
        this.leave(url);
        if (refusing.size === this.size) throw error;
        const delayMs = this.#delayMs(failures, error);
        if (failures >= this.size && delayMs >= budget.leftMs()) throw error;
        if (delayMs > 0) await budget.pause(delayMs);
      }
    }
  }

  /**
   * A busy network is busy at every node, but a 429 is about one of them. Otherwise the pause comes after each pass over
   * all nodes.
   */
  #delayMs(failures: number, error: CodedError | RemoteError): number {
    const retryAfterMs = error instanceof RemoteError ? error.retryAfterMs : undefined;
    const isOfNetwork = retryAfterMs !== undefined && statusOf(error) !== 429;
    if (!isOfNetwork && failures % this.size !== 0) return 0;
    if (retryAfterMs !== undefined) return busyDelayMs(retryAfterMs, Math.random());
    const backoffMs = FIRST_DELAY_MS * 2 ** (failures / this.size - 1);
    const holdMs = Math.min(...this.#endpoints.map((endpoint) => endpoint.holdMs));
    return Math.max(holdMs, busyDelayMs(Math.min(backoffMs, MAX_DELAY_MS), Math.random()));
  }

  /** A client whose calls fail over. It may send a call twice. */
  client(budget: Budget): RpcClient {
    let lastUrl = this.#current;
    return {
      get url() {
        return lastUrl;
      },
      call: (method, params) =>
        this.run(({ url }) => {
          lastUrl = url;
          return this.clientOf(url, budget.signal).call(method, params);
        }, budget),
    };
  }
}
