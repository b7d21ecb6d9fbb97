import { formatTime } from "@timecoin/protocol/codec/amount";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { satoshiIn } from "./amount-param.ts";

const asNumber = (satoshi: bigint): number => JSON.parse(formatTime(satoshi)) as number;

it("converts every number below ten million TIME exactly", async () => {
  await fc.assert(
    fc.property(fc.bigInt(0n, 10n ** 15n - 1n), (satoshi) => {
      expect(satoshiIn(asNumber(satoshi), "amount")).toBe(satoshi);
    }),
    { numRuns: 2_000 },
  );
});

it.each([
  [0.1 + 0.2, "more than 8 digits"],
  [1e-9, "more than 8 digits"],
  [-1, "not a decimal amount"],
  [asNumber(20_000_000_000_000_001n), "send a string"],
  ["1e3", "not a decimal amount"],
])("refuses %s", (amount, reason) => {
  expect(() => satoshiIn(amount, "amount")).toThrow(reason);
});
