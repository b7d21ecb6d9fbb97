// Transactions of version 2 and their markers, through applyBlock and through the naive ledger (test/two-ledgers.ts).

import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { BlockPlan } from "../../test/block-plans.ts";
import { paymentPlans } from "../../test/payment-plans.ts";
import { TwoLedgers } from "../../test/two-ledgers.ts";

/** The cases that the chains of a fixed seed must reach: why blocks were invalid, and what valid ones did. */
const PAYMENT_CASES = [
  ["terms before version 4", "tx version", "version 4 is activated"],
  ["expired", "expiry too late", "payment id used", "stated fee", "references"],
  ["witness count", "witness key", "signature", "fee"],
  ["a named payment", "an unnamed payment", "version 1 beside markers"],
  ["a marker is deleted", "the last marker is deleted", "an ended marker waits"],
  ["an id is used again", "markers end in one second"],
].flat();

/** The chains begin with each version. In every third, buildBlock makes each block too. */
function casesIn(plans: readonly BlockPlan[], kind: number): string[] {
  const ledgers = new TwoLedgers({ rulesVersion: 1 + (kind % 4), rewardSlotMs: 3_600_000 });
  for (const plan of plans) {
    if (kind % 3 === 0) ledgers.build(plan);
    ledgers.play(plan);
  }
  return [...ledgers.cases];
}

it("two ledgers agree on payments and markers, also across the vote for version 4", async () => {
  const reached = (await fc.sample(paymentPlans, { numRuns: 8, seed: 1 })).flatMap(casesIn);
  expect(PAYMENT_CASES.filter((name) => !reached.includes(name))).toEqual([]);
  const agree = fc.property(paymentPlans, fc.nat(11), (plans, kind) => void casesIn(plans, kind));
  await fc.assert(agree, { numRuns: 2 });
});
