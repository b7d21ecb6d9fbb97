import { describe, expect, it } from "vitest";
import { HOURLY } from "../../../test/backup-bench.ts";
import { assessed, genesisOf, healthyFacts, withMembers } from "../../../test/facts-fixture.ts";
import { type Facts, isFirstClaim, listNames, type MemberFacts } from "../facts.ts";
import { claimsToApply, lostMembers } from "./custody.ts";

/** A network that has just been applied: nothing is there but its object. */
function newFacts(): Facts {
  const bare = withMembers(healthyFacts(), (member) => ({
    ...member,
    identity: { state: "Missing" },
    claim: undefined,
    workload: undefined,
    wanted: undefined,
    pod: undefined,
    response: undefined,
    safety: undefined,
    node: undefined,
  }));
  return { ...bare, genesis: { state: "Missing" } };
}

const ALL = ["val-0", "val-1", "val-2", "val-3"];

const claimed = (member: MemberFacts): MemberFacts => ({
  ...member,
  claim: {
    uid: `${member.member.name}-claim`,
    deleting: false,
    signsFor: "",
  },
});

const keyed = (member: MemberFacts, index: number): MemberFacts => ({
  ...member,
  identity: healthyFacts().members[index]?.identity ?? { state: "Missing" },
});

const without = (facts: Facts, name: string, lost: Partial<MemberFacts>): Facts =>
  withMembers(facts, (member) => (member.member.name === name ? { ...member, ...lost } : member));

describe("a new network", () => {
  it("gets keys and claims first, the genesis once all of them are there", () => {
    const first = assessed(newFacts());
    expect(first.createKeys).toEqual(ALL);
    expect(first.applyClaims).toEqual(ALL);
    expect(first.genesis.kind).toBe("Wait");
    const keysOnly = assessed(withMembers(newFacts(), keyed));
    expect(keysOnly.createKeys).toEqual([]);
    expect(keysOnly.genesis.kind).toBe("Wait");
    const both = assessed(withMembers(withMembers(newFacts(), keyed), claimed));
    expect(both.genesis.kind).toBe("Create");
  });

  it("starts a member once its TimeCoinNode is there, without a status", () => {
    const ready = without(healthyFacts(), "val-1", { workload: undefined, pod: undefined });
    expect(assessed(ready).applyWorkloads).toEqual(["val-1"]);
    const withNode = (node: MemberFacts["node"]) =>
      assessed(without(ready, "val-1", { node })).applyWorkloads;
    expect([withNode({ generation: 1, status: {} }), withNode(undefined)]).toEqual([["val-1"], []]);
  });

  it("refuses what no genesis can be made of", () => {
    const address = `TIME0${"1".repeat(33)}`;
    const create = { allocations: [{ address, amount: "1" }] };
    const chain = { id: "demo-1", profile: "Testnet" as const, genesis: { create } };
    const typo = { ...newFacts(), network: healthyFacts({ spec: { chain } }).network };
    expect(assessed(typo).conditions.Accepted.reason).toBe("InvalidSpec");
    expect(assessed(typo).genesis.kind).toBe("Keep");
  });
});

describe("what is lost", () => {
  it("a validator's key is never recreated once there is a genesis", () => {
    const decision = assessed(without(healthyFacts(), "val-2", { identity: { state: "Missing" } }));
    expect(decision.createKeys).toEqual([]);
    expect(decision.conditions.Accepted.reason).toBe("KeyMissing");
    expect(decision.conditions.Ready.status).toBe("False");
  });

  it("a validator's claim is not replaced by an empty one", () => {
    const decision = assessed(without(healthyFacts(), "val-2", { claim: undefined }));
    expect(decision.applyClaims).not.toContain("val-2");
    expect(decision.genesis.kind).toBe("Keep");
    expect(decision.conditions.Accepted).toMatchObject({ status: "False", reason: "StateLost" });
  });

  it.each(["Unknown", "New", "Registered", "Voting", "Leaving", "Left", "Ejected"] as const)(
    "the missing claim of a validator in state %s is either created or reported",
    (chainState) => {
      const facts = without(healthyFacts(), "val-2", { claim: undefined, chainState });
      const hasVote = ["Unknown", "Voting", "Leaving"].includes(chainState);
      const found = [claimsToApply(facts), lostMembers(facts)].map((each) =>
        listNames(each).includes("val-2"),
      );
      expect(found).toEqual([!hasVote, hasVote]);
    },
  );

  it.each([
    [1, ["RestoreVolumes", "RestoreMember"]],
    [2, ["RestoreVolumes", "RestoreMember"]],
    [4, ["RestoreVolumes", "RestoreBackup", "BeginAgain"]],
  ])("the steps after %i lost claims of 4 are %j", (lost, actions) => {
    const facts = withMembers(healthyFacts({ status: { chain: {} } }), (member, index) =>
      index < lost ? { ...member, claim: undefined } : member,
    );
    const { nextSteps } = assessed(facts).conditions.Accepted;
    expect(nextSteps?.map(({ action }) => action)).toEqual(actions);
  });

  it.each([
    ["no pod", "DeleteClaim", { pod: undefined, response: undefined }],
    ["a pod that still serves its blocks", "RestoreMember", {}],
  ])("if the only claim left has lost its volume and has %s, the step is %s", (_, action, more) => {
    const facts = withMembers(healthyFacts({ status: { chain: {} } }), (member, index) =>
      index < 3
        ? { ...member, claim: undefined, pod: undefined, response: undefined }
        : { ...member, ...more, claim: member.claim && { ...member.claim, isLost: true } },
    );
    const { nextSteps } = assessed(facts).conditions.Accepted;
    expect(nextSteps?.map((step) => step.action)).toEqual(["RestoreVolumes", action]);
  });

  it("a network that has never had data is advised to request a restore from its bucket", () => {
    const facts = withMembers(healthyFacts({ spec: { backup: HOURLY } }), (member) => ({
      ...member,
      claim: undefined,
    }));
    const firstRestore = (status: Facts["network"]["status"]) =>
      assessed({ ...facts, network: { ...facts.network, status } }).conditions.Accepted
        .nextSteps?.[1]?.action;
    expect([{}, { chain: {} }].map(firstRestore)).toEqual(["RequestRestore", "RestoreBackup"]);
  });

  it("the genesis of a Devnet is replaced if all claims are gone and nothing runs", () => {
    const devnet = healthyFacts({ spec: { chain: { id: "demo-1", profile: "Devnet" } } });
    const gone = withMembers(devnet, (member) => ({
      ...member,
      claim: undefined,
      workload: undefined,
      pod: undefined,
      response: undefined,
    }));
    expect(assessed(gone).genesis.kind).toBe("Replace");
    expect(assessed(gone).applyClaims).toEqual([]);
    const running = withMembers(devnet, (member) => ({ ...member, claim: undefined }));
    expect(assessed(running).genesis.kind).toBe("Wait");
    const keyless = without(gone, "val-0", { identity: { state: "Missing" } });
    expect(assessed(keyless).genesis.kind).toBe("Keep");
  });

  it("claims with the data of a chain without its genesis start no new chain", () => {
    const holding = (signsFor: string) =>
      withMembers(withMembers(newFacts(), keyed), (member) => ({
        ...member,
        claim: { uid: "old", deleting: false, signsFor },
      }));
    expect(assessed(holding("9f")).genesis.kind).toBe("Keep");
    expect(assessed(holding("9f")).conditions.Accepted.reason).toBe("GenesisMismatch");
    // Nor is one of them made empty beside the others.
    const fewer = assessed(without(holding("9f"), "val-1", { claim: undefined }));
    expect(fewer.applyClaims).not.toContain("val-1");
    // Claims that no validator ever used are not lost data, however old they are.
    expect(assessed(holding("")).genesis.kind).toBe("Create");
  });

  it("a genesis that this operator remembers is restored under its own data only", () => {
    const facts = (remembered: string): Facts => ({
      ...healthyFacts(),
      genesis: { state: "Missing", remembered },
    });
    expect(assessed(facts(genesisOf(4).hash)).genesis.kind).toBe("Restore");
    expect(assessed(facts("another")).genesis.kind).toBe("Keep");
  });

  it("members that ran from a genesis that is gone keep running and get no other", () => {
    const facts: Facts = { ...healthyFacts(), genesis: { state: "Missing" } };
    const decision = assessed(facts);
    expect(decision.genesis.kind).toBe("Keep");
    expect(decision.createKeys).toEqual([]);
    expect(decision.evict).toBeUndefined();
    expect(decision.conditions.Accepted.reason).toBe("GenesisMismatch");
  });

  it("two members with one key are refused", () => {
    const [first] = healthyFacts().members;
    const identity = first?.identity ?? { state: "Missing" };
    const decision = assessed(without(healthyFacts(), "val-1", { identity }));
    expect(decision.conditions.Accepted.reason).toBe("DuplicateKey");
  });
});

describe("the first claim of a validator", () => {
  const member = { name: "val-1", group: "val", index: 1, role: "Validator" } as const;
  const genesis = { state: "Present", genesis: genesisOf(4) } as const;
  const first = { uid: "val-1-claim", deleting: false, signsFor: "" };

  it("is the one that the genesis names, until its node has responded", () => {
    expect(isFirstClaim(genesis, member, first)).toBe(true);
    expect(isFirstClaim(genesis, member, { ...first, uid: "made-again" })).toBe(false);
    expect(isFirstClaim(genesis, member, { ...first, signsFor: genesis.genesis.hash })).toBe(false);
    expect(isFirstClaim(genesis, member, { ...first, signsFor: "another genesis" })).toBe(true);
    expect(isFirstClaim(genesis, { ...member, name: "rpc-1" }, first)).toBe(false);
    expect(isFirstClaim({ state: "Missing" }, member, first)).toBe(false);
    expect(isFirstClaim(genesis, member, undefined)).toBe(false);
  });

  it("is marked once its own node has responded about this very chain", () => {
    const fresh = without(healthyFacts(), "val-1", { claim: first });
    expect(assessed(fresh).markClaims).toEqual(["val-1"]);
    expect(assessed(healthyFacts()).markClaims).toEqual([]);
    expect(assessed(without(fresh, "val-1", { response: undefined })).markClaims).toEqual([]);
    // A claim that a person recreated is marked, too: it holds the data of this chain from now on.
    const again = { ...first, uid: "made-again" };
    expect(assessed(without(fresh, "val-1", { claim: again })).markClaims).toEqual(["val-1"]);
  });
});

it("makes nothing for a spec that is refused, and looks at it every half minute", () => {
  const decision = assessed({ ...newFacts(), refusal: "exceeded quota" });
  expect(decision).toMatchObject({ isHeld: true, requeueAfterMs: 30_000 });
  expect(assessed(newFacts()).requeueAfterMs).toBe(1_000);
});
