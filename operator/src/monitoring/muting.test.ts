import { ExperimentSpec } from "@timecoin/chaos/plan/experiment";
import { expect, it } from "vitest";
import { ALERT_LIST } from "../../gen/monitoring/alerts.ts";
import { MUTABLE_ALERTS, mutingOf } from "./muting.ts";

const muting = (fault: object, more: object = {}) => {
  const steps = [{ name: "one", for: "5s", faults: [{ target: { count: 1 }, ...fault }] }];
  return Object.fromEntries(mutingOf(ExperimentSpec.parse({ steps, ...more })));
};
const KILL = { process: { action: "Kill" } };

it("can mute only alerts that exist, and none of safety", () => {
  const others = ALERT_LIST.filter(([, { area }]) => area !== "safety").map(([name]) => name);
  expect(others).toEqual(expect.arrayContaining([...MUTABLE_ALERTS]));
});

it.each([
  ["TimeCoinMemberDown", KILL, {}],
  ["TimeCoinClockOff", { clock: { skew: "2s" } }, {}],
  ["TimeCoinDiskSlow", { disk: { action: "Slow", delay: "1s" } }, {}],
  ["TimeCoinBlocksLost", { disk: { action: "Damage" } }, {}],
  ["TimeCoinMemberSaturated", { stress: { cpuPercent: 100 } }, {}],
  ["TimeCoinPaymentsRefused", { partition: {} }, { load: { ratePerSecond: 5 } }],
  ["TimeCoinChainHalted", { partition: {} }, { allowQuorumLoss: true }],
])("mutes %s only with its cause", (alert, fault, more) => {
  expect(muting(fault, more)[alert]).toBe(true);
  expect(muting({ partition: {} })).not.toHaveProperty(alert);
});

it("does not mute what the experiment checks", () => {
  const alerts = {
    prometheus: "http://prometheus:9090",
    firing: ["TimeCoinMemberDown", "OwnAlert"],
    silent: ["TimeCoinChainHalted"],
  };
  const muted = muting(KILL, { alerts });
  expect(muted).toMatchObject({
    TimeCoinMemberDown: false,
    TimeCoinChainHalted: false,
    TimeCoinNoMargin: true,
  });
  expect(muted).not.toHaveProperty("OwnAlert");
});
