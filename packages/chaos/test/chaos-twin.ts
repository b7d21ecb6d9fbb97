// A network for experiments that exists only in memory: it makes a block a second while enough members are there. Its
// clock is virtual, so minutes take milliseconds. It can be made to misbehave, and so can its faults.

import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { CodedError } from "@timecoin/protocol/types/errors";
import type {
  ChaosNetwork,
  LoadPlan,
  MemberStatus,
  ProcessReading,
  RunningChange,
  RunningLoad,
} from "../src/chaos-network.ts";
import { type Change, membersAfter } from "../src/plan/changes.ts";
import type { DiskState, EnteredRounds } from "../src/plan/fault-spec.ts";
import type { Member } from "../src/plan/member.ts";
import type { Hit } from "../src/plan/prediction.ts";
import type { BlockFact, ChainFacts } from "../src/verdict/observations.ts";
import type { Reading } from "../src/verdict/reading.ts";
import { VirtualClock } from "./virtual-clock.ts";

const BLOCK_MS = 1_000;
const COINS = 1_000n;

export const twinMembers = (count: number): readonly Member[] =>
  Array.from({ length: count }, (_, index) => {
    const name = `node-${index + 1}`;
    return { name, publicKey: `key of ${name}`, nodeId: `id of ${name}`, power: 1 };
  });

/** What is wrong with it. */
export interface Mischief {
  /** Faults do nothing. */
  readonly isInert?: boolean;
  /** Whoever was hit stays away. */
  readonly staysAway?: boolean;
  /** Each fault is sent, and then refused; its members need five seconds to come back. */
  readonly isRefused?: boolean;
  /** A member that should lose its data is only killed. */
  readonly keepsData?: boolean;
  /** Whoever was hit comes back without its blocks at first. */
  readonly forgets?: boolean;
  /** A change gets no further than this many of its two steps. */
  readonly changeStopsAt?: number;
  /** The last member never answers. */
  readonly lacksOne?: boolean;
  /** The latest round has been open for so long. */
  readonly hangsMs?: number;
  /** The last member does not report its rounds. */
  readonly hidesRounds?: boolean;
  /** A view change takes 5 s, and at this time all members forget it. */
  readonly restartsAtMs?: number;
  /** The member of this name says that all is well, and nobody else gets its votes. */
  readonly muteOne?: string;
  /** This many of the first measurements get no response. */
  readonly missesReadings?: number;
  /** The measurements with these numbers fail, counted from 1. */
  readonly failsReadings?: readonly number[];
  /** A PodDelete takes so long to begin, and its members are away from the first moment. */
  readonly removalMs?: number;
  /** The member of this name signs one more block after the first fault. Its older signatures are listed for three blocks. */
  readonly tiredOne?: string;
  /** Whoever is away counts as ejected. */
  readonly ejects?: boolean;
  /** Whoever comes back lacks a link for so long. */
  readonly linksAfterMs?: number;
  /** The chain is halted while any member is down. */
  readonly isFragile?: boolean;
}

export class ChaosTwin implements ChaosNetwork {
  readonly clock = new VirtualClock();
  members: readonly Member[];
  /** Each fault that began or ended. */
  readonly log: string[] = [];
  /** The rate that the load was funded for, and then each rate that it was given. */
  readonly rates: number[] = [];
  /** The arguments of each call of a change. */
  readonly leftMs: number[] = [];
  readonly #mischief: Mischief;
  readonly #away = new Set<Member>();
  readonly #stressed = new Set<Member>();
  readonly #disks = new Map<Member, DiskState["found"]>();
  /** They show height 0 once. */
  readonly #emptied = new Set<Member>();
  readonly #linkedFromMs = new Map<Member, number>();
  #readings = 0;
  #firstFaultHeight = Number.POSITIVE_INFINITY;
  #height = 1;
  #lastBlockMs = 0;

  constructor(members = 4, mischief: Mischief = {}) {
    this.members = twinMembers(members);
    this.#mischief = mischief;
  }

  status(member: Member): Promise<MemberStatus | undefined> {
    this.#advance();
    const isMissing = this.#mischief.lacksOne === true && member === this.members.at(-1);
    if (this.#away.has(member) || isMissing) return Promise.resolve(undefined);
    const height = this.#emptied.delete(member) ? 0 : this.#height;
    const hasAllLinks = this.clock.nowMs() >= (this.#linkedFromMs.get(member) ?? 0);
    const { muteOne, tiredOne } = this.#mischief;
    const signers = this.members
      .filter((one) => !this.#away.has(one) && (one.name !== muteOne || one === member))
      .filter(({ name }) => name !== tiredOne || this.#height - 4 < this.#firstFaultHeight)
      .map(({ publicKey }) => publicKey);
    const ejected =
      this.#mischief.ejects === true ? [...this.#away].map(({ publicKey }) => publicKey) : [];
    return Promise.resolve({ height, isReady: true, hasAllLinks, signers, ejected });
  }

  /** Each member uses a tenth of a core, and one more KiB for each millisecond. */
  process(member: Member): Promise<ProcessReading | undefined> {
    const nowMs = this.clock.nowMs();
    const reading = { startedAtMs: 0, cpuMs: nowMs / 10, memoryBytes: 1_024 * nowMs };
    return Promise.resolve(this.#away.has(member) ? undefined : reading);
  }

  leader(): Promise<string | undefined> {
    this.#advance();
    return Promise.resolve(this.members[this.#height % this.members.length]?.publicKey);
  }

  async inject({ fault, members }: Hit): Promise<void> {
    this.#advance();
    this.#firstFaultHeight = Math.min(this.#firstFaultHeight, this.#height);
    this.log.push(`+ ${members.map(({ name }) => name).join(" ")}`);
    const hit = fault.stress === undefined ? this.#away : this.#stressed;
    if (this.#mischief.isInert !== true) for (const member of members) hit.add(member);
    if (this.#mischief.isRefused === true)
      throw new CodedError("CHAOS_FAULT", "it does not answer");
    if (fault.process?.action === "PodDelete")
      await this.clock.sleep(this.#mischief.removalMs ?? 0, new AbortController().signal);
  }

  clear({ fault, members }: Hit): Promise<void> {
    this.#advance();
    this.log.push(`- ${members.map(({ name }) => name).join(" ")}`);
    if (this.#mischief.staysAway === true) return Promise.resolve();
    const action = this.#mischief.keepsData === true ? undefined : fault.disk?.action;
    for (const member of members) {
      this.#linkedFromMs.set(member, this.clock.nowMs() + (this.#mischief.linksAfterMs ?? 0));
      if (action === "Wipe" || this.#mischief.forgets === true) this.#emptied.add(member);
      if (action === "Wipe" || action === "Damage")
        this.#disks.set(member, action === "Wipe" ? "Empty" : "Damaged");
    }
    const comeBack = (): void => {
      for (const member of members) this.#away.delete(member);
      this.#stressed.clear();
    };
    if (this.#mischief.isRefused !== true) comeBack();
    else void this.clock.sleep(5_000, new AbortController().signal).then(comeBack);
    return Promise.resolve();
  }

  beginChange(change: Change): Promise<RunningChange> {
    const last = this.#mischief.changeStopsAt ?? 2;
    let made = 0;
    const advance = (isSettled: boolean, leftMs: number) => {
      this.leftMs.push(leftMs);
      if (isSettled && made < last && ++made === 2)
        this.members = membersAfter(change, this.members);
      return Promise.resolve({ made, wanted: 2 });
    };
    this.log.push(`+ ${change}`);
    return Promise.resolve({ advance, end: () => void this.log.push(`- ${change}`) });
  }

  measure({ members }: Hit): Promise<Reading> {
    const disks = members
      .filter((one) => !this.#away.has(one))
      .map((one) => ({ found: this.#disks.get(one) ?? "Whole", lostBlocks: 0 }));
    const answering = ++this.#readings > (this.#mischief.missesReadings ?? 0) ? disks.length : 0;
    if (this.#mischief.failsReadings?.includes(this.#readings) === true)
      return Promise.reject(new CodedError("CHAOS_FAULT", "it does not answer"));
    const rttMs = answering > 0 ? 1 : 500;
    const honest = {
      signing: answering,
      convicted: 0,
      acting: this.#stressed.size + this.#away.size,
      faulty: 0,
    };
    const tallies = members.map(() => [{ counts: { cpuPercent: this.#stressed.size } }]);
    return Promise.resolve({
      answering,
      links: answering,
      rttMs,
      trips: [],
      tallies,
      disks,
      ...honest,
    });
  }

  /** Before the run one round took 9 s. While somebody is away, each node needs 300 ms to leave one. */
  rounds(member: Member): Promise<EnteredRounds | undefined> {
    const { hangsMs = 0, hidesRounds, restartsAtMs = 0 } = this.#mischief;
    const failed = (height: number, tookMs: number) => [
      { height, round: 0, atMs: 0 },
      { height, round: 1, atMs: tookMs },
    ];
    const nowMs = this.clock.nowMs();
    const rounds = [
      ...failed(1, 9_000),
      ...(this.#away.size > 0 ? failed(this.#height, 300) : []),
      ...(nowMs < restartsAtMs ? failed(this.#height + 1, 5_000) : []),
      { height: this.#height + 1, round: 0, atMs: nowMs - hangsMs },
    ];
    const isHidden = hidesRounds === true && member === this.members.at(-1);
    return Promise.resolve(isHidden ? undefined : { rounds, nowMs });
  }

  startLoad({ peakRatePerSecond }: LoadPlan): Promise<RunningLoad> {
    this.rates.push(peakRatePerSecond);
    const setRate = (ratePerSecond: number): void => void this.rates.push(ratePerSecond);
    return Promise.resolve({ setRate, stop: () => Promise.resolve({ payments: [], withheld: 0 }) });
  }

  crashes(): readonly string[] {
    return [];
  }

  chain(aboveHeight: number): Promise<ChainFacts> {
    const heights = Array.from(
      { length: this.#height - aboveHeight },
      (_, n) => aboveHeight + 1 + n,
    );
    const signers = this.members.map(({ publicKey }) => publicKey);
    const blocks = heights.map(
      (height): BlockFact => ({ height, hash: `#${height}`, isCertified: true, round: 0, signers }),
    );
    const rootOf = (height: number): string => `root ${height}`;
    const state = { height: this.#height, stateRoot: rootOf(this.#height), coins: COINS };
    return Promise.resolve({
      contents: heights.map((height) => ({
        height,
        stateRoot: rootOf(height),
        txids: [],
        convicted: [],
      })),
      members: this.members
        .filter((member) => !this.#away.has(member))
        .map((member) => ({ member, blocks, state })),
      startCoins: COINS,
    });
  }

  /** Makes the blocks that are due. */
  #advance(): void {
    const nowMs = this.clock.nowMs();
    const present = this.members.length - this.#away.size;
    const needed = this.#mischief.isFragile
      ? this.members.length
      : quorumPower(this.members.length);
    if (present < needed) this.#lastBlockMs = nowMs;
    while (nowMs - this.#lastBlockMs >= BLOCK_MS) {
      this.#height++;
      this.#lastBlockMs += BLOCK_MS;
    }
  }
}
