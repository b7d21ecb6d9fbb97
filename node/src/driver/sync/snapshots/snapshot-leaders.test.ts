// The header covers everything in a manifest that picks a leader.

import { headOfSnapshot } from "@timecoin/protocol/ledger/snapshot";
import type { ValidatorState } from "@timecoin/protocol/types/validator-state";
import { expect, it } from "vitest";
import { honest, states } from "../../../../test/joining-world.ts";

const OTHER = new Uint8Array(32).fill(9);
const CHANGES: Record<string, (state: ValidatorState) => Partial<ValidatorState>> = {
  epochSeed: () => ({ epochSeed: OTHER }),
  nextEpochSeed: () => ({ nextEpochSeed: OTHER }),
  lastLeaders: ({ lastLeaders }) => ({ lastLeaders: lastLeaders.toReversed() }),
  failedSlots: () => ({ failedSlots: [{ publicKey: OTHER, failures: 3, skippedThrough: 99 }] }),
  leadsFrom: ({ members }) => ({ members: members.map((one) => ({ ...one, leadsFrom: 999 })) }),
  signerCounts: () => ({ signerCounts: [] }),
  setChanges: () => ({ setChanges: 1 }),
  recentBlocks: () => ({ recentBlocks: [] }),
};

it.each(Object.entries(CHANGES))("refuses a manifest with another %s", (_, change) => {
  const manifest = states.get(40)?.manifest;
  const response = honest({
    type: "getBlocks",
    request: { requestId: 1, fromHeight: 40, count: 1 },
  });
  const header = response?.type === "blocks" ? response.blocks[0]?.block.header : undefined;
  if (manifest === undefined || header === undefined) throw new Error("no snapshot 40");
  expect(headOfSnapshot(manifest, header).ok).toBe(true);
  const validatorState = { ...manifest.validatorState, ...change(manifest.validatorState) };
  expect(headOfSnapshot({ ...manifest, validatorState }, header).ok).toBe(false);
});
