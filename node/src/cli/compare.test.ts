// `time-cli chaos compare` on stored reports: its exit codes and its directory. e2e/process/chaos.test.ts runs devnets.

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { periodOf, runsOf } from "@timecoin/chaos/test/compared-runs";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { CliIo } from "./cli-io.ts";
import { runCli } from "./program.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "timecoin-compare-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

async function compare(...args: readonly string[]) {
  let text = "";
  const write = (part: string): void => void (text += part);
  const io = { env: {}, out: write, err: write, nowMs: () => 0 } as unknown as CliIo;
  const out = ["--out", join(directory, "out")];
  return { code: await runCli(["chaos", "compare", ...args, ...out], io, ""), text };
}

/** The flags for three reports of each build. The baseline's finality is 500 ms. */
function stored(finalityMs: number): readonly string[] {
  const runs = runsOf(3, () => ({ periods: [periodOf("slow", finalityMs)] }));
  return Object.entries(runs).flatMap(([side, own]) => [
    `--${side}`,
    ...own.map((run, index) => {
      const file = join(directory, `${side} ${index}.json`);
      writeFileSync(file, JSON.stringify(run));
      return file;
    }),
  ]);
}

it.each([
  [500, "10", 0, "Not worse"],
  [650, "10", 1, "Worse"],
  [550, "10", 2, "Too noisy to tell"],
  [650, "50%", 0, "Not worse"],
])("judges %i ms with a tolerance of %s", async (finalityMs, tolerance, code, words) => {
  expect(await compare(...stored(finalityMs), "--tolerance", tolerance)).toEqual({
    code,
    text: expect.stringContaining(`trial: ${words}\n`) as string,
  });
  expect(readdirSync(join(directory, "out"))).toHaveLength(5);
});

it("prints JSON, and leaves no earlier verdict behind if it refuses a report", async () => {
  const flags = stored(500);
  expect(JSON.parse((await compare(...flags, "--json")).text)).toMatchObject({
    verdict: "NotWorse",
    directory: join(directory, "out"),
  });
  writeFileSync(flags[1] ?? "", "{");
  expect((await compare(...flags)).code).toBe(3);
  expect(readdirSync(join(directory, "out"))).toEqual([]);
});

it.each([
  ["a.yaml --baseline a --candidate b", "needs --devnet"],
  ["--baseline a --candidate b --pairs 5", "--pairs needs --devnet"],
  ["--baseline a --candidate b --set mempool.maxTxs=5", "--set needs --devnet"],
  ["--baseline a", "need --baseline and --candidate"],
  ["a.yaml --devnet", "name what differs"],
  ["--devnet --baseline a --candidate b a.yaml", "needs an experiment"],
  ["a.yaml --devnet --baseline a b --candidate c", "each take one timed"],
  ["a.yaml --devnet --baseline a --candidate b --allow-differences", "for stored reports"],
  ["a.yaml --devnet --baseline a --candidate b --pairs 2", "from 3 to 100"],
])("refuses %s", async (line, reason) => {
  expect(await compare(...line.split(" "))).toEqual({
    code: 2,
    text: expect.stringContaining(reason) as string,
  });
});
