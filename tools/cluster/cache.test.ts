import { mkdtempDisposableSync, readdirSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { cachedFolder, cachePath } from "./cache.ts";

afterEach(() => vi.unstubAllEnvs());

it("gives the same folder to two callers that fill it at the same time", async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "cache-"));
  vi.stubEnv("TIMECOIN_CACHE", root.path);
  const fill = () => cachedFolder("programs", "a", (folder) => writeFile(join(folder, "kind"), ""));
  const [first, second] = await Promise.all([fill(), fill()]);
  expect(second.path).toBe(first.path);
  expect(readdirSync(first.path)).toEqual(["kind"]);
  expect(readdirSync(cachePath("tmp"))).toEqual([]);
});
