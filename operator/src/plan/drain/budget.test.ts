// Which members `kubectl drain` may take, by what the disruption budgets say to the eviction API.

import { describe, expect, it } from "vitest";
import {
  healthyFacts,
  NOW_MS,
  outdated,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import { validatorBudget } from "../../desired/drain/budgets.ts";
import type { Facts, MemberFacts } from "../facts.ts";
import { plan } from "../plan.ts";

const healthy = (replicas: number): Facts => healthyFacts({ spec: { validators: { replicas } } });

const change = (
  facts: Facts,
  name: string,
  fields: (member: MemberFacts) => Partial<MemberFacts>,
) =>
  withMembers(facts, (each) => (each.member.name === name ? { ...each, ...fields(each) } : each));

/** It serves and responds, and signs nothing; Ready since `readyMs`. */
const notSigning = (facts: Facts, name: string, readyMs = 60_000): Facts =>
  change(facts, name, ({ response, pod }) => ({
    response: response && { ...response, lastSignedHeight: undefined, signedAgeMs: undefined },
    pod: pod && { ...pod, readyTurnedAtMs: NOW_MS - readyMs },
  }));

/** The validators of which one may be evicted now. */
function evictable(facts: Facts): readonly string[] {
  const operator = { namespace: "o", clusterDomain: "cluster.local" };
  const { spec } = validatorBudget({ network: facts.network, operator }, plan(facts).budget);
  const { minAvailable, selector } = spec as {
    minAvailable: number;
    selector: { matchExpressions?: readonly { values: readonly string[] }[] };
  };
  const outside = selector.matchExpressions?.flatMap(({ values }) => values) ?? [];
  const inside = facts.members.filter(({ member }) => !outside.includes(member.name));
  const isOneSpare = inside.filter(({ pod }) => pod?.ready === true).length > minAvailable;
  return facts.members
    .filter((each) => !inside.includes(each) || isOneSpare)
    .map(({ member }) => member.name);
}

describe("a drain", () => {
  it("may take one validator while all sign", () => {
    for (const size of [4, 7, 10]) expect(evictable(healthy(size))).toHaveLength(size);
  });

  it("takes nobody while a validator has just come back and does not sign yet", () => {
    expect(evictable(notSigning(healthy(4), "val-1", 1_000))).toEqual([]);
  });

  it("may take a validator that signs nothing, and others as far as they can be missed", () => {
    expect(evictable(notSigning(healthy(4), "val-1"))).toEqual(["val-1"]);
    expect(evictable(notSigning(healthy(7), "val-1"))).toEqual(["val-1"]);
    expect(evictable(notSigning(healthy(10), "val-1"))).toHaveLength(10);
    expect(evictable(notSigning(notSigning(healthy(10), "val-1"), "val-2"))).toEqual([
      "val-1",
      "val-2",
    ]);
  });

  it("takes nobody beside a validator whose last signature is 20 seconds old", () => {
    const late = change(healthy(4), "val-1", ({ response }) => ({
      response: response && { ...response, signedAgeMs: 20_000 },
    }));
    expect(evictable(late)).toEqual([]);
  });

  it("takes nobody whom the set needs after an exit", () => {
    const spec = { validators: { replicas: 7 }, disruption: { reserve: 0 } };
    const facts = notSigning(healthyFacts({ spec }), "val-1");
    expect(evictable(facts)).toHaveLength(7);
    const { network } = healthyFacts({ spec: { ...spec, validators: { replicas: 6 } } });
    expect(evictable({ ...facts, network })).toEqual(["val-1"]);
  });

  it("takes a validator or the member that is about to join, and never both", () => {
    const joining = change(healthy(5), "val-4", () => ({ chainState: "Registered" }));
    expect(evictable(joining)).toHaveLength(5);
    const drained = change(joining, "val-4", () => ({ pod: undefined }));
    expect(evictable(drained)).toEqual([]);
  });

  it("counts on that join beside an old permit, until blocks have followed the permit", () => {
    const joining = change(healthy(5), "val-4", () => ({ chainState: "Registered" }));
    const times = { since: "2026-11-22T09:59:30Z", deadline: "2026-11-22T10:09:30Z" };
    const permit = { id: "", kind: "Rollout", member: "val-0", podUID: "", ...times } as const;
    const facts = withStatus(joining, { disruptions: [permit] });
    const chainState = withMembers(facts, ({ response, ...each }) => ({
      ...each,
      response: response && { ...response, commitAgeMs: 30_000 },
    }));
    expect(plan(facts).budget.withoutVote).toEqual(["val-4"]);
    expect(plan(chainState).budget.withoutVote).toEqual([]);
  });

  it("takes nobody whom the operator cannot ask, and nobody while no block is decided", () => {
    const silent = change(healthy(4), "val-1", () => ({ response: undefined }));
    expect(evictable(silent)).toEqual([]);
    const halted = notSigning(notSigning(healthy(4), "val-1"), "val-2");
    expect(evictable(halted)).toEqual([]);
  });
});

describe("a rollout", () => {
  it("may replace the validator that signs nothing by a spec that fixes it", () => {
    for (const size of [4, 7, 10]) {
      const broken = notSigning(healthy(size), "val-1");
      const fixed = change(broken, "val-1", (member) => ({
        ...outdated(member),
        workload: { intent: "new", observed: true },
      }));
      const permit = plan(fixed).disruptions;
      expect(permit.map(({ member }) => member)).toEqual(["val-1"]);
      const facts = withStatus(fixed, { disruptions: [...permit] });
      expect(plan(facts).evict?.member).toBe("val-1");
      expect(evictable(facts)).toContain("val-1");
    }
  });
});
