// Validator rewards (docs/reference/protocol.md#rewards, docs/design/ledger.md#rewards). Time is divided into slots
// from the genesis on. The first block of a slot pays out the new coins and fees of the last slot that had blocks. A
// validator earns 1, 10 or 100 shares, by tier, for each certificate in those blocks that has its signature. All of
// this follows from committed state and the block, so a block states no amounts: its state root covers the payouts.

import { MAX_SATOSHI } from "../codec/amount.ts";
import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { payoutIdOf } from "../crypto/ids.ts";
import type {
  BlockHeader,
  Certificate,
  Height,
  LatePrecommit,
  OutPoint,
  Satoshi,
  TxOutput,
  UnixMs,
} from "../types/chain.ts";
import { invariant } from "../types/errors.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { keysOf } from "../types/member-sets.ts";
import { oncePer } from "../types/once-per.ts";
import { rulesVersionOf } from "../types/rules.ts";
import { BONDS_OF_TIER, tierOfBond } from "../types/tiers.ts";
import type { Member, SignerCount, ValidatorState } from "../types/validator-state.ts";
import { signerOf } from "./late-precommits.ts";
import type { LedgerParams } from "./params.ts";
import type { UtxoView } from "./utxo-view.ts";

/** The parts of a block, and its parent head, that rewards depend on. */
export interface RewardedBlock extends Pick<BlockHeader, "timestampMs" | "proposer"> {
  readonly head: ChainHead;
  /** The commit certificate of the head. */
  readonly lastCommit: Certificate | undefined;
  readonly latePrecommits?: readonly LatePrecommit[] | undefined;
}

/** What a block pays out, and the updated signature counts. */
export interface Rewards extends Pick<ValidatorState, "signerCounts"> {
  readonly payouts: readonly TxOutput[];
  readonly minted: Satoshi;
  /** Out of the fee pot. */
  readonly fromPot: Satoshi;
}

type RewardParams = Pick<
  LedgerParams,
  "slotReward" | "rewardSlotMs" | "genesisTimeMs" | "validatorBond"
>;

const slotOf = (timeMs: UnixMs, { genesisTimeMs, rewardSlotMs }: RewardParams): number =>
  Math.floor((timeMs - genesisTimeMs) / rewardSlotMs);

/** `members` are those after the block. */
export function rewardsOf(
  block: RewardedBlock,
  members: readonly Member[],
  params: RewardParams,
): Rewards {
  const { head, timestampMs } = block;
  const { signerCounts: before } = head.validatorState;
  const version = rulesVersionOf(head.validatorState);
  if (version === 0) return { ...NOTHING, signerCounts: before };
  const isNewSlot = slotOf(timestampMs, params) > slotOf(head.timestampMs, params);
  const counts = withSigners(isNewSlot ? resetCounts(before, members) : before, block);
  return {
    ...(isNewSlot ? paidFor(block, members, params) : NOTHING),
    // The counts of other keys earn nothing. Without them the state has a small bound.
    signerCounts: version < 2 ? counts : ofMembers(counts, members),
  };
}

const NOTHING = { payouts: [], minted: 0n, fromPot: 0n } as const;

/** One output for each owner. The rounding remainder goes to the proposer's owner. */
function paidFor(
  { head, proposer }: RewardedBlock,
  members: readonly Member[],
  { slotReward, validatorBond }: RewardParams,
): Omit<Rewards, "signerCounts"> {
  const counts = new Map(
    head.validatorState.signerCounts.map(({ publicKey, blocks }) => [toHex(publicKey), blocks]),
  );
  const earning = members.flatMap((member) => {
    const { validator, convictedAt, owner, bond } = member;
    const parts = BONDS_OF_TIER[tierOfBond(bond, validatorBond)];
    const blocks = keysOf(member).reduce((sum, key) => sum + (counts.get(toHex(key)) ?? 0), 0);
    return convictedAt > 0 || blocks === 0
      ? []
      : [{ owner, weight: BigInt(blocks * parts * validator.power) }];
  });
  const weights = earning.reduce((sum, { weight }) => sum + weight, 0n);
  const minted = mintable(slotReward, head);
  const amount = minted + head.feePot;
  if (weights === 0n || amount === 0n) return NOTHING;
  const ofOwner = new Map<string, TxOutput>();
  const give = (address: Uint8Array, value: Satoshi): void => {
    const before = ofOwner.get(toHex(address))?.value ?? 0n;
    ofOwner.set(toHex(address), { address, value: before + value });
  };
  let rest = amount;
  for (const { owner, weight } of earning) {
    const share = (amount * weight) / weights;
    give(owner, share);
    rest -= share;
  }
  const leader = members.find((member) => keysOf(member).some((key) => equalBytes(key, proposer)));
  invariant(leader !== undefined, "a proposer is a member");
  give(leader.owner, rest);
  const payouts = [...ofOwner.values()]
    .filter(({ value }) => value > 0n)
    .sort((a, b) => compareBytes(a.address, b.address));
  return { payouts, minted, fromPot: head.feePot };
}

/** The total of all coins must fit in 64 bits. At that limit, rewards are only fees. */
function mintable(slotReward: Satoshi, { supply, feePot, validatorState }: ChainHead): Satoshi {
  const all = validatorState.members.reduce((sum, { bond }) => sum + bond, supply + feePot);
  const headroom = MAX_SATOSHI - all;
  return slotReward < headroom ? slotReward : headroom;
}

/** Resets the counts for a new slot, and drops those of former members. */
function resetCounts(
  counts: readonly SignerCount[],
  members: readonly Member[],
): readonly SignerCount[] {
  return ofMembers(counts, members).map((count) => ({ ...count, blocks: 0 }));
}

const memberKeys = oncePer(
  (members: readonly Member[]) => new Set(members.flatMap(keysOf).map(toHex)),
);

const ofMembers = (counts: readonly SignerCount[], members: readonly Member[]): SignerCount[] =>
  counts.filter(({ publicKey }) => memberKeys(members).has(toHex(publicKey)));

/** Adds the late precommits and the signers of the certificate that a block carries. */
function withSigners(
  counts: readonly SignerCount[],
  { head, lastCommit, latePrecommits = [] }: RewardedBlock,
): readonly SignerCount[] {
  if (lastCommit === undefined) return counts;
  const all = new Map(counts.map((count) => [toHex(count.publicKey), count]));
  const add = (publicKey: Uint8Array | undefined, height: Height): void => {
    invariant(publicKey !== undefined, "a counted precommit is a validator's");
    const key = toHex(publicKey);
    const { blocks = 0, lastHeight = 0 } = all.get(key) ?? {};
    all.set(key, { publicKey, blocks: blocks + 1, lastHeight: Math.max(lastHeight, height) });
  };
  for (const precommit of latePrecommits) add(signerOf(head, precommit), precommit.height);
  for (const [index, { publicKey }] of head.validatorState.lastValidators.entries())
    if (lastCommit.signers[index] === true) add(publicKey, lastCommit.height);
  return [...all.values()].sort((a, b) => compareBytes(a.publicKey, b.publicKey));
}

/** Rewards that include their owners' previous ones. */
export interface MergedRewards {
  readonly payouts: readonly TxOutput[];
  /** The previous rewards, which cease to exist. */
  readonly merged: readonly Utxo[];
  /** The previous rewards of members' owners that get nothing this time. */
  readonly kept: readonly Utxo[];
}

/**
 * From rules version 2 on, a reward replaces its owner's previous one if that is unspent, so that rewards do not pile
 * up as outputs. `view` is the state after the block's transactions.
 */
export function mergeRewards(
  payouts: readonly TxOutput[],
  previous: readonly OutPoint[],
  { view, members }: { readonly view: UtxoView; readonly members: readonly Member[] },
): MergedRewards {
  const unspent = previous.flatMap((outPoint) => view.utxo(outPoint) ?? []);
  const ofOwner = new Map(unspent.map((utxo) => [toHex(utxo.address), utxo]));
  const paid = new Set(payouts.map(({ address }) => toHex(address)));
  const owners = new Set(members.map(({ owner }) => toHex(owner)));
  const isPaid = ({ address }: Utxo): boolean => paid.has(toHex(address));
  return {
    payouts: payouts.map(({ address, value }) => ({
      address,
      value: value + (ofOwner.get(toHex(address))?.value ?? 0n),
    })),
    merged: unspent.filter(isPaid),
    kept: unspent.filter((utxo) => !isPaid(utxo) && owners.has(toHex(utxo.address))),
  };
}

/** The rewards and released bonds of block `height`, as unspent outputs. */
export const payoutsAt = (height: Height, payouts: readonly TxOutput[]): Utxo[] =>
  payouts.map(({ value, address }, index) => {
    const coin = { value, address, height };
    return { outPoint: { txid: payoutIdOf(coin), index }, ...coin };
  });
