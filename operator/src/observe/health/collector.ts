/**
 * Probes the nodes of all networks in the background, at most 32 of each network at a time, so that no worker waits for
 * them. A response carries the time of its request and is kept until the same pod sends another; the plan decides by
 * its age. A Relaxed network is probed every 5 s, and an Attentive one every second. Arbiter also probes /safe-to-stop.
 * After each round the validator list is read from one member if it may have changed, and a small party's trusted block
 * is renewed. Bound: the members of the tracked networks.
 */
import { Agent } from "node:http";
import type { RpcClient } from "@timecoin/sdk/client/rpc-client";
import pLimit from "p-limit";
import { type Clock, sleep } from "../../kube/clock.ts";
import { type FinalityFacts, SIGNING_WINDOW } from "../../plan/facts.ts";
import { type HistoryQuery, NO_QUERY, withHistory } from "../membership/member-history.ts";
import {
  agreeingMembers,
  isListCurrent,
  type KnownList,
  readList,
  reportedSigners,
  withNewestRules,
} from "../membership/validator-list.ts";
import { BlockProver, type ProofSource, type ProofTask } from "./block-prover.ts";
import {
  askFinality,
  askSafeToStop,
  askStatus,
  type NodeResponse,
  type ProbeTarget,
  rpcClientOf,
  type SafetyResponse,
  sendFirstStart,
} from "./node-probe.ts";

export interface CollectorTarget extends ProbeTarget {
  readonly rpcPort: number;
  readonly member: string;
  readonly podUID: string;
}

export type Attention = "Relaxed" | "Attentive" | "Arbiter";

export interface CollectedResponse {
  readonly podUID: string;
  /** Monotonic: when the request was sent. */
  readonly askedAtMs: number;
  /** Epoch: when the response arrived. */
  readonly receivedAtMs: number;
  readonly status: NodeResponse | undefined;
  readonly safety: SafetyResponse | undefined;
  /** Monotonic: when a response of this pod last showed it signing one of the last heights. */
  readonly signedAtMs: number | undefined;
  /** The chain's height when this pod first responded. */
  readonly firstHeight: number | undefined;
  /** Monotonic: since when every response of this pod has shown no peer. */
  readonly aloneSinceMs?: number | undefined;
  readonly finality: FinalityFacts | undefined;
}

/** How the collector probes nodes. Tests replace it. */
export interface NodeProbe {
  status(target: ProbeTarget, budgetMs: number): Promise<NodeResponse | undefined>;
  safety(target: ProbeTarget, budgetMs: number): Promise<SafetyResponse | undefined>;
  finality(target: ProbeTarget, budgetMs: number): Promise<FinalityFacts | undefined>;
  /** True if the node has accepted the token. */
  firstStart(target: ProbeTarget, token: string, budgetMs: number): Promise<boolean>;
  /** A client for the node's JSON-RPC. */
  rpc(target: CollectorTarget): RpcClient;
}

export interface CollectorOptions {
  readonly clock: Clock;
  readonly probe: NodeProbe;
  /** Called after a round that may change a decision. */
  readonly onChange: (networkKey: string) => void;
}

interface Tracked {
  targets: readonly CollectorTarget[];
  attention: Attention;
  /** The member whose finality is read, too. */
  witness?: string | undefined;
  /** By member, each as soon as it comes. */
  readonly responses: Map<string, CollectedResponse>;
  /** The chain's list of validators as it was known last. */
  list: KnownList | undefined;
  /** Other parties may open a vote, which /status does not show. */
  followsVotes: boolean;
  query: HistoryQuery;
  readonly prover: BlockProver;
  askedAtMs: number;
  asking: boolean;
  /** A round has ended, so a missing response is meaningful. */
  hasAsked: boolean;
}

const CONCURRENCY = 32;
const TICK_MS = 250;
const PERIOD_MS: Readonly<Record<Attention, number>> = {
  Relaxed: 5_000,
  Attentive: 1_000,
  Arbiter: 1_000,
};
/**
 * Each round costs all members a response and the operator a reconcile, while a large network needs its CPU to start.
 */
const ATTENTIVE_MS_PER_MEMBER = 80;

/** Example: an attentive network of 12 is probed every second, one of 50 every four seconds. */
function periodMsOf({ attention, targets }: Tracked): number {
  const bySizeMs = attention === "Attentive" ? ATTENTIVE_MS_PER_MEMBER * targets.length : 0;
  return Math.min(PERIOD_MS.Relaxed, Math.max(PERIOD_MS[attention], bySizeMs));
}

/**
 * A starved node is slow but alive, so it gets long to respond. But the arbiter accepts no response older than 2 s, and
 * a round lasts as long as its slowest member. So its timeout is shorter, or one hanging member would make all other
 * responses too old.
 */
const BUDGET_MS: Readonly<Record<Attention, number>> = {
  Relaxed: 5_000,
  Attentive: 5_000,
  Arbiter: 1_500,
};

/** Two rounds of a network at rest. */
const CURRENT_MS = 2 * PERIOD_MS.Relaxed;

/** A member that has been silent for this long counts as down, so that it cannot block a removal forever. */
const SILENT_MS = 60_000;

const RPC_MS = 3_000;

/** Probes over HTTP. */
export function httpProbe(): NodeProbe {
  const agent = new Agent({ keepAlive: true, maxSockets: CONCURRENCY * 2, timeout: 30_000 });
  return {
    status: (target, budgetMs) => askStatus(target, { agent, budgetMs }),
    safety: (target, budgetMs) => askSafeToStop(target, { agent, budgetMs }),
    finality: (target, budgetMs) => askFinality(target, { agent, budgetMs }),
    firstStart: (target, token, budgetMs) => sendFirstStart(target, token, { agent, budgetMs }),
    rpc: ({ address, rpcPort }) => rpcClientOf({ address, port: rpcPort }, RPC_MS),
  };
}

export class NodeCollector {
  readonly #options: CollectorOptions;
  readonly #networks = new Map<string, Tracked>();

  constructor(options: CollectorOptions) {
    this.#options = options;
  }

  /** Sets the pods of a network that are probed. */
  track(
    networkKey: string,
    targets: readonly CollectorTarget[],
    { followsVotes = false, query = NO_QUERY } = {},
  ): void {
    const known = this.#networks.get(networkKey);
    if (known !== undefined) {
      known.targets = targets;
      known.followsVotes = followsVotes;
      known.query = query;
      return;
    }
    this.#networks.set(networkKey, {
      targets,
      attention: "Attentive",
      responses: new Map(),
      list: undefined,
      followsVotes,
      query,
      prover: new BlockProver(this.#options.clock),
      askedAtMs: Number.NEGATIVE_INFINITY,
      asking: false,
      hasAsked: false,
    });
  }

  /** False if this process has not probed the network's running members yet. */
  hasAsked(networkKey: string): boolean {
    const known = this.#networks.get(networkKey);
    return known !== undefined && (known.hasAsked || known.targets.length === 0);
  }

  /** Sets how closely the network is probed, and whose finality is read. */
  attend(networkKey: string, attention: Attention, witness?: string): void {
    const known = this.#networks.get(networkKey);
    if (known === undefined) return;
    known.attention = attention;
    known.witness = witness;
  }

  forget(networkKey: string): void {
    this.#networks.delete(networkKey);
  }

  /**
   * Forgets each network whose validator list no current response confirms. A new leader needs this: the previous one
   * may have changed the validators while this operator could not reach them.
   */
  forgetOutdated(): void {
    const sinceMs = this.#options.clock.monotonicMs() - CURRENT_MS;
    for (const [key, tracked] of this.#networks) {
      const [source] = agreeingIn(tracked, sinceMs);
      if (source?.status.membersHash !== tracked.list?.hash) this.forget(key);
    }
  }

  /** The last response of a member's pod; undefined if that pod has not been probed yet. */
  responseOf(networkKey: string, member: string, podUID: string): CollectedResponse | undefined {
    const response = this.#networks.get(networkKey)?.responses.get(member);
    return response?.podUID === podUID ? response : undefined;
  }

  /** The chain's validator list; undefined while too few members agree on it. */
  listOf(networkKey: string): KnownList | undefined {
    return this.#networks.get(networkKey)?.list;
  }

  /** Keeps proving recent blocks for this task, or stops without one. Returns the newest, as HEIGHT:HASH. */
  proveBlocks(networkKey: string, task: ProofTask | undefined): string | undefined {
    return this.#networks.get(networkKey)?.prover.follow(task);
  }

  /** The signers of the last blocks, as each member reports them. A response older than `maxAgeMs` names nobody. */
  signedRecently(networkKey: string, maxAgeMs: number): readonly (readonly string[])[] {
    const responses = this.#networks.get(networkKey)?.responses.values() ?? [];
    return reportedSigners([...responses], this.#options.clock.monotonicMs() - maxAgeMs);
  }

  /**
   * A client for payments; undefined while too few members agree on the validators. Under load only the node that
   * accepted a payment reports it as pending. So this is the first member that agrees and is up to date, which seldom
   * changes. To rule out a pending payment, ask all of `respondingClientsOf`.
   */
  clientOf(networkKey: string): RpcClient | undefined {
    const tracked = this.#networks.get(networkKey);
    const agreeing = tracked === undefined ? [] : agreeingIn(tracked);
    const [newest] = agreeing;
    if (tracked === undefined || newest === undefined) return undefined;
    const current = agreeing.filter(({ status }) => isUpToDate(status, newest.status));
    const first = tracked.targets.find((target) => current.some((each) => each.target === target));
    return this.#options.probe.rpc(first ?? newest.target);
  }

  /** A client for each member that runs and has responded to a probe lately, whether or not it is up to date. */
  respondingClientsOf(networkKey: string): readonly RpcClient[] {
    const { clock, probe } = this.#options;
    const { targets = [] } = this.#networks.get(networkKey) ?? {};
    const sinceMs = clock.monotonicMs() - SILENT_MS;
    return targets.flatMap((target) => {
      const response = this.responseOf(networkKey, target.member, target.podUID);
      const isResponding = response?.status !== undefined && response.askedAtMs >= sinceMs;
      return isResponding ? [probe.rpc(target)] : [];
    });
  }

  /** A client for each member that runs, by its name. */
  clientsOf(networkKey: string): ReadonlyMap<string, RpcClient> {
    const { targets = [] } = this.#networks.get(networkKey) ?? {};
    return new Map(targets.map((target) => [target.member, this.#options.probe.rpc(target)]));
  }

  /** The member's status now; undefined if it does not run or respond. */
  async statusNow(networkKey: string, member: string): Promise<NodeResponse | undefined> {
    const target = this.#targetOf(networkKey, member);
    return target && (await this.#options.probe.status(target, RPC_MS));
  }

  /** True if the member has accepted the token. */
  async sendFirstStart(networkKey: string, member: string, token: string): Promise<boolean> {
    const target = this.#targetOf(networkKey, member);
    return target !== undefined && (await this.#options.probe.firstStart(target, token, RPC_MS));
  }

  #targetOf(networkKey: string, member: string): CollectorTarget | undefined {
    return this.#networks.get(networkKey)?.targets.find((each) => each.member === member);
  }

  /** Probes until `signal` aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const rounds = new Set<Promise<void>>();
    while (!signal.aborted) {
      for (const [key, tracked] of this.#networks) {
        const dueMs = tracked.askedAtMs + periodMsOf(tracked);
        if (tracked.asking || clock.monotonicMs() < dueMs) continue;
        const round = this.askRound(key);
        rounds.add(round);
        void round.finally(() => rounds.delete(round));
      }
      await sleep(clock, TICK_MS, signal);
    }
    await Promise.all(rounds);
  }

  /** Probes all members of a network once. */
  async askRound(key: string): Promise<void> {
    const tracked = this.#networks.get(key);
    if (tracked === undefined || tracked.asking) return;
    tracked.asking = true;
    tracked.askedAtMs = this.#options.clock.monotonicMs();
    const { attention, witness, targets, responses } = tracked;
    // One limit for each network, so that the unresponsive members of one cannot starve another.
    const limited = pLimit(CONCURRENCY);
    const first = await Promise.all(
      targets.map(async (target) => {
        const response = await limited(() => this.#ask(target, attention, witness));
        return keep(responses, target.member, response);
      }),
    );
    const members = new Set(tracked.targets.map(({ member }) => member));
    for (const member of responses.keys()) if (!members.has(member)) responses.delete(member);
    const isFirst = !tracked.hasAsked;
    if (isFirst) await this.#readList(tracked);
    tracked.asking = false;
    tracked.hasAsked = true;
    if (attention !== "Relaxed" || first.includes(true)) this.#options.onChange(key);
    // The next round does not wait for it: the arbiter needs fresh responses.
    if (!isFirst) await this.#readList(tracked);
    await tracked.prover.advance(() => this.#proofSourcesIn(tracked));
  }

  #proofSourcesIn(tracked: Tracked): readonly ProofSource[] {
    const sinceMs = this.#options.clock.monotonicMs() - CURRENT_MS;
    return agreeingIn(tracked, sinceMs)
      .filter(({ status }) => status.height > 0)
      .map(({ target, status: { height } }) => ({
        client: this.#options.probe.rpc(target),
        height,
      }));
  }

  /** At rest, the list is read only if it has changed, or for the votes of other parties. */
  async #readList(tracked: Tracked): Promise<void> {
    const [source] = agreeingIn(tracked);
    if (source === undefined) return;
    const isAtRest = tracked.attention === "Relaxed" && !tracked.followsVotes;
    if (isAtRest && isListCurrent(tracked.list, source.status)) return;
    const client = this.#options.probe.rpc(source.target);
    const read = await readList(client, source);
    if (read === undefined) return;
    const known = { before: tracked.list, query: tracked.query };
    const list = await withHistory(client, read, known);
    if (list !== undefined) tracked.list = withNewestRules(list, tracked.list);
  }

  async #ask(
    target: CollectorTarget,
    attention: Attention,
    witness?: string,
  ): Promise<ProbeResult> {
    const { clock, probe } = this.#options;
    const askedAtMs = clock.monotonicMs();
    const budgetMs = BUDGET_MS[attention];
    const [status, safety, finality] = await Promise.all([
      probe.status(target, budgetMs),
      attention === "Arbiter" ? probe.safety(target, budgetMs) : undefined,
      target.member === witness ? probe.finality(target, budgetMs) : undefined,
    ]);
    return {
      podUID: target.podUID,
      askedAtMs,
      receivedAtMs: clock.epochMs(),
      status,
      safety,
      finality,
    };
  }
}

/** Members are probed at different moments, so a few blocks less do not mean that one lags. */
const MAX_COMMIT_GAP_MS = 5_000;
/** A member that is catching up commits old blocks all the time. */
const MAX_HEIGHT_GAP = 100;

function isUpToDate(own: NodeResponse, newest: NodeResponse): boolean {
  if (own.height === newest.height) return true;
  if (own.lastCommitAtMs === undefined || newest.lastCommitAtMs === undefined) return false;
  const gapMs = Math.abs(newest.lastCommitAtMs - own.lastCommitAtMs);
  return gapMs <= MAX_COMMIT_GAP_MS && newest.height - own.height <= MAX_HEIGHT_GAP;
}

const agreeingIn = ({ targets, responses }: Tracked, sinceMs = Number.NEGATIVE_INFINITY) =>
  agreeingMembers(targets, ({ member, podUID }) => {
    const response = responses.get(member);
    return response?.podUID === podUID && response.askedAtMs >= sinceMs
      ? response.status
      : undefined;
  });

type ProbeResult = Omit<CollectedResponse, "signedAtMs" | "firstHeight" | "aloneSinceMs">;

/**
 * Stores a response; a pod that did not respond keeps its last one. True for a pod's first response, which should
 * trigger a reconcile even at rest.
 */
function keep(
  responses: Map<string, CollectedResponse>,
  member: string,
  response: ProbeResult,
): boolean {
  const last = responses.get(member);
  const known = last?.podUID === response.podUID ? last : undefined;
  if (response.status === undefined && known !== undefined) return false;
  const isSigning = response.status !== undefined && signs(response.status, responses);
  const signedAtMs = isSigning ? response.askedAtMs : known?.signedAtMs;
  const firstHeight =
    known?.firstHeight ?? (response.status && chainHeight(response.status, responses));
  const aloneSinceMs = response.status?.isAlone && (known?.aloneSinceMs ?? response.askedAtMs);
  responses.set(member, { ...response, signedAtMs, firstHeight, aloneSinceMs });
  return response.status !== undefined && known?.status === undefined;
}

/** The member's own height, or the median of all if that is higher. One Byzantine member cannot move the median. */
function chainHeight(own: NodeResponse, responses: ReadonlyMap<string, CollectedResponse>): number {
  const heights = [...responses.values()]
    .flatMap(({ status }) => (status?.genesisHash === own.genesisHash ? [status.height] : []))
    .toSorted((a, b) => a - b);
  return Math.max(own.height, heights[Math.floor((heights.length - 1) / 2)] ?? 0);
}

/** How much older than the newest block a member's last block may be: a slow machine responds late. */
const BEHIND_MS = 10_000;

/**
 * Whether it has signed recently and is level with the chain. That is compared by block time, because a fast
 * chain advances many heights during one round of probes.
 */
function signs(
  { genesisHash, height, lastSignedHeight, lastCommitAtMs, signsByOwnReport }: NodeResponse,
  responses: ReadonlyMap<string, CollectedResponse>,
): boolean {
  if (lastSignedHeight === undefined || lastCommitAtMs === undefined) return false;
  const newestMs = [...responses.values()]
    .filter(({ status }) => status?.genesisHash === genesisHash)
    .map(({ status }) => status?.lastCommitAtMs ?? 0);
  return (
    (signsByOwnReport === true || lastSignedHeight > height - SIGNING_WINDOW) &&
    lastCommitAtMs >= Math.max(0, ...newestMs) - BEHIND_MS
  );
}
