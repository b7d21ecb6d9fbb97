import { expect, it } from "vitest";
import { assessed, healthyFacts } from "../../test/facts-fixture.ts";
import { StatusDebouncer } from "./debouncer.ts";

const FAILING = {
  status: "False",
  reason: "MemberFailing",
  message: "val-1 is not ready",
} as const;

/** The reported status of Ready, for reconciles that are a minute apart. "x" is a reconcile with a failing member. */
function reportedOf(replicas: number, reconciles: string): string[] {
  const well = assessed(healthyFacts({ spec: { validators: { replicas } } }));
  const failing = { ...well, conditions: { ...well.conditions, Ready: FAILING } };
  const debouncer = new StatusDebouncer();
  return reconciles.split("").map((outcome, minute) => {
    const reported = debouncer.debounce(
      "chain/demo",
      outcome === "x" ? failing : well,
      minute * 60_000,
    );
    return reported.conditions.Ready.status;
  });
}

it("reports a failing member of a large network at once, and Ready two minutes after the last one", () => {
  expect(reportedOf(32, ".x.x..")).toEqual(["True", "False", "False", "False", "False", "True"]);
});

it("does not delay the first Ready of a large network, nor any of a small one", () => {
  expect(reportedOf(32, "x.")).toEqual(["False", "True"]);
  expect(reportedOf(31, ".x.")).toEqual(["True", "False", "True"]);
});

it.each([
  [32, ["True", "False", "False", "False", "True"]],
  [31, ["True", "False", "True", "True", "True"]],
])("with %i validators, a short halt is reported as %j", (replicas, reported) => {
  const well = assessed(healthyFacts({ spec: { validators: { replicas } } }));
  const Quorate = { status: "False", reason: "NoRecentCommit", message: "no block" } as const;
  const halted = { ...well, conditions: { ...well.conditions, Quorate } };
  const debouncer = new StatusDebouncer();
  const statuses = [well, halted, well, well, well].map(
    (decision, outcome) =>
      debouncer.debounce("chain/demo", decision, outcome * 20_000).conditions.Quorate.status,
  );
  expect(statuses).toEqual(reported);
});
