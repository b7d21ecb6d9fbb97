// Votes on members in the naive ledger (naive-validators.ts). Written from docs/reference/protocol.md#votes-on-members.
// Shares nothing with src/ledger.

import { little } from "./naive-bytes.ts";
import { WEEK_MS } from "./naive-law.ts";
import { type Motion, motionBytes, type Wish } from "./naive-wishes.ts";

const MOST_APPROVALS = 16;

export interface Backing {
  readonly key: string;
  readonly endMs: number;
  readonly motion: Motion;
}

export interface VotesEnd {
  readonly timeMs: number;
  readonly wishes: readonly Wish[];
  /** The keys of the next height's set. */
  readonly voters: readonly string[];
  /** Whether the members after the block leave nothing to decide. */
  readonly isSettled: (motion: Motion) => boolean;
}

export const isSameMotion = (a: Motion, b: Motion): boolean =>
  a.kind === b.kind && a.node === b.node && a.key === b.key;

const orderOf = ({ motion, key }: Backing): string => motionBytes(motion).toString("hex") + key;

export class NaiveVotes {
  /** In the order of the state. */
  readonly backings: readonly Backing[];

  constructor(backings: readonly Backing[] = []) {
    this.backings = backings.toSorted((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1));
  }

  has(key: string, motion: Motion): boolean {
    return this.backings.some((one) => one.key === key && isSameMotion(one.motion, motion));
  }

  /** What more than two thirds of these keys approve. Removals ascend by node key. */
  approved(voters: readonly string[]): Motion[] {
    return this.backings
      .map(({ motion }) => motion)
      .filter((motion, i, all) => all.findIndex((other) => isSameMotion(motion, other)) === i)
      .filter((one) => 3 * voters.filter((key) => this.has(key, one)).length > 2 * voters.length);
  }

  /** Why this key may not vote so in the next block, whatever the members. */
  fault({ key, motion, revokes }: Wish, voters: readonly string[]): string | undefined {
    if (motion === undefined) return undefined;
    if (!voters.includes(key)) return "vote of no validator";
    if (revokes === true) return this.has(key, motion) ? undefined : "nothing to revoke";
    if (this.has(key, motion)) return "vote again";
    const own = this.backings.filter((one) => one.key === key);
    return own.length < MOST_APPROVALS ? undefined : "too many votes";
  }

  after({ timeMs, wishes, voters, isSettled }: VotesEnd): NaiveVotes {
    let all = this.backings;
    for (const { key, motion, revokes } of wishes) {
      if (motion === undefined) continue;
      all = all.filter((one) => one.key !== key || !isSameMotion(one.motion, motion));
      if (revokes !== true) all = [...all, { key, motion, endMs: timeMs + WEEK_MS }];
    }
    return new NaiveVotes(
      all.filter((one) => timeMs < one.endMs && voters.includes(one.key) && !isSettled(one.motion)),
    );
  }

  /** The last field of the rule state. Undefined if it is absent. */
  bytes(): Buffer | undefined {
    if (this.backings.length === 0) return undefined;
    return Buffer.concat(
      this.backings.flatMap(({ key, endMs, motion }) => [
        Buffer.from(key, "hex"),
        little(endMs, 8),
        motionBytes(motion),
      ]),
    );
  }
}
