// What happens around micromamba. The real one is used by every cluster from packages on a machine that has it.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Progress } from "../../progress.ts";
import { fetchCondaPrograms, fetchedProgram } from "./conda-programs.ts";

let folder = "";
let said = "";
const progress = new Progress({ write: (text) => (said += text), nowMs: () => 0 });

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conda-"));
  said = "";
  vi.stubEnv("TIMECOIN_CACHE", join(folder, "cache"));
  vi.stubEnv("PATH", folder);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it("says that Kubernetes is built where micromamba is missing", async () => {
  expect(await fetchCondaPrograms(progress)).toBe(false);
  expect(said).toContain("built from source: micromamba is not on PATH");
});

it("keeps nothing where the channel does not answer, and names the log", async () => {
  const failing = '#!/bin/sh\n[ "$1" = --version ]\n';
  writeFileSync(join(folder, "micromamba"), failing, { mode: 0o755 });
  expect(await fetchCondaPrograms(progress)).toBe(false);
  expect(said).toMatch(/micromamba did not get it \(log: .*conda\.log\)/);
  expect(fetchedProgram("kubeadm")).toBeUndefined();
  expect(readdirSync(join(folder, "cache/tmp"))).toEqual([]);
});
