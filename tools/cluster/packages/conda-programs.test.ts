// Fallbacks around micromamba. Clusters built from packages exercise the real program.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Progress } from "../../programs/progress.ts";
import { fetchCondaPrograms, fetchedProgram } from "./conda-programs.ts";

let folder = "";
let output = "";
const progress = new Progress({ write: (text) => (output += text), nowMs: () => 0 });

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conda-"));
  output = "";
  vi.stubEnv("TIMECOIN_CACHE", join(folder, "cache"));
  vi.stubEnv("PATH", folder);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it("reports that Kubernetes is built from source if micromamba is missing", async () => {
  expect(await fetchCondaPrograms(progress)).toBe(false);
  expect(output).toContain("built from source: micromamba is not on PATH");
});

it("keeps nothing if the channel is unreachable, and names the log", async () => {
  const failing = '#!/bin/sh\n[ "$1" = --version ]\n';
  writeFileSync(join(folder, "micromamba"), failing, { mode: 0o755 });
  expect(await fetchCondaPrograms(progress)).toBe(false);
  expect(output).toMatch(/micromamba failed \(log: .*conda\.log\)/);
  expect(fetchedProgram("kubeadm")).toBeUndefined();
  expect(readdirSync(join(folder, "cache/tmp"))).toEqual([]);
});
