// Joins and exits in the naive ledger (naive-validators.ts), recomputed from the first block each time. Shares only
// types with src/ledger.

import type { LedgerParams } from "../../src/ledger/params.ts";
import type { Validator, ValidatorSet } from "../../src/types/chain.ts";
import { hexOf, little, sha, tag } from "./naive-bytes.ts";
import type { Law } from "./naive-law.ts";
import { isSameMotion } from "./naive-votes.ts";
import { type Motion, newKeysIn, type Wish } from "./naive-wishes.ts";

/** Where a number of the state has no value yet. */
const NONE = 2 ** 53 - 1;

export interface Person {
  key: string;
  /** The last key before that, and the first height at which it signed no more. */
  old?: { readonly key: string; readonly until: number };
  readonly node: string;
  readonly power: number;
  owner: string;
  readonly registered: number;
  /** The block in which its key came. */
  keyed: number;
  /** Its tier, as it was asked for: 1, 10 or 100. */
  readonly bonds: number;
  bond: bigint;
  joins: number;
  leaves: number;
  guilty: number;
  /** The block of its exit, withdrawal or removal by vote. */
  exited?: number;
}

/** Its keys, the present one first. */
export const keysOf = ({ key, old }: Person): string[] =>
  old === undefined ? [key] : [key, old.key];

const keyAt = ({ key, old }: Person, height: number): string =>
  old !== undefined && height < old.until ? old.key : key;

export interface Deed {
  readonly height: number;
  readonly law: Law;
  readonly convicted: readonly string[];
  readonly wishes: readonly Wish[];
  readonly silent?: string | undefined;
  /** What a quorum has approved before this block, and the node keys that leave for that reason. */
  readonly approved?: readonly Motion[];
  readonly removed?: readonly string[];
}

export type MemberRules = Pick<LedgerParams, "validatorBond">;

export const addressOf = (key: string): string => hexOf(sha(Buffer.from(key, "hex"))).slice(0, 40);

function convict(person: Person, height: number): void {
  person.guilty = height;
  person.leaves = Math.min(person.leaves, height + 2);
  person.bond -= person.bond / 20n;
}

function leave(person: Person, height: number): void {
  person.leaves = height + 2;
  person.exited = height;
}

/** A validator of the genesis, and who has locked its bond, if anybody has. */
export interface Founder extends Validator {
  readonly owner?: Uint8Array | undefined;
  readonly bonds?: number | undefined;
}

export class NaiveMembers {
  readonly #genesis: readonly Founder[];
  readonly #rules: MemberRules;
  /** Of blocks in which anything happened. */
  readonly #deeds: Deed[] = [];
  /** By height: the oldest evidence height of that block. */
  #oldest: number[] = [];
  /** The result of people(), until the next deed. */
  #people: readonly Person[] | undefined;

  constructor(genesis: readonly Founder[], rules: MemberRules) {
    this.#genesis = genesis;
    this.#rules = rules;
  }

  copy(): NaiveMembers {
    const other = new NaiveMembers(this.#genesis, this.#rules);
    other.#deeds.push(...this.#deeds);
    other.#oldest = [...this.#oldest];
    other.#people = this.#people;
    return other;
  }

  add(deed: Deed): void {
    const { convicted, wishes, removed = [], silent } = deed;
    const isQuiet = convicted.length + wishes.length + removed.length === 0 && silent === undefined;
    this.#oldest[deed.height] = deed.law.oldest;
    if (isQuiet && !deed.law.isNew) return;
    this.#deeds.push(deed);
    this.#people = undefined;
  }

  /** Whether no evidence below `until` counts any more in the block of `height`. */
  #isPast(until: number, height: number): boolean {
    return (this.#oldest[height] ?? -Infinity) >= until;
  }

  /** Whether that is so for the first time. */
  #passes(until: number, height: number): boolean {
    return this.#isPast(until, height) && !this.#isPast(until, height - 1);
  }

  /** Everybody who was ever registered, sorted by key. */
  people(): readonly Person[] {
    this.#people ??= this.#replay();
    return this.#people;
  }

  #replay(): Person[] {
    const people = this.#genesis.map(
      ({ publicKey, nodeKey, power, owner, bonds = 1 }): Person => ({
        key: hexOf(publicKey),
        node: hexOf(nodeKey),
        power,
        owner: owner === undefined ? hexOf(sha(publicKey)).slice(0, 40) : hexOf(owner),
        registered: 0,
        keyed: 0,
        bonds,
        bond: owner === undefined ? 0n : this.#worthOf(bonds),
        joins: 0,
        leaves: NONE,
        guilty: 0,
      }),
    );
    for (const deed of this.#deeds) {
      const { height, convicted, wishes, silent, removed = [], law } = deed;
      if (law.isNew) for (const person of people) this.#follow(person, deed);
      const isGuilty = (one: Person) => keysOf(one).some((key) => convicted.includes(key));
      for (const person of people.filter(isGuilty)) convict(person, height);
      const quiet = people.find(({ key }) => key === silent);
      if (quiet !== undefined) quiet.leaves = height + 2;
      for (const person of people) if (removed.includes(person.node)) leave(person, height);
      for (const wish of wishes) this.#grant(wish, people, deed);
    }
    return people.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  #grant({ kind, key, rest, bonds }: Wish, people: Person[], deed: Deed): void {
    const { height } = deed;
    if (kind === "register") {
      const [node = "", owner = ""] = rest;
      const start = { registered: height, keyed: height, joins: NONE, leaves: NONE, guilty: 0 };
      people.push({ key, node, owner, power: 1, bonds, bond: this.#worthOf(bonds), ...start });
      return;
    }
    const person = people.find((one) =>
      kind === "withdraw" ? one.node === rest[0] : keysOf(one).includes(key),
    );
    if (person === undefined) return;
    if (kind === "report") convict(person, height);
    if (kind === "ready") person.joins = height + 2;
    if (kind === "exit" || kind === "withdraw") leave(person, height);
    if (kind !== "rotate") return;
    Object.assign(person, { key: rest[0], keyed: height, old: { key, until: height + 2 } });
    this.#follow(person, deed);
  }

  /** The owner follows the key. */
  #follow(person: Person, { height, law }: Deed): void {
    const { old, owner, registered, bond } = person;
    const isOfOldKey =
      old !== undefined && !this.#isPast(old.until, height - 1) && owner === addressOf(old.key);
    const isUnbonded = registered === 0 && bond === 0n && this.#rules.validatorBond > 0n;
    if (law.rulesVersion >= 2 && (isOfOldKey || isUnbonded)) person.owner = addressOf(person.key);
  }

  /** Who has to leave with this block because it has signed nothing for too long. */
  silentIn(
    { height, convicted, law }: Omit<Deed, "wishes">,
    lastSigned: (key: string) => number,
  ): string | undefined {
    const { maxSilentBlocks, minValidators, silentBelow } = law;
    if (maxSilentBlocks === 0 || (height - 1) % 60 > 0) return undefined;
    const after = this.copy();
    after.add({ height, convicted, law, wishes: [] });
    const then = height + 2;
    const voting = after
      .#peopleAt(height - 1)
      .filter(({ joins, leaves }) => joins <= then && then < leaves);
    const quietSince = voting.map((one) => Math.max(one.joins, ...keysOf(one).map(lastSigned)));
    const first = Math.min(...quietSince);
    const isLong = height - first > maxSilentBlocks && first < silentBelow;
    return isLong && voting.length > minValidators
      ? voting[quietSince.indexOf(first)]?.key
      : undefined;
  }

  /** The node keys of the approved removals that the limits allow. */
  removedIn(deed: Deed, lastSigned: (key: string) => number): string[] {
    const removed: string[] = [];
    for (const { node } of deed.approved?.filter(({ kind }) => kind === "remove") ?? []) {
      const before = this.copy();
      before.add({ ...deed, wishes: [], removed: [...removed] });
      const person = before.people().find((one) => one.node === node && one.leaves === NONE);
      if (person === undefined || before.#exitFault(person, deed) !== undefined) continue;
      const others = before
        .#peopleAt(deed.height - 1)
        .filter((one) => one.node !== node && stays(one, deed.height));
      const isRecent = (at: number): boolean => at > 0 && at >= deed.height - 21;
      const signing = others.filter((one) => keysOf(one).map(lastSigned).some(isRecent));
      const needsSigners = deed.law.rulesVersion >= 4 && person.joins !== NONE;
      if (!needsSigners || 3 * signing.length > 2 * others.length) removed.push(node);
    }
    return removed;
  }

  /** Whether the approvals of a motion end. */
  isSettled({ kind, node, key }: Motion): boolean {
    const person = this.people().find((one) => one.node === node);
    if (person === undefined) return false;
    if (person.leaves !== NONE) return true;
    return kind === "admit" && (person.joins !== NONE || person.key !== key);
  }

  /** Keys that leave a mark with the block of `height`, as nothing they signed can convict any more. */
  markedAt(height: number): string[] {
    const isOver = (until: number) => this.#passes(until, height);
    return this.people().flatMap(({ key, node, old, leaves }) => [
      ...(isOver(leaves) ? [key, node] : []),
      ...(old !== undefined && isOver(Math.min(old.until, leaves)) ? [old.key] : []),
    ]);
  }

  /** Everybody after the block of `height`: a replaced key is forgotten once it can convict no more. */
  #peopleAt(height: number): Person[] {
    return this.people().map(({ old, ...one }) =>
      old !== undefined && !this.#isPast(old.until, height) ? { ...one, old } : one,
    );
  }

  /** Every key that was ever a validator's or its node's. */
  #used(): string[] {
    const founders = this.#genesis.flatMap(({ publicKey, nodeKey }) => [publicKey, nodeKey]);
    const wishes = this.#deeds.flatMap((deed) => deed.wishes);
    return [...founders.map(hexOf), ...wishes.flatMap(newKeysIn)];
  }

  /** Those that a block of `height` pays off: from then on nothing is left of them but their marks. */
  paidOffAt(height: number): Person[] {
    return this.people().filter(({ leaves }) => this.#passes(leaves, height));
  }

  /** Who is in the registry after the block of `height`. */
  known(height: number): Person[] {
    return this.#peopleAt(height).filter(({ leaves }) => !this.#isPast(leaves, height));
  }

  bonds(height: number): bigint {
    return this.known(height).reduce((sum, { bond }) => sum + bond, 0n);
  }

  /** Of all bonds, whatever became of the rest. */
  burned(): bigint {
    const guilty = this.people().filter((one) => one.guilty > 0 && one.bond > 0n);
    return guilty.reduce((sum, { bonds }) => sum + this.#worthOf(bonds) / 20n, 0n);
  }

  #worthOf(bonds: number): bigint {
    return BigInt(bonds) * this.#rules.validatorBond;
  }

  setAt(height: number): ValidatorSet {
    return this.people()
      .filter(({ joins, leaves }) => joins <= height && height < leaves)
      .map((one) => ({ ...one, key: keyAt(one, height) }))
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .map(({ key, node, power }) => ({
        publicKey: Buffer.from(key, "hex"),
        nodeKey: Buffer.from(node, "hex"),
        power,
      }));
  }

  /** Joins and exits of blocks up to `height`, in its epoch. */
  #changes(height: number): number {
    const epochOf = (at: number) => Math.floor((at - 1) / 60);
    const moves = this.people().flatMap(({ registered, joins, exited }) => [
      ...(registered > 0 && joins !== NONE ? [joins - 2] : []),
      // Only voluntary exits of members that voted count, including an exit before an ejection.
      ...(joins !== NONE && exited !== undefined ? [exited] : []),
    ]);
    return moves.filter((at) => at <= height && epochOf(at) === epochOf(height)).length;
  }

  /** The first height at which somebody may lead: of the first epoch whose seed came after its key. */
  #leads({ keyed }: Person): number {
    if (keyed === 0) return 0;
    let epoch = 0;
    while ((epoch - 1) * 60 <= keyed) epoch++;
    return epoch * 60 + 1;
  }

  newcomersAt(height: number): string[] {
    return this.people().flatMap((one) => (this.#leads(one) > height ? [keyAt(one, height)] : []));
  }

  guiltyAt(height: number): string[] {
    return this.people().flatMap((one) => (one.guilty > 0 ? [keyAt(one, height)] : []));
  }

  /** Two parts of the state's bytes after the block of `height`: the members, and the count of changes. */
  bytes(height: number): [members: Buffer, changes: Buffer] {
    const members = this.known(height).map((one) =>
      Buffer.concat([
        Buffer.from(one.key + one.node, "hex"),
        little(one.power, 4),
        ...[one.joins, one.leaves, this.#leads(one), one.guilty].map((at) => little(at, 8)),
        little(one.bond, 8),
        Buffer.from(one.owner, "hex"),
        Buffer.from(one.old?.key ?? "00".repeat(32), "hex"),
        little(one.old?.until ?? 0, 8),
      ]),
    );
    return [Buffer.concat(members), little(this.#changes(height), 2)];
  }

  /** What is wrong with the wishes of a block; `recent`: hashes of the blocks that may be named. */
  fault(deed: Deed, recent: readonly string[]): string | undefined {
    const { height, wishes } = deed;
    const newKeys = wishes.flatMap(newKeysIn);
    const usedKeys = this.#used();
    if (new Set([...usedKeys, ...newKeys]).size < new Set(usedKeys).size + newKeys.length)
      return "a key that was used";
    const asking = wishes
      .filter(({ kind }) => kind !== "report")
      .flatMap((one) => (one.kind === "rotate" ? [one.key, ...one.rest] : one.key));
    if (new Set(asking).size < asking.length) return "two wishes of a key";
    const registers = wishes.filter(({ kind }) => kind === "register").length;
    if (registers > 0 && this.known(height - 1).length + registers > 1024)
      return "too many members";
    for (const [i, wish] of wishes.entries()) {
      const before = this.copy();
      before.add({ ...deed, wishes: wishes.slice(0, i) });
      const fault = before.#wishFault(wish, deed, recent);
      if (fault !== undefined) return fault;
    }
    return undefined;
  }

  /** Judges one wish. The earlier ones of its block are granted already. */
  #wishFault(wish: Wish, deed: Deed, recent: readonly string[]): string | undefined {
    const { height } = deed;
    const { kind, key, motion } = wish;
    if (motion !== undefined) return wish.revokes ? undefined : this.#motionFault(motion, deed);
    if (kind === "approve") return undefined;
    if (kind === "register")
      return isAdmitted(key, wish.rest[0] ?? "", deed) ? undefined : "register without votes";
    const people = this.known(height - 1);
    if (kind === "report") {
      const person = people.find((one) => keysOf(one).includes(key));
      if (person === undefined) return "report of no member";
      if (person.guilty > 0) return "report again";
      return stays(person, height) && this.#staying(height) <= 1 ? "report against all" : undefined;
    }
    const person = people.find((one) =>
      kind === "withdraw" ? one.node === wish.rest[0] : one.key === key,
    );
    if (person === undefined || person.leaves !== NONE) return kind;
    if (kind === "withdraw" && person.owner !== addressOf(key)) return "withdraw of no owner";
    if (kind === "rotate") {
      if (person.joins === NONE) return "rotate";
      return person.old === undefined ? undefined : "rotated before";
    }
    if (kind !== "ready") return this.#exitFault(person, deed);
    if (person.joins !== NONE) return "ready";
    if (!recent.includes(wish.rest[0] ?? "")) return "an old block";
    if (!isAdmitted(key, person.node, deed)) return "ready without votes";
    const left = people.filter(({ exited, joins }) => exited === height && joins !== NONE);
    if (this.setAt(height + 2).length + left.length >= 256) return "too many";
    return this.#paceFault(deed);
  }

  #motionFault(motion: Motion, { law }: Deed): string | undefined {
    const isMember = this.people().some(({ node }) => node === motion.node);
    const isOpen = isMember && !this.isSettled(motion);
    if (motion.kind === "remove") return isOpen ? undefined : "removal of no member";
    if (!law.admitsByVote) return "admission where a key admits";
    const isUnused = this.#used().every((key) => key !== motion.key && key !== motion.node);
    return isOpen || isUnused ? undefined : "admission of used keys";
  }

  /** A join frees no capacity, not even for the withdrawal of the same member. */
  #staying(height: number): number {
    const people = this.people();
    const fleeting = people.filter(
      ({ joins, exited }) => joins === height + 2 && exited === height,
    );
    return people.filter((one) => stays(one, height)).length - fleeting.length;
  }

  #exitFault({ joins }: Person, deed: Deed): string | undefined {
    if (joins === NONE) return undefined;
    const isTooFew = this.#staying(deed.height) <= deed.law.minValidators;
    return isTooFew ? "too few" : this.#paceFault(deed);
  }

  #paceFault({ height, law }: Deed): string | undefined {
    const most = Math.max(law.setChangesPerEpoch, Math.floor(this.setAt(height + 1).length / 10));
    return this.#changes(height) >= most ? "too many changes" : undefined;
  }
}

/** Whether it votes before and after the changes of the block of `height`. */
const stays = ({ joins, leaves }: Person, height: number): boolean =>
  joins < height + 2 && height + 2 < leaves;

const isAdmitted = (key: string, node: string, { law, approved = [] }: Deed): boolean =>
  !law.admitsByVote || approved.some((one) => isSameMotion(one, { kind: "admit", node, key }));

/** The outpoint of a used key's mark. */
export const markOf = (key: string): string =>
  `${hexOf(sha(tag("TIME/used-key/1"), Buffer.from(key, "hex")))}/0`;
