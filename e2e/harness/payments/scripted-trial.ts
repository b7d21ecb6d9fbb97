// Payments under fixed scripts of faults. No step depends on chance or on a timeout, so a script always gives the same
// verdict. After its steps the lost submissions arrive, and minutes pass. Then the client follows the guide.

import { generateKey } from "@timecoin/sdk";
import { ChainRecord } from "./chain-record.ts";
import type { Client } from "./payment-clients.ts";
import { Job, replay, type Step, type Violation } from "./payment-job.ts";
import type { TrialNetwork } from "./trial-network.ts";

export interface Script {
  readonly isNamed: boolean;
  readonly steps: readonly Step[];
  /** The next call is made even if the payment has ended. */
  readonly isRepeated?: true;
  /** The lost submissions arrive only after their expiry. */
  readonly expires?: true;
}

export interface Verdict {
  readonly statuses: readonly string[];
  readonly violations: readonly Violation[];
  readonly log: string;
}

/** Leaves a payment open that no node has seen. With a timeout of 0, the SDK tries each step once. */
export const LOST_SEND: Step = { script: "drop submissions", timeoutMs: 0 };
/** Longer than a transaction and the marker of an unnamed payment last. */
const LATER_MS = 600_000;

/** The scripts run side by side, because they share the nodes' clock. */
export async function runScripts(
  network: TrialNetwork,
  scripts: readonly (readonly [Script, Client])[],
): Promise<Verdict[]> {
  const { direct } = network;
  const runs = scripts.map(([script, client]) => {
    const plan = {
      seed: 1,
      from: generateKey(),
      to: direct.addressOf(generateKey()),
      isNamed: script.isNamed,
    };
    return { ...script, stage: { network, client }, job: new Job(plan) };
  });
  const inEach = (work: (run: (typeof runs)[number]) => Promise<void>) =>
    Promise.all(runs.map(work));
  const replayAndWait = async (some: typeof runs): Promise<void> => {
    await replay(
      network,
      some.map(({ job }) => job),
    );
    await network.drain();
  };

  await network.fund(
    runs.map(({ job }) => ({ to: direct.addressOf(job.plan.from), amount: "10" })),
  );
  await inEach(async ({ job, stage, steps }) => {
    for (const step of steps) await job.call(stage, step);
  });
  await replayAndWait(runs.filter(({ expires }) => !expires));
  await network.skipTime(LATER_MS);
  await inEach(async ({ job, stage, isRepeated }) => {
    if (isRepeated || !job.isDecided) await job.call(stage);
  });
  await replayAndWait(runs);
  const chain = new ChainRecord(direct);
  await chain.update();
  return runs.map(({ job }) => ({
    statuses: job.statuses,
    violations: job.listViolations(chain),
    log: job.traffic.log.join("\n"),
  }));
}
