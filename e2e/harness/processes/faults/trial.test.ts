// How the trial counts a node that exits by itself. Its nodes are stand-ins without a process.

import { expect, it, vi } from "vitest";
import type { LocalNetwork, LocalNode } from "../local-network.ts";
import { type Fault, Trial } from "./trial.ts";

/** A node that is at every height. */
class StandIn {
  readonly plan = { name: "node" };
  readonly signature = Promise.withResolvers<number>();
  starts = 0;
  #ended = Promise.withResolvers<object>();

  start(): void {
    this.starts++;
    this.#ended = Promise.withResolvers();
  }

  exit = (): void => this.#ended.resolve({ code: 70, signal: null });
  endedByItself = (): Promise<object> => this.#ended.promise;
  log = (): string => "error STORE_CORRUPT";
  waitForSignature = (): Promise<number> => this.signature.promise;
  waitForHeight = (): Promise<void> => Promise.resolve();
  status = (): Promise<object> => Promise.resolve({ height: 0 });
  rpc = (): Promise<object> => Promise.resolve({ baseHeight: 1 });
  answer = (): Promise<object> => Promise.resolve({ validators: { ejected: [] } });
}

/** In the first of two faults, one node of four exits. */
function trialWithExit(isDamaged: boolean) {
  const victim = new StandIn();
  const nodes = [victim, new StandIn(), new StandIn(), new StandIn()] as unknown as LocalNode[];
  const harmless: Fault = { name: "second", mayOverlap: true, inject: () => Promise.resolve() };
  const first: Fault = { ...harmless, name: "first", inject: () => Promise.resolve(victim.exit()) };
  const plan = { network: { validators: 4 }, settledHeight: 0, faults: () => [first, harmless] };
  const trial = new Trial({ nodes } as unknown as LocalNetwork, plan, () => undefined);
  if (isDamaged) trial.damaged.add(nodes[0] as LocalNode);
  return { trial, victim };
}

it("counts a damaged node that has exited as down until it signs again", async () => {
  const { trial, victim } = trialWithExit(true);
  const report = trial.run();
  await vi.waitUntil(() => victim.starts === 2);
  // While a second trial runs to its end, the first has time for its next fault.
  await trialWithExit(false).trial.run();
  expect([trial.running.length, trial.report.faults]).toEqual([3, 1]);
  victim.signature.resolve(1);
  expect(await report).toMatchObject({ faults: 2, failedChecks: [] });
  expect(trial.running).toHaveLength(4);
});

it("fails after any other exit, and injects no further fault", async () => {
  const { trial, victim } = trialWithExit(false);
  expect(await trial.run()).toMatchObject({
    faults: 1,
    failedChecks: [expect.stringContaining("node ended with 70")],
  });
  expect([trial.running.length, victim.starts]).toEqual([3, 1]);
});
