// Tasks of a party whose only member is its only view of the chain.

import { expect, it } from "vitest";
import { CHAIN, healthyFacts, withMembers } from "../../../test/facts-fixture.ts";
import type { TaskSpec } from "../../api/task.ts";
import type { Facts } from "../../plan/facts.ts";
import { moduleOf } from "./dispatch.ts";

const proposalOf = (facts: Facts, spec: TaskSpec) =>
  moduleOf(spec)?.plan({ facts, spec, findings: {} });

const spec = { consortium: { party: "north" }, validators: { replicas: 1 } };
const others = { others: 3, othersSigning: 3, othersSigningNow: 3 };
const FACTS = { ...healthyFacts({ spec }), chain: { ...CHAIN, ...others } };
const RESTORE: TaskSpec = { networkRef: { name: "demo" }, action: "Restore", member: "val-0" };

it("restores it from the partners, and sets its chain aside", () => {
  expect(proposalOf(FACTS, RESTORE)).toMatchObject({ keepsOldChain: true });
});

it("restores it by snapshot once the spec has a trusted block, although it has the oldest blocks", () => {
  const task: TaskSpec = { ...RESTORE, source: "PeerSnapshot" };
  expect(JSON.stringify(proposalOf(FACTS, task))).toContain("set spec.consortium.trustedBlock");
  const consortium = { ...spec.consortium, trustedBlock: `5000:${"a".repeat(64)}` };
  const template = { storage: { retainBlocks: 100_000 } };
  const { network } = healthyFacts({ spec: { ...spec, consortium, template } });
  const behind = withMembers({ ...FACTS, network }, ({ response, ...member }) => ({
    ...member,
    response: response && { ...response, lowestBlock: 1, lowestPeerBlock: 4000 },
  }));
  expect(proposalOf(behind, task)).toMatchObject({ keepsOldChain: true });
});

it("deletes its claim only if the volume is gone", () => {
  const task = { ...RESTORE, newClaim: true };
  expect(JSON.stringify(proposalOf(FACTS, task))).toContain("may hold the only copy");
  const lost = withMembers(FACTS, ({ claim, ...member }) => ({
    ...member,
    claim: claim && { ...claim, isLost: true },
  }));
  expect(proposalOf(lost, task)).toMatchObject({ deletesClaim: "val-0-claim" });
});

it("refuses a Snapshot before it stops the member", () => {
  const task: TaskSpec = { ...RESTORE, action: "Snapshot", backup: { claimName: "saved" } };
  expect(JSON.stringify(proposalOf(FACTS, task))).toContain("Add a full node");
});
