// Joins and exits in the naive ledger (naive-validators.ts), recomputed from the first block each time. Shares only
// types with src/ledger.

import type { LedgerParams } from "../../src/ledger/params.ts";
import type { Validator, ValidatorSet } from "../../src/types/chain.ts";
import { hexOf, little, sha, tag } from "./naive-bytes.ts";
import { newKeysIn, type Wish } from "./naive-wishes.ts";

/** Where a number of the state has no value yet. */
const NONE = 2 ** 53 - 1;

export interface Person {
  key: string;
  /** The last key before that, and the first height at which it signed no more. */
  old?: { readonly key: string; readonly until: number };
  readonly node: string;
  readonly power: number;
  readonly owner: string;
  readonly registered: number;
  /** The block in which its key came. */
  keyed: number;
  /** Its tier, as it was asked for: 1, 10 or 100. */
  readonly bonds: number;
  bond: bigint;
  joins: number;
  leaves: number;
  guilty: number;
  /** It had to leave since it signed nothing. */
  isSilent?: boolean;
}

/** Its keys, the present one first. */
export const keysOf = ({ key, old }: Person): string[] =>
  old === undefined ? [key] : [key, old.key];

const keyAt = ({ key, old }: Person, height: number): string =>
  old !== undefined && height < old.until ? old.key : key;

interface Deed {
  readonly height: number;
  readonly convicted: readonly string[];
  readonly wishes: readonly Wish[];
  readonly silent?: string | undefined;
}

export type MemberRules = Pick<
  LedgerParams,
  | "validatorBond"
  | "minValidators"
  | "setChangesPerEpoch"
  | "maxEvidenceAgeBlocks"
  | "maxSilentBlocks"
>;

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

  constructor(genesis: readonly Founder[], rules: MemberRules) {
    this.#genesis = genesis;
    this.#rules = rules;
  }

  copy(): NaiveMembers {
    const other = new NaiveMembers(this.#genesis, this.#rules);
    other.#deeds.push(...this.#deeds);
    return other;
  }

  add(deed: Deed): void {
    const isQuiet = deed.convicted.length + deed.wishes.length === 0 && deed.silent === undefined;
    if (!isQuiet) this.#deeds.push(deed);
  }

  /** Everybody who was ever registered, sorted by key. */
  people(): Person[] {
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
    for (const { height, convicted, wishes, silent } of this.#deeds) {
      const isGuilty = (one: Person) => keysOf(one).some((key) => convicted.includes(key));
      for (const person of people.filter(isGuilty)) {
        person.guilty = height;
        person.leaves = Math.min(person.leaves, height + 2);
        person.bond -= person.bond / 20n;
      }
      const quiet = people.find(({ key }) => key === silent);
      if (quiet !== undefined) Object.assign(quiet, { leaves: height + 2, isSilent: true });
      for (const { kind, key, rest, bonds } of wishes) {
        const person = people.find((one) => one.key === key);
        if (kind === "register") {
          const [node = "", owner = ""] = rest;
          const start = { registered: height, keyed: height, joins: NONE, leaves: NONE, guilty: 0 };
          people.push({ key, node, owner, power: 1, bonds, bond: this.#worthOf(bonds), ...start });
        } else if (person !== undefined && kind === "rotate") {
          const old = { key, until: height + 2 };
          Object.assign(person, { key: rest[0], keyed: height, old });
        } else if (person !== undefined) person[kind === "ready" ? "joins" : "leaves"] = height + 2;
      }
    }
    return people.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  /** Who has to leave with this block because it has signed nothing for too long. */
  silentIn(
    { height, convicted }: Pick<Deed, "height" | "convicted">,
    lastSigned: (key: string) => number,
  ): string | undefined {
    const { maxSilentBlocks, minValidators } = this.#rules;
    if (maxSilentBlocks === 0 || (height - 1) % 60 > 0) return undefined;
    const after = this.copy();
    after.add({ height, convicted, wishes: [] });
    const then = height + 2;
    const voting = after
      .#peopleAt(height - 1)
      .filter(({ joins, leaves }) => joins <= then && then < leaves);
    const quietSince = voting.map((one) => Math.max(one.joins, ...keysOf(one).map(lastSigned)));
    const first = Math.min(...quietSince);
    const isLong = voting.length > minValidators && height - first > maxSilentBlocks;
    return isLong ? voting[quietSince.indexOf(first)]?.key : undefined;
  }

  /** Keys that leave a mark with the block of `height`, as nothing they signed can convict any more. */
  markedAt(height: number): string[] {
    const isOver = (until: number) => until + this.#rules.maxEvidenceAgeBlocks === height;
    return this.people().flatMap(({ key, node, old, leaves }) => [
      ...(isOver(leaves) ? [key, node] : []),
      ...(old !== undefined && isOver(Math.min(old.until, leaves)) ? [old.key] : []),
    ]);
  }

  /** Everybody after the block of `height`: a replaced key is forgotten once it can convict no more. */
  #peopleAt(height: number): Person[] {
    return this.people().map(({ old, ...one }) =>
      old !== undefined && old.until + this.#rules.maxEvidenceAgeBlocks > height
        ? { ...one, old }
        : one,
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
    return this.people().filter(
      ({ leaves }) => leaves + this.#rules.maxEvidenceAgeBlocks === height,
    );
  }

  /** Who is in the registry after the block of `height`. */
  known(height: number): Person[] {
    const { maxEvidenceAgeBlocks: age } = this.#rules;
    return this.#peopleAt(height).filter(({ leaves }) => leaves + age > height);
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
    const moves = this.people().flatMap(({ registered, joins, leaves, guilty, isSilent }) => [
      ...(registered > 0 && joins !== NONE ? [joins - 2] : []),
      // Only voluntary exits of members that voted count, including an exit before an ejection.
      ...(joins !== NONE && leaves !== NONE && leaves !== guilty + 2 && isSilent !== true
        ? [leaves - 2]
        : []),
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
    const after = this.copy();
    after.add({ ...deed, wishes: [] });
    const people = after.#peopleAt(height - 1);
    const of = (kind: Wish["kind"]) => wishes.filter((wish) => wish.kind === kind);
    const [registers, readies, exits] = [of("register"), of("ready"), of("exit")];
    const newKeys = wishes.flatMap(newKeysIn);
    const usedKeys = this.#used();
    if (new Set([...usedKeys, ...newKeys]).size < new Set(usedKeys).size + newKeys.length)
      return "a key that was used";
    const asking = wishes.flatMap((one) =>
      one.kind === "rotate" ? [one.key, ...one.rest] : one.key,
    );
    if (new Set(asking).size < asking.length) return "two wishes of a key";
    const find = (wish: Wish) => people.find(({ key }) => key === wish.key);
    if (registers.length > 0 && this.known(height - 1).length + registers.length > 1024)
      return "too many members";
    for (const wish of readies) {
      const person = find(wish);
      if (person === undefined || person.joins !== NONE || person.leaves !== NONE) return "ready";
      if (!recent.includes(wish.rest[0] ?? "")) return "an old block";
    }
    for (const person of of("rotate").map(find)) {
      if (person === undefined || person.joins === NONE || person.leaves !== NONE) return "rotate";
      if (person.old !== undefined) return "rotated before";
    }
    if (exits.some((wish) => (find(wish)?.leaves ?? 0) !== NONE)) return "exit";
    const leaving = exits.filter((wish) => find(wish)?.joins !== NONE).length;
    const size = after.setAt(height + 2).length;
    if (leaving > 0 && size - leaving < this.#rules.minValidators) return "too few";
    if (readies.length > 0 && size + readies.length > 256) return "too many";
    const moves = readies.length + leaving;
    const most = Math.max(
      this.#rules.setChangesPerEpoch,
      Math.floor(this.setAt(height + 1).length / 10),
    );
    return moves > 0 && this.#changes(height) + moves > most ? "too many changes" : undefined;
  }
}

/** The outpoint of a used key's marker. */
export const markOf = (key: string): string =>
  `${hexOf(sha(tag("TIME/used-key/1"), Buffer.from(key, "hex")))}/0`;
