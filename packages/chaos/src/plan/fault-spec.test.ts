import { faultsOf } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { FaultRequestSchema } from "./fault-spec.ts";

const refusal = (body: object): string => {
  const parsed = FaultRequestSchema.safeParse(body);
  return parsed.success ? "" : faultsOf(parsed.error);
};

it("takes one kind of fault at a time, and a time to live", () => {
  const network = { delayMs: 250, jitterMs: 25, direction: "Egress" };
  expect(FaultRequestSchema.parse({ ttlMs: 60_000, network })).toEqual({
    ttlMs: 60_000,
    fault: { network },
  });
  expect(refusal({ ttlMs: 1 })).toContain("exactly one of network, partition");
  expect(refusal({ ttlMs: 1, network, partition: {} })).toContain("exactly one of");
  expect(refusal({ network })).toMatch(/^ttlMs: /);
  expect(refusal({ ttlMs: 3_600_001, network })).toMatch(/^ttlMs: /);
});

it("reports what is wrong with a fault, and where", () => {
  const ofNetwork = (network: object): string => refusal({ ttlMs: 1, network });
  expect(ofNetwork({})).toBe("network: says nothing that is to happen, such as delayMs");
  expect(ofNetwork({ peers: ["ab".repeat(20)] })).toContain("says nothing");
  expect(ofNetwork({ delayMs: 5, jitterMs: 6 })).toBe("network.jitterMs: is more than delayMs");
  expect(ofNetwork({ delay: 5 })).toContain('Unrecognized key: "delay"');
  expect(ofNetwork({ delayMs: 5, peers: ["node-1"] })).toContain(
    "network.peers.0: is not a node id",
  );
  expect(refusal({ ttlMs: 1, disk: { action: "Slow" } })).toContain(
    "disk.delayMs: belongs to Slow",
  );
  expect(refusal({ ttlMs: 1, stress: {} })).toBe("stress: needs cpuPercent or memoryBytes");
  expect(refusal({ ttlMs: 60_001, process: { action: "Pause" } })).toMatch(/^ttlMs: /);
  expect(refusal({ ttlMs: 1, partition: { direction: "both" } })).toContain("partition.direction");
});
