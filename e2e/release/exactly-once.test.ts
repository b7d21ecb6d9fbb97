// The trials of e2e/process/exactly-once.test.ts with other seeds, and the SDK in this process. Then
// payers and shops across restores.

import * as sdk from "@timecoin/sdk";
import { expect, it } from "vitest";
import { FaultProxy } from "../harness/payments/fault-proxy.ts";
import { inProcessClient } from "../harness/payments/payment-clients.ts";
import { describeFailure, eventCounts, runTrials } from "../harness/payments/payment-trial.ts";
import { JOBS, RESTORE_VIOLATIONS, runRestores } from "../harness/payments/restore-trial.ts";
import { startTrialNetwork } from "../harness/payments/trial-network.ts";
import { workShare } from "./work-share.ts";

const SCALE = workShare(import.meta.filename);
const PAYMENTS = Math.ceil(10_000 * SCALE);
const RESTORES = Math.ceil(20 * SCALE);
const WALLETS = 10;
const AT_ONCE = 30;
const FIRST_SEED = 1_000_000;
const REPORT_EVERY = 500;

it(`pays each of ${PAYMENTS} payments once through a proxy with faults, and reports no untrue result`, async () => {
  await using network = await startTrialNetwork();
  using proxy = await FaultProxy.start();
  let done = 0;
  const onResult = (): void => {
    if (++done % REPORT_EVERY === 0) console.error(`${done} of ${PAYMENTS} payments`);
  };
  const results = await runTrials(
    { network, proxy, client: inProcessClient(sdk, network) },
    { firstSeed: FIRST_SEED, count: PAYMENTS, atOnce: AT_ONCE, onResult },
  );
  console.error(eventCounts(results));
  expect(results).toHaveLength(PAYMENTS);
  expect(results.filter(({ violations }) => violations.length > 0).map(describeFailure)).toEqual(
    [],
  );
});

it(`pays once what ${RESTORES} restores undo, and leaves no silent gap in a shop's stream`, async () => {
  const counts = await runRestores({ rounds: RESTORES, wallets: WALLETS, say: console.error });
  expect(counts).toMatchObject({
    restores: RESTORES,
    "undone payments": RESTORES * WALLETS * JOBS,
  });
  for (const kind of RESTORE_VIOLATIONS) expect.soft(counts[kind], kind).toBe(0);
});
