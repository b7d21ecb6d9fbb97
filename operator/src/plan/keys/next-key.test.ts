import { expect, it } from "vitest";
import { healthyFacts, podOf, withMembers } from "../../../test/facts-fixture.ts";
import { type MemberFacts, runsRetiredKey } from "../facts.ts";
import type { PodFacts } from "../pod-facts.ts";
import { isAtRisk } from "./at-risk.ts";

const healthy = healthyFacts();
const chainState = withMembers(healthy, (each) => ({ ...each, response: undefined }));
const nextKey = { number: 2, keyHash: undefined };

function subject(pod: Partial<PodFacts>, fields: Partial<MemberFacts>): MemberFacts {
  const [first] = healthy.members;
  if (first === undefined) throw new Error("no member");
  return { ...first, pod: { ...podOf("demo", first.member.name), ...pod }, ...fields };
}

it.each([
  ["the chain decides blocks and has no successor", healthy, {}, { isKeyCurrent: true }, false],
  ["nobody reports what the chain has", healthy, {}, {}, true],
  [
    "the chain has forgotten the old key",
    healthy,
    {},
    { isKeyCurrent: false, chainState: "Left" },
    true,
  ],
  ["the chain is halted", chainState, {}, { isKeyCurrent: true }, true],
  [
    "the chain is halted and the pod never ran",
    chainState,
    { running: false },
    { isKeyCurrent: true },
    false,
  ],
] as const)("a next key without its Secret, where %s", (...row) => {
  const [, facts, pod, fields, expected] = row;
  const member = subject({ ...pod, nextKey }, { ...fields, nextIdentity: { state: "Missing" } });
  expect(isAtRisk(facts, member)).toBe(expected);
});

it("a pod with a later key than the roster is retired only once the chain has the roster's key", () => {
  const retired = [undefined, false, true].map((isKeyCurrent) =>
    runsRetiredKey(subject({ keyNumber: 2 }, { isKeyCurrent })),
  );
  expect(retired).toEqual([false, false, true]);
  expect(runsRetiredKey(subject({ nextKey }, { isKeyCurrent: true }))).toBe(false);
});
