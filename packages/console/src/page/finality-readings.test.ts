import { expect, it } from "vitest";
import { FinalityReadings } from "./finality-readings.ts";

it("has no present reading from the loss of the quorum until a payment after it", () => {
  const readings = new FinalityReadings();
  const at = (seconds: number, payments: number, waitedMs: number, signing = 4) => {
    const quorum = { total: 4, needed: 3, signing, unknown: 0 };
    const state = signing < 3 ? "NoQuorum" : "Deciding";
    const chain = { genesisHash: "", height: 1, state, quorum } as const;
    readings.add({ chain, finality: { member: "val-0", payments, waitedMs } }, seconds);
    return readings.presentMs;
  };
  expect([at(100, 0, 0), at(101, 2, 52)]).toEqual([undefined, 26]);
  // The counters are read less often than the members, so an older payment may arrive now.
  expect([at(102, 2, 52, 2), at(103, 3, 78, 2)]).toEqual([undefined, undefined]);
  expect([at(109, 3, 78), at(110, 4, 8_078)]).toEqual([undefined, 8_000]);
  expect([at(124, 4, 8_078), at(125, 4, 8_078)]).toEqual([8_000, undefined]);
});
