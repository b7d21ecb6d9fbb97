// Rewards in the naive ledger (naive-ledger.ts). It keeps each block's time and signers, and recounts every slot from
// the first block. Shares only types with src/ledger.

import type { LedgerParams } from "../../src/ledger/params.ts";
import { hexOf, little, sha, tag } from "./naive-bytes.ts";
import { keysOf, type Person } from "./naive-members.ts";

interface PastBlock {
  readonly timeMs: number;
  readonly version: number;
  /** Those of its certificate, and its late precommits. */
  readonly signatures: readonly { readonly key: string; readonly height: number }[];
  /** Keys that are registered after it. */
  readonly members: readonly string[];
}

/** The next block, and what there is before it. */
export interface PayDay {
  readonly timeMs: number;
  readonly proposer: string;
  readonly slotReward: bigint;
  readonly feePot: bigint;
  /** Coins of every kind. */
  readonly all: bigint;
  /** Who is registered once the block is applied. */
  readonly people: readonly Person[];
}

export type Pay = readonly [address: string, value: bigint];

export class NaiveRewards {
  readonly #rules: LedgerParams;
  readonly #blocks: PastBlock[];

  constructor(rules: LedgerParams, blocks: readonly PastBlock[] = []) {
    this.#rules = rules;
    this.#blocks = [...blocks];
  }

  copy(): NaiveRewards {
    return new NaiveRewards(this.#rules, this.#blocks);
  }

  add(block: PastBlock): void {
    this.#blocks.push(block);
  }

  #slotOf(timeMs: number): number {
    return Math.floor((timeMs - this.#rules.genesisTimeMs) / this.#rules.rewardSlotMs);
  }

  #partsOf(one: Person): number {
    return keysOf(one).reduce((sum, key) => sum + this.#countOf(key), 0);
  }

  /** In the last block's slot. */
  #countOf(key: string): number {
    const slot = this.#slotOf(this.#blocks.at(-1)?.timeMs ?? this.#rules.genesisTimeMs);
    return this.#blocks
      .filter(({ timeMs }) => this.#slotOf(timeMs) === slot)
      .flatMap(({ signatures }) => signatures.filter((one) => one.key === key)).length;
  }

  /** The last height that a key has signed, as blocks show it; 0 for none. */
  lastSigned(key: string): number {
    let last = 0;
    for (const { signatures } of this.#blocks)
      for (const one of signatures) if (one.key === key) last = Math.max(last, one.height);
    return last;
  }

  /**
   * Their part of the validators' state. A key that has left the registry is forgotten: at once under version 2, and
   * otherwise with the next slot.
   */
  bytes(): Buffer {
    const slot = this.#slotOf(this.#blocks.at(-1)?.timeMs ?? this.#rules.genesisTimeMs);
    const first = this.#blocks.find(({ timeMs }) => this.#slotOf(timeMs) === slot);
    const last = this.#blocks.at(-1);
    const signers = this.#blocks.flatMap(({ signatures }) => signatures.map(({ key }) => key));
    const isKept = (key: string): boolean | undefined =>
      last !== undefined && last.version >= 2
        ? last.members.includes(key)
        : first?.members.includes(key) || this.#countOf(key) > 0;
    const kept = [...new Set(signers)].sort().filter(isKept);
    return Buffer.concat(
      kept.flatMap((key) => [
        Buffer.from(key, "hex"),
        little(this.#countOf(key), 4),
        little(this.lastSigned(key), 8),
      ]),
    );
  }

  /** Who gets what in the next block, and how much of it is new. */
  due(day: PayDay): { pays: Pay[]; minted: bigint } {
    const { timeMs, proposer, slotReward, feePot, all, people } = day;
    const last = this.#blocks.at(-1)?.timeMs ?? this.#rules.genesisTimeMs;
    if (this.#slotOf(timeMs) === this.#slotOf(last)) return { pays: [], minted: 0n };
    const earning = people.filter((one) => one.guilty === 0 && this.#partsOf(one) > 0);
    const room = 2n ** 64n - 1n - all;
    const minted = slotReward > room ? room : slotReward;
    const total = feePot + minted;
    if (earning.length === 0 || total === 0n) return { pays: [], minted: 0n };
    // Where bonds cost nothing, more of them earn no more.
    const tierOf = (one: Person) => (this.#rules.validatorBond === 0n ? 1 : one.bonds);
    const weightOf = (one: Person) => BigInt(this.#partsOf(one) * one.power * tierOf(one));
    const weights = earning.reduce((sum, one) => sum + weightOf(one), 0n);
    const shares = earning.map((one): Pay => [one.owner, (total * weightOf(one)) / weights]);
    const paid = shares.reduce((sum, [, value]) => sum + value, 0n);
    shares.push([people.find((one) => keysOf(one).includes(proposer))?.owner ?? "", total - paid]);
    const owners = [...new Set(shares.map(([owner]) => owner))].sort();
    const pays = owners.map((owner): Pay => {
      const own = shares.filter(([other]) => other === owner);
      return [owner, own.reduce((sum, [, value]) => sum + value, 0n)];
    });
    return { pays: pays.filter(([, value]) => value > 0n), minted };
  }
}

/** The outpoint of a block's `index`th payout. */
export const payKey = ([address, value]: Pay, height: number, index: number): string =>
  `${hexOf(sha(tag("TIME/payout/1"), little(height, 8), little(value, 8), Buffer.from(address, "hex")))}/${index}`;
