// Four real daemons in a ring, of which one is killed. Two of the rest have no link, so the third forwards for them.

import { expect, it } from "vitest";
import { linkNeighboursOnly } from "../harness/processes/faults/link-faults.ts";
import { killedPermanently } from "../harness/processes/faults/node-faults.ts";
import { runTrial, type Trial, type TrialPlan } from "../harness/processes/faults/trial.ts";

it("continues if one of four is killed and two of the others have no link", async () => {
  const links: number[] = [];
  const countLinks = async ({ running }: Trial): Promise<void> => {
    for (const node of running) links.push((await node.answer()).peers.validators);
  };
  const plan: TrialPlan = {
    network: { validators: 4, emptyBlockIntervalMs: 300 },
    prepare: (network) => linkNeighboursOnly(network, 1),
    settledHeight: 3,
    faults: () => [killedPermanently([3], 5), { name: "links counted", inject: countLinks }],
  };
  expect(await runTrial(plan, () => undefined)).toMatchObject({ forks: 0, failedChecks: [] });
  // Each of a circle of four has two links; killing one leaves a line of three.
  expect(links).toEqual([1, 2, 1]);
});
