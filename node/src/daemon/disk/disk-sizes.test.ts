import { ledgerWorld } from "@timecoin/protocol/test/ledger-fixtures";
import {
  blockBytes,
  HISTORY_BYTES,
  OUTPUT_BYTES,
  PAYMENT_BYTES,
} from "@timecoin/runtime/daemon/disk-sizes";
import { expect, it } from "vitest";
import { addedBytes, chainBytes, historyBytes } from "../../../test/measure-disk-sizes.ts";

const ofBlocks = (validators: number) => () => chainBytes({ validators, blocks: 100 });

it.each([
  ["a block of 4 validators", blockBytes(4), ofBlocks(4)],
  ["a block of 50 validators", blockBytes(50), ofBlocks(50)],
  ["a payment", PAYMENT_BYTES, () => addedBytes("payments", 500)],
  ["its history", HISTORY_BYTES, () => historyBytes(500, ledgerWorld().head)],
  ["an unspent output", OUTPUT_BYTES, () => addedBytes("outputs", 500)],
])("%s takes the %d bytes that are planned for it, within 15 %%", async (_, planned, measure) => {
  expect(Math.abs((await measure()) / planned - 1)).toBeLessThan(0.15);
});
