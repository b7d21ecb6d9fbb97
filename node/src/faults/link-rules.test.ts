import { FaultRequestSchema } from "@timecoin/chaos/plan/fault-spec";
import { expect, it } from "vitest";
import { CLEAR, isPartitioned, type LinkFaults, rulesOf } from "./link-rules.ts";

const [A, B] = ["aa".repeat(20), "bb".repeat(20)];

function faultsOf(...bodies: readonly object[]): LinkFaults {
  const faults = bodies.map((body) => FaultRequestSchema.parse({ ttlMs: 1, ...body }).fault);
  return {
    network: faults.flatMap(({ network }) => network ?? []),
    partition: faults.flatMap(({ partition }) => partition ?? []),
  };
}

it("gives a fault to its peers and its direction only", () => {
  const faults = faultsOf({ network: { delayMs: 5, peers: [A], direction: "Egress" } });
  expect(rulesOf(faults, A, "Egress").delayMs).toBe(5);
  expect(rulesOf(faults, A, "Ingress")).toBe(CLEAR);
  expect(rulesOf(faults, B, "Egress")).toBe(CLEAR);
});

it("lets several faults of a link act together", () => {
  const faults = faultsOf(
    { network: { delayMs: 100, bytesPerSecond: 5_000, lossPermille: 100 } },
    { network: { delayMs: 20, jitterMs: 3, bytesPerSecond: 9_000, lossPermille: 500 } },
    { partition: { peers: [A], direction: "Ingress" } },
  );
  const rules = rulesOf(faults, A, "Egress");
  expect(rules).toMatchObject({ delayMs: 120, jitterMs: 3, bytesPerSecond: 5_000, isCut: false });
  expect(rules.loss).toBeCloseTo(0.55);
  expect(rulesOf(faults, A, "Ingress").isCut).toBe(true);
  expect([isPartitioned(faults, A), isPartitioned(faults, B)]).toEqual([true, false]);
});
