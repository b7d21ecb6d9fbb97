import { expect, it } from "vitest";
import {
  CHAIN,
  GENESIS_HASH,
  HEIGHT,
  healthyFacts,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import type { Facts, ResponseFacts } from "../../plan/facts.ts";
import { provenOf } from "../../plan/health/trusted-block.ts";
import { recoveryOf } from "./recover-quorum/plan.ts";

/** A chain that is halted, with one full node. Its first `lost` validators have no sign states. */
function chainState(replicas: number, lost: number): Facts {
  const spec = { validators: { replicas }, fullNodes: [{ name: "rpc", replicas: 1 }] };
  return withMembers(healthyFacts({ spec }), (each, i) => ({
    ...each,
    response: each.response && { ...each.response, commitAgeMs: 600_000, isStateLost: i < lost },
  }));
}

const withResponse = (facts: Facts, name: string, change: Partial<ResponseFacts>): Facts =>
  withMembers(facts, (each) =>
    each.member.name === name
      ? { ...each, response: each.response && { ...each.response, ...change } }
      : each,
  );

it.each([
  [4, 2, 1, "no other block 1001 can be decided"],
  [4, 3, 2, "may have been decided and lost"],
  [4, 4, 3, "may have been decided and lost"],
  [7, 4, 2, "no other block 1001 can be decided"],
  [7, 5, 3, "may have been decided and lost"],
])("of %i validators with %i lost it frees %i, and says: %s", (replicas, lost, freed, risk) => {
  expect(recoveryOf(chainState(replicas, lost))).toMatchObject({
    members: Array.from({ length: freed }, (_, i) => `val-${i}`),
    signedUpTo: HEIGHT,
    risks: expect.arrayContaining([expect.stringContaining(risk)]),
  });
});

const HALTED = chainState(4, 2);
const decided = { chain: { genesisHash: GENESIS_HASH, decidedHeight: HEIGHT + 1 } };

it.each([
  ["a validator is silent", withResponse(HALTED, "val-3", { ageMs: 20_000 }), "Unsafe"],
  ["a full node is silent", withResponse(HALTED, "rpc-0", { ageMs: 20_000 }), "Unsafe"],
  ["a member runs another chain", withResponse(HALTED, "val-3", { genesisHash: "00" }), "Unsafe"],
  ["a validator is outside", { ...chainState(4, 3), chain: { ...CHAIN, others: 1 } }, "Unsafe"],
  ["a decided block is lost", withStatus(HALTED, decided), "Unsafe"],
  ["a full node is ahead", withResponse(HALTED, "rpc-0", { height: HEIGHT + 1 }), "Waiting"],
  ["the others are a quorum", chainState(4, 1), "Refused"],
])("makes no plan if %s", (_, facts, reason) => {
  expect(recoveryOf(facts)).toMatchObject({ reason });
});

it("one validator that lies moves neither the decided height nor the trusted block", () => {
  const honest = withMembers(HALTED, (each) => ({
    ...each,
    response: each.response && { ...each.response, blockHash: "aa" },
  }));
  const facts = withResponse(honest, "val-0", { height: HEIGHT + 5, blockHash: "bb" });
  expect(provenOf(facts)).toEqual({ decidedHeight: HEIGHT, trustedBlock: `${HEIGHT}:aa` });
});

it("begins no second history on restored claims, but starts a chain on its first ones", () => {
  const atHeight0 = (uid?: string) =>
    withMembers(chainState(4, 4), (each) => ({
      ...each,
      claim: each.claim && { ...each.claim, uid: uid ?? each.claim.uid },
      response: each.response && { ...each.response, height: 0 },
    }));
  expect(recoveryOf(atHeight0())).toMatchObject({ signedUpTo: 0 });
  expect(recoveryOf(atHeight0("restored"))).toMatchObject({
    reason: "Unsafe",
    message: expect.stringContaining("second history"),
  });
});
