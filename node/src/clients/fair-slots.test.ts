import * as fc from "fast-check";
import { expect, it } from "vitest";
import { FairSlots } from "./fair-slots.ts";

const clientOf = (key: string, isSidecar = false) => ({ key, isSidecar, isProxied: false });

function takeAll(slots: FairSlots, key: string, isSidecar = false): number {
  const client = clientOf(key, isSidecar);
  while (typeof slots.take(client) !== "string");
  return slots.heldBy(client);
}

it("gives each greedy client the same fraction of what the others leave", () => {
  const slots = new FairSlots({ total: 512, perClient: 128 });
  expect(["a", "b", "c", "d"].map((key) => takeAll(slots, key))).toEqual([128, 96, 72, 54]);
});

it("gives all slots to a sidecar, and to a client whose limit is the total", () => {
  expect(takeAll(new FairSlots({ total: 8, perClient: 2 }), "a", true)).toBe(8);
  expect(takeAll(new FairSlots({ total: 8, perClient: 8 }), "a")).toBe(8);
});

it("keeps its bounds, and refuses a client that holds nothing only when it is full", async () => {
  const keys = ["a", "b", "c", "d", "e", "f"];
  const steps = fc.array(fc.oneof(fc.constantFrom(...keys), fc.nat(20)), { size: "large" });
  const property = fc.property(steps, (all) => {
    const slots = new FairSlots({ total: 8, perClient: 3 });
    const releases: (() => void)[] = [];
    const held = () => keys.map((key) => slots.heldBy(clientOf(key)));
    for (const step of all) {
      if (typeof step === "number") {
        releases[step]?.();
        continue;
      }
      const used = held().reduce((sum, count) => sum + count);
      const own = slots.heldBy(clientOf(step));
      const slot = slots.take(clientOf(step));
      expect(slot === "total").toBe(used === 8);
      expect(slot === "client" && own === 0).toBe(false);
      expect(Math.max(...held())).toBeLessThanOrEqual(3);
      if (typeof slot !== "string") releases.push(slot);
    }
    for (const release of releases) release();
    expect(held()).toEqual([0, 0, 0, 0, 0, 0]);
  });
  await fc.assert(property, { numRuns: 30 });
});
