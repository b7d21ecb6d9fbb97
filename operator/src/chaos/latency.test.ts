import { expect, it } from "vitest";
import { healthyFacts } from "../../test/facts-fixture.ts";
import { plan } from "../plan/plan.ts";
import { latencyCalls } from "./latency.ts";

const MINUTE_MS = 60_000;
const RULE = { peers: ["a"], delayMs: 40 };
const [put] = latencyCalls([RULE], [], 0);
const LISTED = [put?.path.replace("/faults/", "") ?? "", "chaos-1-0"].map((id) => ({
  id,
  endsAtMs: 60 * MINUTE_MS,
}));

it.each([
  ["leaves a rule that holds", [RULE], 29, []],
  ["renews it before it ends", [RULE], 31, ["PUT"]],
  ["ends the old rule before the new one begins", [{ ...RULE, delayMs: 50 }], 0, ["DELETE", "PUT"]],
  ["ends its own rules, and none of an experiment", [], 0, ["DELETE"]],
])("%s", (_, rules, minutes, methods) => {
  expect(latencyCalls(rules, LISTED, minutes * MINUTE_MS).map(({ method }) => method)).toEqual(
    methods,
  );
});

it("does not accept a region that the preset does not have", () => {
  const facts = healthyFacts({
    spec: { latency: { preset: "aws-13", regions: [{ name: "Tokio" }] } },
  });
  expect(plan(facts).verdicts.Accepted.message).toContain(
    "spec.latency: neither preset nor links know Tokio",
  );
});
