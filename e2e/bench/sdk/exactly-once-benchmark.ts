// sdk.exactly-once: the long form of e2e/process/exactly-once.test.ts, with the SDK in this process.

import * as sdk from "@timecoin/sdk";
import { FaultProxy } from "../../tools/payments/fault-proxy.ts";
import { inProcessClient } from "../../tools/payments/payment-clients.ts";
import {
  describeFailure,
  eventCounts,
  runTrials,
  type TrialResult,
  VIOLATIONS,
} from "../../tools/payments/payment-trial.ts";
import { startTrialNetwork } from "../../tools/payments/trial-network.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";

const PAYMENTS = 10_000;
const AT_ONCE = 30;
/** Others than those of the test. */
const FIRST_SEED = 1_000_000;
const REPORT_EVERY = 500;

async function measure(say: Say, scale: number): Promise<Measurement> {
  await using network = await startTrialNetwork();
  using proxy = await FaultProxy.start();
  const count = Math.ceil(PAYMENTS * scale);
  let done = 0;
  const onResult = (result: TrialResult): undefined => {
    if (result.violations.length > 0) say(describeFailure(result));
    if (++done % REPORT_EVERY === 0) say(`${done} of ${count} payments`);
  };
  const setup = { network, proxy, client: inProcessClient(sdk, network) };
  const results = await runTrials(setup, {
    firstSeed: FIRST_SEED,
    count,
    atOnce: AT_ONCE,
    onResult,
  });
  const found = results.flatMap(({ violations }) => violations);
  const counted = VIOLATIONS.map((kind) => `${found.filter((one) => one === kind).length} ${kind}`);
  return {
    figure: `${results.length} payments: ${counted.join(", ")}`,
    pass: found.length === 0 && results.length >= PAYMENTS,
    detail: Object.entries(eventCounts(results))
      .map(([event, times]) => `${event} ${times}`)
      .toSorted()
      .join(", "),
  };
}

export const EXACTLY_ONCE_BENCHMARK: Benchmark = {
  name: "sdk.exactly-once",
  target:
    "10,000 payments: none paid twice, no result untrue, and each decided once the faults end",
  what: "payments through a proxy with seeded faults, by clients that are aborted, killed and run again",
  measure,
};
