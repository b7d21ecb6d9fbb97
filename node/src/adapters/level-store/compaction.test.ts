import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { markerOutPointOf } from "@timecoin/protocol/crypto/payment-id";
import { expect, it } from "vitest";
import { isCompactionDue, spanOfTables } from "./compaction.ts";
import { openDatabase } from "./reads.ts";
import { KEYS, UTXO_RANGE } from "./records.ts";

it.each([
  [0, 256],
  [2_048, 1_024],
  [1_000_000, 8_192],
])("after %d compactions, the next is due at %d KiB of deletions", async (compactions, dueKiB) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-compaction-"));
  await using db = await openDatabase(folder.path);
  expect(await isCompactionDue(db, 1_024 * dueKiB - 1, compactions)).toBe(false);
  expect(await isCompactionDue(db, 1_024 * dueKiB, compactions)).toBe(true);
});

it("can end a slice between any two of many markers, although their keys begin alike", () => {
  const { keyOf, from, to } = spanOfTables(UTXO_RANGE);
  const keys = Array.from({ length: to - from + 1 }, (_, i) => keyOf(from + i));
  expect(keys.every((key, i) => i === 0 || Buffer.compare(keys[i - 1] ?? key, key) < 0)).toBe(true);
  expect([keys[0], keys.at(-1)]).toEqual([Uint8Array.of(0x75, 0, 0), Uint8Array.of(0x76, 0, 0)]);
  const positions = Array.from({ length: 8 }, (_, i) => {
    const terms = { payer: new Uint8Array(20), paymentId: new Uint8Array(16).fill(i) };
    const marker = KEYS.utxo(markerOutPointOf(terms));
    return keys.findIndex((key) => Buffer.compare(key, marker) > 0);
  });
  expect(new Set(positions).size).toBe(8);
});
