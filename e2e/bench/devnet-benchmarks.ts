// devnet.first-block: `npm run devnet` from the command to the first committed block, and its end by Ctrl-C.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromRoot } from "../tools/network/product-images.ts";
import { run } from "../tools/run-command.ts";
import type { Benchmark, Say } from "./benchmark.ts";
import { below, check, timed } from "./figure.ts";

async function figuresOf(say: Say, ...flags: readonly string[]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-devnet-bench-"));
  const args = ["node/src/timed.ts", "devnet", "--dir", join(folder.path, "net"), ...flags];
  const startedAtMs = performance.now();
  let elapsedMs = Number.NaN;
  const { exitCode } = await run(process.execPath, args, {
    cwd: fromRoot(),
    timeoutMs: 60_000,
    allowFailure: true,
    onLine({ text, stream }, interrupt) {
      say(`  | ${text}`);
      if (!(Number.isNaN(elapsedMs) && stream === "stdout" && /first block/i.test(text))) return;
      elapsedMs = performance.now() - startedAtMs;
      interrupt();
    },
  });
  return [
    check("it runs until Ctrl-C, and exits with 0", exitCode === 0),
    timed("time to the first block", elapsedMs / 1_000, below(5), "s"),
  ] as const;
}

export const DEVNET_BENCHMARK: Benchmark = {
  name: "devnet.first-block",
  target: "under 5 s",
  what: "npm run devnet with four daemons, process start included",
  measure: async (say) => ({ figures: await figuresOf(say) }),
  small: async (say) => ({
    figures: await figuresOf(say),
    control: { fault: "no validator", figure: (await figuresOf(say, "--validators=0"))[0] },
  }),
};
