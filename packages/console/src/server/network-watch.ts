// Asks the members of one network how they are, when a page asks. A slow member never delays the others.

import type { Duplex } from "node:stream";
import { CodedError } from "@timecoin/protocol/types/errors";
import { metricSamples } from "@timecoin/runtime/pure/prometheus-text";
import { parseJson } from "@timecoin/sdk/client/http";
import { pause } from "@timecoin/sdk/client/pause";
import { listOf, requestOf } from "@timecoin/sdk/client/rpc-client";
import pLimit from "p-limit";
import * as z from "zod";
import type { FinalityCounters, Link, LinkMatrix, NetworkFacts, NetworkView } from "../api.ts";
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
/** After a longer gap between two views, the time of a new block is not known. */
const WATCH_GAP_MS = 3_000;

const PEERS_CALL = JSON.stringify(requestOf("getpeerinfo", []));
const Peers = z.object({
  result: listOf(z.object({ id: z.string(), pingMs: z.number().optional() })),
});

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
    | { readonly members: number; readonly read: (key: string) => Promise<LinkMatrix> }
    | undefined;
  #finality: FinalityCounters | undefined;
  #serving: string | undefined;
  #head = { height: -1, sinceMs: 0, seenAtMs: -Infinity };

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
    const done = new AbortController();
    await Promise.race([
      Promise.all(members.map(({ name }) => this.#linkTo(name).refresh())),
      pause(waitMs, done.signal),
    ]);
    done.abort();
    return members.map((facts) => ({ facts, probe: this.#linkTo(facts.name).probe }));
  }

  /** By this machine's clock if it saw the block arrive, because a member's clock may be wrong. */
  #ageMs(members: readonly Probed[]): number {
    const highest = highestOf(members);
    if (highest === undefined) return 0;
    const nowMs = performance.now();
    const { height, sinceMs, seenAtMs } = this.#head;
    const claimedMs = Math.max(0, Date.now() - (highest.lastCommitAtMs ?? Date.now()));
    const isWatched = nowMs - seenAtMs < WATCH_GAP_MS;
    const ageMs = isWatched ? (highest.height > height ? 0 : nowMs - sinceMs) : claimedMs;
    this.#head = {
      height: isWatched ? Math.max(height, highest.height) : highest.height,
      sinceMs: nowMs - ageMs,
      seenAtMs: nowMs,
    };
    return Math.round(ageMs);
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
    return { ...facts, ...liveViewOf(pending, 0), finality: undefined };
  }

  async view(): Promise<NetworkView> {
    const facts = await this.#source.network(this.#id);
    const probed = await this.#probe(facts, VIEW_WAIT_MS);
    const { chain, members } = liveViewOf(probed, this.#ageMs(probed));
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
    const name =
      this.#choose(await this.#probe(facts, 0)) ??
      this.#choose(await this.#probe(facts, READ.timeoutMs));
    if (name !== undefined) return { name, link: this.#linkTo(name) };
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
    const members = (await this.#source.network(this.#id)).members.length;
    if (this.#readLinks?.members !== members)
      this.#readLinks = {
        members,
        read: sharedReads(linksPeriodMs(members), () => this.#askLinks()),
      };
    return await this.#readLinks.read("");
  }

  async #askLinks(): Promise<LinkMatrix> {
    const members = await this.#probe(await this.#source.network(this.#id), VIEW_WAIT_MS);
    const ids = members.map(
      ({ facts, probe }) => statusIn(probe)?.self.nodeId ?? facts.nodeId ?? "",
    );
    const rows = await pLimit(PARALLEL).map(members, async ({ facts, probe }) => {
      if (probe !== "pending" && "failure" in probe) return null;
      const response = await this.#linkTo(facts.name)
        .rpc.send("/", READ, PEERS_CALL)
        .catch(() => undefined);
      const peers = Peers.safeParse(parseJson(response?.text ?? "")).data?.result;
      const links = new Map(
        peers?.map(({ id, pingMs }): [string, Link] => [
          id,
          pingMs === undefined ? "linked" : Math.round(10 * pingMs) / 10,
        ]),
      );
      return peers === undefined ? null : ids.map((id) => links.get(id) ?? null);
    });
    return { names: members.map(({ facts }) => facts.name), rows };
  }

  close(): void {
    for (const link of this.#links.values()) link.close();
  }
}
