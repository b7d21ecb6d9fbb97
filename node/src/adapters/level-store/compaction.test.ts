import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { isCompactionDue } from "./compaction.ts";
import { openDatabase } from "./reads.ts";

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
