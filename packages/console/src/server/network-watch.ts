// Asks the members of one network how they are, when a page asks. A slow member never delays the others.

import type { Duplex } from "node:stream";
import { CodedError } from "@timecoin/protocol/types/errors";
import { metricSamples } from "@timecoin/runtime/pure/prometheus-text";
import { parseJson } from "@timecoin/sdk/client/http";
import { pause } from "@timecoin/sdk/client/pause";
import { requestOf } from "@timecoin/sdk/client/rpc-client";
import pLimit from "p-limit";
import * as z from "zod";
import type { FinalityCounters, LinkMatrix, NetworkFacts, NetworkView } from "../api.ts";
import { HeadAge } from "./head-age.ts";
import { findParts, judgeLinks } from "./links.ts";
import { highestOf, liveViewOf, type Probed, statusIn } from "./live-view.ts";
import { MemberLink } from "./member-link.ts";
import { sharedReads } from "./shared-reads.ts";
import type { ConsoleSource } from "./source.ts";

/** A view waits this long for its responses. Later ones are in the next view. */
const VIEW_WAIT_MS = 200;
const FINALITY_MS = 3_000;
/** A pass reads members × members links, so a large network is asked less often. */
const linksPeriodMs = (members: number): number => Math.max(2_000, 150 * members);
const PARALLEL = 8;
/** The member that serves calls is kept while it is this close to the highest. */
const MAX_LAG = 5;
const READ = { timeoutMs: 3_000, maxAnswerBytes: 2 * 1024 * 1024 };
/** Longer than VIEW_WAIT_MS, because the member has just responded. */
const BLOCK_TIME_WAIT_MS = 1_000;

const PEERS_CALL = JSON.stringify(requestOf("getpeerinfo", []));
const CHAIN_CALL = JSON.stringify(requestOf("getblockchaininfo", []));
const NewestBlock = z.object({
  result: z.object({ bestblockhash: z.string(), timeMs: z.number() }),
});

interface ReadLinks extends Omit<LinkMatrix, "ageMs"> {
  readonly atMs: number;
}

/** The result of `work`, or undefined after `waitMs`. The work goes on. */
async function within<T>(waitMs: number, work: Promise<T>): Promise<T | undefined> {
  const done = new AbortController();
  const late = pause(waitMs, done.signal).then(() => undefined);
  return await Promise.race([work, late]).finally(() => done.abort());
}

export interface Serving {
  readonly name: string;
  readonly link: MemberLink;
}

export class NetworkWatch {
  readonly #source: ConsoleSource;
  readonly #id: string;
  readonly #links = new Map<string, MemberLink>();
  readonly #readFinality = sharedReads(FINALITY_MS, (name) => this.#finalityAt(name));
  #readLinks:
    | { readonly members: string; readonly read: (key: string) => Promise<ReadLinks> }
    | undefined;
  #finality: FinalityCounters | undefined;
  #serving: string | undefined;
  #lastLinks: ReadLinks | undefined;
  readonly #head = new HeadAge();
  readonly #readBlockTime = sharedReads(0, (name) => this.#dateBlockAt(name));

  constructor(source: ConsoleSource, id: string) {
    this.#source = source;
    this.#id = id;
  }

  #linkTo(name: string): MemberLink {
    const link =
      this.#links.get(name) ?? new MemberLink((port) => this.#source.dial(this.#id, name, port));
    this.#links.set(name, link);
    return link;
  }

  async #probe({ members }: NetworkFacts, waitMs: number): Promise<readonly Probed[]> {
    for (const [name, link] of this.#links) {
      if (members.some((member) => member.name === name)) continue;
      link.close();
      this.#links.delete(name);
    }
    await within(waitMs, Promise.all(members.map(({ name }) => this.#linkTo(name).refresh())));
    return members.map((facts) => ({ facts, probe: this.#linkTo(facts.name).probe }));
  }

  /** Undefined if the member does not respond, which its state shows. */
  async #ask(member: string, call: string): Promise<unknown> {
    const response = await this.#linkTo(member)
      .rpc.send("/", READ, call)
      .catch(() => undefined);
    return parseJson(response?.text ?? "");
  }

  async #dateBlockAt(member: string): Promise<void> {
    const block = NewestBlock.safeParse(await this.#ask(member, CHAIN_CALL)).data?.result;
    if (block === undefined) return;
    const ageMs = Math.max(0, Date.now() - block.timeMs);
    this.#head.date({ blockHash: block.bestblockhash }, performance.now() - ageMs);
  }

  /** The block's own time is the second choice, because this machine's clock may differ from the chain's. */
  async #ageMs(members: readonly Probed[]): Promise<number | undefined> {
    this.#head.observe(members, performance.now());
    const highest = highestOf(members);
    const holder = members.find(({ probe }) => probe === highest);
    if (highest === undefined || holder === undefined) return undefined;
    if (this.#head.ageMs(highest, performance.now()) === undefined)
      await within(BLOCK_TIME_WAIT_MS, this.#readBlockTime(holder.facts.name));
    return this.#head.ageMs(highest, performance.now());
  }

  /** Undefined unless the links were read in the last two periods. */
  #parts(members: number): readonly string[][] | undefined {
    const links = this.#lastLinks;
    const maxAgeMs = 2 * linksPeriodMs(members) + READ.timeoutMs;
    return links && performance.now() - links.atMs < maxAgeMs ? findParts(links) : undefined;
  }

  #choose(members: readonly Probed[]): string | undefined {
    const top = highestOf(members)?.height ?? 0;
    const fit = members.filter(({ probe }) => {
      const status = statusIn(probe);
      return (
        status?.sync.state === "caughtUp" && !status.draining && status.height >= top - MAX_LAG
      );
    });
    const chosen = (fit.find(({ facts }) => facts.name === this.#serving) ?? fit[0])?.facts.name;
    if (chosen !== undefined && chosen !== this.#serving) {
      this.#links.get(this.#serving ?? "")?.dropRelays();
      this.#serving = chosen;
    }
    return chosen;
  }

  /** The view before any member is asked. */
  async outline(): Promise<NetworkView> {
    const facts = await this.#source.network(this.#id);
    const pending = facts.members.map((member): Probed => ({ facts: member, probe: "pending" }));
    return { ...facts, ...liveViewOf(pending, {}), finality: undefined };
  }

  async view(): Promise<NetworkView> {
    const facts = await this.#source.network(this.#id);
    const probed = await this.#probe(facts, VIEW_WAIT_MS);
    const evidence = { ageMs: await this.#ageMs(probed), parts: this.#parts(probed.length) };
    const { chain, members } = liveViewOf(probed, evidence);
    // The links may explain a halt. A later view has them.
    if (chain?.state === "Halted") void this.#freshLinks(facts);
    const serving = this.#choose(probed);
    if (serving !== undefined)
      void this.#readFinality(serving).then((counters) => {
        this.#finality = counters;
      });
    const quorum = chain && { ...chain.quorum, reserve: facts.quorum?.reserve };
    return {
      ...facts,
      members,
      chain: chain && quorum && { ...chain, quorum },
      finality: this.#finality,
    };
  }

  /** The member that takes the pages' calls. @throws CodedError CONSOLE_NO_MEMBER */
  async serving(): Promise<Serving> {
    const facts = await this.#source.network(this.#id);
    for (let waitMs = 0; ; waitMs = VIEW_WAIT_MS) {
      const probed = await this.#probe(facts, waitMs);
      const name = this.#choose(probed);
      if (name !== undefined) return { name, link: this.#linkTo(name) };
      // No member stays pending for more than a few seconds.
      if (waitMs > 0 && probed.every(({ probe }) => probe !== "pending")) break;
    }
    throw new CodedError(
      "CONSOLE_NO_MEMBER",
      `no member of ${facts.name} responds and has caught up`,
    );
  }

  /** A stream to the RPC port of that member. It is closed if another member takes over. */
  async subscriptionStream(): Promise<Duplex> {
    const { name, link } = await this.serving();
    const stream = await this.#source.dial(this.#id, name, "rpc");
    link.relays.add(stream.once("close", () => link.relays.delete(stream)));
    return stream;
  }

  /** Undefined if the member does not respond, which its state shows. */
  async #finalityAt(member: string): Promise<FinalityCounters | undefined> {
    const response = await this.#linkTo(member)
      .ops.send("/metrics", READ)
      .catch(() => undefined);
    const valueOf = (part: string): number =>
      metricSamples(response?.text ?? "", `timecoin_finality_seconds_${part}`)[0]?.value ?? NaN;
    const [payments, waitedMs] = [valueOf("count"), 1_000 * valueOf("sum")];
    return Number.isFinite(payments + waitedMs) ? { member, payments, waitedMs } : undefined;
  }

  async links(): Promise<LinkMatrix> {
    const { atMs, ...links } = await this.#freshLinks(await this.#source.network(this.#id));
    return { ...links, ageMs: Math.round(performance.now() - atMs) };
  }

  /** It never rejects. */
  #freshLinks(facts: NetworkFacts): Promise<ReadLinks> {
    const members = facts.members.map(({ name, nodeId }) => `${name} ${nodeId}`).join();
    if (this.#readLinks?.members !== members) {
      const periodMs = linksPeriodMs(facts.members.length);
      this.#readLinks = { members, read: sharedReads(periodMs, () => this.#askLinks(facts)) };
    }
    return this.#readLinks.read("");
  }

  async #askLinks(network: NetworkFacts): Promise<ReadLinks> {
    const atMs = performance.now();
    const members = await this.#probe(network, VIEW_WAIT_MS);
    const ids = members.map(
      ({ facts, probe }) => statusIn(probe)?.self.nodeId ?? facts.nodeId ?? "",
    );
    const rows = await pLimit(PARALLEL).map(members, async ({ facts, probe }) =>
      probe !== "pending" && "failure" in probe
        ? null
        : judgeLinks(await this.#ask(facts.name, PEERS_CALL), ids),
    );
    this.#lastLinks = { names: members.map(({ facts }) => facts.name), rows, atMs };
    return this.#lastLinks;
  }

  close(): void {
    for (const link of this.#links.values()) link.close();
  }
}
