// sdk.exactly-once: the trials of e2e/process/exactly-once.test.ts with other seeds, and the SDK in this process. Then
// payers and shops across restores.

import * as sdk from "@timecoin/sdk";
import { FaultProxy } from "../../tools/payments/fault-proxy.ts";
import { inProcessClient } from "../../tools/payments/payment-clients.ts";
import { type Verdict, VIOLATIONS, type Violation } from "../../tools/payments/payment-history.ts";
import {
  describeFailure,
  eventCounts,
  runTrials,
  type TrialResult,
  type TrialSetup,
} from "../../tools/payments/payment-trial.ts";
import { clientWithBug, PLANTED_BUGS } from "../../tools/payments/planted-bugs.ts";
import { JOBS, RESTORE_VIOLATIONS, runRestores } from "../../tools/payments/restore-trial.ts";
import { runScript } from "../../tools/payments/scripted-trial.ts";
import { startTrialNetwork } from "../../tools/payments/trial-network.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { exactly, type Figure, figure } from "../figure.ts";

const AT_ONCE = 30;
const FIRST_SEED = 1_000_000;
const REPORT_EVERY = 500;

const violationFigure = (results: readonly Verdict[], kind: Violation): Figure =>
  figure(kind, results.filter(({ violations }) => violations.includes(kind)).length, exactly(0));

async function withSetup<T>(use: (setup: TrialSetup) => Promise<T>): Promise<T> {
  await using network = await startTrialNetwork();
  using proxy = await FaultProxy.start();
  return await use({ network, proxy, client: inProcessClient(sdk, network) });
}

async function pay(setup: TrialSetup, say: Say, count: number): Promise<Measurement> {
  let done = 0;
  const onResult = (result: TrialResult): void => {
    if (result.violations.length > 0) say(describeFailure(result));
    if (++done % REPORT_EVERY === 0) say(`${done} of ${count} payments`);
  };
  const results = await runTrials(setup, {
    firstSeed: FIRST_SEED,
    count,
    atOnce: AT_ONCE,
    onResult,
  });
  const events = Object.entries(eventCounts(results)).map(([event, times]) => `${event} ${times}`);
  return {
    figures: [
      figure("payments", results.length, exactly(count)),
      ...VIOLATIONS.map((kind) => violationFigure(results, kind)),
    ],
    detail: events.toSorted().join(", "),
  };
}

async function withRestores<T extends Measurement>(
  paid: T,
  say: Say,
  rounds: number,
  wallets: number,
): Promise<T> {
  const counts = await runRestores({ rounds, wallets, say });
  const figures = [
    figure("restores", counts.restores, exactly(rounds)),
    figure("undone payments", counts["undone payments"], exactly(rounds * wallets * JOBS)),
    ...RESTORE_VIOLATIONS.map((kind) =>
      figure(`${kind} after a restore`, counts[kind], exactly(0)),
    ),
  ];
  return { ...paid, figures: [...paid.figures, ...figures] };
}

export const EXACTLY_ONCE_BENCHMARK: Benchmark = {
  name: "sdk.exactly-once",
  target:
    "10,000 payments, and 1,000 that a restore undoes: none paid twice, no result untrue, each decided once the faults end, and no silent gap in a stream",
  what: "payments through a proxy with seeded faults, by clients that are aborted, killed and run again; then payers and shops across 20 restores, with a pruned node",
  measure: async (say, scale) => {
    const paid = await withSetup((setup) => pay(setup, say, Math.ceil(10_000 * scale)));
    return await withRestores(paid, say, Math.ceil(20 * scale), 10);
  },
  small: async (say) => {
    const paid = await withSetup(async (setup) => {
      const measured = await pay(setup, say, 10);
      const [bug] = PLANTED_BUGS;
      const client = await clientWithBug(bug, setup.network);
      const verdict = await runScript({ ...setup, client }, bug.script);
      const control = {
        fault: `the bug "${bug.name}"`,
        figure: violationFigure([verdict], bug.violation),
      };
      return { ...measured, control };
    });
    return await withRestores(paid, say, 1, 4);
  },
};
