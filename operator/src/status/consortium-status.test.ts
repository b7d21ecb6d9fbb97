import type { Rules } from "@timecoin/sdk/validators/rules";
import { expect, it } from "vitest";
import { assessed, CHAIN, healthyFacts, publicKeyOf } from "../../test/facts-fixture.ts";
import { missingApprovalsText, rivalsText } from "../plan/consortium/parties.ts";
import { networkStatus } from "./network-status.ts";

const idOf = (index: number) => publicKeyOf(index).slice(0, 40);

/** North runs validator 0. `owners` has those of the others; east lists validator 1, and south validator 2. */
function factsWith(owners: readonly string[]) {
  const partners = [
    { name: "east", nodes: [`${idOf(1)}@east.example:24100`, idOf(90)] },
    { name: "south", nodes: [idOf(2)] },
  ];
  const spec = { consortium: { party: "north", partners }, validators: { replicas: 1 } };
  const validators = ["own", ...owners].map((owner, index) => ({
    publicKey: publicKeyOf(index),
    nodeId: idOf(index),
    owner,
    member: index === 0 ? "val-0" : undefined,
    isSigning: true,
  }));
  const { length } = owners;
  const others = { others: length, othersSigning: length, othersSigningNow: length };
  return { ...healthyFacts({ spec }), chain: { ...CHAIN, ...others, validators } };
}

it("counts validators by the partners' node ids, and the rest by owner", () => {
  const facts = factsWith(["a", "a", "b", "c", "c", "d"]);
  const { parties = [] } = networkStatus(facts, assessed(facts)).consortium ?? {};
  expect(parties.map(({ name, kind, validators }) => `${name} ${kind} ${validators}`)).toEqual([
    "north Own 1",
    "east Partner 1",
    "south Partner 1",
    "c Unlisted 2",
    "b Unlisted 1",
    "d Unlisted 1",
  ]);
  expect(assessed(facts).conditions.FaultTolerant.status).toBe("True");
});

it("is not fault tolerant while one party has a third of the validators", () => {
  expect(assessed(factsWith(["a", "b", "c", "c", "d"])).conditions.FaultTolerant).toMatchObject({
    status: "False",
    reason: "PartyTooLarge",
    message: expect.stringContaining("party c has 2 of 6 validators"),
  });
});

it("counts a validator that is not listed yet for the partner with the same owner", () => {
  const { message } = assessed(factsWith(["a", "b", "c", "a"])).conditions.FaultTolerant;
  expect(message).toContain("party east has 2 of 5 validators");
});

it("names the other parties whose approval is missing", () => {
  const facts = factsWith(["a", "b", "c", "c"]);
  const approvals = [1, 3].map((index) => ({ publicKey: publicKeyOf(index) }));
  const chain = { ...facts.chain, rules: { proposals: [{ id: "p", approvals }] } as Rules };
  expect(missingApprovalsText({ ...facts, chain }, "p")).toBe("south, c");
  expect(rivalsText({ ...facts, chain }, "p")).toBe("");
  expect(rivalsText({ ...facts, chain }, "q")).toContain("the approval of east, c");
});
