import { expect, it } from "vitest";
import { CHAIN, genesisOf, healthyFacts, withMembers } from "../../../test/facts-fixture.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { formatSavedMembers } from "../../desired/backup/saved-members.ts";
import {
  formatRoster,
  MAX_FORMER,
  parseRoster,
  withJoined,
  withoutMember,
  withRecalled,
} from "../../desired/membership/roster.ts";
import type { Facts } from "../facts.ts";
import { plan } from "../plan.ts";
import { orphanOf } from "./keyless-removal.ts";

const FIVE = genesisOf(5);
const LEAVER = FIVE.validators[4] ?? expect.unreachable();
const FOUNDER = { ...FIVE, roster: genesisOf(4).roster };
const LATECOMER = { ...genesisOf(4), roster: withoutMember(FIVE.roster, LEAVER.name) };

/** Four members, on a chain on which val-4 has a vote and is silent. */
function withFifthVoter(genesis = FOUNDER, spec: Partial<NetworkSpecInput> = {}): Facts {
  const voter = { publicKey: LEAVER.publicKey, nodeId: LEAVER.nodeID, owner: "" };
  const validators = [{ ...voter, member: undefined, isSigning: false }];
  return {
    ...healthyFacts({ spec }),
    genesis: { state: "Present", genesis },
    chain: { ...CHAIN, others: 1, validators, members: [{ ...voter, state: "Voting" }] },
  };
}

const restored = (facts: Facts): Facts =>
  withMembers(facts, ({ response, ...each }) => ({
    ...each,
    response: response && { ...response, isStateLost: true },
  }));

it.each([
  ["a founder", FOUNDER],
  ["a validator that joined later", LATECOMER],
])("recalls %s before a recovery, and only reports it once the chain runs", (_, genesis) => {
  const facts = withFifthVoter(genesis);
  expect(plan(restored(facts)).recallValidators).toEqual({ entries: [LEAVER] });
  expect(plan(facts).recallValidators).toBeUndefined();
  expect(orphanOf(facts)?.nodeId).toBe(LEAVER.nodeID);
});

it("neither recalls nor reports a founder of another party", () => {
  const facts = withFifthVoter({ ...FOUNDER, firstMembers: genesisOf(4).validators });
  expect([plan(restored(facts)).recallValidators, orphanOf(facts)]).toEqual([undefined, undefined]);
});

it("recalls nobody on a shared chain, whose list may only be old", () => {
  const facts = withFifthVoter(LATECOMER, { consortium: { party: "north" } });
  expect(plan(restored(facts)).recallValidators).toBeUndefined();
});

it("the roster keeps a former entry across a join, and returns it to its position", () => {
  const entry = { ...(FIVE.validators[1] ?? expect.unreachable()), keyNumber: 2, group: "east" };
  const before = { nextNumber: 4, validators: genesisOf(4).validators.with(1, entry) };
  const text = formatRoster(withJoined(withoutMember(before, entry.name), LEAVER));
  const roster = parseRoster(text) ?? expect.unreachable();
  expect(withRecalled(roster, roster.former ?? [])).toEqual({
    nextNumber: 5,
    validators: [...before.validators, LEAVER],
    former: [],
  });
});

it("the roster keeps only the latest former entries, and a backup none", () => {
  const full = { ...FIVE.roster, former: Array.from({ length: MAX_FORMER }, () => LEAVER) };
  const roster = withoutMember(full, "val-1");
  expect([roster.former?.length, roster.former?.[0]?.name]).toEqual([MAX_FORMER, "val-1"]);
  expect(formatSavedMembers({ ...FIVE, roster })).not.toContain("former");
});
