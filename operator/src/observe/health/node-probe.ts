/**
 * One request to a node's operations port, bounded in time and size. A missing, late, oversized or malformed response
 * yields undefined: for the plan that is a fact, not an error. Parsing is lenient, because nodes may be older or newer
 * than the operator.
 */
import type { Agent } from "node:http";
import { FIRST_START_PATH } from "@timecoin/runtime/daemon/first-start";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import { fetchWith, parseJson } from "@timecoin/sdk/client/http";
import { probe } from "@timecoin/sdk/client/ops-client";
import { boundedArray, createRpcClient, type RpcClient } from "@timecoin/sdk/client/rpc-client";
import { NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { z } from "zod";
import type {
  FinalityFacts,
  ReportedRules,
  ResponseFacts,
  StorageFacts,
} from "../../plan/facts.ts";

export interface NodeResponse {
  /** The node's release. */
  readonly version?: string | undefined;
  readonly genesisHash: string;
  readonly height: number;
  /** Of the block at that height. */
  readonly blockHash?: string | undefined;
  /** Epoch milliseconds by the node's clock; undefined before the first block. */
  readonly lastCommitAtMs: number | undefined;
  readonly lastSignedHeight: number | undefined;
  /** It is in its own list of recent signers. */
  readonly signsByOwnReport?: true;
  /** It is far behind, so the blocks that it commits are old ones. */
  readonly isCatchingUp?: true;
  readonly joining?: ResponseFacts["joining"];
  /** It does not know what its key has signed. */
  readonly isStateLost: boolean;
  readonly lockedBlock?: ResponseFacts["lockedBlock"];
  /** Undefined if it refuses a first start. */
  readonly firstStartNonce?: string | undefined;
  /** The validator key that it holds beside its own. */
  readonly nextKey?: string | undefined;
  readonly isCaughtUp?: boolean;
  /** It has no link to any peer. */
  readonly isAlone?: true;
  readonly limitedPeer?: ResponseFacts["limitedPeer"];
  /** The hash of its validator list. */
  readonly membersHash?: string | undefined;
  /** The validators that it has recently seen to sign. */
  readonly signedRecently?: readonly string[];
  /** Absent from a node without rule changes. */
  readonly rules?: ReportedRules;
  readonly turn?: ResponseFacts["turn"];
  readonly signerProblem?: ResponseFacts["signerProblem"];
  readonly storage?: StorageFacts;
  readonly faults?: readonly { readonly id: string; readonly endsAtMs: number }[] | undefined;
}

export interface SafetyResponse {
  readonly safe: boolean;
  readonly reason: string;
}

export interface ProbeTarget {
  readonly address: string;
  readonly port: number;
}

export interface ProbeOptions {
  readonly agent: Agent;
  readonly budgetMs: number;
}

/**
 * The largest honest response is `listunspent` with 10,000 coins of the treasury: 2.8 MB. `getvalidators` with 1,024
 * members has 0.7 MB. A block has a little over 2 MB as hex.
 */
const MAX_RPC_BYTES = 3 * 1024 * 1024;
/** Far more than a node takes. */
const MAX_FAULTS = 1_000;

/** A healthy member of a fast chain is some blocks behind now and then. */
const NEAR_BLOCKS = 10;

const whole = z.int().min(0);
/** Null, or anything else that does not fit, counts as absent. */
const orAbsent = <Schema extends z.ZodType>(schema: Schema) => schema.optional().catch(undefined);

const optionalHash = orAbsent(z.string().regex(/^[0-9a-f]{64}$/));

const StatusSchema = z.object({
  version: orAbsent(z.string().regex(/^[\w.+-]{1,64}$/)),
  genesisHash: z.string(),
  height: z.int().min(0),
  blockHash: optionalHash,
  lastCommitAtMs: z.number().nullish(),
  validators: z
    .object({
      listHash: z.string().optional(),
      signedRecently: z.catch(boundedArray(z.string(), 256), []),
    })
    .optional(),
  faults: z.optional(boundedArray(z.object({ id: z.string(), endsAtMs: z.number() }), MAX_FAULTS)),
  rules: NodeStatusSchema.shape.rules.optional(),
  limitedPeer: NodeStatusSchema.shape.limitedPeer.catch(undefined),
  turn: NodeStatusSchema.shape.turn.catch(undefined),
  self: z.object({
    publicKey: orAbsent(z.string()),
    lastSignedHeight: z.int().min(0).nullish(),
    signState: z.string().nullish(),
    lockedBlock: optionalHash,
    firstStartNonce: orAbsent(z.string().regex(/^[0-9a-f]{32}$/)),
    nextPublicKey: orAbsent(z.string()),
    signer: orAbsent(
      z.object({
        problem: z.object({
          code: z.string().max(40),
          reason: z.string().transform((text) => text.slice(0, 300)),
        }),
      }),
    ),
  }),
  peers: z.object({ connected: z.int() }).optional().catch(undefined),
  sync: z
    .object({
      state: z.string(),
      joining: orAbsent(z.string().max(300)),
      targetHeight: z.number().optional(),
      lowestPeerBlock: orAbsent(whole),
    })
    .optional(),
  disk: orAbsent(
    z.object({ freeBytes: whole, totalBytes: whole, daysLeft: orAbsent(z.number().min(0)) }),
  ),
  store: orAbsent(z.object({ baseHeight: whole })),
});

const SafetySchema = z.object({ reason: z.string().max(500).catch("no reason given") });

/** The node's /status. */
export async function askStatus(
  target: ProbeTarget,
  options: ProbeOptions,
): Promise<NodeResponse | undefined> {
  const response = await ask(target, "/status", options);
  if (response?.status !== 200) return undefined;
  const parsed = StatusSchema.safeParse(parseJson(response.text));
  if (!parsed.success) return undefined;
  const { genesisHash, height, blockHash, lastCommitAtMs, self, validators } = parsed.data;
  const { disk, store, sync } = parsed.data;
  const storage = { disk, lowestBlock: store?.baseHeight, lowestPeerBlock: sync?.lowestPeerBlock };
  return {
    version: parsed.data.version,
    genesisHash,
    height,
    blockHash,
    lastCommitAtMs: lastCommitAtMs ?? undefined,
    // 0 is how a node says that it knows of none.
    lastSignedHeight: self.lastSignedHeight || undefined,
    ...(validators?.signedRecently.some((key) => key === self.publicKey) && {
      signsByOwnReport: true,
    }),
    ...((parsed.data.sync?.targetHeight ?? 0) > height + NEAR_BLOCKS ? { isCatchingUp: true } : {}),
    ...(parsed.data.peers?.connected === 0 ? { isAlone: true } : {}),
    ...(parsed.data.limitedPeer && { limitedPeer: parsed.data.limitedPeer }),
    isStateLost: self.signState === "lost",
    lockedBlock: self.lockedBlock,
    firstStartNonce: self.firstStartNonce,
    nextKey: self.nextPublicKey,
    ...(self.signer && { signerProblem: self.signer.problem }),
    isCaughtUp: parsed.data.sync?.state === "caughtUp",
    membersHash: validators?.listHash,
    signedRecently: validators?.signedRecently ?? [],
    faults: parsed.data.faults,
    ...(sync?.joining && { joining: sync.joining }),
    ...(store && { storage }),
    ...(parsed.data.turn && { turn: parsed.data.turn }),
    ...(parsed.data.rules && { rules: parsed.data.rules }),
  };
}

/** The node's /safe-to-stop: 200 or 409; anything else is no response. */
export async function askSafeToStop(
  target: ProbeTarget,
  options: ProbeOptions,
): Promise<SafetyResponse | undefined> {
  const response = await ask(target, "/safe-to-stop", options);
  if (response?.status === 200) return { safe: true, reason: "" };
  if (response?.status !== 409) return undefined;
  const parsed = SafetySchema.safeParse(parseJson(response.text));
  return { safe: false, reason: parsed.success ? parsed.data.reason : "no reason given" };
}

/** Grants the node its first start. True if it has accepted. */
export async function sendFirstStart(
  target: ProbeTarget,
  token: string,
  { agent, budgetMs }: ProbeOptions,
): Promise<boolean> {
  const post = { method: "POST", headers: { authorization: `Bearer ${token}` } };
  const response = await probe(urlOf(target, FIRST_START_PATH), {
    fetch: (url, request) => fetchWith(agent)(url, { ...request, ...post }),
    timeoutMs: budgetMs,
  });
  return response?.status === 200;
}

/** The counters of finality in the node's /metrics. */
export async function askFinality(
  target: ProbeTarget,
  options: ProbeOptions,
): Promise<FinalityFacts | undefined> {
  const response = await ask(target, "/metrics", options);
  if (response?.status !== 200) return undefined;
  const valueOf = (part: string) => metricSum(response.text, `timecoin_finality_seconds_${part}`);
  const counters = { transactions: valueOf("count"), waitedMs: Math.round(1_000 * valueOf("sum")) };
  return FinalitySchema.safeParse(counters).data;
}

const FinalitySchema = z.object({ transactions: z.int().min(0), waitedMs: z.int().min(0) });

export const urlOf = ({ address, port }: ProbeTarget, path: string): string =>
  `http://${address.includes(":") ? `[${address}]` : address}:${port}${path}`;

/** The global `fetch` would load a second HTTP client. Each call has its own connection. */
export const rpcClientOf = (target: ProbeTarget, timeoutMs: number): RpcClient =>
  createRpcClient(urlOf(target, "/"), {
    fetch: fetchWith(false),
    timeoutMs,
    maxAnswerBytes: MAX_RPC_BYTES,
  });

const ask = (target: ProbeTarget, path: string, { agent, budgetMs }: ProbeOptions) =>
  probe(urlOf(target, path), { fetch: fetchWith(agent), timeoutMs: budgetMs });
