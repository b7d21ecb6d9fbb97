// The nodes of one network, used one at a time. A node is used only after it has reported the network's genesis hash and
// that it has caught up. After a failure the next node takes over, and the failed one is checked again before its next
// use.

import { CodedError } from "@timecoin/protocol/types/errors";
import * as z from "zod";
import { rethrowAdvised } from "./advice.ts";
import type { Fetch } from "./http-request.ts";
import { pause } from "./pause.ts";
import { type BusyRetry, busyDelayMs } from "./retry-busy.ts";
import { ask, createRpcClient, RemoteError, type RpcClient } from "./rpc-client.ts";

const ChainSchema = z.object({
  chainId: z.string(),
  genesisHash: z.string().regex(/^[0-9a-f]{64}$/),
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  blocks: z.int().min(0),
  caughtUp: z.boolean(),
});
export type Chain = z.output<typeof ChainSchema>;

export interface PoolOptions {
  readonly urls: readonly string[];
  /** Default: that of the first node that responds. */
  readonly genesisHash: string | undefined;
  /** For one request to one node. */
  readonly requestTimeoutMs: number;
  readonly fetch?: Fetch;
}

export interface PoolNode {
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

export const isPassing = (error: unknown): boolean =>
  isOperatingError(error) && PASSING.has(error.code);

/** The time that is left for an operation, and what cancels it. */
export interface Budget extends BusyRetry {
  readonly signal: AbortSignal | undefined;
}

const NO_RETRY: BusyRetry = { leftMs: () => 0, pause };

export class NodePool {
  readonly #options: PoolOptions;
  #genesisHash: string | undefined;
  #index = 0;
  #checked: PoolNode | undefined;

  constructor(options: PoolOptions) {
    this.#options = options;
    this.#genesisHash = options.genesisHash;
  }

  get size(): number {
    return this.#options.urls.length;
  }

  /** A client that sends each call once, or repeats a payment that gets RPC_BUSY as `busy` allows. */
  clientOf(url: string, signal: AbortSignal | undefined, busy = NO_RETRY): RpcClient {
    return createRpcClient(url, {
      ...this.#options,
      timeoutMs: this.#options.requestTimeoutMs,
      signal,
      busy,
    });
  }

  /** Moves on to the next node, unless another operation has done so already. */
  leave(url: string): void {
    if (this.#options.urls[this.#index] !== url) return;
    this.#index = (this.#index + 1) % this.size;
    this.#checked = undefined;
  }

  async #check(url: string, signal: AbortSignal | undefined): Promise<PoolNode> {
    if (this.#checked?.url === url) return this.#checked;
    const chain = await ask(this.clientOf(url, signal), "getblockchaininfo", {}, ChainSchema);
    this.#genesisHash ??= chain.genesisHash;
    if (chain.genesisHash !== this.#genesisHash) {
      const reason = `${url} serves ${chain.chainId} with genesis ${chain.genesisHash}, not ${this.#genesisHash}`;
      throw new CodedError("CLI_CHAIN_MISMATCH", reason);
    }
    if (!chain.caughtUp)
      throw new CodedError("NODE_BEHIND", `${url} is still catching up at block ${chain.blocks}`);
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
      const url = this.#options.urls[this.#index] ?? "";
      try {
        return await work(await this.#check(url, budget.signal));
      } catch (error) {
        budget.signal?.throwIfAborted();
        if (!isOperatingError(error)) throw error;
        if (error.code === "CLI_CHAIN_MISMATCH" || isLocal(error)) refusing.add(url);
        else if (!isPassing(error)) throw error;
        this.leave(url);
        if (refusing.size === this.size) throw error;
        const delayMs = this.#delayMs(failures, error);
        if (failures >= this.size && delayMs >= budget.leftMs()) throw error;
        if (delayMs > 0) await budget.pause(delayMs);
      }
    }
  }

  /** A busy network is busy at every node. Otherwise the pause comes after each pass over all nodes. */
  #delayMs(failures: number, error: CodedError | RemoteError): number {
    const retryAfterMs = error instanceof RemoteError ? error.retryAfterMs : undefined;
    if (retryAfterMs !== undefined) return busyDelayMs(retryAfterMs, Math.random());
    if (failures % this.size !== 0) return 0;
    const backoffMs = FIRST_DELAY_MS * 2 ** (failures / this.size - 1);
    return busyDelayMs(Math.min(backoffMs, MAX_DELAY_MS), Math.random());
  }

  /** A client whose calls fail over. It may send a call twice. */
  client(budget: Budget): RpcClient {
    let lastUrl = this.#options.urls[this.#index] ?? "";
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
