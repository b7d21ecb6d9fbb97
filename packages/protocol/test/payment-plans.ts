// Plans for random chains with transactions of version 2 (block-plans.ts). A few payers use a few ids, so that they meet
// their own markers, and the times lie on the edges of the rules.

import * as fc from "fast-check";
import type { PaymentTerms, TxOutput } from "../src/types/chain.ts";
import { type BlockPlan, EMPTY_BLOCK, orNone, type TxPlan, WALLETS } from "./block-plans.ts";
import { walletOf } from "./ledger-fixtures.ts";
import { voting } from "./rule-plans.ts";

const DAY_MS = 86_400_000;
const TERMS_FAULTS = [
  "expired",
  "tooLate",
  "otherFee",
  "referenceOrder",
  "referenceBeyond",
] as const;

export interface TermsPlan {
  readonly fault: (typeof TERMS_FAULTS)[number] | "none";
  /** A wallet, which need not own an input. */
  readonly payer: number;
  readonly id: number;
  readonly isNamed: boolean;
  /** From the time of its block to its expiry. */
  readonly lifetimeMs: number;
  /** The first outputs have one each. */
  readonly references: number;
}

export function plannedTerms(
  { fault, payer, id, isNamed, lifetimeMs, references }: TermsPlan,
  { timeMs, fee, outputs }: { timeMs: number; fee: bigint; outputs: readonly TxOutput[] },
): PaymentTerms {
  const spoiled = { referenceOrder: [0, 0], referenceBeyond: [outputs.length] }[fault as string];
  const indices = spoiled ?? [...outputs.keys()].slice(0, references);
  return {
    payer: walletOf(payer).address,
    paymentId: new Uint8Array(16).fill(id),
    expiresAtMs: timeMs + ({ expired: -1, tooLate: 7 * DAY_MS + 1 }[fault as string] ?? lifetimeMs),
    fee: fee < 0n ? 0n : fee + (fault === "otherFee" ? 1n : 0n),
    orderHash: new Uint8Array(8).fill(isNamed ? 9 : 0),
    references: indices.map((index) => ({ index, reference: new Uint8Array(16).fill(index + 1) })),
  };
}

const terms: fc.Arbitrary<TermsPlan> = fc.record({
  fault: orNone(TERMS_FAULTS, 8),
  payer: fc.nat(2),
  id: fc.nat(3),
  isNamed: fc.constantFrom(false, false, false, true),
  lifetimeMs: fc.constantFrom(0, 0, 0, 1, 1_000, 1_000, 7 * DAY_MS),
  references: fc.nat(2),
});

const payment: fc.Arbitrary<TxPlan> = fc.record({
  fault: orNone(["feeEdge", "version", "noWitness", "foreignKey", "badSignature"], 10),
  picks: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
  outputs: fc.integer({ min: 1, max: 3 }),
  to: fc.nat(WALLETS - 1),
  fee: fc.nat(1),
  terms: fc.option(terms, { nil: undefined, freq: 6 }),
});

const block: fc.Arbitrary<BlockPlan> = fc
  .record({
    txs: fc.array(payment, { maxLength: 2 }),
    stepMs: fc.oneof(
      { weight: 30, arbitrary: fc.constantFrom(1, 999, 1_000, 1_000, 30_000, 59_999, 60_000) },
      { weight: 1, arbitrary: fc.constantFrom(9_999_000, 10_000_000, 35 * DAY_MS) },
    ),
  })
  .map((contents) => ({ ...EMPTY_BLOCK, ...contents }));

/** A few blocks under the rules of the genesis, a vote for version 4, and many more blocks. */
export const paymentPlans: fc.Arbitrary<BlockPlan[]> = fc
  .tuple(fc.array(block, { maxLength: 2 }), fc.array(block, { minLength: 40, maxLength: 50 }))
  .map(([before, after]) => [
    ...before,
    voting({ version: 4, settings: "nothing", ahead: 0 }),
    ...after,
  ]);
