import { describe, expect, it } from "vitest";
import {
  assessed,
  healthyFacts,
  outdated,
  podOf,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import { keptBudget, validatorBudget } from "../../desired/drain/budgets.ts";
import type { Facts, MemberFacts } from "../facts.ts";

const VICTIM = "val-2";

const claimLeaves = (member: MemberFacts): MemberFacts => ({
  ...member,
  claim: member.claim && { ...member.claim, deleting: true },
});

const keyLeaves = (member: MemberFacts): MemberFacts => ({
  ...member,
  identity:
    member.identity.state === "Present" ? { ...member.identity, deleting: true } : member.identity,
});

const changing = (facts: Facts, change: (member: MemberFacts) => MemberFacts): Facts =>
  withMembers(facts, (member) => (member.member.name === VICTIM ? change(member) : member));

const permit = {
  id: `rollout-1-${VICTIM}-val-2-po`,
  kind: "Rollout" as const,
  member: VICTIM,
  podUID: `${VICTIM}-pod-1`,
  since: "2026-11-22T09:59:00Z",
  deadline: "2026-11-22T10:09:00Z",
};

describe("a member whose data goes with its pod", () => {
  const losses: readonly [string, (member: MemberFacts) => MemberFacts, string][] = [
    ["its claim is being deleted", claimLeaves, "demo-val-2-data"],
    ["its claim is gone", (member) => ({ ...member, claim: undefined }), "demo-val-2-data"],
    ["its key is being deleted", keyLeaves, "demo-val-2-keys"],
    [
      "its key is gone",
      (member) => ({ ...member, identity: { state: "Missing" } }),
      "demo-val-2-keys",
    ],
    [
      "its key is another",
      (member) => ({ ...member, identity: healthyFacts().members[0]?.identity ?? member.identity }),
      "demo-val-2-keys",
    ],
  ];

  it("may be a full node whose key is being deleted", () => {
    const facts = healthyFacts({ spec: { fullNodes: [{ name: "rpc", replicas: 1 }] } });
    const leaving = withMembers(facts, (each) =>
      each.member.name === "rpc-0" ? outdated(keyLeaves(each)) : each,
    );
    const { conditions, disruptions } = assessed(leaving);
    expect(conditions.DisruptionBlocked.message).toContain("demo-rpc-0-keys is being deleted");
    expect(disruptions).toEqual([]);
  });

  it.each(losses)("is reported at once where %s", (_, change, object) => {
    const { DisruptionBlocked } = assessed(changing(healthyFacts(), change)).conditions;
    expect(DisruptionBlocked).toMatchObject({ status: "True", reason: "DataAtRisk" });
    expect(DisruptionBlocked.message).toContain(object);
    expect(DisruptionBlocked.message).toContain("demo-val-2-0");
  });

  it.each(losses)("is not touched by a rollout where %s, and the others roll", (_, change) => {
    const facts = changing(withMembers(healthyFacts(), outdated), change);
    const others = assessed(facts);
    expect(others.disruptions.map(({ member }) => member)).toEqual(["val-0"]);
    // Even with a permit from before, written and seen by the controller: the last step is not taken.
    const ready = changing(withStatus(facts, { disruptions: [permit] }), (member) => ({
      ...member,
      workload: { intent: "new", observed: true },
    }));
    expect(assessed(ready).evict).toBeUndefined();
    expect(assessed(withStatus(facts, { disruptions: [permit] })).applyWorkloads).toEqual([]);
  });

  it("is not replaced if its pod does not run either", () => {
    const stuck = changing(healthyFacts(), (member) =>
      claimLeaves({
        ...member,
        pod: podOf("demo", VICTIM, { running: false, ready: false, templateHash: "old" }),
      }),
    );
    expect(assessed(stuck).evict).toBeUndefined();
  });

  it("is taken by no drain, and one of the others may still go", () => {
    const facts = changing(healthyFacts(), claimLeaves);
    const { budget } = assessed(facts);
    const context = {
      network: facts.network,
      operator: { namespace: "timecoin-system", clusterDomain: "cluster.local" },
    };
    const member = "timecoin.dev/member";
    expect(keptBudget(context, budget)?.spec).toMatchObject({
      maxUnavailable: 0,
      selector: { matchExpressions: [{ key: member, operator: "In", values: [VICTIM] }] },
    });
    // Three others, of whom two must stay: with the one that is kept they are a quorum.
    expect(validatorBudget(context, budget).spec).toMatchObject({
      minAvailable: 2,
      selector: { matchExpressions: [{ key: member, operator: "NotIn", values: [VICTIM] }] },
    });
  });

  it("holds a genesis that is being deleted, as all others do", () => {
    const facts = withMembers(healthyFacts(), outdated);
    const { genesis } = facts;
    if (genesis.state !== "Present") throw new Error("no genesis");
    const decision = assessed({ ...facts, genesis: { ...genesis, deleting: true } });
    expect(decision.disruptions).toEqual([]);
    expect(decision.conditions.DisruptionBlocked.message).toContain("demo-genesis");
  });
});
