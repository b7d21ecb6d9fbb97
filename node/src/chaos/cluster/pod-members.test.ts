import { expect, it } from "vitest";
import { VirtualClock } from "../../../test/virtual-clock.ts";
import { PodMembers } from "./pod-members.ts";

const pod = (uid: string, ends = 0) => ({ a: { uid, ends, lastEnd: "ended with exit code 70" } });

/** One member, whose container had ended twice before the run. */
function world() {
  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const frozen: string[] = [];
  const freeze = (name: string) => Promise.resolve(void frozen.push(name));
  const members = new PodMembers({ names: ["a"], freeze, clock, stop });
  members.see(pod("first", 2));
  const later = () => clock.sleep(1_000, new AbortController().signal);
  return { members, frozen, later, stop: stop.signal };
}

it("freezes whom it kills, and holds it down until its pod was seen to be gone", async () => {
  const { members, frozen, later, stop } = world();
  await members.takeAway("a", "Kill", 1_000);
  expect(frozen).toEqual(["a"]);
  const back = members.bringBack("a");
  members.see(pod("first", 3));
  await later();
  expect(members.down).toEqual([{ member: "a", action: "Kill" }]);
  members.see({});
  await later();
  expect(members.down).toEqual([]);
  members.see(pod("second"));
  await back;
  expect([members.crashes, stop.aborted]).toEqual([[], false]);
});

it("counts each end of a container during the run as one crash", () => {
  const { members } = world();
  for (const ends of [2, 3, 3]) members.see(pod("first", ends));
  expect(members.crashes).toEqual(["a ended with exit code 70"]);
});

it("stops the run where somebody else deletes a pod", () => {
  const { members, stop } = world();
  members.see(pod("second"));
  expect(stop.reason).toContain("not by this experiment");
});

it("stops the run where the cluster does not remove a pod", async () => {
  const { members, stop } = world();
  await expect(members.takeAway("a", "PodDelete", 1)).rejects.toMatchObject({
    code: "CHAOS_FAULT",
  });
  expect(stop.reason).toContain("was not removed");
});

it("holds down a member that was told to crash, once it has", async () => {
  const { members, later } = world();
  const away = members.takeAway("a", "Crash", 1);
  await later();
  expect(members.down).toEqual([]);
  members.see(pod("first", 3));
  members.see({});
  await away;
  expect([members.down.length, members.crashes]).toEqual([1, []]);
});
