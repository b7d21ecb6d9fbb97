// ChaosNetwork for running nodes, on this machine or in a cluster. The host kills and pauses them; everything else uses
// the nodes' status, RPC and admin ports.

import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { quantile } from "@timecoin/runtime/pure/quantile";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import { askAll, rpcCall } from "@timecoin/sdk/client/rpc-client";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import * as z from "zod";
import { allOf } from "../all-of.ts";
import type {
  Builds,
  ChaosNetwork,
  LoadPlan,
  MemberStatus,
  ProcessReading,
  RunningChange,
  RunningLoad,
} from "../chaos-network.ts";
import { chainRules } from "../load/chain-calls.ts";
import { LoadFunds } from "../load/load-funds.ts";
import { RpcLoadNetwork } from "../load/rpc-load-network.ts";
import { type Change, restartsMembers } from "../plan/changes.ts";
import { absenceOf, harmsData, MAX_ACCOUNTS } from "../plan/experiment.ts";
import type { EnteredRounds } from "../plan/fault-spec.ts";
import { type Member, powerOf } from "../plan/member.ts";
import { nodeFaultsOf } from "../plan/node-fault.ts";
import { cutOff, downBy, type Hit } from "../plan/prediction.ts";
import { FAULT_PREFIX, isOfExperiment } from "../plan/runner-protocol.ts";
import { SYSTEM_CLOCK } from "../system-clock.ts";
import type { ChainFacts } from "../verdict/observations.ts";
import type { Reading, RoundTrip, Tally } from "../verdict/reading.ts";
import type { ChainReader, MemberUrl } from "./chain-reader.ts";
import {
  type HostedChange,
  type MemberHost,
  type OutsideFaults,
  TTL_MARGIN_MS,
  type UrlOf,
} from "./member-host.ts";
import type { NodeFaults } from "./node-faults.ts";
import { readProcess } from "./read-process.ts";

const STATUS_TIMEOUT_MS = 1_000;
/** A frozen member, or the address of a deleted pod, never responds. The payment then goes to the next member. */
const LOAD_TIMEOUT_MS = 2_000;
/** Many members on one machine respond slowly. Timing out saves them no work, and costs a new connection. */
const TIMEOUT_MS_PER_MEMBER = 200;

/** The instruction to wipe or damage a disk must outlive the time a slow cluster needs to create the new pod. */
const START_MS = 120_000;

const Consensus = z.object({ leader: z.string() });

export interface LiveOptions {
  readonly members: readonly Member[];
  readonly reader: ChainReader;
  readonly urlOf: UrlOf;
  readonly host: MemberHost;
  /** The keys of the funded account. */
  readonly keys: KeyPair;
  readonly faults: NodeFaults;
  /** Only in a cluster. */
  readonly outside?: OutsideFaults;
}

interface HitTally extends Tally {
  readonly hits: number;
}

const totalOf = (tallies: readonly HitTally[]): number =>
  tallies
    .flatMap(({ hits, counts }) => [hits, ...Object.values(counts)])
    .reduce((sum, count) => sum + count, 0);

async function fromResponding<T>(
  members: readonly Member[],
  request: (name: string) => Promise<T>,
): Promise<readonly T[]> {
  const results = await Promise.allSettled(members.map(({ name }) => request(name)));
  return results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
}

export class LiveNetwork implements ChaosNetwork {
  /** The members at the start of the run. */
  readonly #first: readonly Member[];
  readonly #host: MemberHost;
  readonly #urlOf: UrlOf;
  readonly #reader: ChainReader;
  readonly #keys: KeyPair;
  readonly #faults: NodeFaults;
  readonly #outside: OutsideFaults | undefined;
  /** The id under which the nodes know each fault. */
  readonly #ids = new Map<Hit, string>();
  /** The highest counters that each target of an active fault has reported. */
  readonly #counters = new Map<Hit, Map<Member, readonly HitTally[]>>();
  #funds: LoadFunds | undefined;
  #hasFailedUpgrade = false;

  constructor({ members, reader, urlOf, host, keys, faults, outside }: LiveOptions) {
    this.#outside = outside;
    this.#keys = keys;
    this.#faults = faults;
    this.#first = members;
    this.#host = host;
    this.#urlOf = urlOf;
    this.#reader = reader;
  }

  get members(): readonly Member[] {
    return [...this.#first, ...this.#host.guests];
  }

  async status(member: Member): Promise<MemberStatus | undefined> {
    const status = await this.#nodeStatus(member);
    if (status === undefined) return undefined;
    const { height, sync, self, peers, validators } = status;
    return {
      height,
      isReady: sync.state === "caughtUp" && self.notSigning === null,
      hasAllLinks: self.validator && peers.validators >= validators.count - 1,
      signedHeight: self.lastSignedHeight,
      signers: validators.signedRecently,
      ejected: validators.ejected.map(({ publicKey }) => publicKey),
    };
  }

  async process({ name }: Member): Promise<ProcessReading | undefined> {
    const url = this.#urlOf(name, "ops");
    return url === undefined ? undefined : await readProcess(url, this.#bySize(STATUS_TIMEOUT_MS));
  }

  async leader(): Promise<string | undefined> {
    const calls = [rpcCall("getconsensusinfo")];
    for (const { url } of this.#rpcUrls()) {
      const results = await askAll(url, calls, Consensus).catch(() => undefined);
      if (results?.[0] !== undefined) return results[0].leader;
    }
    return undefined;
  }

  async inject(hit: Hit, forMs: number): Promise<void> {
    if (hit.fault.via !== undefined) return await this.#outside?.begin(hit);
    this.#ids.set(hit, `${FAULT_PREFIX}${this.#ids.size + 1}`);
    this.#counters.set(hit, new Map());
    const action = absenceOf(hit.fault);
    const sendFaults = (member: Member): Promise<void> => this.#sendFaults(hit, member, forMs);
    const begin = async (member: Member): Promise<void> => {
      if (action === undefined) return await sendFaults(member);
      // The host must expect the crash before the node receives the fault that causes it.
      if (action === "Crash")
        return await allOf([this.#host.takeAway(member.name, action, forMs), sendFaults(member)]);
      await sendFaults(member);
      try {
        await this.#host.takeAway(member.name, action, forMs);
      } catch (error) {
        // The node is still running, so a disk fault would otherwise fire at its next crash.
        await this.#end(hit, member);
        throw error;
      }
    };
    await allOf(hit.members.map(begin));
  }

  async #sendFaults(hit: Hit, member: Member, forMs: number): Promise<void> {
    const ttlMs = forMs + (harmsData(hit.fault) ? START_MS : TTL_MARGIN_MS);
    for (const { id, fault } of this.#nodeFaults(hit, member))
      await this.#faults.begin(member.name, id, { ttlMs, ...fault });
  }

  async beginChange(change: Change, hits: readonly Hit[]): Promise<RunningChange> {
    const down = downBy(hits);
    const running = this.members.filter((member) => !down.includes(member));
    const hosted = await this.#host.beginChange(change);
    const advance = restartsMembers(change)
      ? this.#rollout(hosted, running, hits)
      : this.#changeOfSet(change === "Join" ? 1 : -1, running);
    const end = (hasFailed = false): void => {
      this.#hasFailedUpgrade ||= hasFailed;
      hosted.end(hasFailed);
    };
    return { advance, end };
  }

  async builds(): Promise<Builds> {
    const buildOf = async (member: Member) => {
      const version = (await this.#nodeStatus(member))?.version;
      const hosted = this.#host.buildOf?.(member.name, version);
      const isTarget = version !== undefined && hosted?.isTarget === true;
      return { member: member.name, version, ...hosted, isTarget };
    };
    return {
      target: this.#host.target ?? "",
      members: await Promise.all(this.members.map(buildOf)),
    };
  }

  /** A failed upgrade may have broken any member, and the step must still be recorded. Faults end with their process. */
  async #unlessBroken<T>(request: Promise<T>, otherwise: T): Promise<T> {
    return await (this.#hasFailedUpgrade ? request.catch(() => otherwise) : request);
  }

  /** A restart clears the faults inside a member, so it counts as restarted only once they are injected again. */
  #rollout(
    hosted: HostedChange,
    running: readonly Member[],
    hits: readonly Hit[],
  ): RunningChange["advance"] {
    const done = new Set<Member>();
    const waiting = () =>
      running.filter((member) => hosted.restarted().includes(member.name) && !done.has(member));
    const reinject = async (member: Member, leftMs: number): Promise<void> => {
      if ((await this.#nodeStatus(member)) === undefined) return;
      for (const hit of hits.filter(({ members }) => members.includes(member)))
        await this.#sendFaults(hit, member, leftMs);
      done.add(member);
    };
    return async (isSettled, leftMs) => {
      if (isSettled && waiting().length === 0) await hosted.goOn?.();
      // A member that is not listening yet is retried on the next call.
      await Promise.allSettled(waiting().map((member) => reinject(member, leftMs)));
      return { made: done.size, wanted: running.length, rollout: hosted.upgrade?.() };
    };
  }

  /**
   * A join or leave has two stages: the host's members change, and a remaining member reports the new set on the chain.
   */
  #changeOfSet(by: number, running: readonly Member[]): RunningChange["advance"] {
    const wanted = powerOf(this.members) + by;
    const witness = running.find(({ power }) => power > 0);
    let isOnChain = false;
    return async () => {
      this.#reader.admit(this.#host.guests);
      isOnChain ||= (witness && (await this.#nodeStatus(witness)))?.validators.total === wanted;
      return { made: Number(isOnChain) + Number(powerOf(this.members) === wanted), wanted: 2 };
    };
  }

  async clear(hit: Hit): Promise<void> {
    if (hit.fault.via !== undefined) return await this.#outside?.end(hit);
    this.#counters.delete(hit);
    const end = async (member: Member): Promise<void> => {
      if (absenceOf(hit.fault) !== undefined) return await this.#host.bringBack(member.name);
      await this.#unlessBroken(this.#end(hit, member), undefined);
    };
    await allOf(hit.members.map(end));
  }

  async #end(hit: Hit, member: Member): Promise<void> {
    for (const { id } of this.#nodeFaults(hit, member)) await this.#faults.end(member.name, id);
  }

  /** The node faults that this hit gives a target, with their ids. Empty before injection. */
  #nodeFaults(hit: Hit, member: Member) {
    const id = this.#ids.get(hit);
    if (id === undefined) return [];
    return nodeFaultsOf(hit, member, this.members).map((fault, n) => ({ id: `${id}-${n}`, fault }));
  }

  async measure(hit: Hit): Promise<Reading> {
    const { fault, members } = hit;
    // A paused member resumes soon after its step, and would respond to a request with a longer timeout.
    const timeoutMs = absenceOf(fault) === "Pause" ? STATUS_TIMEOUT_MS : undefined;
    const statuses = await Promise.all(members.map((one) => this.#nodeStatus(one, timeoutMs)));
    const seen = fault.byzantine === undefined ? undefined : await this.#witnessed(members);
    const ejected = seen?.ejected.map(({ publicKey }) => publicKey) ?? [];
    const isInside = absenceOf(fault) === undefined;
    const trips = isInside ? await this.#roundTrips(hit) : [];
    const rttsMs = trips.map(({ rttMs }) => rttMs);
    const tallies = isInside
      ? await Promise.all(members.map((one) => this.#tallies(hit, one)))
      : [];
    const running = members.filter((_, position) => statuses[position] !== undefined);
    const among = (keys: readonly string[]): number =>
      members.filter(({ publicKey }) => keys.includes(publicKey)).length;
    return {
      answering: running.length,
      signing: among(seen?.signedRecently ?? []),
      convicted: among(ejected),
      acting: tallies.filter((ofOne) => ofOne.some(({ hits }) => hits > 0)).length,
      tallies,
      faulty: statuses.filter((status) => status?.faults.some(isOfExperiment)).length,
      trips,
      links: rttsMs.length,
      rttMs: quantile(rttsMs, 0.5),
      disks: harmsData(fault)
        ? await fromResponding(running, (name) => this.#faults.disk(name))
        : [],
    };
  }

  /** The validator status reported by the first responding member that is not a target. */
  async #witnessed(targets: readonly Member[]): Promise<NodeStatus["validators"] | undefined> {
    const others = this.members.filter((member) => !targets.includes(member));
    const requests = others.map((member) => this.#nodeStatus(member, STATUS_TIMEOUT_MS));
    return (await Promise.all(requests)).find((status) => status !== undefined)?.validators;
  }

  async keepCounters(hit: Hit): Promise<void> {
    if (absenceOf(hit.fault) !== undefined) return;
    await Promise.allSettled(hit.members.map((member) => this.#tallies(hit, member)));
  }

  /** A target's counters for this hit. If a restart has reset them, the earlier ones count until it exceeds them. */
  async #tallies(hit: Hit, member: Member): Promise<readonly HitTally[]> {
    const nodeFaults = this.#nodeFaults(hit, member);
    const listed =
      nodeFaults.length === 0 ? [] : await this.#unlessBroken(this.#faults.list(member.name), []);
    const now = nodeFaults.flatMap(({ id, fault }) =>
      listed
        .filter((one) => one.id === id)
        .map(({ hits, counts }) => ({ hits, counts, lossPermille: fault.network?.lossPermille })),
    );
    const kept = this.#counters.get(hit)?.get(member) ?? [];
    if (totalOf(kept) > totalOf(now)) return kept;
    this.#counters.get(hit)?.set(member, now);
    return now;
  }

  /** Round trips of the affected links that respond to a ping. */
  async #roundTrips(hit: Hit): Promise<readonly RoundTrip[]> {
    const ofTarget = async (from: Member): Promise<readonly RoundTrip[]> => {
      const peers =
        hit.fault.partition === undefined ? this.members : cutOff(hit, from, this.members);
      const links = await this.#unlessBroken(this.#faults.links(from.name), []);
      return links.flatMap(({ peerId, ...times }) => {
        const to = peers.find(({ nodeId }) => nodeId === peerId);
        return to === undefined ? [] : [{ from, to, ...times }];
      });
    };
    return (await Promise.all(hit.members.map(ofTarget))).flat();
  }

  async rounds({ name }: Member): Promise<EnteredRounds | undefined> {
    return await this.#faults.rounds(name).catch(() => undefined);
  }

  async startLoad({ load, peakRatePerSecond, nowMs }: LoadPlan): Promise<RunningLoad> {
    const urls = this.members.map(
      ({ name }) =>
        () =>
          this.#urlOf(name, "rpc"),
    );
    const network = new RpcLoadNetwork(urls, this.#bySize(LOAD_TIMEOUT_MS));
    const current = (): readonly string[] => this.#rpcUrls().map(({ url }) => url);
    this.#funds = new LoadFunds({
      load,
      payer: this.#keys,
      // Experiments run one at a time, and share their accounts: each returns what a killed one has left.
      label: "of experiments",
      chain: await chainRules(current()[0] ?? ""),
      urls: current,
      clock: SYSTEM_CLOCK,
    });
    const plan = await this.#funds.plan(undefined, peakRatePerSecond);
    return await this.#funds.start(plan, network, nowMs);
  }

  /**
   * For a chain that outlives the experiment. Call it after reading the blocks, so that the verdict excludes these
   * payments.
   * @throws CodedError LOAD_NOT_RETURNED.
   */
  async returnLoadCoins(stop: AbortSignal): Promise<void> {
    await this.#funds?.giveBack(MAX_ACCOUNTS, stop);
  }

  crashes(): readonly string[] {
    return this.#host.crashes;
  }

  async followChain(member: Member, aboveHeight: number): Promise<void> {
    const url = this.#urlOf(member.name, "rpc");
    if (url === undefined) return;
    await this.#reader.follow({ member, url }, aboveHeight, this.#bySize(LOAD_TIMEOUT_MS));
  }

  async chain(aboveHeight: number): Promise<ChainFacts> {
    return await this.#reader.read(this.#rpcUrls(), aboveHeight);
  }

  #bySize(leastMs: number): number {
    return Math.max(leastMs, TIMEOUT_MS_PER_MEMBER * this.members.length);
  }

  async #nodeStatus(
    member: Member,
    timeoutMs = this.#bySize(STATUS_TIMEOUT_MS),
  ): Promise<NodeStatus | undefined> {
    const url = this.#urlOf(member.name, "ops");
    if (url === undefined) return undefined;
    const status = await readStatus(url, timeoutMs);
    // Another pod may have taken over the address.
    return status?.self.nodeId === member.nodeId ? status : undefined;
  }

  /** The RPC URLs of the members that currently have an address. */
  #rpcUrls(): readonly MemberUrl[] {
    return this.members.flatMap((member) => {
      const url = this.#urlOf(member.name, "rpc");
      return url === undefined ? [] : [{ member, url }];
    });
  }
}
