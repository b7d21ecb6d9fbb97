// Reads the state of every member at the end of a run, and the blocks and certificates that it still holds. Members may
// prune, so each block is also read from one member during the run. Members are not trusted: certificate signatures are
// verified here, after the run, when that takes no CPU from the network.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { firstSupplyOf } from "@timecoin/protocol/genesis/inherited-state";
import { BURNED_PART } from "@timecoin/protocol/ledger/block-members";
import { PRECOMMIT } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import { bondOfTier, tierOfBond } from "@timecoin/protocol/types/tiers";
import { askAll, callBatch, listOf, MAX_BATCH, rpcCall } from "@timecoin/sdk/client/rpc-client";
import * as z from "zod";
import type { Member } from "../plan/member.ts";
import type {
  BlockContent,
  BlockFact,
  ChainFacts,
  MemberFacts,
  StateFact,
} from "../verdict/observations.ts";

const hex = (sizeBytes: number): z.ZodString =>
  z
    .string()
    .length(2 * sizeBytes)
    .regex(/^[0-9a-f]*$/);

/** Checked when it is read, so that verifying it later cannot throw. */
const Commit = z.object({
  height: z.int(),
  round: z.uint32(),
  blockhash: hex(32),
  validators: z.int(),
  signers: listOf(z.object({ publicKey: hex(32), signature: hex(64) })),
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
const Info = z.object({
  blocks: z.int(),
  baseHeight: z.int(),
  stateroot: z.string(),
  supply: Satoshi,
  feePot: Satoshi,
});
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

const NotFound = z.object({ data: z.object({ code: z.literal("RPC_NOT_FOUND") }) });

interface State extends StateFact {
  /** The lowest block that the member holds. */
  readonly baseHeight: number;
  /** By validator key. */
  readonly bonds: ReadonlyMap<string, bigint>;
  /** The chain's validator list, with the heights at which each starts and stops voting. */
  readonly terms: z.output<typeof Validators>["members"];
}

export interface MemberUrl {
  readonly member: Member;
  readonly url: string;
}

/** What a member reports about a height, not yet verified. */
interface Claim {
  readonly height: number;
  readonly hash: string;
  readonly commit: Commit;
}

/** A block that was read during the run. */
interface Followed extends Claim, Pick<State, "terms"> {
  readonly member: Member;
  readonly block: Block;
}

interface Responding extends MemberFacts, MemberUrl {
  readonly state: State;
}

/** The heights that a member holds and `known` lacks, in batches. Lazy, because a member may claim any height. */
function* batchesOf(
  state: State,
  from: number,
  known?: ReadonlyMap<number, unknown>,
): Generator<readonly number[]> {
  const batch: number[] = [];
  for (let height = Math.max(1, from, state.baseHeight); height <= state.height; height++)
    if (known?.has(height) !== true && batch.push(height) === MAX_BATCH) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}

interface Source {
  readonly url: string;
  readonly timeoutMs?: number;
}

/** One result for each height. It is undefined if the member lacks the block, which it may have just pruned. */
async function askHeld<T>(
  { url, timeoutMs }: Source,
  method: string,
  heights: readonly number[],
  schema: z.ZodType<T>,
): Promise<readonly (T | undefined)[]> {
  const calls = heights.map((height) => rpcCall(method, height));
  return (await callBatch(url, calls, timeoutMs)).map(({ result, error }) =>
    NotFound.safeParse(error).success ? undefined : schema.parse(result),
  );
}

async function claimsOf(source: Source, heights: readonly number[]): Promise<readonly Claim[]> {
  const commits = await askHeld(source, "getcommit", heights, Commit);
  const hashes = await askHeld(source, "getblockhash", heights, z.string());
  return heights.flatMap((height, position) => {
    const [commit, hash] = [commits[position], hashes[position]];
    return commit === undefined || hash === undefined ? [] : [{ height, hash, commit }];
  });
}

/** Undefined if the member is unreachable or its response is invalid. The verdict reports what is then missing. */
const ifResponding = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch(() => undefined);

/** Adds the blocks that the member holds and `blocks` lacks. */
async function addBlocks(
  blocks: Map<number, Block>,
  source: Responding,
  from: number,
): Promise<void> {
  for (const heights of batchesOf(source.state, from, blocks))
    for (const block of await askHeld(source, "getblock", heights, Block))
      if (block !== undefined && heights.includes(block.height)) blocks.set(block.height, block);
}

/** Whether no block is missing from one height to the other. */
function hasAllBetween(blocks: readonly Block[], one: number, other: number): boolean {
  const [from, to] = [Math.max(1, Math.min(one, other)), Math.max(one, other)];
  return blocks.filter(({ height }) => height >= from && height <= to).length > to - from;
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
  /** By height. */
  readonly #followed = new Map<number, Followed>();

  /** @param validators the validator set at the start of the run. */
  constructor(genesis: Genesis, validators: readonly Member[]) {
    const coins = firstSupplyOf(genesis);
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
    this.#start = await this.#state({ url });
  }

  /** Keeps the member's blocks that no earlier call has read. If the member fails, a later call reads the rest. */
  async follow({ member, url }: MemberUrl, aboveHeight: number, timeoutMs: number): Promise<void> {
    const from = Math.min(this.#start.height, aboveHeight);
    await ifResponding(this.#keepBlocks(member, { url, timeoutMs }, from));
  }

  async #keepBlocks(member: Member, source: Source, from: number): Promise<void> {
    const state = await this.#state(source);
    let requested = 0;
    for (const heights of batchesOf(state, from, this.#followed)) {
      requested += heights.length;
      if (requested > BLOCKS_AT_ONCE) return;
      const blocks = await askHeld(source, "getblock", heights, Block);
      for (const claim of await claimsOf(source, heights)) {
        const block = blocks.find((one) => one?.height === claim.height);
        if (block !== undefined)
          this.#followed.set(claim.height, { ...claim, member, block, terms: state.terms });
      }
    }
  }

  /** Members that do not respond are omitted, and so are blocks that could not be read. */
  async read(members: readonly MemberUrl[], aboveHeight: number): Promise<ChainFacts> {
    const read = await Promise.all(
      members.map((one) => ifResponding(this.#membersFacts(one, aboveHeight + 1))),
    );
    const responding = read.flatMap((facts) => facts ?? []);
    const heights = responding.map(({ state }) => state.height);
    const begin = Math.min(this.#start.height, aboveHeight);
    const first = Math.max(Math.min(begin, ...heights), begin - MAX_LAG_BLOCKS);
    // A followed block above every member's height is no longer in the chain.
    const last = responding.length < members.length ? Infinity : Math.max(...heights);
    const blocks = (await this.#blocks(responding, first)).filter(({ height }) => height <= last);
    const contents = blocks.filter(({ height }) => height > aboveHeight).map(contentOf);
    const counted = responding.map(({ state, url: _url, ...facts }) => {
      const minted = this.#minted(blocks, state.height) - this.#minted(blocks, this.#start.height);
      const coins = state.coins + this.#burned(contents, state) - minted;
      const hasUnknownCoins = !hasAllBetween(blocks, this.#start.height, state.height);
      return { ...facts, state: { ...state, coins, hasUnknownCoins } };
    });
    const earlier = this.#earlier(responding, aboveHeight);
    return { contents, members: counted, earlier, startCoins: this.#start.coins };
  }

  /** What the highest member holds now counts first, then what was followed. The other members fill the gaps. */
  async #blocks(responding: readonly Responding[], from: number): Promise<readonly Block[]> {
    const [highest, ...others] = responding.toSorted((a, b) => b.state.height - a.state.height);
    const blocks = new Map<number, Block>();
    if (highest !== undefined) await ifResponding(addBlocks(blocks, highest, from));
    for (const [height, { block }] of this.#followed)
      if (!blocks.has(height)) blocks.set(height, block);
    for (const other of others) await ifResponding(addBlocks(blocks, other, from));
    return [...blocks.values()].toSorted((a, b) => a.height - b.height);
  }

  /** The followed blocks that their members no longer report. */
  #earlier(
    responding: readonly Responding[],
    aboveHeight: number,
  ): NonNullable<ChainFacts["earlier"]> {
    const byMember = Map.groupBy(this.#followed.values(), ({ member }) => member);
    return Array.from(byMember, ([member, followed]) => {
      const now = responding.find((one) => one.member.name === member.name);
      const held = new Map(now?.blocks.map(({ height, hash }) => [height, hash]));
      const gone = followed.filter(
        ({ height, hash }) => height > aboveHeight && held.get(height) !== hash,
      );
      return { member, blocks: gone.map((one) => this.#factOf(one, one.terms)) };
    });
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

  async #membersFacts({ member, url }: MemberUrl, from: number): Promise<Responding> {
    const state = await this.#state({ url });
    const blocks: BlockFact[] = [];
    let heldFrom = state.baseHeight;
    let uncertified = 0;
    let next = Math.max(1, from, heldFrom);
    while (next <= state.height) {
      // Otherwise a Byzantine member could invent blocks forever.
      if (uncertified >= BLOCKS_AT_ONCE)
        throw new CodedError("RPC_BAD_ANSWER", `${url}: ${uncertified} blocks have no certificate`);
      const [heights = []] = batchesOf(state, next);
      const claims = await claimsOf({ url }, heights);
      const missing = heights.findLast((height) => !claims.some((one) => one.height === height));
      if (missing !== undefined) {
        heldFrom = (await this.#state({ url })).baseHeight;
        if (missing >= heldFrom)
          throw new CodedError("RPC_BAD_ANSWER", `${url}: block ${missing} is missing, not pruned`);
      }
      const facts = claims.map((claim) => this.#factOf(claim, state.terms));
      uncertified = facts.at(-1)?.isCertified === true ? 0 : uncertified + heights.length;
      blocks.push(...facts);
      next = Math.max(next + MAX_BATCH, heldFrom);
    }
    return {
      member,
      url,
      blocks,
      state: { ...state, baseHeight: heldFrom },
      ...(heldFrom > from ? { heldFrom } : {}),
    };
  }

  #factOf({ height, hash, commit }: Claim, terms: State["terms"]): BlockFact {
    const isRequested = commit.height === height && commit.blockhash === hash;
    const isCertified = isRequested && this.#isQuorum(commit, terms);
    const signers = commit.signers.map(({ publicKey }) => publicKey);
    return { height: commit.height, hash, isCertified, round: commit.round, signers };
  }

  /** Both responses must describe the same height; retries if a block was committed between them. */
  async #state({ url, timeoutMs }: Source): Promise<State> {
    for (let tries = 0; tries < STATE_TRIES; tries++) {
      const calls = [rpcCall("getblockchaininfo"), rpcCall("getvalidators")];
      const results = await askAll(url, calls, z.unknown(), timeoutMs);
      const [info, validators] = [Info.parse(results[0]), Validators.parse(results[1])];
      if (info.blocks !== validators.height) continue;
      const locked = validators.members.reduce((sum, { bond }) => sum + bond.satoshi, 0n);
      const coins = info.supply.satoshi + info.feePot.satoshi + locked;
      const bonds = new Map(
        validators.members.map(({ publicKey, bond }) => [publicKey, bond.satoshi]),
      );
      return {
        height: info.blocks,
        baseHeight: info.baseHeight,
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
  #isQuorum(
    { height, round, blockhash, validators, signers }: Commit,
    terms: State["terms"],
  ): boolean {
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
