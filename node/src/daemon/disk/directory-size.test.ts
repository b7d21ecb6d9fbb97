import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempDisposableSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { measureDirectory } from "./directory-size.ts";

it.each([
  ["chain/LOG", 100_000, 0],
  ["history/LOG", 100_000, 0],
  ["chain/LOG", 10_000, 10_000],
  ["chain/000003.log", 100_000, 100_000],
])("empties only a long text log: %s of %d bytes keeps %d", async (name, sizeBytes, keptBytes) => {
  using dataDir = mkdtempDisposableSync(join(tmpdir(), "timecoin-size-"));
  const path = join(dataDir.path, name);
  mkdirSync(dirname(path));
  writeFileSync(path, randomBytes(sizeBytes), { flush: true });
  await measureDirectory(dataDir.path);
  expect(statSync(path).size).toBe(keptBytes);
});
