// Reads every member's blocks, certificates and state at the end of a run. Members are not trusted: certificate
// signatures are verified here.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { BURNED_PART } from "@timecoin/protocol/ledger/block-members";
import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { bondOfTier, tierOfBond } from "@timecoin/protocol/types/tiers";
import { askAll, listOf, type RpcCall, rpcCall } from "@timecoin/sdk/rpc-client";
import * as z from "zod";
import type { Member } from "../plan/member.ts";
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

/** Rewards are shared according to the signatures in earlier blocks, and block 2 is the first to contain any. */
const FIRST_PAYING_HEIGHT = 3;
/** For a lagging member, rewards are looked up at most this many blocks before the run. */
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
  /** The chain's validator list, with the heights at which each starts and stops voting. */
  readonly terms: z.output<typeof Validators>["members"];
}

export interface MemberUrl {
  readonly member: Member;
  readonly url: string;
}

/** One request per height. Generated lazily, because a member may claim any height. */
function* heights(method: string, from: number, to: number): Generator<RpcCall> {
  for (let height = from; height <= to; height++) yield rpcCall(method, height);
}

const contentOf = ({ height, stateroot, tx, evidence }: Block): BlockContent => ({
  height,
  stateRoot: stateroot,
  txids: tx,
  convicted: evidence.map(({ publicKey }) => publicKey),
});

export class ChainReader {
  /** Total coins at the start of the run, and the bonds among them. */
  #start: Pick<State, "height" | "coins" | "bonds">;
  readonly #genesis: Genesis;
  readonly #genesisHash: Uint8Array;
  readonly #validators = new Set<string>();
  /** Cache: members hold mostly the same signatures. */
  readonly #verified = new Map<string, boolean>();

  /** @param validators the validator set at the start of the run. */
  constructor(genesis: Genesis, validators: readonly Member[]) {
    const coins = genesis.allocations.reduce((sum, { amount }) => sum + amount, 0n);
    // A validator without an owner has locked no bond, so ejecting it burns nothing.
    const unbonded = genesis.validators.filter(({ owner }) => owner === undefined);
    const bonds = new Map(unbonded.map(({ publicKey }) => [toHex(publicKey), 0n]));
    this.#start = { height: 0, coins, bonds };
    this.#genesis = genesis;
    this.#genesisHash = genesisHashOf(genesis);
    this.admit(validators);
  }

  /** Only signatures of admitted validators count, whatever validator list a member reports. */
  admit(validators: readonly Member[]): void {
    for (const { publicKey } of validators) this.#validators.add(publicKey);
  }

  /** For an existing chain, where rewards and burns have changed the supply since genesis. */
  async startFrom(url: string): Promise<void> {
    this.#start = await this.#state(url);
  }

  /** Members that do not respond are omitted. */
  async read(members: readonly MemberUrl[], aboveHeight: number): Promise<ChainFacts> {
    const read = await Promise.all(
      members.map((one) => this.#membersFacts(one, aboveHeight + 1).catch(() => undefined)),
    );
    const responding = read.flatMap((facts) => facts ?? []);
    const last = Math.max(0, ...responding.map(({ state }) => state.height));
    // Read the blocks from a member at the highest height; a lagging one lacks some.
    const whole = responding.find(({ state }) => state.height === last);
    const source = members.find(({ member }) => member === whole?.member);
    const begin = Math.min(this.#start.height, aboveHeight);
    const lowest = Math.min(begin, ...responding.map(({ state }) => state.height));
    const first = Math.max(1, lowest, begin - MAX_LAG_BLOCKS);
    const blocks =
      source === undefined ? [] : await askAll(source.url, heights("getblock", first, last), Block);
    const contents = blocks.filter(({ height }) => height > aboveHeight).map(contentOf);
    const counted = responding.map(({ state, ...facts }) => {
      const minted = this.#minted(blocks, state.height) - this.#minted(blocks, this.#start.height);
      const coins = state.coins + this.#burned(contents, state) - minted;
      return { ...facts, state: { ...state, coins } };
    });
    return { contents, members: counted, startCoins: this.#start.coins };
  }

  /** The rewards that the genesis allows up to a height: one for each block that starts a reward slot. */
  #minted(blocks: readonly Block[], upTo: number): bigint {
    const { timeMs, parameters } = this.#genesis;
    const slots = blocks.map((block) =>
      Math.floor((block.timeMs - timeMs) / parameters.rewardSlotMs),
    );
    const paying = blocks.filter(
      ({ height }, position) =>
        position > 0 &&
        height >= FIRST_PAYING_HEIGHT &&
        height <= upTo &&
        slots[position] !== slots[position - 1],
    );
    return BigInt(paying.length) * parameters.slotReward;
  }

  /**
   * Coins burned by ejections during the run, up to this state. A validator that joined during the run locked the bond
   * of its tier.
   */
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
      // Otherwise a Byzantine member could invent blocks forever.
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
    return commits.map((commit, position): BlockFact => {
      const hash = hashes[position] ?? "";
      const isRequested = commit.height === from + position && commit.blockhash === hash;
      const isCertified = isRequested && this.#isQuorum(commit, state);
      const signers = commit.signers.map(({ publicKey }) => publicKey);
      return { height: commit.height, hash, isCertified, round: commit.round, signers };
    });
  }

  /** Both responses must describe the same height; retries if a block was committed between them. */
  async #state(url: string): Promise<State> {
    for (let tries = 0; tries < STATE_TRIES; tries++) {
      const calls = [rpcCall("getblockchaininfo"), rpcCall("getvalidators")];
      const results = await askAll(url, calls, z.unknown());
      const [info, validators] = [Info.parse(results[0]), Validators.parse(results[1])];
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

  /** Checks against the validator set at the commit's height. Every validator has one vote. */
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
