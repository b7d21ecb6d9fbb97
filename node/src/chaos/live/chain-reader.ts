// Reads what every member holds at the end of a run: its blocks with their certificates, and its state. A member's
// word is not enough for a certificate: the signatures are verified here.

import * as z from "zod";
import { fromHex, toHex } from "../../codec/hex.ts";
import { voteSignBytes } from "../../codec/sign-bytes.ts";
import { quorumPower } from "../../crypto/certificate.ts";
import { verifySignature } from "../../crypto/verify/verify.ts";
import { type Genesis, genesisHashOf } from "../../genesis.ts";
import { BURNED_PART } from "../../ledger/block-members.ts";
import { PRECOMMIT } from "../../types/chain.ts";
import { CodedError } from "../../types/errors.ts";
import { bondOfTier, tierOfBond } from "../../types/tiers.ts";
import type { Member } from "../plan/member.ts";
import { askAll, listOf, type Question } from "../rpc-batch.ts";
import type {
  BlockContent,
  BlockFact,
  ChainFacts,
  MemberFacts,
  StateFact,
} from "../verdict/observations.ts";

const Commit = z.object({
  height: z.int(),
  round: z.int(),
  blockhash: z.string(),
  validators: z.int(),
  signers: listOf(z.object({ publicKey: z.string(), signature: z.string() })),
});
type Commit = z.output<typeof Commit>;

const Block = z.object({
  height: z.int(),
  timeMs: z.int(),
  stateroot: z.string(),
  tx: listOf(z.string()),
  evidence: listOf(z.object({ publicKey: z.string() })),
});
type Block = z.output<typeof Block>;

/** A reward is shared by the signatures in earlier blocks, and the first of those are in block 2. */
const FIRST_PAYING_HEIGHT = 3;
/** For a member that is behind, the rewards of so many blocks before the run are looked up. */
const MAX_LAG_BLOCKS = 1_000;
const BLOCKS_AT_ONCE = 1_000;
const STATE_TRIES = 100;

const Satoshi = z.object({ satoshi: z.string().transform((text) => BigInt(text)) });
const Info = z.object({ blocks: z.int(), stateroot: z.string(), supply: Satoshi, feePot: Satoshi });
const Validators = z.object({
  height: z.int(),
  members: listOf(
    z.object({
      publicKey: z.string(),
      bond: Satoshi,
      from: z.int().optional(),
      until: z.int().optional(),
    }),
  ),
});

interface State extends StateFact {
  /** By validator key. */
  readonly bonds: ReadonlyMap<string, bigint>;
  /** The chain's list: each votes from one height on, and no more at another. */
  readonly terms: z.output<typeof Validators>["members"];
}

/** Where a member is asked. */
export interface MemberUrl {
  readonly member: Member;
  readonly url: string;
}

/** The questions of a method for all heights from one to another. One by one, because a member may claim any height. */
function* heights(method: string, from: number, to: number): Generator<Question> {
  for (let height = from; height <= to; height++) yield { method, params: [height] };
}

const contentOf = ({ height, stateroot, tx, evidence }: Block): BlockContent => ({
  height,
  stateRoot: stateroot,
  txids: tx,
  convicted: evidence.map(({ publicKey }) => publicKey),
});

export class ChainReader {
  /** The coins when the run began, and the bonds among them. */
  #start: Pick<State, "height" | "coins" | "bonds">;
  readonly #genesis: Genesis;
  readonly #genesisHash: Uint8Array;
  readonly #validators = new Set<string>();
  /** Members hold mostly the same signatures. */
  readonly #verified = new Map<string, boolean>();

  /** @param validators who vote when the run begins. */
  constructor(genesis: Genesis, validators: readonly Member[]) {
    const coins = genesis.allocations.reduce((sum, { amount }) => sum + amount, 0n);
    // Without an owner nobody has locked a bond, so a conviction burns nothing.
    const unbonded = genesis.validators.filter(({ owner }) => owner === undefined);
    const bonds = new Map(unbonded.map(({ publicKey }) => [toHex(publicKey), 0n]));
    this.#start = { height: 0, coins, bonds };
    this.#genesis = genesis;
    this.#genesisHash = genesisHashOf(genesis);
    this.admit(validators);
  }

  /** Only the signatures of admitted validators count, whoever else a member's list names. */
  admit(validators: readonly Member[]): void {
    for (const { publicKey } of validators) this.#validators.add(publicKey);
  }

  /** For a chain with a past: rewards have added to the genesis's coins, and convictions have burned some. */
  async startFrom(url: string): Promise<void> {
    this.#start = await this.#state(url);
  }

  /** Members that do not answer have no row. */
  async read(members: readonly MemberUrl[], aboveHeight: number): Promise<ChainFacts> {
    const read = await Promise.all(
      members.map((one) => this.#membersFacts(one, aboveHeight + 1).catch(() => undefined)),
    );
    const answering = read.flatMap((facts) => facts ?? []);
    const last = Math.max(0, ...answering.map(({ state }) => state.height));
    // A member that is behind does not have all of them.
    const whole = answering.find(({ state }) => state.height === last);
    const source = members.find(({ member }) => member === whole?.member);
    const begin = Math.min(this.#start.height, aboveHeight);
    const lowest = Math.min(begin, ...answering.map(({ state }) => state.height));
    const first = Math.max(1, lowest, begin - MAX_LAG_BLOCKS);
    const blocks =
      source === undefined ? [] : await askAll(source.url, heights("getblock", first, last), Block);
    const contents = blocks.filter(({ height }) => height > aboveHeight).map(contentOf);
    const counted = answering.map(({ state, ...facts }) => {
      const minted = this.#minted(blocks, state.height) - this.#minted(blocks, this.#start.height);
      const coins = state.coins + this.#burned(contents, state) - minted;
      return { ...facts, state: { ...state, coins } };
    });
    return { contents, members: counted, startCoins: this.#start.coins };
  }

  /** The rewards that the genesis allows these blocks, up to a height: one for each block that begins a slot. */
  #minted(blocks: readonly Block[], upTo: number): bigint {
    const { timeMs, parameters } = this.#genesis;
    const slots = blocks.map((block) =>
      Math.floor((block.timeMs - timeMs) / parameters.rewardSlotMs),
    );
    const paying = blocks.filter(
      ({ height }, place) =>
        place > 0 &&
        height >= FIRST_PAYING_HEIGHT &&
        height <= upTo &&
        slots[place] !== slots[place - 1],
    );
    return BigInt(paying.length) * parameters.slotReward;
  }

  /** By the convictions of the run, up to this state. One that has joined since the start locked the bond of its tier. */
  #burned(contents: readonly BlockContent[], { height: upTo, bonds: left }: State): bigint {
    const { validatorBond } = this.#genesis.parameters;
    const lockedBy = (key: string): bigint =>
      this.#start.bonds.get(key) ??
      bondOfTier(tierOfBond(left.get(key) ?? 0n, validatorBond), validatorBond);
    const keys = contents
      .filter(({ height }) => height <= upTo)
      .flatMap((block) => block.convicted);
    const bonds = [...new Set(keys)].map(lockedBy);
    return bonds.reduce((sum, bond) => sum + bond / BURNED_PART, 0n);
  }

  async #membersFacts(
    { member, url }: MemberUrl,
    from: number,
  ): Promise<MemberFacts & { readonly state: State }> {
    const state = await this.#state(url);
    const blocks: BlockFact[] = [];
    for (let first = from; first <= state.height; first += BLOCKS_AT_ONCE) {
      // Otherwise a liar could invent blocks for ever.
      if (first > from && blocks.at(-1)?.isCertified !== true)
        throw new CodedError("RPC_BAD_ANSWER", `${url}: block ${first - 1} has no certificate`);
      const last = Math.min(state.height, first + BLOCKS_AT_ONCE - 1);
      blocks.push(...(await this.#blocks(url, first, last, state)));
    }
    return { member, blocks, state };
  }

  async #blocks(
    url: string,
    from: number,
    to: number,
    state: State,
  ): Promise<readonly BlockFact[]> {
    const commits = await askAll(url, heights("getcommit", from, to), Commit);
    const hashes = await askAll(url, heights("getblockhash", from, to), z.string());
    return commits.map((commit, place): BlockFact => {
      const hash = hashes[place] ?? "";
      const isAsked = commit.height === from + place && commit.blockhash === hash;
      const isCertified = isAsked && this.#isQuorum(commit, state);
      const signers = commit.signers.map(({ publicKey }) => publicKey);
      return { height: commit.height, hash, isCertified, round: commit.round, signers };
    });
  }

  /** Both answers must be of one block; where one came between them, they are asked again. */
  async #state(url: string): Promise<State> {
    for (let tries = 0; tries < STATE_TRIES; tries++) {
      const questions = ["getblockchaininfo", "getvalidators"].map((method) => ({
        method,
        params: [],
      }));
      const answers = await askAll(url, questions, z.unknown());
      const [info, validators] = [Info.parse(answers[0]), Validators.parse(answers[1])];
      if (info.blocks !== validators.height) continue;
      const locked = validators.members.reduce((sum, { bond }) => sum + bond.satoshi, 0n);
      const coins = info.supply.satoshi + info.feePot.satoshi + locked;
      const bonds = new Map(
        validators.members.map(({ publicKey, bond }) => [publicKey, bond.satoshi]),
      );
      return {
        height: info.blocks,
        stateRoot: info.stateroot,
        coins,
        bonds,
        terms: validators.members,
      };
    }
    throw new CodedError(
      "RPC_BAD_ANSWER",
      `${url}: its state and its validators are never of one height`,
    );
  }

  /** Of the set of that height. Every validator has one vote. */
  #isQuorum({ height, round, blockhash, validators, signers }: Commit, { terms }: State): boolean {
    const message = voteSignBytes(this.#genesisHash, {
      type: PRECOMMIT,
      height,
      round,
      blockHash: fromHex(blockhash, 32),
    });
    const valid = signers.filter(({ publicKey, signature }) => {
      const id = `${publicKey}${signature}${blockhash}${round}`;
      const isValid =
        this.#verified.get(id) ??
        verifySignature(fromHex(signature, 64), message, fromHex(publicKey, 32));
      this.#verified.set(id, isValid);
      return isValid;
    });
    const set = terms
      .filter(({ from = Infinity, until = Infinity }) => from <= height && height < until)
      .map(({ publicKey }) => publicKey);
    const keys = valid.map(({ publicKey }) => publicKey);
    const voters = new Set(keys.filter((key) => this.#validators.has(key) && set.includes(key)));
    const needed = quorumPower(Math.max(validators, set.length));
    return valid.length === signers.length && voters.size >= needed;
  }
}
