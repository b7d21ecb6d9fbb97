import { expect, it } from "vitest";
import { HEIGHT, healthyFacts, NOW_MS, withMembers } from "../../../test/facts-fixture.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import type { AnswerFacts, Facts, PodFacts } from "../facts.ts";
import { plan } from "../plan.ts";

const image = { repository: "registry.example/timed", tag: "2.0.0" };
const [stable, target] = ["registry.example/timed:1.4.0", "registry.example/timed:2.0.0"];
const ALL = ["val-0", "val-1", "val-2", "val-3"];
const AWAITING = { stable, target, stage: "AwaitingHeight", stopHeight: HEIGHT } as const;
const switched = (members: string[]): UpgradeStatus => ({
  ...AWAITING,
  stage: "Switching",
  assigned: [{ image: target, members }],
});

type Change = { readonly pod?: Partial<PodFacts>; readonly answer?: Partial<AnswerFacts> };

/** All members have stopped at HEIGHT, but for what `change` says of each. */
function atHeight(
  upgrade: UpgradeStatus | undefined,
  change: (index: number) => Change = () => ({}),
  policy: object = { atHeight: HEIGHT },
): Facts {
  const facts = healthyFacts({ spec: { image, upgrade: policy }, status: { upgrade } });
  return withMembers(facts, (each, i) => ({
    ...each,
    pod: each.pod && { ...each.pod, stopHeight: HEIGHT, ...change(i).pod },
    answer: each.answer && { ...each.answer, ...change(i).answer },
  }));
}

const givenIn = (facts: Facts) => plan(facts).upgrade.status?.assigned?.[0]?.members;

it("gives the image to all once all have reached the height, and lets the budget spare them", () => {
  expect(givenIn(atHeight(AWAITING, () => ({ answer: { height: HEIGHT - 1 } })))).toBeUndefined();
  expect(givenIn(atHeight(AWAITING))).toEqual(ALL);
  expect(plan(atHeight(AWAITING)).budget.idle).toEqual(ALL);
});

it("waits half a minute for a member that lacks the last block, and leaves it the old image until it has it", () => {
  const late = (commitAgeMs: number) => (i: number) => ({
    answer: i === 3 ? { height: HEIGHT - 1 } : { commitAgeMs },
  });
  expect(givenIn(atHeight(AWAITING, late(1_000)))).toBeUndefined();
  const facts = atHeight(AWAITING, late(30_000));
  expect(givenIn(facts)).toEqual(ALL.slice(0, 3));
  expect(plan(facts).verdicts.Progressing.message).toContain("until val-3 has reached height 1000");
  expect(givenIn(atHeight(switched(ALL.slice(0, 3))))).toEqual(ALL);
});

it.each([
  ["a member would not stop", { pod: { stopHeight: HEIGHT + 5 } }],
  ["a member is above it", { answer: { height: HEIGHT + 1 } }],
])("is called off at the height where %s", (_, change) => {
  const { upgrade, verdicts } = plan(atHeight(AWAITING, (i) => (i === 0 ? change : {})));
  expect(upgrade.status).toEqual({ stable });
  expect(verdicts.Ready).toMatchObject({ status: "False", reason: "HeightPassed" });
});

it("sets nobody to stop before the image has passed its check, nor while it is held", () => {
  const statusWith = (policy: object) =>
    plan(atHeight({ stable }, undefined, { atHeight: 2_000, ...policy })).upgrade.status;
  expect(statusWith({})).toEqual({ stable, target, stage: "Preparing" });
  expect(statusWith({ prepare: false, hold: true })?.stopHeight).toBeUndefined();
  expect(statusWith({ prepare: false })?.stopHeight).toBe(2_000);
});

it("tells of an image that runs and decides no block", () => {
  const reasonAfter = (ms: number) => {
    const pod = { image: target, createdAtMs: NOW_MS - ms };
    return plan(atHeight(switched(ALL), () => ({ pod }))).verdicts.Progressing.reason;
  };
  expect([reasonAfter(60_000), reasonAfter(600_000)]).toEqual(["Switching", "Degraded"]);
});

it("keeps the new image where the height is taken away after the switch, and the old one before", () => {
  const stableAfter = (upgrade: UpgradeStatus) =>
    plan(atHeight(upgrade, undefined, {})).upgrade.status;
  expect(stableAfter(switched(["val-0"]))).toEqual({ stable: target });
  expect(stableAfter(AWAITING)).toEqual({ stable });
});

it("finds by the pods how far it has come where the status is lost, and begins no rollout", () => {
  const pods = (i: number) => ({
    pod: i === 0 ? { image: target } : { templateHash: "old", stopHeight: 2_000 },
  });
  const decision = plan(atHeight(undefined, pods, { atHeight: 2_000 }));
  expect(decision.upgrade.status).toMatchObject({ stable, assigned: [{ members: ["val-0"] }] });
  expect(decision.disruptions).toEqual([]);
});
