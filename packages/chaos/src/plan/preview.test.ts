// The plan that `chaos validate` prints, against what a run does.

import { orThrow } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { ChaosTwin } from "../../test/chaos-twin.ts";
import { runExperiment } from "../experiment-run.ts";
import { parseExperiment } from "./parse-experiment.ts";
import { type PreviewOptions, previewLines, previewOf } from "./preview.ts";

const preview = (text: string, options: Partial<PreviewOptions> = {}) =>
  previewOf(orThrow(parseExperiment(text, "trial")), {
    validators: 4,
    place: "Devnet",
    ...options,
  });

const killing = (target: string, more = ""): string =>
  `steps: [{name: crash, for: 5s, faults: [{target: ${target}, process: {action: Kill}}]${more}}]`;

it("names the members that a run with that seed hits", async () => {
  const plan = orThrow(
    preview(killing("{size: MaxTolerated}", ", repeat: 3"), { validators: 7, seed: 9 }),
  );
  const network = new ChaosTwin(7);
  const hooks = { stop: new AbortController().signal, say: () => undefined };
  const seen = await runExperiment({
    spec: plan.experiment,
    network,
    clock: network.clock,
    ...hooks,
  });
  expect(plan.seed).toBe(9);
  expect(plan.steps.map(({ faults }) => faults[0]?.members)).toEqual(
    seen.steps.map(({ injections }) => injections[0]?.members),
  );
});

it.each([
  ["{count: 2}", "CHAOS_QUORUM"],
  ["{members: [val-1]}", "CHAOS_TARGET"],
  ["{count: 1, regions: [Tokyo]}", "CHAOS_TARGET"],
])("refuses the target %s on a devnet, as a run would", (target, code) => {
  expect(preview(killing(target))).toMatchObject({ ok: false, code });
});

it.each([
  ["{role: FullNode, members: [rpc-1]}", "assumes the full nodes rpc-1"],
  ["{role: FullNode, count: 2}", "assumes the full nodes full-0, full-1"],
  ["{count: 1, regions: [Tokyo]}", "assumes one validator in each of Tokyo"],
])("states what it assumes of a cluster for %s", (target, note) => {
  expect(orThrow(preview(killing(target), { place: "Cluster" })).notes).toContain(note);
});

it("plans a schedule for a cluster", () => {
  const plan = orThrow(preview(`schedule: {cron: "0 2 * * *"}\n${killing("{members: [val-1]}")}`));
  expect([plan.place, plan.notes[0]]).toEqual([
    "Cluster",
    "runs only in a cluster, because of a schedule",
  ]);
});

it("prints settings and steps", () => {
  const text = `
allowQuorumLoss: true
load: {ratePerSecond: 20}
alerts: {prometheus: "http://prometheus.test", firing: [Down], silent: [Fork], clearWithin: 1m}
steps:
- {name: leader, for: 5s, repeat: 7, faults: [{target: {leader: Current}, process: {action: Pause}}]}
- name: worse
  for: 1m
  faults:
  - {target: {all: true}, network: {delay: 100ms, lossPermille: 5}}
  - {target: {members: [node-1, node-2]}, disk: {action: Full}}
`;
  expect(previewLines(orThrow(preview(text))).join("\n")).toMatchInlineSnapshot(`
    "trial: valid

    network: 4 validators on a devnet, of which 1 may fail
    seed:    1
    time:    105s with a baseline of 10s, plus recoveries; deadline 15m
    load:    20 payments a second
    limits:  noProgress 15s, catchUp 1m, recovery 1m, lostTransactions 0
    alerts:  Down must fire and clear within 1m; Fork must not fire; watched at http://prometheus.test for up to 2m after the last step

    step           for  chain       fault                                  members
    leader 1 of 7  5s   must go on  process Pause                          1, depending on the leader
    leader 2 of 7  5s   must go on  process Pause                          1, depending on the leader
    leader 3 of 7  5s   must go on  process Pause                          1, depending on the leader
    leader 4 of 7  5s   must go on  process Pause                          1, depending on the leader
    leader 5 of 7  5s   must go on  process Pause                          1, depending on the leader
    (2 more)
    worse          1m   may halt    network delay 100ms, loss 0.5% (Both)  node-3, node-4
                                    disk Full                              node-1, node-2

    note: Prometheus and its rules are checked when the run starts"
  `);
});
