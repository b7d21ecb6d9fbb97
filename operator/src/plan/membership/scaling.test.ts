import { describe, expect, it } from "vitest";
import {
  assessed,
  CHAIN,
  healthyFacts,
  networkOf,
  podOf,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import type { ChainFacts, ChainState, Facts, MemberFacts } from "../facts.ts";

/** A healthy network of `size`, whose spec asks for `wanted`. */
function scaled(size: number, wanted: number, chain: Partial<ChainFacts> = {}): Facts {
  const facts = healthyFacts({ spec: { validators: { replicas: size } } });
  const { network } = healthyFacts({ spec: { validators: { replicas: wanted } } });
  return { ...facts, network, chain: { ...CHAIN, ...chain } };
}

const change = (facts: Facts, name: string, fields: Partial<MemberFacts>): Facts =>
  withMembers(facts, (each) => (each.member.name === name ? { ...each, ...fields } : each));

const chainState = (facts: Facts, name: string, now: ChainState): Facts =>
  change(facts, name, { chainState: now });

const refusalOf = (facts: Facts) => assessed(facts).conditions.ScaleRefused.reason;

describe("more validators", () => {
  it("come one after the other: a key, register, ready", () => {
    const first = assessed(scaled(4, 7));
    expect(first.scale).toEqual({ kind: "Add", group: "val" });
    expect(first.conditions.Progressing).toMatchObject({ status: "True", reason: "Scaling" });
    expect(first.conditions.Progressing.message).toContain("4 of 7 validators vote");
    expect(first.conditions.Ready.status).toBe("True");
    const joining = scaled(5, 7);
    expect(assessed(chainState(joining, "val-4", "New")).scale).toEqual({
      kind: "Register",
      member: "val-4",
    });
    expect(assessed(chainState(joining, "val-4", "Registered")).scale).toEqual({
      kind: "Begin",
      member: "val-4",
    });
    expect(assessed(joining).scale).toEqual({ kind: "Add", group: "val" });
    expect(assessed(scaled(7, 7)).conditions.Progressing.reason).toBe("Complete");
  });

  it("wait until the newcomer serves, and say why it does not", () => {
    const starting = chainState(scaled(5, 5), "val-4", "New");
    const stuck = withMembers(starting, (each) =>
      each.member.name === "val-4" && each.pod !== undefined
        ? { ...each, pod: { ...each.pod, ready: false, running: false, waiting: "ErrImagePull" } }
        : each,
    );
    expect(assessed(stuck).scale).toBeUndefined();
    expect(assessed(stuck).conditions.Progressing.message).toContain(
      "val-4 is not ready yet (ErrImage",
    );
    expect(assessed(stuck).conditions.Ready.reason).toBe("MemberFailing");
    // The chain does not count on it.
    expect(assessed(stuck).health.total).toBe(4);
  });

  it.each([
    [5, undefined],
    [7, { kind: "Begin", member: "val-6" }],
  ])(
    "get no vote while their key waits, unless a set of %i can lose another one, too",
    (size, step) => {
      const name = `val-${size - 1}`;
      const registered = chainState(scaled(size, size), name, "Registered");
      const waiting = withMembers(registered, (each) =>
        each.member.name === name && each.response !== undefined
          ? { ...each, response: { ...each.response, isStateLost: true } }
          : each,
      );
      expect(assessed(registered).scale).toEqual({ kind: "Begin", member: name });
      expect(assessed(waiting).scale).toEqual(step);
    },
  );

  it("get a claim, also if the chain has begun; one that votes gets no empty one", () => {
    const bare = change(scaled(5, 5), "val-4", { claim: undefined, pod: undefined });
    expect(assessed(chainState(bare, "val-4", "New")).applyClaims).toContain("val-4");
    expect(assessed(bare).applyClaims).not.toContain("val-4");
    expect(assessed(bare).conditions.Accepted.reason).toBe("StateLost");
  });

  it("do not begin while the larger set could not do without them", () => {
    const registered = chainState(scaled(5, 5), "val-4", "Registered");
    const silent = withMembers(registered, (each) =>
      each.member.name === "val-1" ? { ...each, response: undefined } : each,
    );
    expect(assessed(silent).scale).toBeUndefined();
    expect(refusalOf(silent)).toBe("QuorumReserve");
  });

  it("keep rollouts from stopping anybody while the set is about to change", () => {
    const registered = chainState(scaled(5, 5), "val-4", "Registered");
    const outdated = withMembers(registered, (each) => ({
      ...each,
      workload: { intent: "new", observed: true },
      ...(each.pod === undefined ? {} : { pod: { ...each.pod, templateHash: "old" } }),
    }));
    expect(assessed(outdated).scale?.kind).toBe("Begin");
    expect(assessed(outdated).disruptions).toEqual([]);
  });
});

describe("fewer validators", () => {
  it("leave from the highest number on, and are removed once they have left", () => {
    const facts = scaled(7, 5);
    expect(assessed(facts).scale).toEqual({ kind: "Exit", member: "val-6" });
    const leaving = chainState(facts, "val-6", "Leaving");
    expect(assessed(leaving).scale).toBeUndefined();
    expect(assessed(leaving).health.total).toBe(7);
    const left = assessed(chainState(facts, "val-6", "Left"));
    expect(left.scale).toEqual({ kind: "Remove", member: "val-6" });
    expect(left.health.total).toBe(6);
    expect(left.applyClaims).not.toContain("val-6");
  });

  it("let one that has left start again, if a task waits for that", () => {
    const workload = { intent: "without a replica", observed: true };
    const left = change(scaled(5, 4), "val-4", { chainState: "Left", workload, pod: undefined });
    const task = { name: "a", uid: "a", action: "Snapshot" as const, members: ["val-4"], held: [] };
    const { applyWorkloads, scale } = assessed(withStatus(left, { task }));
    expect([applyWorkloads, scale]).toEqual([["val-4"], undefined]);
  });

  it("lose those first who have no vote", () => {
    const one = chainState(scaled(7, 6), "val-2", "Ejected");
    expect(assessed(one).scale).toEqual({ kind: "Remove", member: "val-2" });
    expect(assessed(chainState(scaled(7, 6), "val-4", "Registered")).scale).toEqual({
      kind: "Exit",
      member: "val-4",
    });
  });

  it("stay as many as the chain keeps, with a word what to do", () => {
    const facts = scaled(4, 3);
    expect(assessed(facts).scale).toBeUndefined();
    expect(refusalOf(facts)).toBe("BelowMinimum");
    expect(assessed(facts).conditions.ScaleRefused.message).toContain("replicas to 4 or more");
  });

  it("stay as many as a reserve in the spec needs, with a word what to do", () => {
    const withReserve = (size: number, replicas: number, reserve: number): Facts => ({
      ...scaled(size, replicas),
      network: networkOf({ spec: { validators: { replicas }, disruption: { reserve } } }),
    });
    expect(assessed(withReserve(11, 4, 2)).scale?.kind).toBe("Exit");
    expect(assessed(withReserve(10, 4, 1)).scale?.kind).toBe("Exit");
    // This set has never had the margin for it.
    expect(assessed(withReserve(5, 4, 1)).scale?.kind).toBe("Exit");
    const { scale, conditions, budget } = assessed(withReserve(10, 4, 2));
    expect([scale, conditions.ScaleRefused.reason]).toEqual([undefined, "BelowReserve"]);
    expect(conditions.ScaleRefused.message).toBe(
      "disruption.reserve is 2, and 9 validators can keep a reserve of only 1. Set validators.replicas to 10 or more, or disruption.reserve to 1",
    );
    expect(budget.needed).toBe(9);
  });

  it("let a silent one be replaced, also if the set is too small for its reserve meanwhile", () => {
    const members = [{ name: "val-0", state: "Leave" } as const];
    const spec = { validators: { replicas: 7, members }, disruption: { reserve: 1 } };
    const facts = change(healthyFacts({ spec }), "val-0", { response: undefined });
    expect(assessed(facts).scale).toEqual({ kind: "Exit", member: "val-0" });
  });

  it("have an ejected one among them until fewer are wanted: a person should look first", () => {
    const facts = chainState(scaled(7, 7), "val-2", "Ejected");
    expect(assessed(facts).scale).toBeUndefined();
    expect(assessed(facts).conditions.Progressing.reason).toBe("Complete");
  });
});

describe("a Mainnet", () => {
  type Validators = NetworkSpecInput["validators"];
  const chain = { id: "demo-1", profile: "Mainnet" } as const;
  const mainnet = (
    before: Validators,
    validators: Validators,
    more: Partial<NetworkSpecInput> = {},
  ): Facts => ({
    ...healthyFacts({ spec: { chain, validators: before } }),
    network: networkOf({ spec: { chain, validators, ...more } }),
  });
  const seven = { replicas: 7 };
  const weights = (eu: number, us: number) => ({
    replicas: 6,
    groups: [
      { name: "eu", weight: eu },
      { name: "us", weight: us },
    ],
  });
  const leaving = (name: string) => [{ name, state: "Leave" } as const];
  const valuesOf = (facts: Facts) =>
    assessed(facts).conditions.ScaleRefused.nextSteps?.map(({ value }) => value);

  it.each([
    ["fewer replicas", seven, { replicas: 5 }, ["7", "val-6,val-5"]],
    ["other weights", weights(1, 1), weights(2, 1), ["6", "val-5"]],
    ["a former validator", seven, { replicas: 6, members: leaving("val-9") }, ["7", "val-6"]],
    [
      "more than one step names",
      { replicas: 11 },
      { replicas: 4 },
      ["11", "val-10,val-9,val-8,val-7,val-6"],
    ],
  ])("stays as it is under a manifest with %s", (_, before, validators, values) => {
    const facts = mainnet(before, validators);
    const { scale, conditions } = assessed(facts);
    expect([scale, conditions.Ready.status]).toEqual([undefined, "True"]);
    expect([refusalOf(facts), valuesOf(facts)]).toEqual(["SurplusNotNamed", values]);
  });

  it("lets only the named validator leave, even if another one is silent", () => {
    const facts = mainnet({ replicas: 10 }, { replicas: 8, members: leaving("val-2") });
    const silent = change(facts, "val-4", { response: undefined });
    expect(assessed(silent).scale).toEqual({ kind: "Exit", member: "val-2" });
  });

  it("counts a validator that has sent its exit as gone", () => {
    const facts = chainState(mainnet(seven, { replicas: 6 }), "val-2", "Leaving");
    expect([assessed(facts).scale, refusalOf(facts)]).toEqual([undefined, "None"]);
  });

  it.each([
    ["New", "Remove"],
    ["Registered", "Exit"],
    ["Ejected", "Remove"],
  ] as const)("needs no name for a validator that is %s", (state, kind) => {
    const facts = chainState(mainnet(seven, { replicas: 5 }), "val-3", state);
    expect(assessed(facts).scale).toEqual({ kind, member: "val-3" });
  });

  it("does not shrink to an old number through a drain", () => {
    const drained = (replicas: number): Facts => ({
      ...mainnet(seven, { replicas }, { disruption: { onDrain: "Replace" } }),
      cordons: [{ member: "val-1", worker: "w", way: "Replace" }],
    });
    expect(assessed(drained(6)).scale).toEqual({ kind: "Exit", member: "val-1" });
    expect([assessed(drained(4)).scale, valuesOf(drained(4))?.[0]]).toEqual([undefined, "7"]);
  });

  it("asks for no name at the chain's minimum, or if the user sends each exit", () => {
    expect(refusalOf(mainnet({ replicas: 4 }, { replicas: 3 }))).toBe("BelowMinimum");
    const manual = { replicas: 6, membership: { mode: "Manual" } } as const;
    expect(refusalOf(mainnet(seven, manual))).toBe("AwaitingExit");
  });

  it("changes the entry that a validator has already, because a second one is refused", () => {
    const members = [{ name: "val-6", image: "registry.example/timed:1.4.0" }];
    const { message } = assessed(mainnet(seven, { replicas: 6, members })).conditions.ScaleRefused;
    expect(message).toContain(
      '{"op":"add","path":"/spec/validators/members/0/state","value":"Leave"}',
    );
  });
});

/** The last responses of these members are three seconds old. */
const late = (facts: Facts, ...names: readonly string[]): Facts =>
  withMembers(facts, (each) =>
    names.includes(each.member.name) && each.response !== undefined
      ? { ...each, response: { ...each.response, ageMs: 3_000, signedAgeMs: 3_000 } }
      : each,
  );

describe("a change of the set waits", () => {
  it.each([
    ["a leave", scaled(7, 6)],
    ["a join", chainState(scaled(8, 8), "val-7", "Registered")],
  ])("for fresh responses, and asks for them: %s just after two of seven froze", (_, facts) => {
    const frozen = late(facts, "val-0", "val-1");
    expect(assessed(frozen)).toMatchObject({ scale: undefined, needsFreshResponses: true });
    expect(refusalOf(frozen)).toBe("ProbeUnanswered");
    expect(assessed(facts).scale).toBeDefined();
  });

  it("while validators that it counts on are being stopped", () => {
    const pod = podOf("demo", "val-0", { deleting: true });
    const both = change(change(scaled(7, 6), "val-0", { pod }), "val-1", { pod });
    expect(assessed(both).scale).toBeUndefined();
  });

  it("for the next epoch, without a refusal", () => {
    const facts = scaled(7, 5, { setChanges: 1, maxSetChanges: 1, nextEpoch: 1021 });
    expect(assessed(facts).scale).toBeUndefined();
    expect(refusalOf(facts)).toBe("None");
    expect(assessed(facts).conditions.Progressing.message).toContain("from height 1021 on");
  });

  it("while a member is stopped for a rollout", () => {
    const permit = {
      id: "rollout-1-val-0-val-0-po",
      kind: "Rollout",
      member: "val-0",
      podUID: "val-0-pod-1",
      since: "2026-11-22T10:00:00Z",
      deadline: "2026-11-22T10:10:00Z",
    } as const;
    const facts = withStatus(scaled(7, 5), { disruptions: [permit] });
    expect(assessed(facts).scale).toBeUndefined();
    expect(refusalOf(facts)).toBe("RolloutOpen");
  });

  it("while too few members report the validator set", () => {
    const facts = { ...scaled(7, 5), chain: undefined };
    expect(assessed(facts).scale).toBeUndefined();
    expect(refusalOf(facts)).toBe("ProbeUnanswered");
    expect(refusalOf({ ...scaled(7, 7), chain: undefined })).toBe("None");
  });
});

describe("validators outside of the cluster", () => {
  it("count for the quorum, and nobody here is asked for them", () => {
    const facts = scaled(4, 4, { others: 2, othersSigning: 2 });
    const { health, conditions, budget } = assessed(facts);
    expect(health).toMatchObject({ total: 6, needed: 5, othersSigning: 2 });
    expect(conditions.Quorate.status).toBe("True");
    expect(conditions.FaultTolerant.status).toBe("True");
    expect(budget).toMatchObject({ active: 4, needed: 3 });
  });
});

it("a silent validator leaves before one that signs", () => {
  const facts = change(scaled(5, 4), "val-1", { response: undefined });
  expect(assessed(facts).scale).toEqual({ kind: "Exit", member: "val-1" });
});
