// The seeded trial of e2e/process/exactly-once.test.ts with many more payments and restores. Then payments across the
// vote for rules version 4, beside workers of the previous release.

import * as sdk from "@timecoin/sdk";
import { expect, it } from "vitest";
import { FAULTS } from "../harness/payments/fault-proxy.ts";
import { inProcessClient } from "../harness/payments/payment-clients.ts";
import { runTrial } from "../harness/payments/payment-trial.ts";
import { TrialNetwork } from "../harness/payments/trial-network.ts";
import { runVoteTrial } from "../harness/payments/vote-trial.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const PER_ROUND = 500;
/** Each ends with a restore, but the last with a successor. */
const ROUNDS = Math.max(3, Math.ceil(20 * SCALE));
const ACROSS_THE_VOTE = Math.max(150, Math.ceil(600 * SCALE));

const expectReached = (
  events: Readonly<Record<string, number>>,
  wanted: readonly string[],
): void => {
  console.error(events);
  const all = [...FAULTS, "final", "cancelled", "open", "killed", "two runs at once", ...wanted];
  expect(all.filter((event) => !events[event])).toEqual([]);
};

it(`pays each of ${ROUNDS * PER_ROUND} payments once without a store, and reports no untrue result`, async () => {
  await using network = await TrialNetwork.start();
  const events = await runTrial(network, {
    client: inProcessClient(sdk),
    restores: ROUNDS - 1,
    payments: PER_ROUND,
    atOnce: 200,
    say: console.error,
  });
  expect(events["payments"]).toBe(ROUNDS * PER_ROUND);
  expectReached(events, [
    "undone",
    "signed again",
    "expired",
    "paid in a pruned block",
    "paid on the earlier chain",
  ]);
});

it(`pays each of ${ACROSS_THE_VOTE} payments once across the vote, beside workers of 0.3.0`, async () => {
  const events = await runVoteTrial(ACROSS_THE_VOTE);
  expectReached(events, [
    "final for 0.3.0 before the vote",
    "open for 0.3.0 before the vote",
    "final for 0.3.0 after the vote",
  ]);
});
