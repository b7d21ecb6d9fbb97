// Validator rewards (docs/reference/protocol.md#rewards, docs/adr/0037). Time is divided into slots from the genesis
// on. The first block of a slot pays out the new coins and fees of the last slot that had blocks. A validator earns 1,
// 10 or 100 shares, by tier, for each certificate in those blocks that has its signature. All of this follows from
// committed state and the header, so a block states no amounts: its state root covers the payouts.

import { MAX_SATOSHI } from "../codec/amount.ts";
import { compareBytes, equalBytes } from "../codec/bytes.ts";
import { toHex } from "../codec/hex.ts";
import { payoutIdOf } from "../crypto/ids.ts";
import type {
  BlockHeader,
  Certificate,
  Height,
  Satoshi,
  TxOutput,
  UnixMs,
  ValidatorSet,
} from "../types/chain.ts";
import { invariant } from "../types/errors.ts";
import type { ChainHead, Utxo } from "../types/ledger.ts";
import { keysOf } from "../types/member-sets.ts";
import { BONDS_OF_TIER, tierOfBond } from "../types/tiers.ts";
import type { Member, SignerCount, ValidatorState } from "../types/validator-state.ts";
import type { LedgerParams } from "./params.ts";

/** The parts of a block, and its parent head, that rewards depend on. */
export interface RewardedBlock extends Pick<BlockHeader, "timestampMs" | "proposer"> {
  readonly head: ChainHead;
  /** The commit certificate of the head. */
  readonly lastCommit: Certificate | undefined;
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
  const { head, lastCommit, timestampMs } = block;
  const { signerCounts, lastValidators } = head.validatorState;
  const isNewSlot = slotOf(timestampMs, params) > slotOf(head.timestampMs, params);
  return {
    ...(isNewSlot ? paidFor(block, members, params) : NOTHING),
    signerCounts: withSigners(
      isNewSlot ? resetCounts(signerCounts, members) : signerCounts,
      lastValidators,
      lastCommit,
    ),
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
  const keys = new Set(members.flatMap(keysOf).map(toHex));
  return counts
    .filter(({ publicKey }) => keys.has(toHex(publicKey)))
    .map((count) => ({ ...count, blocks: 0 }));
}

/** Adds the signers of the certificate that a block carries. */
function withSigners(
  counts: readonly SignerCount[],
  validators: ValidatorSet,
  lastCommit: Certificate | undefined,
): readonly SignerCount[] {
  if (lastCommit === undefined) return counts;
  const signed = validators.filter((_, index) => lastCommit.signers[index] === true);
  const all = new Map(counts.map((count) => [toHex(count.publicKey), count]));
  for (const { publicKey } of signed) {
    const key = toHex(publicKey);
    const blocks = (all.get(key)?.blocks ?? 0) + 1;
    all.set(key, { publicKey, blocks, lastHeight: lastCommit.height });
  }
  return [...all.values()].sort((a, b) => compareBytes(a.publicKey, b.publicKey));
}

/** The rewards and released bonds of block `height`, as unspent outputs. */
export const payoutsAt = (height: Height, payouts: readonly TxOutput[]): Utxo[] =>
  payouts.map(({ value, address }, index) => {
    const coin = { value, address, height };
    return { outPoint: { txid: payoutIdOf(coin), index }, ...coin };
  });
