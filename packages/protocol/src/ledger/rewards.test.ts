// The amounts in figures; that both ledgers agree on random chains is for two-ledgers.test.ts.

import { expect, it } from "vitest";
import { commitOf, ledgerWorld, sampleGenesis, VALIDATORS } from "../../test/ledger-fixtures.ts";
import { MAX_SATOSHI } from "../codec/amount.ts";
import { payoutIdOf } from "../crypto/ids.ts";
import { keyHashOf } from "../crypto/pure-keys.ts";
import type { Validator } from "../types/chain.ts";
import type { ChainHead } from "../types/ledger.ts";
import { payoutsAt, rewardsOf } from "./rewards.ts";

const { head: genesis, params } = ledgerWorld(
  sampleGenesis(8, { slotReward: 1_000n, rewardSlotMs: 100 }),
);
const keyAt = (i: number): Uint8Array => (VALIDATORS[i] as Validator).publicKey;
const addressAt = (i: number): Uint8Array => keyHashOf(keyAt(i));

/** The chain after block 9 in slot 3, with these signatures of each validator in it. */
function headWith(blocks: readonly number[], over: Partial<ChainHead> = {}): ChainHead {
  const signerCounts = blocks.map((count, i) => ({
    publicKey: keyAt(i),
    blocks: count,
    lastHeight: 8,
  }));
  return {
    ...genesis,
    height: 9,
    timestampMs: params.genesisTimeMs + 350,
    feePot: 7n,
    validatorState: { ...genesis.validatorState, signerCounts },
    ...over,
  };
}

const blockOn = (head: ChainHead, afterMs: number, over: Partial<typeof params> = {}) =>
  rewardsOf(
    {
      head,
      timestampMs: head.timestampMs + afterMs,
      proposer: keyAt(3),
      lastCommit: commitOf(9, head.blockHash),
    },
    head.validatorState.members,
    { ...params, ...over },
  );

it("pays nothing within a slot, and counts who has signed", () => {
  const { payouts, minted, fromPot, signerCounts } = blockOn(headWith([2, 1]), 49);
  expect({ payouts, minted, fromPot }).toEqual({ payouts: [], minted: 0n, fromPot: 0n });
  // The certificate has the signatures of the first three.
  expect(signerCounts.map(({ blocks }) => blocks)).toEqual([3, 2, 1]);
});

it("pays new coins and fees by signatures, and the rest to the proposer, in the first block of a slot", () => {
  const { payouts, minted, fromPot, signerCounts } = blockOn(headWith([2, 1]), 50);
  expect([minted, fromPot]).toEqual([1_000n, 7n]);
  const paid = new Map(payouts.map(({ address, value }) => [address.join(), value]));
  // 1,007 in three parts: 671.3 and 335.7.
  expect([0, 1, 3].map((i) => paid.get(addressAt(i).join()))).toEqual([671n, 335n, 1n]);
  expect(payouts).toHaveLength(3);
  expect(signerCounts.map(({ blocks }) => blocks)).toEqual([1, 1, 1]);
});

it("pays Silver ten times and Gold a hundred times as much for a signature as Bronze", () => {
  const head = headWith([3, 3, 2, 1], { feePot: 1_600n });
  // The first has no bond, and earns as Bronze does.
  const members = head.validatorState.members.map((member, i) => ({
    ...member,
    bond: ([0n, 1n, 10n, 100n][i] ?? 0n) * params.validatorBond,
  }));
  const tiered = { ...head, validatorState: { ...head.validatorState, members } };
  const { payouts } = blockOn(tiered, 100, { slotReward: 11_000n });
  const paid = new Map(payouts.map(({ address, value }) => [address.join(), value]));
  // 12,600 in 3 + 3 + 20 + 100 parts.
  const earned = [0, 1, 2, 3].map((i) => paid.get(addressAt(i).join()));
  expect(earned).toEqual([300n, 300n, 2_000n, 10_000n]);
});

it("pays for one slot, however long no block came, and for none in which nobody signed", () => {
  expect(blockOn(headWith([1]), 100_000).minted).toBe(1_000n);
  expect(blockOn(headWith([]), 100_000)).toMatchObject({ minted: 0n, fromPot: 0n });
});

it("gives nothing to the convicted", () => {
  const head = headWith([5, 5]);
  const members = head.validatorState.members.map((member, i) =>
    i === 0 ? { ...member, convictedAt: 8 } : member,
  );
  const { payouts } = blockOn(
    { ...head, validatorState: { ...head.validatorState, members } },
    100,
  );
  expect(payouts).toEqual([{ address: addressAt(1), value: 1_007n }]);
});

it("makes no more coins than 64 bits hold", () => {
  const head = headWith([1], { supply: MAX_SATOSHI - 7n - 400n });
  expect(blockOn(head, 100)).toMatchObject({ minted: 400n, fromPot: 7n });
});

it("gives each coin a place that proves its worth", () => {
  const address = addressAt(0);
  const coins = payoutsAt(12, [
    { address, value: 5n },
    { address, value: 5n },
  ]);
  expect(coins.map(({ outPoint }) => outPoint)).toEqual(
    [0, 1].map((index) => ({ txid: payoutIdOf({ height: 12, value: 5n, address }), index })),
  );
});
