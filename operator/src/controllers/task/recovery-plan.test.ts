import { expect, it } from "vitest";
import {
  CHAIN,
  GENESIS_HASH,
  HEIGHT,
  healthyFacts,
  podOf,
  withMembers,
  withStatus,
} from "../../../test/facts-fixture.ts";
import type { Facts, MemberFacts, ResponseFacts } from "../../plan/facts.ts";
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

const changed = (facts: Facts, name: string, change: Partial<MemberFacts>): Facts =>
  withMembers(facts, (each) => (each.member.name === name ? { ...each, ...change } : each));

const DOWN = { pod: undefined, response: undefined };
const NO_SECRET = { identity: { state: "Missing" } } as const;
const KEYLESS = { ...DOWN, ...NO_SECRET };
const PRUNED = { height: 5, lowestPeerBlock: 900 };

it.each([
  ["a validator lacks its key", changed(chainState(4, 1), "val-3", KEYLESS), ["val-0"]],
  ["a running pod still has a lost key", changed(HALTED, "val-3", NO_SECRET), ["val-0"]],
  ["that pod has no sign state", changed(HALTED, "val-0", NO_SECRET), ["val-1"]],
  [
    "a key and its claim are lost",
    changed(HALTED, "val-3", { ...KEYLESS, claim: undefined }),
    ["val-0", "val-1"],
  ],
  ["a full node has no data", changed(HALTED, "rpc-0", { ...DOWN, claim: undefined }), ["val-0"]],
  ["a full node cannot sync", withResponse(HALTED, "rpc-0", PRUNED), ["val-0"]],
  ["a validator cannot sync", withResponse(HALTED, "val-0", PRUNED), ["val-1"]],
  ["a key is retired", changed(HALTED, "val-0", { isKeyCurrent: false }), ["val-1"]],
  [
    "a signer is down",
    changed(HALTED, "val-0", { pod: podOf("demo", "val-0", { signer: "signer:1" }) }),
    ["val-1"],
  ],
])("frees validators that can sign, and reads no claim, if %s", (_, facts, members) => {
  expect(recoveryOf(facts)).toMatchObject({ members });
  expect(recoveryOf(facts)).not.toHaveProperty("reads");
});

it.each([
  ["a task with a successor", changed(changed(HALTED, "val-2", KEYLESS), "val-3", KEYLESS)],
  ["a Restore task for val-3", withResponse(HALTED, "val-3", PRUNED)],
])("advises %s if no quorum could sign", (text, facts) => {
  expect(recoveryOf(facts)).toMatchObject({ message: expect.stringContaining(text) });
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
