import { expect, it } from "vitest";
import { BUCKET } from "../../../test/backup-bench.ts";
import { assessed, GENESIS_HASH, healthyFacts } from "../../../test/facts-fixture.ts";

it.each([
  ["Restoring", "None"],
  ["Restored", "LastCompleteCopy"],
] as const)("without a known archive, a network that is %s reports %s", (state, reason) => {
  const restore = { requestedAt: "2026-11-22T10:00:00Z", bucket: BUCKET };
  const facts = healthyFacts({
    spec: { restore, expectedGenesisHash: GENESIS_HASH },
    status: { restore: { state, message: "" } },
  });
  const network = { ...facts.network, holdsPruning: true } as const;
  expect(assessed({ ...facts, network }).conditions.StorageAtRisk.reason).toBe(reason);
});
