import { expect, it } from "vitest";
import { VirtualClock } from "../../test/virtual-clock.ts";
import { PodMembers } from "./pod-members.ts";

const pod = (uid: string, ends = 0) => ({ a: { uid, ends, lastEnd: "ended with exit code 70" } });

/** One member, whose container had ended twice before the run. */
function world() {
  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const frozen: string[] = [];
  const freeze = (name: string) => Promise.resolve(void frozen.push(name));
  const members = new PodMembers({ names: ["a"], freeze, clock, stop });
  members.observe({ pods: pod("first", 2) });
  const later = () => clock.sleep(1_000, new AbortController().signal);
  return { members, frozen, later, stop: stop.signal };
}

it("freezes whom it kills, and holds it down until its pod was seen to be gone", async () => {
  const { members, frozen, later, stop } = world();
  await members.takeAway("a", "Kill", 1_000);
  expect(frozen).toEqual(["a"]);
  const back = members.bringBack("a");
  members.observe({ pods: pod("first", 3) });
  await later();
  expect(members.down).toEqual([{ member: "a", action: "Kill" }]);
  members.observe({ pods: {} });
  await later();
  expect(members.down).toEqual([]);
  members.observe({ pods: pod("second") });
  await back;
  expect([members.crashes, stop.aborted]).toEqual([[], false]);
});

it("holds a member down until its replica is gone, too, as a pod may come and go before that", async () => {
  const { members, later, stop } = world();
  await members.takeAway("a", "Kill", 1_000);
  const back = members.bringBack("a");
  for (const pods of [{}, pod("made in between"), {}]) {
    members.observe({ pods, withoutReplica: [] });
    await later();
    expect(members.down).toHaveLength(1);
  }
  members.observe({ pods: {}, withoutReplica: ["a"] });
  await later();
  members.observe({ pods: pod("second"), withoutReplica: [] });
  await back;
  expect([members.down, stop.aborted]).toEqual([[], false]);
});

it("counts each end of a container during the run as one crash", () => {
  const { members } = world();
  for (const ends of [2, 3, 3]) members.observe({ pods: pod("first", ends) });
  expect(members.crashes).toEqual(["a ended with exit code 70"]);
});

it("stops the run where somebody else deletes a pod", () => {
  const { members, stop } = world();
  members.observe({ pods: pod("second") });
  expect(stop.reason).toContain("not by this experiment");
});

it("stops the run where the cluster does not remove a pod", async () => {
  const { members, stop } = world();
  await expect(members.takeAway("a", "PodDelete", 1)).rejects.toMatchObject({
    code: "CHAOS_FAULT",
  });
  expect(stop.reason).toContain("was not removed");
});

it("holds down a member that was instructed to crash, once it has", async () => {
  const { members, later } = world();
  const away = members.takeAway("a", "Crash", 1);
  await later();
  expect(members.down).toEqual([]);
  members.observe({ pods: pod("first", 3) });
  members.observe({ pods: {} });
  await away;
  expect([members.down.length, members.crashes]).toEqual([1, []]);
});

it("asks for a change only once its killed members have no pod", async () => {
  const { members, later } = world();
  await members.takeAway("a", "Kill", 1_000);
  const begun = members.beginChange("Join");
  await later();
  expect(members.changes).toBeUndefined();
  members.observe({ pods: {} });
  await begun;
  expect(members.changes).toEqual({ open: "Join", rollouts: 0, guests: 1 });
});

it("takes a new pod for the work of its rollout, and only while that is open", async () => {
  const { members, stop } = world();
  const rollout = await members.beginChange("Rollout");
  members.observe({ pods: {} });
  expect(rollout.restarted()).toEqual([]);
  members.observe({ pods: pod("second") });
  expect([rollout.restarted(), stop.aborted]).toEqual([["a"], false]);
  rollout.end();
  members.observe({ pods: pod("third") });
  expect([members.changes, stop.aborted]).toEqual([{ rollouts: 1, guests: 0 }, true]);
});

it("stops the run where a pod goes a second time in one rollout", async () => {
  const { members, stop } = world();
  for (const uid of ["second", "third"]) {
    await members.beginChange("Rollout");
    members.observe({ pods: {} });
    members.observe({ pods: pod(uid) });
  }
  expect(stop.aborted).toBe(false);
  members.observe({ pods: {} });
  expect(stop.reason).toContain("not by this experiment");
});

it("knows a guest from its key until its pod is gone", async () => {
  const { members, stop } = world();
  const [a, b] = ["a", "b"].map((name) => [{ name, publicKey: name, nodeId: name }]);
  const both = { ...pod("first", 2), b: pod("guest").a };
  await members.beginChange("Join");
  members.observe({ pods: both, validators: [...(a ?? []), ...(b ?? [])] });
  await members.beginChange("Leave");
  members.observe({ pods: both, validators: a });
  expect(members.guests).toMatchObject([{ name: "b", isGuest: true }]);
  members.observe({ pods: pod("first", 2), validators: a });
  expect([members.guests, stop.aborted]).toEqual([[], false]);
});

it("follows an upgrade by the pods and by the operator's report", async () => {
  const { members, stop } = world();
  members.target = "timed:2";
  const change = await members.beginChange("Upgrade");
  const second = { ...pod("second").a, image: "timed:2@sha256:1" };
  members.observe({ pods: { a: second }, upgrade: { hasBegun: true, isDone: false } });
  expect(change.upgrade?.()).toEqual({ hasBegun: true, isDone: false, started: [] });
  members.observe({ pods: { a: { ...second, address: "10.0.0.1" } } });
  expect([change.upgrade?.().started, stop.aborted]).toEqual([["a"], false]);
  expect(members.buildOf("a").isTarget).toBe(true);
  members.observe({ pods: { a: { ...second, image: "timed:20" } } });
  expect(members.buildOf("a").isTarget).toBe(false);
});

it.each([false, true])("expects one more pod to go only after a failure: %s", async (hasFailed) => {
  const { members, stop } = world();
  (await members.beginChange("Upgrade")).end(hasFailed);
  members.observe({ pods: {} });
  expect([members.changes?.open, stop.aborted]).toEqual([undefined, !hasFailed]);
});
