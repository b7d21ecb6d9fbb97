// `npm run down` without a reachable container engine. The cluster's containers outlive their engine, so this is an
// error, and the cache keeps its record of the cluster for the next run.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";

const cache = mkdtempSync(join(tmpdir(), "down-"));
afterAll(() => {
  rmSync(cache, { recursive: true, force: true });
});

const down = (...args: string[]) =>
  spawnSync(process.execPath, ["tools/down.ts", ...args], {
    env: { ...process.env, TIMECOIN_CACHE: cache, DOCKER_HOST: `unix://${cache}/none.sock` },
    encoding: "utf8",
  });

it("needs no engine if no cluster was created", () => {
  const { status, stderr } = down();
  expect(stderr).toContain("this cache has no cluster");
  expect(status).toBe(0);
});

it("needs the engine if a cluster was created, and keeps its record", () => {
  const record = join(cache, "clusters", "one", "content-key");
  mkdirSync(join(cache, "clusters", "one"), { recursive: true });
  writeFileSync(record, "a key");
  const { status, stderr } = down();
  expect(stderr).toContain("CLUSTER_ENGINE_MISSING");
  expect(status).toBe(1);
  expect(existsSync(record)).toBe(true);
});

it("leaves the other clusters alone if one is named", () => {
  mkdirSync(join(cache, "clusters", "one"), { recursive: true });
  writeFileSync(join(cache, "clusters", "one", "content-key"), "a key");
  const other = down("--name", "two");
  expect(other.stderr).toContain("this cache has no cluster two");
  expect(other.status).toBe(0);
  expect(down("--name", "one").stderr).toContain("CLUSTER_ENGINE_MISSING");
  expect(down("--name", "two", "--cache").stderr).toContain("cannot be used with");
});
