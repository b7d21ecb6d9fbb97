// A network for experiments that exists only in memory: it makes a block a second while enough members are there. Its
// clock is virtual, so minutes take milliseconds. It can be made to misbehave, and so can its faults.

import type { ChaosNetwork, MemberStatus, RunningLoad } from "../src/chaos/chaos-network.ts";
import type { Member } from "../src/chaos/plan/member.ts";
import type { Hit } from "../src/chaos/plan/prediction.ts";
import type { BlockFact, ChainFacts } from "../src/chaos/verdict/observations.ts";
import type { Reading } from "../src/chaos/verdict/proof.ts";
import { quorumPower } from "../src/crypto/certificate.ts";
import { CodedError } from "../src/types/errors.ts";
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
  /** Each fault is told, and then refused; its members need five seconds to come back. */
  readonly isRefused?: boolean;
  /** The chain stands still while anybody is away. */
  readonly isFragile?: boolean;
}

export class ChaosTwin implements ChaosNetwork {
  readonly clock = new VirtualClock();
  readonly members: readonly Member[];
  /** Each fault that began or ended. */
  readonly log: string[] = [];
  readonly #mischief: Mischief;
  readonly #away = new Set<Member>();
  #height = 1;
  #lastBlockMs = 0;

  constructor(members = 4, mischief: Mischief = {}) {
    this.members = twinMembers(members);
    this.#mischief = mischief;
  }

  status(member: Member): Promise<MemberStatus | undefined> {
    this.#advance();
    const status = { height: this.#height, isReady: true };
    return Promise.resolve(this.#away.has(member) ? undefined : status);
  }

  leader(): Promise<string | undefined> {
    this.#advance();
    return Promise.resolve(this.members[this.#height % this.members.length]?.publicKey);
  }

  inject({ members }: Hit): Promise<void> {
    this.#advance();
    this.log.push(`+ ${members.map(({ name }) => name).join(" ")}`);
    if (this.#mischief.isInert !== true) for (const member of members) this.#away.add(member);
    if (this.#mischief.isRefused === true)
      return Promise.reject(new CodedError("CHAOS_FAULT", "it does not answer"));
    return Promise.resolve();
  }

  clear({ members }: Hit): Promise<void> {
    this.#advance();
    this.log.push(`- ${members.map(({ name }) => name).join(" ")}`);
    if (this.#mischief.staysAway === true) return Promise.resolve();
    const comeBack = (): void => {
      for (const member of members) this.#away.delete(member);
    };
    if (this.#mischief.isRefused !== true) comeBack();
    else void this.clock.sleep(5_000, new AbortController().signal).then(comeBack);
    return Promise.resolve();
  }

  measure({ members }: Hit): Promise<Reading> {
    const answering = members.filter((one) => !this.#away.has(one)).length;
    const rttMs = answering > 0 ? 1 : 500;
    const honest = { signing: answering, convicted: 0, acting: 0, faulty: 0 };
    return Promise.resolve({ answering, links: answering, rttMs, trips: [], ...honest });
  }

  startLoad(): Promise<RunningLoad> {
    return Promise.resolve({ stop: () => Promise.resolve({ payments: [], withheld: 0 }) });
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
