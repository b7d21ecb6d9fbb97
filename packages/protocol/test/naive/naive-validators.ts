// The validators of the naive ledger (naive-ledger.ts). It keeps only the chain's history, and recomputes every result
// from the start. Shares only types with src/ledger.

import type { Block, Validator, ValidatorSet } from "../../src/types/chain.ts";
import type { Evidence, SignedStatement } from "../../src/types/evidence.ts";
import type { verifyByOpenSsl } from "../crypto/verify-openssl.ts";
import { container, hexOf, little, sha, tag } from "./naive-bytes.ts";
import type { Law } from "./naive-law.ts";
import {
  type Deed,
  type Founder,
  keysOf,
  type MemberRules,
  NaiveMembers,
} from "./naive-members.ts";
import { NaiveVotes } from "./naive-votes.ts";
import { type Claim, type Wish, wishIn } from "./naive-wishes.ts";

const memberBytes = (v: Validator): Buffer =>
  Buffer.concat([v.publicKey, v.nodeKey, little(v.power, 4)]);
export const setHash = (set: ValidatorSet): Buffer =>
  sha(tag("TIME/valset/1"), ...set.map(memberBytes));

const statementBytes = (s: SignedStatement): Buffer =>
  Buffer.concat([little(s.validRound + 1, 4), s.blockHash, s.signature]);

/** The leaf of the evidence root. */
export const naiveEvidenceId = (e: Evidence): Buffer =>
  sha(
    tag("TIME/evidence/1"),
    little(["", "doublePrevote", "doublePrecommit", "doubleProposal"].indexOf(e.kind), 1),
    e.publicKey,
    little(e.height, 8),
    little(e.round, 4),
    statementBytes(e.first),
    statementBytes(e.second),
  );

interface Slot {
  failures: number;
  through: number;
}

export const wishesIn = ({ transactions }: Pick<Block, "transactions">): Wish[] =>
  transactions.flatMap(({ body }) => wishIn(body.payload) ?? []);

export class NaiveValidators {
  readonly #genesis: readonly Founder[];
  readonly #rules: MemberRules;
  #members: NaiveMembers;
  votes = new NaiveVotes();
  /** By height; that of genesis is 0. */
  readonly hashes: string[];
  /** By height, from 1: leader keys in order. */
  readonly #orders: string[][] = [[]];
  /** By height, from 1: the round of the certificate in the block. */
  readonly #rounds: (number | undefined)[] = [undefined];

  constructor(genesis: readonly Founder[], genesisHash: string, rules: MemberRules) {
    this.#genesis = genesis;
    this.#rules = rules;
    this.#members = new NaiveMembers(genesis, rules);
    this.hashes = [genesisHash];
  }

  copy(): NaiveValidators {
    const other = new NaiveValidators(this.#genesis, this.hashes[0] ?? "", this.#rules);
    other.#members = this.#members.copy();
    other.votes = this.votes;
    other.hashes.push(...this.hashes.slice(1));
    other.#orders.push(...this.#orders.slice(1));
    other.#rounds.push(...this.#rounds.slice(1));
    return other;
  }

  get #height(): number {
    return this.#rounds.length - 1;
  }

  get members(): NaiveMembers {
    return this.#members;
  }

  /** Adds a block, whose hash follows once its root is known. */
  advance(
    block: Pick<Block, "lastCommit" | "evidence" | "transactions"> & {
      readonly header: { readonly timestampMs: number };
    },
    law: Law,
    lastSigned: (key: string) => number,
  ): void {
    this.#orders.push(this.leaders());
    this.#members.add(this.#deedOf(block, law, lastSigned));
    this.#rounds.push(block.lastCommit?.round);
    this.votes = this.votes.after({
      timeMs: block.header.timestampMs,
      wishes: wishesIn(block),
      voters: this.keysAt(this.#height + 1),
      isSettled: (motion) => this.#members.isSettled(motion),
    });
  }

  #deedOf(
    block: Pick<Block, "evidence" | "transactions">,
    law: Law,
    lastSigned: (key: string) => number,
  ): Deed {
    const convicted = block.evidence.map(({ publicKey }) => hexOf(publicKey));
    const deed = { height: this.#height + 1, law, convicted, wishes: wishesIn(block) };
    const approved = this.votes.approved(this.keysAt(deed.height + 1));
    const begun = { ...deed, approved, silent: this.#members.silentIn(deed, lastSigned) };
    return { ...begun, removed: this.#members.removedIn(begun, lastSigned) };
  }

  keysAt(height: number): string[] {
    return this.setAt(height).map(({ publicKey }) => hexOf(publicKey));
  }

  setAt(height: number): ValidatorSet {
    return this.#members.setAt(height);
  }

  /** What is wrong with what the next block's transactions ask for. */
  wishFault(
    block: Pick<Block, "evidence" | "transactions">,
    law: Law,
    lastSigned: (key: string) => number,
  ): string | undefined {
    const recent = [...this.hashes.slice(-20), ...law.checkpoints];
    for (const wish of wishesIn(block)) {
      if (law.rulesVersion < 3 && (wish.kind === "member" || wish.kind === "withdraw"))
        return `${wish.kind} before version 3`;
      const fault = this.votes.fault(wish, this.keysAt(this.#height + 2));
      if (fault !== undefined) return fault;
    }
    return this.#members.fault(this.#deedOf(block, law, lastSigned), recent);
  }

  /** Why the next block may not convict for this header. `lastMs` is the time of the last block. */
  claimFault({ height, timeMs, sets }: Claim, law: Law, lastMs: number): string | undefined {
    if (law.rulesVersion < 2) return "report under version 1";
    if (height > this.#height + 1) return timeMs > lastMs ? "report of the future" : undefined;
    if (height < 1 || height < law.oldest) return "report too old";
    const real = [height, height + 1].map((at) => hexOf(setHash(this.setAt(at))));
    return sets === real.join("") ? "report of a possible header" : undefined;
  }

  /** Keys that lead the next height, in order. */
  leaders(): string[] {
    const height = this.#height + 1;
    const set = this.setAt(height);
    const seed = Buffer.from(this.#seedOf(Math.floor((height - 1) / 60)), "hex");
    const rankOf = (key: string) =>
      hexOf(sha(tag("TIME/leader/1"), seed, Buffer.from(key, "hex"))) + key;
    const keys = set.map((v) => hexOf(v.publicKey));
    const order = keys.sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
    const jailed = this.#members.guiltyAt(height);
    const due = [...this.#slots()].filter(([, slot]) => slot.through >= height);
    due.sort(([a, x], [b, y]) => y.failures - x.failures || (a < b ? -1 : 1));
    const present = due.map(([key]) => key).filter((key) => keys.includes(key));
    const out = [...jailed, ...present.slice(0, Math.floor((set.length - 1) / 3))];
    const eligible = order.filter((key) => !out.includes(key));
    const newcomers = this.#members.newcomersAt(height);
    const known = eligible.filter((key) => !newcomers.includes(key));
    if (known.length > Math.floor((set.length - 1) / 3)) return known;
    return eligible.length === 0 ? order : eligible;
  }

  #seedOf(epoch: number): string {
    return this.hashes[Math.max(0, (epoch - 1) * 60)] ?? "";
  }

  #slots(): Map<string, Slot> {
    const slots = new Map<string, Slot>();
    for (let at = 2; at <= this.#height; at++) {
      const order = this.#orders[at - 1] ?? [];
      const decided = this.#rounds[at] ?? 0;
      const leader = (round: number) => order[(at - 1 + round) % order.length] ?? "";
      for (let round = 0; round < decided; round++) {
        const failures = Math.min(6, (slots.get(leader(round))?.failures ?? 0) + 1);
        const skip = Math.min(64, 2 ** failures);
        slots.set(leader(round), { failures, through: failures > 1 ? at + skip : 0 });
      }
      slots.delete(leader(decided));
    }
    const members = this.setAt(this.#height + 2).map((v) => hexOf(v.publicKey));
    for (const key of slots.keys()) if (!members.includes(key)) slots.delete(key);
    return new Map([...slots].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** What the state root covers of the validators after the last block, with how often who has signed. */
  hash(signerCounts: Buffer, ruleState: Buffer | undefined): Buffer {
    const height = this.#height;
    const last = this.setAt(height);
    const places = (this.#orders[height] ?? []).map((key) =>
      little(
        last.findIndex((v) => hexOf(v.publicKey) === key),
        2,
      ),
    );
    const slots = [...this.#slots()].map(([key, { failures, through }]) =>
      Buffer.concat([Buffer.from(key, "hex"), little(failures, 1), little(through, 8)]),
    );
    const recent = this.hashes.slice(Math.max(0, height - 19), height).reverse();
    const [members, changes] = this.#members.bytes(height);
    const epoch = Math.floor((height - 1) / 60);
    const state = container(
      [members],
      changes,
      [Buffer.from(recent.join(""), "hex")],
      [Buffer.concat(places)],
      [Buffer.concat(slots)],
      [signerCounts],
      Buffer.from(this.#seedOf(epoch), "hex"),
      Buffer.from(this.#seedOf(epoch + 1), "hex"),
      ...(ruleState === undefined ? [] : [[ruleState] as const]),
    );
    return sha(tag("TIME/vstate/3"), state);
  }

  /** What is wrong with a block's evidence. */
  fault(
    evidence: readonly Evidence[],
    rules: Law & { readonly verify: typeof verifyByOpenSsl },
  ): string | undefined {
    const height = this.#height + 1;
    if (evidence.length * 245 > Math.floor(rules.maxBlockBytes / 10)) return "evidence size";
    if (evidence.length > 256) return "evidence count";
    const seen: string[] = [];
    const people = this.#members.people();
    const left = new Set(this.setAt(height + 1).map((v) => hexOf(v.nodeKey)));
    const guilty = new Set(people.flatMap((one) => (one.guilty > 0 ? [one.node] : [])));
    for (const e of evidence) {
      const key = hexOf(e.publicKey);
      if (seen.some((other) => other >= key)) return "evidence order";
      seen.push(key);
      const node = people.find((one) => keysOf(one).includes(key))?.node ?? "";
      left.delete(node);
      if (guilty.has(node)) return "evidence again";
      guilty.add(node);
      if (!this.setAt(e.height).some((v) => hexOf(v.publicKey) === key)) return "evidence key";
      if (e.height < 1 || e.height >= height) return "evidence height";
      if (e.height < rules.oldest) return "evidence too old";
      const isProposal = e.kind === "doubleProposal";
      const sameRound = e.first.validRound === e.second.validRound;
      const sameHash = hexOf(e.first.blockHash) === hexOf(e.second.blockHash);
      if (sameHash && (sameRound || !isProposal)) return "evidence of one value";
      for (const s of [e.first, e.second]) {
        const place = [little(e.height, 8), little(e.round, 4)];
        const message = isProposal
          ? [tag("TIME/proposal/1"), rules.genesisHash, ...place, little(s.validRound + 1, 4)]
          : [
              tag("TIME/vote/1"),
              rules.genesisHash,
              little(e.kind === "doublePrevote" ? 1 : 2, 1),
              ...place,
            ];
        const bytes = Buffer.concat([...message, s.blockHash]);
        if (!rules.verify(s.signature, bytes, e.publicKey)) return "evidence signature";
      }
    }
    return evidence.length > 0 && left.size === 0 ? "evidence against all" : undefined;
  }
}
