// devnet.first-block: `npm run devnet` from the command to the first committed block.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromRoot } from "../tools/network/product-images.ts";
import { run } from "../tools/run-command.ts";
import { type Benchmark, type Measurement, seconds } from "./benchmark.ts";

const FIRST_BLOCK_MS = 5_000;

async function measureFirstBlock(say: (line: string) => void): Promise<Measurement> {
  const dir = mkdtempSync(join(tmpdir(), "timecoin-devnet-bench-"));
  const args = ["node/src/timed.ts", "devnet", "--dir", join(dir, "net")];
  const startedAtMs = performance.now();
  let elapsedMs = Number.NaN;
  try {
    const { exitCode: code } = await run(process.execPath, args, {
      cwd: fromRoot(),
      timeoutMs: 60_000,
      allowFailure: true,
      onLine({ text }, interrupt) {
        say(`  | ${text}`);
        if (!(Number.isNaN(elapsedMs) && /first block/i.test(text))) return;
        elapsedMs = performance.now() - startedAtMs;
        interrupt();
      },
    });
    return {
      figure: seconds(elapsedMs),
      pass: elapsedMs < FIRST_BLOCK_MS && code === 0,
      detail: `four daemons on loopback, process start included; Ctrl-C ended all with code ${code}`,
    };
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

export const DEVNET_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "devnet.first-block",
    target: "< 5 s",
    what: "npm run devnet to the first block",
    measure: measureFirstBlock,
  },
];
