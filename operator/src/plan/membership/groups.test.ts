import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { assessed, healthyFacts, networkOf, withMembers } from "../../../test/facts-fixture.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { templateOf } from "../../desired/member/member-template.ts";
import { validatorNamed } from "../../desired/names.ts";
import type { Facts } from "../facts.ts";
import { sharesOf } from "./shares.ts";

type Validators = NetworkSpecInput["validators"];

const grouped = (replicas: number, weights: Readonly<Record<string, number>>): Validators => ({
  replicas,
  groups: Object.entries(weights).map(([name, weight]) => ({ name, weight, region: name })),
});

/** A healthy network that began with one spec, and has another now. */
const changed = (before: Validators, validators: Validators): Facts => ({
  ...healthyFacts({ spec: { validators: before } }),
  network: networkOf({ spec: { validators } }),
});

const shares = (validators: Validators) => [
  ...sharesOf(networkOf({ spec: { validators } }).spec.validators, []).values(),
];

it("splits the validators by weight, and one more takes none from any group", async () => {
  expect(shares(grouped(7, { eu: 4, us: 3, old: 0 }))).toEqual([4, 3, 0]);
  const weights = fc.array(fc.integer({ min: 1, max: 1_000 }), { minLength: 1, maxLength: 16 });
  await fc.assert(
    fc.property(weights, fc.integer({ min: 1, max: 99 }), (all, replicas) => {
      const named = Object.fromEntries(all.map((weight, i) => [`g${i}`, weight]));
      const fewer = shares(grouped(replicas, named));
      const gains = shares(grouped(replicas + 1, named)).map((n, i) => n - (fewer[i] ?? 0));
      expect(gains.filter((gain) => gain !== 0)).toEqual([1]);
    }),
  );
});

describe("the next step", () => {
  // val-0 to val-5 are in eu, us, eu, us, eu, us.
  const six = grouped(6, { eu: 1, us: 1 });
  const leaving = (name: string, validators: Validators): Validators => ({
    ...validators,
    members: [{ name, state: "Leave" }],
  });
  const exit = (member: string) => ({ kind: "Exit", member });
  const add = (group: string) => ({ kind: "Add", group });

  it.each([
    ["is none at rest", six, undefined],
    ["adds to the group that lacks most", grouped(10, { eu: 2, us: 3 }), add("us")],
    ["takes the highest of the fullest group", grouped(5, { eu: 2, us: 3 }), exit("val-4")],
    ["lets one join before another group loses one", grouped(6, { eu: 2, us: 1 }), add("eu")],
    ["lets one join before the one leaves that is named", leaving("val-1", six), add("us")],
    [
      "takes the named one where fewer are wanted",
      leaving("val-0", { ...six, replicas: 5 }),
      exit("val-0"),
    ],
  ])("%s", (_, validators, step) => {
    expect(assessed(changed(six, validators)).scale).toEqual(step);
  });

  it("takes a dead validator off before its successor joins, if the chain has enough", () => {
    const stepOf = (replicas: number) => {
      const facts = changed({ replicas }, leaving("val-1", { replicas }));
      return assessed(
        withMembers(facts, (each, i) => (i === 1 ? { ...each, response: undefined } : each)),
      );
    };
    expect(stepOf(7).scale).toEqual(exit("val-1"));
    expect(stepOf(4).scale).toEqual(add("val"));
  });

  it("puts the successor of a last validator without a vote into the group that lacks one", () => {
    const facts = changed(grouped(1, { eu: 1 }), grouped(1, { eu: 0, us: 1 }));
    const { scale } = assessed(withMembers(facts, (each) => ({ ...each, chainState: "New" })));
    expect(scale).toEqual(add("us"));
  });

  it("is none if a group with validators is missing, and no pod is written", () => {
    const decision = assessed(changed(six, grouped(6, { eu: 1 })));
    expect(decision).toMatchObject({ scale: undefined, applyWorkloads: [] });
    expect(decision.conditions.Ready.message).toContain("group us is missing, and val-1, val-3");
  });
});

describe("a region", () => {
  it("with a third of the validators is too large to lose", () => {
    const verdictOf = (weights: Record<string, number>) =>
      assessed(healthyFacts({ spec: { validators: grouped(7, weights) } })).conditions
        .FaultTolerant;
    expect(verdictOf({ a: 2, b: 3, c: 2 }).message).toContain("region b has 3 of 7");
    expect(verdictOf({ a: 2, b: 2, c: 2, d: 1 }).status).toBe("True");
  });

  it.each([
    [{ links: [{ from: "eu", to: "us", delay: "40ms" }] }, "the spec is valid"],
    [{ links: [{ from: "eu", to: "ap", delay: "40ms" }] }, "a link names ap"],
    [{ preset: "aws-13" as const, regions: [{ name: "eu" }] }, "must have no regions"],
  ])("is where spec.latency %j looks for it", (latency, text) => {
    const facts = healthyFacts({ spec: { validators: grouped(4, { eu: 1, us: 1 }), latency } });
    expect(assessed(facts).conditions.Accepted.message).toContain(text);
  });

  it("narrows each term of the user's own affinity", () => {
    const ssd = { key: "ssd", operator: "Exists" as const };
    const required = { nodeSelectorTerms: [{ matchExpressions: [ssd] }] };
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
    const { spec } = networkOf({
      spec: { validators: grouped(4, { eu: 1 }), template: { scheduling: { affinity } } },
    });
    const { nodeAffinity } =
      templateOf(spec, validatorNamed("val-0", "eu")).scheduling.affinity ?? {};
    const key = "topology.kubernetes.io/region";
    expect(nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms).toEqual(
      [
        { matchExpressions: [ssd, { key, operator: "In", values: ["eu"] }] },
        { matchExpressions: [ssd, { key, operator: "DoesNotExist" }] },
      ],
    );
  });
});

it("gives a validator its own resources, else those of its group, else those of the network", () => {
  const cpu = (amount: string) => ({ resources: { requests: { cpu: amount } } });
  const groups = [{ name: "eu", template: cpu("2") }, { name: "us" }];
  const members = [{ name: "val-0", ...cpu("3") }];
  const facts = healthyFacts({ spec: { validators: { replicas: 4, groups, members } } });
  const amounts = facts.members.map(
    ({ member }) => templateOf(facts.network.spec, member).resources.requests.cpu,
  );
  expect(amounts).toEqual(["3", "100m", "2", "100m"]);
});
