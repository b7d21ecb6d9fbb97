import { expect, it } from "vitest";
import {
  assessed,
  HEIGHT,
  healthyFacts,
  NOW_MS,
  outdated,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import type { UpgradeStatus } from "../../api/upgrade-status.ts";
import { imageOf, stopHeightOf } from "../../desired/upgrade/member-image.ts";
import type { Facts, ResponseFacts } from "../facts.ts";
import type { PodFacts } from "../pod-facts.ts";

const image = { repository: "registry.example/timed", tag: "2.0.0" };
const [stable, target] = ["registry.example/timed:1.4.0", "registry.example/timed:2.0.0"];
const ALL = ["val-0", "val-1", "val-2", "val-3"];
const AWAITING = { stable, target, stage: "AwaitingHeight", stopHeight: HEIGHT } as const;
const switched = (members: string[]): UpgradeStatus => ({
  ...AWAITING,
  stage: "Switching",
  assigned: [{ image: target, members }],
});

type Change = { readonly pod?: Partial<PodFacts>; readonly response?: Partial<ResponseFacts> };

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
    response: each.response && { ...each.response, ...change(i).response },
  }));
}

const givenIn = (facts: Facts) => assessed(facts).upgrade.status?.assigned?.[0]?.members;

it("gives the image to all once all have reached the height, and lets the budget spare them", () => {
  expect(givenIn(atHeight(AWAITING, () => ({ response: { height: HEIGHT - 1 } })))).toBeUndefined();
  expect(givenIn(atHeight(AWAITING))).toEqual(ALL);
  expect(assessed(atHeight(AWAITING)).budget.idle).toEqual(ALL);
});

it("waits half a minute for a member that lacks the last block, and leaves it the old image until it has it", () => {
  const late = (commitAgeMs: number) => (i: number) => ({
    response: i === 3 ? { height: HEIGHT - 1 } : { commitAgeMs },
  });
  expect(givenIn(atHeight(AWAITING, late(1_000)))).toBeUndefined();
  const facts = atHeight(AWAITING, late(30_000));
  expect(givenIn(facts)).toEqual(ALL.slice(0, 3));
  expect(assessed(facts).conditions.Progressing.message).toContain(
    "until val-3 has reached height 1000",
  );
  expect(givenIn(atHeight(switched(ALL.slice(0, 3))))).toEqual(ALL);
});

it.each([
  ["a member would not stop", 1, { pod: { stopHeight: HEIGHT + 5 } }],
  ["two of four are above it", 2, { response: { height: HEIGHT + 1 } }],
])("is called off at the height if %s", (_, count, change) => {
  const { upgrade, conditions } = assessed(atHeight(AWAITING, (i) => (i < count ? change : {})));
  expect(upgrade.status).toEqual({ stable });
  expect(conditions.Ready).toMatchObject({ status: "False", reason: "HeightPassed" });
});

it("is not called off by the word of one member, even if no other responds", () => {
  const facts = atHeight(AWAITING, (i) => ({ response: { height: i === 0 ? HEIGHT + 1 : 900 } }));
  expect(assessed(facts).upgrade.status).toEqual(AWAITING);
  const alone = withMembers(facts, (each, i) =>
    i === 0 ? each : { ...each, response: undefined },
  );
  const reported = withStatus(alone, { upgrade: AWAITING, chain: { height: HEIGHT + 1 } });
  expect(assessed(reported).upgrade.status).toEqual(AWAITING);
  expect(assessed(reported).conditions.Progressing.message).toContain("too few validators respond");
});

it.each([
  ["held", AWAITING, { prepare: false, hold: true }],
  ["another one, and not checked yet", { ...AWAITING, target: `${target}-typo` }, {}],
])("keeps the stop, before the height and at it, if the image is %s", (_, before, policy) => {
  for (const height of [HEIGHT - 1, HEIGHT]) {
    const facts = atHeight(before, () => ({ response: { height } }), {
      atHeight: HEIGHT,
      ...policy,
    });
    const { upgrade, conditions } = assessed(facts);
    expect(upgrade.status).toEqual({ ...AWAITING, stage: "Preparing" });
    expect(conditions.Progressing.message).toContain("4 of 4 members are set to stop");
  }
});

const withSpec = (facts: Facts, more: object): Facts => ({
  ...facts,
  network: { ...facts.network, spec: { ...facts.network.spec, ...more } },
});

it("gives the old image back only if no block of the new one is there or may come", () => {
  const given = switched(ALL.slice(0, 3));
  const setBack = (before: UpgradeStatus, change: (i: number) => Change, policy?: object) => {
    const facts = atHeight(before, change, policy);
    return withSpec(facts, { image: { ...facts.network.spec.image, tag: "1.4.0" } });
  };
  const crashed = () => ({ pod: { image: target, running: false } });
  expect(assessed(setBack(given, crashed)).upgrade.status).toEqual({ stable });
  const passed = { ...given, wasDeciding: true };
  for (const facts of [
    setBack(passed, crashed),
    setBack(given, (i) => (i === 0 ? { response: { height: HEIGHT + 1 } } : {})),
    setBack(given, () => ({ pod: { image: target, createdAtMs: NOW_MS } })),
  ]) {
    expect(assessed(facts).conditions.Progressing.reason).toBe("ImageWithheld");
    const { network } = facts;
    expect([imageOf(network, "val-0"), stopHeightOf(network, "val-3")]).toEqual([target, HEIGHT]);
  }
  expect(assessed(setBack(passed, crashed, {})).upgrade.status).toEqual({ stable: target });
});

const [ONE, OTHER] = [`sha256:${"1".repeat(64)}`, `sha256:${"2".repeat(64)}`];

it.each([
  ["without its digest", `${stable}@${ONE}`, { tag: "1.4.0" }, "ImageWithheld"],
  ["with its pin", stable, { tag: "1.4.0", digest: ONE }, "ImageWithheld"],
  ["by another tag", stable, { tag: "old", digest: ONE }, "ImageWithheld"],
  ["not by its tag with another digest", stable, { tag: "1.4.0", digest: OTHER }, "Preparing"],
])("knows the old image after the switch %s", (_, old, named, reason) => {
  const upgrade = { ...switched(ALL), stable: old };
  const running = atHeight(upgrade, () => ({ pod: { image: target, createdAtMs: NOW_MS } }));
  const pinnedImages = old === stable ? [`${stable}@${ONE}`] : [];
  const facts = withStatus(running, { upgrade, pinnedImages });
  const { conditions } = assessed(
    withSpec(facts, { image: { ...facts.network.spec.image, ...named } }),
  );
  expect(conditions.Progressing.reason).toBe(reason);
});

it("reports in a pause how many are set to stop", () => {
  const facts = atHeight(AWAITING, (i) => ({
    pod: { stopHeight: HEIGHT + i },
    response: { height: 900 },
  }));
  const { Progressing } = assessed(withSpec(facts, { paused: true })).conditions;
  expect(Progressing.message).toMatch(/spec.paused.*1 of 4 members is set to stop/);
});

it("reports why no member is set to stop", () => {
  const spec = { image, validators: { replicas: 3 }, upgrade: { atHeight: 2_000 } };
  const facts = healthyFacts({ spec, status: { upgrade: { ...AWAITING, stopHeight: 2_000 } } });
  const { Progressing } = assessed(withMembers(facts, outdated)).conditions;
  expect(Progressing.message).toMatch(/0 of 3 members are set.*until you delete the pods/);
});

it("sets nobody to stop before the image has passed its check, nor while it is held", () => {
  const statusWith = (policy: object) =>
    assessed(atHeight({ stable }, undefined, { atHeight: 2_000, ...policy })).upgrade.status;
  expect(statusWith({})).toEqual({ stable, target, stage: "Preparing" });
  expect(statusWith({ prepare: false, hold: true })?.stopHeight).toBeUndefined();
  expect(statusWith({ prepare: false })?.stopHeight).toBe(2_000);
});

it("reports an image that runs and decides no block", () => {
  const reasonAfter = (ms: number) => {
    const pod = { image: target, createdAtMs: NOW_MS - ms };
    return assessed(atHeight(switched(ALL), () => ({ pod }))).conditions.Progressing.reason;
  };
  expect([reasonAfter(60_000), reasonAfter(600_000)]).toEqual(["Switching", "Degraded"]);
});

it("keeps the new image if the height is taken away after the switch, and the old one before", () => {
  const stableAfter = (upgrade: UpgradeStatus) =>
    assessed(atHeight(upgrade, undefined, {})).upgrade.status;
  expect(stableAfter(switched(["val-0"]))).toEqual({ stable: target });
  expect(stableAfter(AWAITING)).toEqual({ stable });
});

it("finds by the pods how far it has come if the status is lost, and begins no rollout", () => {
  const pods = (i: number) => ({
    pod: i === 0 ? { image: target } : { templateHash: "old", stopHeight: 2_000 },
  });
  const decision = assessed(atHeight(undefined, pods, { atHeight: 2_000 }));
  expect(decision.upgrade.status).toMatchObject({ stable, assigned: [{ members: ["val-0"] }] });
  expect(decision.disruptions).toEqual([]);
});

it("writes no workload in the reconcile that finds the status lost, and keeps the stop in the next", () => {
  const lost = withMembers(
    atHeight(undefined, (i) => ({ pod: { running: i !== 0 } })),
    (each, i) => ({ ...outdated(each), ...(i === 1 ? { workload: each.workload } : {}) }),
  );
  const { applyWorkloads, evict, upgrade } = assessed(lost);
  expect([applyWorkloads, evict]).toEqual([[], undefined]);
  const next = assessed(withStatus(lost, { upgrade: upgrade.status }));
  expect(next.upgrade.status).toEqual({ ...AWAITING, stage: "Preparing" });
});

it("sets no stop if the status is lost and no pod has one", () => {
  const facts = healthyFacts({ spec: { image, upgrade: { atHeight: 2_000 } } });
  expect(assessed(withMembers(facts, outdated)).upgrade.status).toEqual({ stable });
});
