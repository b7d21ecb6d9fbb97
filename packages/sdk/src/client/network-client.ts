// A client that takes results only from one network, and only from a node that has reached a height
// (docs/design/payments.md#network-check). Each call travels in a batch behind getblockchaininfo. One node runs a
// batch, in order, so the result is from the network that the first response names, and at least as new as its height.
//
// With `batch: false`, getblockchaininfo is called before and after each call. That gives the same guarantee
// unless a load balancer sends the call to another node than both checks.

import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import * as z from "zod/mini";
import { hasReplaced } from "../node/chain-head.ts";
import { HashText, validate, WholeNumber } from "../validate.ts";
import type { Endpoint } from "./endpoint.ts";
import { pause } from "./pause.ts";
import {
  outcomeOf,
  type Params,
  postJson,
  RemoteError,
  type RpcClient,
  type RpcClientOptions,
  repeatWhileBusy,
  requestOf,
  rethrowBatchError,
  waitOf,
} from "./rpc-client.ts";

const ChainSchema = z.object({
  chainId: z.string(),
  genesisHash: HashText,
  profile: z.enum(["Mainnet", "Testnet", "Devnet"]),
  blocks: WholeNumber,
  bestblockhash: z.string(),
  timeMs: z.int(),
  baseHeight: z.int(),
  /** A node of 0.3.0 does not report it. */
  inheritsState: z.optional(z.boolean()),
  caughtUp: z.boolean(),
});
export type Chain = z.output<typeof ChainSchema>;

/** What the clients of one network expect of every result. */
export class NetworkGuard {
  #genesisHash: string | undefined;
  #finalHeight = 0;
  /** The highest block whose time is known. */
  #highest = { height: 0, timeMs: Infinity };

  /** @param genesisHash default: that of the first node that responds. */
  constructor(genesisHash?: string) {
    this.#genesisHash = genesisHash;
  }

  get genesisHash(): string | undefined {
    return this.#genesisHash;
  }

  get finalHeight(): number {
    return this.#finalHeight;
  }

  /** Calls that begin from now on take no result from a node below this height, until a restore has undone it. */
  noteFinal(height: number, timeMs?: number): void {
    this.#finalHeight = Math.max(this.#finalHeight, height);
    if (timeMs !== undefined && height > this.#highest.height) this.#highest = { height, timeMs };
  }

  /** Takes the head of a node of this network. If it shows a restore, the lost blocks are no longer waited for. */
  noteHead({ blocks: height, timeMs }: Chain): void {
    if (timeMs === undefined) return;
    const isRestored = hasReplaced({ height, timeMs }, this.#highest);
    if (isRestored) this.#finalHeight = Math.min(this.#finalHeight, height);
    if (isRestored || height > this.#highest.height) this.#highest = { height, timeMs };
  }

  /** @throws CodedError CLI_CHAIN_MISMATCH. */
  requireNetwork(name: string, { chainId, genesisHash }: Chain): void {
    this.#genesisHash ??= genesisHash;
    if (genesisHash === this.#genesisHash) return;
    const reason = `${name} serves ${chainId} with genesis ${genesisHash}, not ${this.#genesisHash}`;
    throw new CodedError("CLI_CHAIN_MISMATCH", reason);
  }
}

const IDENTITY = "getblockchaininfo";
/** What these methods have done or found is true at any height. Their errors are not. */
const TIMELESS = new Set(["sendrawtransaction", "waitfortransaction"]);
/** Before a lagging node is asked again. The first repeat is for a load balancer, which may pick another. */
const LAG_DELAYS_MS = [0, 25, 50, 100, 200, 400];
/** No repeat begins later, so that a call that waits is not multiplied. */
const MAX_LAG_MS = 1_000;

const Indexed = z.object({ completeTo: z.int() });
const Pair = z.tuple([z.looseObject({ id: z.unknown() }), z.looseObject({ id: z.unknown() })]);

type Outcome = ReturnType<typeof outcomeOf>;

/** @throws CodedError RPC_BAD_ANSWER. */
export function chainIn(result: unknown, name: string): Chain {
  const chain = validate(ChainSchema, result);
  if (chain.success) return chain.data;
  throw new CodedError("RPC_BAD_ANSWER", `${name}: ${IDENTITY}: ${faultsOf(chain.error)}`);
}

/** The outcome of a call, and the state of the node that ran it. */
interface Checked {
  readonly chain: Chain;
  readonly outcome: Outcome;
}

interface CallContext {
  readonly endpoint: Endpoint;
  readonly guard: NetworkGuard;
  readonly options: RpcClientOptions;
}

type Call = ReturnType<typeof requestOf>;

/** The call may have run, so a failed check must not look like its rejection. */
const failedCheck = ({ name }: Endpoint, { message }: Error): CodedError =>
  new CodedError("RPC_BAD_ANSWER", `${name}: ${IDENTITY}: ${message}`);

function checkedChain(result: unknown, { endpoint, guard }: CallContext): Chain {
  const chain = chainIn(result, endpoint.name);
  guard.requireNetwork(endpoint.name, chain);
  guard.noteHead(chain);
  return chain;
}

function throwIfBusy(outcome: Outcome): void {
  if (outcome instanceof RemoteError && outcome.code === "RPC_BUSY") throw outcome;
}

async function callIdentity(
  context: CallContext,
  call: Call = requestOf(IDENTITY, {}),
): Promise<Checked> {
  const { endpoint, options } = context;
  const outcome = outcomeOf(await postJson(endpoint, call, options), endpoint);
  if (outcome instanceof RemoteError) throw outcome;
  return { chain: checkedChain(outcome.result, context), outcome };
}

async function callInBatch(context: CallContext, call: Call): Promise<Checked> {
  const { endpoint, options } = context;
  const calls = [requestOf(IDENTITY, {}, 0), call];
  const json = await postJson(endpoint, calls, options);
  const pair = Pair.safeParse(json).data;
  if (pair === undefined) {
    const whole = outcomeOf(json, endpoint);
    if (whole instanceof RemoteError) throw whole;
    throw new CodedError("RPC_BAD_ANSWER", `${endpoint.name}: one result for a batch of two calls`);
  }
  const [first, second] = pair[0].id === 0 ? pair : [pair[1], pair[0]];
  const [identity, outcome] = [outcomeOf(first, endpoint, 0), outcomeOf(second, endpoint)];
  throwIfBusy(outcome);
  if (identity instanceof RemoteError) throw failedCheck(endpoint, identity);
  const chain = checkedChain(identity.result, context);
  // A proxy may serve the first call of a batch, and refuse the others.
  if (outcome instanceof RemoteError && outcome.code.startsWith("RPC ")) throw outcome;
  return { chain, outcome };
}

async function callBetweenChecks(context: CallContext, call: Call): Promise<Checked> {
  const { endpoint, options } = context;
  const { chain: before } = await callIdentity(context);
  const outcome = outcomeOf(await postJson(endpoint, call, options), endpoint);
  throwIfBusy(outcome);
  // After a 429 only this check is repeated, because all three requests would meet the rate limit again.
  const check = repeatWhileBusy(() => callIdentity(context), { ...options, busy: undefined });
  const { chain: after } = await check.catch((error: unknown) => {
    throw error instanceof RemoteError ? failedCheck(endpoint, error) : error;
  });
  const blocks = Math.min(before.blocks, after.blocks);
  return { chain: { ...before, blocks, caughtUp: before.caughtUp && after.caughtUp }, outcome };
}

/** Why the outcome may lack a final payment. */
function lagOf(chain: Chain, method: string, outcome: Outcome, height: number): string | undefined {
  const isError = outcome instanceof RemoteError;
  if (!isError && TIMELESS.has(method)) return undefined;
  if (!chain.caughtUp) return `is still catching up at block ${chain.blocks}`;
  if (chain.blocks < height) return `is at block ${chain.blocks}, and block ${height} is final`;
  const page =
    ["listpayments", "findreference"].includes(method) && !isError
      ? Indexed.safeParse(outcome.result)
      : undefined;
  const indexed = page?.data?.completeTo ?? height;
  return indexed < height
    ? `has a history up to block ${indexed}, and block ${height} is final`
    : undefined;
}

/** Its calls also throw CodedError CLI_CHAIN_MISMATCH, and NODE_BEHIND if a short wait does not help. */
export function createNetworkClient(
  endpoint: Endpoint,
  guard: NetworkGuard,
  options: RpcClientOptions,
): RpcClient {
  const { name } = endpoint;
  const once = async (method: string, params: Params, timeoutMs: number): Promise<Checked> => {
    const call = requestOf(method, params);
    const context = { endpoint, guard, options: { ...options, timeoutMs } };
    if (method === IDENTITY) return await callIdentity(context, call);
    if (!endpoint.takesBatches) return await callBetweenChecks(context, call);
    return await callInBatch(context, call).catch(rethrowBatchError);
  };
  return {
    url: name,
    async call(method, params) {
      const [height, startMs] = [guard.finalHeight, performance.now()];
      const timing = { ...options, timeoutMs: options.timeoutMs + waitOf(method, params) };
      for (let repeats = 0; ; repeats++) {
        const { chain, outcome } = await repeatWhileBusy((ms) => once(method, params, ms), timing);
        const lag = lagOf(chain, method, outcome, Math.min(height, guard.finalHeight));
        if (lag === undefined) {
          if (outcome instanceof RemoteError) throw outcome;
          return outcome.result;
        }
        // A node that is catching up takes longer, so only a load balancer's next choice is worth a try.
        const delayMs = chain.caughtUp || repeats === 0 ? LAG_DELAYS_MS[repeats] : undefined;
        if (delayMs === undefined || performance.now() + delayMs > startMs + MAX_LAG_MS)
          throw new CodedError("NODE_BEHIND", `${name} ${lag}`);
        await pause(delayMs, options.signal);
      }
    },
  };
}
