import { faultyPower } from "@timecoin/protocol/crypto/certificate";
import { orThrow } from "@timecoin/protocol/types/errors";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { twinMembers } from "../../test/chaos-twin.ts";
import { checkedHits, checkPlan, hitsOf } from "./check-plan.ts";
import type { Target } from "./experiment.ts";
import { powerOf } from "./member.ts";
import { parseExperiment } from "./parse-experiment.ts";
import { targetsOf } from "./prediction.ts";
import { chooseTargets } from "./targets.ts";

const SPEC = `
baseline: 1s
steps:
- name: crash
  for: 1500ms
  faults: [{target: {leader: Current}, process: {action: Kill}}]
`;

/** Why a text is no experiment; "" where it is one. */
function refusal(text: string): string {
  const read = parseExperiment(text, "file");
  return read.ok ? "" : `${read.code}: ${read.reason}`;
}

describe("parseExperiment", () => {
  it("reads a spec, or a whole object with its own name", () => {
    const bare = parseExperiment(SPEC, "file");
    expect(bare).toMatchObject({ ok: true, value: { name: "file", spec: { baseline: 1_000 } } });
    const spec = SPEC.replaceAll("\n", "\n  ");
    const head =
      "apiVersion: timecoin.dev/v1alpha1\nkind: TimeCoinChaos\nmetadata: {name: cut}\nspec:";
    const whole = parseExperiment(head + spec, "file");
    expect(whole).toMatchObject({ ok: true, value: { name: "cut" } });
    expect(whole.ok && bare.ok && whole.value.spec).toEqual(bare.ok && bare.value.spec);
  });

  it.each([
    ["- [", "CHAOS_EXPERIMENT"],
    [`${SPEC}---${SPEC}`, "several YAML documents"],
    [SPEC.replace("1500ms", "5"), "steps.0.for: must be a duration"],
    [SPEC.replace("process: {action: Kill}", "clock: {skew: 2000m}"), "at most a day"],
    ["kind: Pod", "apiVersion"],
    ["kind: TimeCoinChaos\nmetadata: {name: ../../a}", "metadata.name: must be lowercase"],
    [`${SPEC}spec: 1`, "Unrecognized key"],
    [SPEC.replace("1500ms", "0s"), "steps.0.for: must be a duration"],
    [SPEC.replace("leader: Current", "leader: Current, count: 1"), "exactly one of members"],
    [SPEC.replace(", process: {action: Kill}", ""), "exactly one of process"],
    [`${SPEC}slo: {finalityP99: 5s}`, "slo.finalityP99: needs a load"],
    [`${SPEC}deadline: 2s`, "deadline: is too short: baseline and steps take 2.5 s"],
    [
      SPEC.replace("1500ms", "11s").replace("process: {action: Kill}", "disk: {action: Wipe}"),
      "steps.0.for: a Wipe or Damage may last 10 s at most",
    ],
    [`${SPEC}  change: Join\nschedule: {cron: "0 * * * *"}`, "schedule: cannot repeat a Join"],
  ])("refuses %j", (text, reason) => expect(refusal(text)).toContain(reason));
});

describe("chooseTargets", () => {
  const count = fc.integer({ min: 1, max: 100 });
  const seed = fc.nat();

  function chosen(target: Partial<Target>, size: number, draw: number) {
    const choice = { members: twinMembers(size), seed: draw, drawId: "a/1/0", leader: undefined };
    const found = chooseTargets({ role: "Validator", ...target }, choice);
    return found.ok ? found.value : [];
  }

  it("hits as much power as may fail, or the least that breaks", async () => {
    await fc.assert(
      fc.property(count, seed, (size, draw) => {
        const f = faultyPower(size);
        expect(powerOf(chosen({ size: "MaxTolerated" }, size, draw))).toBe(f);
        expect(powerOf(chosen({ size: "MinBreaking" }, size, draw))).toBe(f + 1);
        expect(powerOf(chosen({ powerPercent: 30 }, size, draw))).toBe(Math.floor(size * 0.3));
      }),
    );
  });

  it("chooses the same by the same seed, and others by another one", () => {
    const names = (draw: number) => chosen({ count: 5 }, 50, draw).map(({ name }) => name);
    expect(names(7)).toEqual(names(7));
    expect(names(7)).not.toEqual(names(8));
  });
});

describe("checkPlan", () => {
  const check = (target: string, members: number, more = "") => {
    const read = parseExperiment(SPEC.replace("leader: Current", target) + more, "file");
    if (!read.ok) throw new Error(read.reason);
    const result = checkPlan(read.value.spec, twinMembers(members));
    return result.ok ? "ok" : `${result.code}: ${result.reason}`;
  };

  it("refuses to take the quorum away where the experiment does not say so", () => {
    expect(check("size: MaxTolerated", 4)).toBe("ok");
    expect(check("size: MinBreaking", 4)).toBe(
      "CHAOS_QUORUM: step crash hits 2 of 4 votes at once",
    );
    expect(check("size: MinBreaking", 4, "allowQuorumLoss: true")).toBe("ok");
  });

  it.each([
    ["DoubleVote", 2, true, true],
    ["DoubleVote", 2, false, false],
    ["DoubleVote", 3, true, false],
    ["Equivocate", 2, true, false],
  ])("%s by %i of 4, with allowQuorumLoss %s, may run: %s", (behaviour, count, allow, expected) => {
    const faults = `[{target: {count: ${count}}, byzantine: {behaviour: ${behaviour}}}]`;
    const text = `{allowQuorumLoss: ${allow}, steps: [{name: a, for: 1s, faults: ${faults}}]}`;
    const read = parseExperiment(text, "file");
    expect(read.ok && checkPlan(read.value.spec, twinMembers(4)).ok).toBe(expected);
  });

  it("refuses what takes the quorum away only where a certain member leads", () => {
    const faults = ["leader: Current", "members: [node-1]"].map(
      (who) => `{target: {${who}}, partition: {}}`,
    );
    const text = `{steps: [{name: cut, for: 1s, faults: [${faults.join()}]}]}`;
    const { spec } = orThrow(parseExperiment(text, "file"));
    expect(checkPlan(spec, twinMembers(4))).toMatchObject({
      reason: "step cut hits 2 of 4 votes at once",
    });
    expect(checkPlan(spec, twinMembers(7)).ok).toBe(true);
  });

  it("gives a member that is killed no second fault, and chooses others", () => {
    const second = (target: string) =>
      `count: 1}, process: {action: Kill}}, {target: {${target}}, clock: {skew: 2s}}, {target: {count: 1`;
    const text = SPEC.replace("leader: Current", second("count: 1"));
    const read = parseExperiment(text, "file");
    if (!read.ok) throw new Error(read.reason);
    const { spec } = read.value;
    const [step] = spec.steps;
    if (step === undefined) throw new Error("no step");
    const members = twinMembers(4);
    for (let repetition = 1; repetition <= 20; repetition++) {
      const hits = hitsOf(step, repetition, { spec, members, leader: undefined });
      if (!hits.ok) throw new Error(hits.reason);
      const killed = hits.value.filter(({ fault }) => fault.process !== undefined);
      const skewed = hits.value.filter(({ fault }) => fault.clock !== undefined);
      const names = killed.flatMap((hit) => hit.members);
      expect(skewed.flatMap((hit) => hit.members).some((one) => names.includes(one))).toBe(false);
    }
    const same = `members: [node-1]}, clock: {skew: 2s}}, {target: {members: [node-1]`;
    expect(check(same, 4)).toBe(
      "CHAOS_TARGET: step crash: node-1 is killed or paused, and can have no other fault",
    );
  });

  it("refuses faults that hit nobody", () => {
    expect(check("members: [node-9]", 4)).toContain("CHAOS_TARGET: step crash: the network has no");
    expect(check("size: MaxTolerated", 3)).toContain("no member of 3 has so little voting power");
    expect(check("count: 5", 4)).toContain("5 members are asked for, there are 4");
    const read = parseExperiment(SPEC.replace("process: {action: Kill}", "partition: {}"), "file");
    const everybody = read.ok ? checkPlan(read.value.spec, twinMembers(1)) : read;
    expect(everybody).toMatchObject({ reason: "step crash: nobody is left to be cut off from" });
  });
});

describe("full nodes", () => {
  const followers = ["rpc-0", "rpc-1"].map((name) => ({
    name,
    publicKey: "",
    nodeId: name,
    power: 0,
  }));
  const members = [...twinMembers(4), ...followers];
  const choice = { members, seed: 1, drawId: "a", leader: undefined };

  it("are hit by their role only, and take no vote away", () => {
    const all = (role: Target["role"]) => chooseTargets({ role, all: true }, choice);
    expect(all("FullNode")).toEqual({ ok: true, value: followers });
    expect(all("Validator")).toEqual({ ok: true, value: twinMembers(4) });
    const read = parseExperiment(SPEC.replace("leader: Current", "role: FullNode, all: true"), "");
    if (!read.ok) throw new Error(read.reason);
    expect(checkPlan(read.value.spec, members)).toEqual({ ok: true });
    expect(checkPlan(read.value.spec, twinMembers(4))).toMatchObject({ code: "CHAOS_TARGET" });
  });

  it("cannot lead", () => {
    expect(refusal(SPEC.replace("leader:", "role: FullNode, leader:"))).toContain("has no vote");
  });
});

describe("faults that would share or lack a proof", () => {
  function checked(faults: string, seed = 1) {
    const text = `{seed: ${seed}, allowQuorumLoss: true, steps: [{name: a, for: 1s, faults: [${faults}]}]}`;
    const { spec } = orThrow(parseExperiment(text, "file"));
    const members = twinMembers(4);
    return spec.steps.map((step) =>
      checkedHits(step, 1, { spec, members, leader: "key of node-1" }),
    )[0];
  }
  const first = "target: {members: [node-1]}";

  it("kill and pause different members, whatever the seed", () => {
    const faults =
      "{target: {count: 1}, process: {action: Kill}}, {target: {leader: Current}, process: {action: Pause}}";
    for (let seed = 0; seed < 20; seed++) {
      const hits = checked(faults, seed);
      expect(hits?.ok && targetsOf(hits.value)).toHaveLength(2);
    }
  });

  it.each([
    [`{${first}, process: {action: Kill}}, {${first}, process: {action: Pause}}`, "no other fault"],
    [
      `{${first}, clock: {skew: 1m}}, {${first}, clock: {skew: -1m}}`,
      "two clock faults hit node-1",
    ],
    [`{${first}, network: {delay: 2s}}`, "would take 4s longer"],
    [
      `{${first}, network: {delay: 1s}}, {target: {all: true}, network: {delay: 300ms}}`,
      "would take 3200ms longer",
    ],
    ["{target: {all: true}, network: {delay: 1500ms, direction: Egress}}", "would take 3s longer"],
  ])("are refused: %s", (faults, reason) => {
    expect(checked(faults)).toMatchObject({ reason: expect.stringContaining(reason) as string });
  });
});
