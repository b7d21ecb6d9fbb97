// Looks at all members over and over while an experiment runs, and remembers when each had which height. The looks are
// spread over the members, so that a block is seen soon after its first member has it, whatever their number.

import type { ChaosNetwork, MemberStatus, RunClock } from "./chaos-network.ts";
import type { Member } from "./plan/member.ts";
import type { HeightSeen } from "./verdict/observations.ts";

/**
 * Between two looks at one member. Asking costs the machine that the members run on, and a large network needs all of
 * it. Examples: 100 ms for 4 members, 320 ms for 16, and 2.5 s for 50, which is one look every 50 ms.
 */
const periodMsOf = (members: number): number => Math.max(100, 20 * members, members ** 2);

/** `/status` lists the signers of the last three blocks. */
const RECENT_BLOCKS = 3;

interface Look extends MemberStatus {
  readonly atMs: number;
}

export class Watcher {
  readonly head: HeightSeen[] = [];
  readonly heights: Record<string, HeightSeen[]> = {};
  readonly #network: ChaosNetwork;
  readonly #clock: RunClock;
  readonly #startMs: number;
  readonly #over = new AbortController();
  readonly #last = new Map<string, Look>();
  /** The members that have shown all their links at some time. */
  readonly #hadAllLinks = new Set<string>();
  /** By validator key: another member has its signature of this height, or of a later one. */
  readonly #signedAt = new Map<string, number>();
  readonly #following: Promise<void>[] = [];

  constructor(network: ChaosNetwork, clock: RunClock) {
    this.#network = network;
    this.#clock = clock;
    this.#startMs = clock.nowMs();
    this.followNew();
  }

  /** Begins to look at the members that have joined. */
  followNew(): void {
    for (const [place, member] of this.#network.members.entries()) {
      if (member.name in this.heights) continue;
      this.heights[member.name] = [];
      this.#following.push(this.#follow(member, place));
    }
  }

  /** Milliseconds since the watch began. */
  nowMs(): number {
    return this.#clock.nowMs() - this.#startMs;
  }

  /** The highest block that any member has shown. */
  get headHeight(): number {
    return this.head.at(-1)?.height ?? 0;
  }

  /** It has the newest block, the chain has gone on since then, and another member has seen it sign. */
  isBackSince(member: Member, sinceMs: number): boolean {
    const look = this.#last.get(member.name);
    const before = this.head.findLast(({ atMs }) => atMs <= sinceMs)?.height ?? 0;
    if (look === undefined || look.atMs <= sinceMs || !look.isReady) return false;
    const needsNoWitness = member.power === 0 || this.#network.members.length === 1;
    // One more block may have been decided before the fault, and not been seen.
    const signs = needsNoWitness || (this.#signedAt.get(member.publicKey) ?? 0) > before + 1;
    return signs && look.height > before && look.height >= this.headHeight - 1;
  }

  /** As another member says. */
  isEjected({ name, publicKey }: Member): boolean {
    return [...this.#last].some(
      ([teller, look]) => teller !== name && look.ejected.includes(publicKey),
    );
  }

  /** It has had a link to each validator, and lacks one now. */
  lacksLink({ name }: Member): boolean {
    return this.#hadAllLinks.has(name) && this.#last.get(name)?.hasAllLinks === false;
  }

  /** Called while the member is down. */
  noteWipe({ name }: Member): void {
    this.heights[name]?.push({ atMs: this.nowMs(), height: 0, isWiped: true });
  }

  async stop(): Promise<void> {
    this.#over.abort();
    await Promise.all(this.#following);
  }

  async #follow(member: Member, place: number): Promise<void> {
    const { signal } = this.#over;
    const members = this.#network.members.length;
    const periodMs = periodMsOf(members);
    await this.#clock.sleep((periodMs * place) / members, signal);
    while (!signal.aborted) {
      const status = await this.#network.status(member);
      if (status !== undefined) this.#see(member, status);
      await this.#clock.sleep(periodMs, signal);
    }
  }

  #see({ name, publicKey }: Member, status: MemberStatus): void {
    const atMs = this.nowMs();
    const { height } = status;
    this.#last.set(name, { ...status, atMs });
    const oldest = height - RECENT_BLOCKS + 1;
    for (const key of status.signers.filter((one) => one !== publicKey))
      this.#signedAt.set(key, Math.max(oldest, this.#signedAt.get(key) ?? 0));
    if (status.hasAllLinks) this.#hadAllLinks.add(name);
    const seen = this.heights[name] ?? [];
    if (seen.at(-1)?.height !== height) seen.push({ atMs, height });
    if (this.head.length === 0 || height > this.headHeight) this.head.push({ atMs, height });
  }
}
