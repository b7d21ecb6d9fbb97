// Runs with alerts, on the twin and a scripted Prometheus. The only fault lasts from 10 s to 30 s.

import { CodedError } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { ChaosTwin } from "../test/chaos-twin.ts";
import type { AlertRule, AlertSource } from "./alert-watch.ts";
import { runExperiment } from "./experiment-run.ts";
import { type ExperimentInput, ExperimentSpec } from "./plan/experiment.ts";
import { judge } from "./verdict/judge.ts";

type Seconds = readonly [from: number, to: number];
type Expected = Omit<NonNullable<ExperimentInput["alerts"]>, "prometheus">;

/** The history of the alert Down. */
interface Script {
  readonly pending?: Seconds;
  readonly firing?: Seconds;
  readonly unreachable?: Seconds;
  /** How its rule differs from this second on; null if it is gone. */
  readonly rule?: readonly [from: number, change: Partial<AlertRule> | null];
  readonly stopAt?: number;
}

function sourceOf(script: Script, nowMs: () => number): AlertSource {
  const isIn = ([from, to]: Seconds = [0, 0]) => nowMs() >= from * 1_000 && nowMs() < to * 1_000;
  const respond = <T>(value: T): Promise<T> =>
    isIn(script.unreachable)
      ? Promise.reject(new CodedError("CHAOS_ALERTS", "it cannot be reached"))
      : Promise.resolve(value);
  const rule = { name: "Down", forMs: 60_000, intervalMs: 5_000, ageMs: 0, error: "" };
  const [from, change] = script.rule ?? [0, {}];
  const changed = change === null ? [] : [{ ...rule, ...change }];
  const alert = { name: "Down", member: "node-2" };
  return {
    rules: () => respond(isIn([from, 1e6]) ? changed : [rule]),
    active: () =>
      respond([
        ...(isIn(script.pending) ? [{ ...alert, state: "Pending" as const }] : []),
        ...(isIn(script.firing) ? [{ ...alert, state: "Firing" as const }] : []),
      ]),
  };
}

async function run(expected: Expected, script: Script, network = new ChaosTwin()) {
  const faults = [{ target: { members: ["node-2"] }, process: { action: "Kill" } }];
  const spec = ExperimentSpec.parse({
    steps: [{ name: "crash", for: "20s", faults }],
    alerts: { prometheus: "http://prometheus.test", fireWithin: "30s", ...expected },
  });
  const { clock } = network;
  const stop = new AbortController();
  if (script.stopAt !== undefined)
    void clock.sleep(script.stopAt * 1_000, stop.signal).then(() => stop.abort());
  const alertSource = sourceOf(script, () => clock.nowMs());
  const hooks = { stop: stop.signal, say: () => undefined };
  const seen = await runExperiment({ spec, network, clock, alertSource, ...hooks });
  return { spec, seen, ...judge(spec, seen) };
}

const FIRES = { firing: ["Down"] };
const CLEARS = { firing: ["Down"], clearWithin: "10s" };
const SILENT = { silent: ["Down"] };

it.each<[string, Expected, Script]>([
  ["fires during the fault", FIRES, { pending: [12, 15], firing: [15, 33] }],
  ["fires after the last step, in time", FIRES, { firing: [55, 99] }],
  [
    "was pending before the fault, but not without a break",
    FIRES,
    { pending: [5, 12], firing: [20, 33] },
  ],
  ["fires and clears", CLEARS, { firing: [15, 38] }],
  ["fires late and clears soon after that", CLEARS, { firing: [55, 62] }],
  ["is only pending", SILENT, { pending: [12, 33] }],
  ["fired only during the baseline", SILENT, { firing: [0, 5] }],
  ["is silent, and a gap is too short to hide it", SILENT, { unreachable: [15, 17] }],
])("passes if the alert %s", async (_, expected, script) => {
  expect(await run(expected, script)).toMatchObject({ outcome: "Passed", reasons: [] });
});

it.each<[string, Expected, Script]>([
  ["AlertFires Down: did not fire, allowed up to 30s after the last step", FIRES, {}],
  ["did not fire (pending for up to 21s; its rule needs 1m)", FIRES, { pending: [12, 33] }],
  ["AlertFires Down: did not fire", FIRES, { firing: [70, 99] }],
  ["AlertClears Down: still firing after", CLEARS, { firing: [15, 99] }],
  ["fired 5s into step crash for node-2, allowed no firing", SILENT, { firing: [15, 16] }],
  ["AlertSilent Down: fired 25s after the last step", SILENT, { firing: [55, 99] }],
])("fails with: %s", async (reason, expected, script) => {
  const reasons = [expect.stringContaining(reason)];
  expect(await run(expected, script)).toMatchObject({ outcome: "Failed", reasons });
});

it.each<[string, Expected, Script]>([
  ["already firing before the first fault", FIRES, { firing: [9.9, 33] }],
  ["already pending before the first fault", FIRES, { pending: [5, 15], firing: [15, 33] }],
  ["already firing before the first fault", SILENT, { firing: [0, 99] }],
  ["(it cannot be reached)", SILENT, { unreachable: [15, 25] }],
  ["(it cannot be reached)", FIRES, { unreachable: [15, 999] }],
  ["its rule was removed", SILENT, { rule: [20, null] }],
  ["its rule fails (many-to-many)", SILENT, { rule: [20, { error: "many-to-many" }] }],
  ["not evaluated since the last step", SILENT, { rule: [0, { ageMs: 45_000 }] }],
  ["not waited for", SILENT, { stopAt: 45 }],
  ["not waited for", FIRES, { stopAt: 45 }],
])("is inconclusive with: %s", async (reason, expected, script) => {
  const { outcome, reasons } = await run(expected, script);
  expect([outcome, reasons.at(-1)]).toEqual(["Inconclusive", expect.stringContaining(reason)]);
});

it.each<[string, Script]>([
  ["has no alerting rule named Down", { rule: [0, null] }],
  ["cannot evaluate Down: many-to-many", { rule: [0, { error: "many-to-many" }] }],
  ["cannot be reached", { unreachable: [0, 999] }],
])("starts no fault if Prometheus %s", async (reason, script) => {
  const network = new ChaosTwin();
  const refusal = { code: "CHAOS_ALERTS", message: expect.stringContaining(reason) as string };
  await expect(run(SILENT, script, network)).rejects.toMatchObject(refusal);
  expect(network.log).toEqual([]);
});

it("starts no fault if Prometheus goes away during the baseline", async () => {
  const network = new ChaosTwin();
  const { outcome, reasons } = await run(SILENT, { unreachable: [5, 999] }, network);
  expect([outcome, network.log]).toEqual(["Inconclusive", []]);
  expect(reasons[0]).toContain("cannot be reached");
});

it("does not blame an alert for a fault that had no effect", async () => {
  const { outcome } = await run(FIRES, {}, new ChaosTwin(4, { isInert: true }));
  expect(outcome).toBe("Inconclusive");
});

it("stops watching once the alert has fired", async () => {
  const { seen } = await run(FIRES, { firing: [15, 50] });
  expect(seen.alerts?.spans).toMatchObject([{ members: ["node-2"], hasEnded: false }]);
});

it("does not pass if nobody watched the alerts", async () => {
  const { spec, seen } = await run(SILENT, {});
  expect(judge(spec, { ...seen, alerts: undefined }).outcome).toBe("Inconclusive");
});
