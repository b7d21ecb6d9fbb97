import { describe, expect, it } from "vitest";
import { CHAIN, healthyFacts, withMembers } from "../../../test/facts-fixture.ts";
import { checkHistories } from "../../../test/model/histories.ts";
import { World } from "../../../test/model/world.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { plan } from "../plan.ts";
import { slowdownOf } from "./canary.ts";

const OLD = "1.4.0";
const all = (tag: string) => [tag, tag, tag, tag];

function upgraded(tag: string, upgrade: NetworkSpecInput["upgrade"] = {}): World {
  const world = new World(4);
  world.change({ upgrade });
  world.setTag(tag);
  world.run(200);
  return world;
}

describe("a good image", () => {
  it("stops each member once, also beside another change", () => {
    const world = new World(4);
    world.change({ restartedAt: "now" });
    world.setTag("good");
    world.run(200);
    expect(world.tags).toEqual(all("good"));
    expect(world.operator.stops).toHaveLength(4);
    expect(world.condition("Progressing")?.reason).toBe("Complete");
  });

  it.each([0, 1, 2])("is held after %i canaries until its own image is promoted", (canary) => {
    const world = upgraded("good", { canary, hold: true, promoted: "other.example/timed:good" });
    world.crash(3, 5_000);
    world.run(30);
    expect(world.tags.filter((tag) => tag === "good")).toHaveLength(canary);
    expect(world.condition("Progressing")).toMatchObject({ status: "False", reason: "Held" });
    expect(world.condition("Ready")?.status).toBe("True");
    world.change({ upgrade: { canary, hold: true, promoted: "registry.example/timed:good" } });
    world.run(100);
    expect(world.tags).toEqual(all("good"));
  });

  it("is taken back when the spec names the old one again", () => {
    const world = upgraded("good", { hold: true });
    world.setTag(OLD);
    world.run(30);
    expect(world.tags).toEqual(all(OLD));
  });

  it("reaches all members of a chain that is halted", () => {
    const world = new World(4);
    for (const index of [0, 1, 2, 3]) world.crash(index, 1e9);
    world.setTag("good");
    world.run(200);
    expect(world.tags).toEqual(all("good"));
    expect(world.condition("Ready")?.status).toBe("True");
  });
});

it("a missing image stops nobody, and leaves the network Ready", () => {
  const world = upgraded("missing");
  expect(world.operator.stops).toEqual([]);
  expect(world.condition("Progressing")?.reason).toBe("PreparationFailed");
  expect(world.condition("Ready")?.status).toBe("True");
});

describe.each([
  ["crash", "val-0 has crashed"],
  ["mute", "val-0 is ready but does not sign"],
  ["slow", "final after 200 ms instead of 100 ms"],
])("the image %s", (tag, why) => {
  it("reaches one member and is rolled back; other changes go on", () => {
    const world = upgraded(tag);
    expect(world.operator.stops.filter((template) => template.includes(tag))).toHaveLength(1);
    expect(world.condition("Ready")?.reason).toBe("RolledBack");
    expect(world.condition("Ready")?.message).toContain(why);
    world.change({ restartedAt: "later" });
    world.run(100);
    expect(world.operator.stops.filter((template) => template.includes("later"))).toHaveLength(4);
    expect(world.tags).toEqual(all(OLD));
  });

  it("stays at one member with onDegraded Hold, until a fix comes", () => {
    const world = upgraded(tag, { onDegraded: "Hold" });
    expect(world.tags).toEqual([tag, OLD, OLD, OLD]);
    expect(world.condition("Progressing")?.reason).toBe("Degraded");
    world.setTag("good");
    world.run(200);
    expect(world.tags).toEqual(all("good"));
  });

  it("goes on after a promotion only if its members work", () => {
    const world = upgraded(tag);
    world.change({ upgrade: { promoted: `registry.example/timed:${tag}` } });
    world.run(200);
    expect(world.tags).toEqual(all(tag === "slow" ? tag : OLD));
  });
});

it.each([
  [4, 2],
  [10, 4],
])("an image that votes late among %i validators is rolled back at %i", (validators, reached) => {
  const world = new World(validators);
  world.setTag("late");
  world.run(400);
  expect(world.operator.stops.filter((each) => each.includes("late"))).toHaveLength(reached);
  expect(world.condition("Progressing")?.reason).toBe("RolledBack");
  expect(new Set(world.tags)).toEqual(new Set([OLD]));
});

it.each([
  ["the load has ended", { intervalMs: 1_000 }, false],
  ["a few milliseconds more", { intervalMs: 50, finalityMs: 50 }, false],
  ["half as many empty blocks", { intervalMs: 2_000 }, true],
])("judges the pace: %s", (_, now, isSlow) => {
  const slowdown = slowdownOf(healthyFacts(), { intervalMs: 50, finalityMs: 30 }, now);
  expect(slowdown !== undefined).toBe(isSlow);
});

it.each([
  [4, 1, 0],
  [7, 0, 0],
  [10, 5, 2],
])("%i validators that want a reserve of %i keep %i", (replicas, reserve, kept) => {
  const facts = healthyFacts({ spec: { validators: { replicas }, disruption: { reserve } } });
  expect(plan(facts).health.reserve).toBe(kept);
});

it("is safe in random histories with every kind of act, and each of them ends", async () => {
  expect(Object.values(await checkHistories({ numRuns: 40, seed: 1 }))).not.toContain(0);
});

it("passes a fenced member over, if the reserve allows it", () => {
  const world = new World(7, 0);
  world.fence(0);
  world.setTag("good");
  world.run(200);
  expect(new Set(world.tags)).toEqual(new Set(["good"]));
  expect(world.signers).toBe(6);
});

it("gives the image to nobody else if the chain stops beside its canary", () => {
  const world = upgraded("good", { hold: true });
  for (const index of [1, 2]) world.crash(index, 100_000);
  world.run(200);
  expect(world.condition("Ready")?.message).toContain("no blocks are decided");
  expect(world.tags).toEqual(all(OLD));
});

it.each(["Preparing", "Rolling"] as const)("stays at %s while the genesis is gone", (stage) => {
  const upgrade = { stable: "before", target: `registry.example/timed:${OLD}`, stage };
  const facts = healthyFacts({ spec: { upgrade: { canary: 0 } }, status: { upgrade } });
  const members = facts.members.map((each) => ({ ...each, wanted: undefined }));
  expect(plan({ ...facts, members, genesis: { state: "Missing" } }).upgrade.status).toMatchObject(
    upgrade,
  );
});

it("reports a failed canary during a pause, and promises no rollback", () => {
  const world = upgraded("good", { hold: true });
  world.change({ paused: true });
  world.crash(0, 1_000);
  world.run(30);
  expect(world.condition("Ready")?.reason).toBe("Degraded");
  expect(world.tags[0]).toBe("good");
});

it("waits for a new signature of a member that got the image without a permit", () => {
  const target = `registry.example/timed:${OLD}`;
  const assigned = [{ image: target, members: ["val-0"] }];
  const upgrade = { stable: "before", target, stage: "Rolling" as const, assigned };
  const facts = healthyFacts({ spec: { upgrade: { canary: 0 } }, status: { upgrade } });
  const members = facts.members.map(({ response, ...each }) => ({
    ...each,
    response: response && { ...response, firstHeight: response.height },
  }));
  expect(plan({ ...facts, members }).upgrade.status?.assigned).toEqual(assigned);
  expect(plan(facts).upgrade.status?.assigned).not.toEqual(assigned);
});

it("does not blame the image for a joiner that has served for long and has just got its vote", () => {
  const target = `registry.example/timed:${OLD}`;
  const assigned = [{ image: target, members: ["val-0"] }];
  const upgrade = { stable: "before", target, stage: "Rolling" as const, assigned };
  const facts = withMembers(healthyFacts({ status: { upgrade } }), (each, index) =>
    index > 0
      ? each
      : { ...each, response: each.response && { ...each.response, signedAgeMs: undefined } },
  );
  const failureAt = (lastJoinHeight: number) =>
    plan({ ...facts, chain: { ...CHAIN, lastJoinHeight } }).upgrade.status?.failure;
  expect(failureAt(CHAIN.height)).toBeUndefined();
  expect(failureAt(1)).toBe("val-0 is ready but does not sign");
});

it("passes a canary over only once its fence has taken effect", () => {
  const world = upgraded("good", { hold: true });
  world.fence(0);
  world.reconcile();
  expect(world.condition("Progressing")?.message).toContain("waits until val-0 is fenced");
});

it("names the fence that keeps a promoted image from the next member", () => {
  const world = upgraded("good", { hold: true });
  world.fence(3);
  world.run(30);
  world.change({ upgrade: { hold: true, promoted: "registry.example/timed:good" } });
  world.run(90);
  expect(world.condition("Progressing")?.message).toContain("until val-1 can be stopped");
  for (const type of ["Progressing", "DisruptionBlocked"])
    expect(world.condition(type)?.message).toContain("sign: val-3. Lift the fence of val-3");
});
